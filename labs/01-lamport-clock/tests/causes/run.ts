/** What the likely causes of several parts ask of a failing run. */
import type { FailingRun } from '#course';

/** The id of the event or broadcast that a run waits for. */
export const awaitedId = ({ violation }: Pick<FailingRun, 'violation'>): string | undefined =>
  Object(violation.absent?.pattern).id;
