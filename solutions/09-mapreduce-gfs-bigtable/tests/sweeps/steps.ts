/** Faults that wait for one step of a protocol. They find it by its message, because designs differ in their timing. */
import type { Fault, Json, NodeId } from '#course';
import * as lab from '#lab/09-mapreduce-gfs-bigtable';

const { PERIOD } = lab;

export interface Step {
  readonly name: string;
  readonly matches: (message: Json) => boolean;
}

export const stepOf = (type: string): Step => ({ name: type, matches: lab.isOfType(type) });

/** What happens to one end of the step's first message. */
export interface Mishap {
  readonly name: string;
  readonly victim: 'sender' | 'receiver';
  readonly fault: 'crash' | 'pause' | 'partition';
  /** In ms. */
  readonly for: number;
}

export const restarts = (victim: Mishap['victim']): Mishap => ({
  name: `its ${victim} restarts`,
  victim,
  fault: 'crash',
  for: PERIOD / 100,
});

const faultWords = { crash: 'down', pause: 'paused', partition: 'cut off' };

export const isAway = (victim: Mishap['victim'], fault: Mishap['fault'], duration: number): Mishap => ({
  name: `its ${victim} is ${faultWords[fault]} for ${duration} ms`,
  victim,
  fault,
  for: duration,
});

/** Messages count from `at` on, and only if their victim is one of `among`. */
export function faultsAt(step: Step, mishap: Mishap | null, at: number, among: readonly NodeId[]): Fault[] {
  if (mishap === null) return [];
  const { name: _, ...fault } = mishap;
  return [{ kind: 'triggered', at, trigger: step.matches, among, ...fault }];
}
