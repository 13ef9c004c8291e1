/**
 * Scripts in which a client asks once and then stays silent, while its request waits across a change. A storm's clients
 * hide a forgotten request: they retry, and any later request makes the program look at its waiting ones again.
 */
import { instructionsOf, type Script } from '../../engine/simulator/script.ts';

export interface SingleRequest {
  /** Starts the test's id: "read". */
  readonly id: string;
  /** "a read" */
  readonly title: string;
  readonly ask: Script;
  /** Expects the answer. It may come during the change, so set `mayBeEarly`, or leave the verdict to a property. */
  readonly answer: Script;
}

export interface ChangeWhileWaiting {
  /** Ends the test's id: "removal". */
  readonly id: string;
  /** Follows "while": "a dead voter is removed". */
  readonly title: string;
  /** Leads to a state in which a request has to wait. */
  readonly stall: Script;
  /** After these instructions, the request can be answered. No client may ask anything in them. */
  readonly change: Script;
}

/** The id, title and script of a scenario for each request and change. Any further fields of a change are kept. */
export const askedOnce = <Change extends ChangeWhileWaiting>(
  requests: readonly SingleRequest[],
  changes: readonly Change[],
) =>
  changes.flatMap(({ id, title, stall, change, ...more }) =>
    requests.map((request) => ({
      ...more,
      id: `${request.id}-across-${id}`,
      title: `${request.title} is requested only once, and waits while ${title}`,
      script: instructionsOf([stall, request.ask, change, request.answer]),
    })),
  );
