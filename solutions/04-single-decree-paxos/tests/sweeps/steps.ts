/** What the sweeps of lab 04 share: steps that follow each other at fixed times. */
import { crashOf, type Disturbed, type Json, type NodeId } from '#course';
import * as paxos from '#lab/04-single-decree-paxos';

const { DELTA } = paxos;

/** A message takes this long in a `calm` world, in ms. */
export const HOP = DELTA / 2;

export interface Step {
  readonly name: string;
  /** What it adds to the plan if it begins at this time, in ms. */
  readonly at: (time: number) => Partial<Disturbed>;
  /** How long it delays the next step, beyond the usual gap, in ms. */
  readonly lasts?: number;
}

export const request = (name: string, node: NodeId, requestAt: (time: number) => Json): Step => ({
  name,
  at: (at) => ({ requests: [{ at, node, request: requestAt(at) }] }),
});

/** A scripted agent sends this message. */
export const message = (name: string, from: NodeId, to: NodeId, sent: paxos.PaxosMessage): Step =>
  request(name, from, () => paxos.send(to, sent));

export const restart = (...nodes: NodeId[]): Step => ({
  name: `a restart of ${nodes.join(', ')}`,
  at: crashOf(nodes, HOP / 10),
});

/** Long enough for an agent that forgets after a timeout to do so. */
export const silence = (deltas: number): Step => ({
  name: `${deltas} Δ of silence`,
  at: () => ({}),
  lasts: deltas * DELTA,
});

/** The additions to the plan, and the time at which a further step would begin. All times are in ms. */
export function inTurn(steps: readonly Step[], { from, gap }: { readonly from: number; readonly gap: number }) {
  const parts: Partial<Disturbed>[] = [];
  let end = from;
  for (const { at, lasts = 0 } of steps) {
    parts.push(at(end));
    end += lasts + gap;
  }
  return { parts, end };
}
