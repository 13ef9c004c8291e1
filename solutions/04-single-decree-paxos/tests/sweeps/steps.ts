/** What the sweeps of lab 04 share: steps that follow each other at fixed times. */
import { crashOf, type Json, type NodeId, type SweepStep } from '#course';
import * as paxos from '#lab/04-single-decree-paxos';

const { DELTA } = paxos;

/** A message takes this long in a `calm` world, in ms. */
export const HOP = DELTA / 2;

export const request = (name: string, node: NodeId, requestAt: (time: number) => Json): SweepStep => ({
  name,
  at: (at) => ({ requests: [{ at, node, request: requestAt(at) }] }),
});

/** A scripted agent sends this message. */
export const message = (name: string, from: NodeId, to: NodeId, sent: paxos.PaxosMessage): SweepStep =>
  request(name, from, () => paxos.send(to, sent));

export const restart = (...nodes: NodeId[]): SweepStep => ({
  name: `a restart of ${nodes.join(', ')}`,
  at: crashOf(nodes, HOP / 10),
});

/** Long enough for an agent that forgets after a timeout to do so. */
export const silence = (deltas: number): SweepStep => ({
  name: `${deltas} Δ of silence`,
  at: () => ({}),
  lasts: deltas * DELTA,
});
