/** The words of this lab's scripts. Those common to all labs are in `script` of `#course`. */
import { type Instruction, type Json, type NodeId, type Script, script, type Watch } from '#course';
import type { PaxosMessage, ProposerRequest } from '../../messages.ts';
import { inDeltas, REACTION_MAX } from '../protocol.ts';
import { DELTA, named } from './agents.ts';

const { ask, crash, crashInside, expect, may, output, restart, sends, wait } = script;

export const prepare = (n: number): PaxosMessage => ({ type: 'prepare', n });
export const accept = (n: number, value: string): PaxosMessage => ({ type: 'accept', n, value });
export const accepted = (n: number, value: string): PaxosMessage => ({ type: 'accepted', n, value });

export const propose = (value: string): ProposerRequest => ({ type: 'propose', value });
export const lead: ProposerRequest = { type: 'lead' };
/** A request to a scripted agent. */
export const send = (to: NodeId, message: PaxosMessage): Json => ({ type: 'send', to, message });

export const says = (node: NodeId, to: NodeId, message: PaxosMessage): Instruction => ask(node, send(to, message));

/** s1 waits for the promise before it proposes, so that the script does not need the liberty `skips-promise`. */
export const proposesTo = (acceptor: NodeId, n: number, value: string): Script => [
  says('s1', acceptor, prepare(n)),
  may(sends(acceptor, 's1', { type: 'promise', n }), reaction),
  says('s1', acceptor, accept(n, value)),
];

/** The agent crashes, and crashes again after the first effect of its restart, then after the second and the third. */
export const crashesWhileRestarting = (node: NodeId): Script => [
  crash(node),
  [1, 2, 3].map((keep) => [crashInside(node, keep), restart(node), wait(1)]),
  restart(node),
];

/** An agent answers within Δ, and the message that it answers takes another Δ/2. */
export const soon = 1.5 * DELTA;

/** Deadlines for liveness rules, which a slow program must meet too: for one message, and for a few attempts. */
export const reaction = (REACTION_MAX + 0.5) * DELTA;
export const eventually = 400 * DELTA;

/** For a sentence: "400 Δ (8000 ms)". */
export const deltas = (count: number, delta = DELTA): string => inDeltas(count, delta);

/** `count` must be that of the world, because a report names them all. */
export const anyAcceptor = (count = 3): NodeId[] => named('a', count);

export const prepares = (proposer: NodeId, acceptors?: number): Watch =>
  sends(proposer, anyAcceptor(acceptors), { type: 'prepare' });

/** Some acceptor accepts this value and notifies the proposer. */
export const persuades = (proposer: NodeId, value: string, acceptors?: number): Watch =>
  sends(anyAcceptor(acceptors), proposer, { type: 'accepted', value });

export const learns = (learner: NodeId, value?: string): Watch =>
  output(learner, { type: 'learned', ...(value !== undefined && { value }) });

/** n is the highest number that the acceptor has seen, so it must promise. The properties check what it reports. */
export const expectPromise = (proposer: NodeId, n: number, acceptor = 'a1'): Script => [
  says(proposer, acceptor, prepare(n)),
  expect(
    sends(acceptor, proposer, { type: 'promise', n }),
    reaction,
    `${acceptor} was asked to promise ${n}, and had seen no number that high, but did not promise it to ${proposer}.`,
  ),
];

/** The acceptor has promised no greater number, so it must accept this proposal and notify these agents. */
export const expectAcceptance = (
  proposer: NodeId,
  n: number,
  value: string,
  told: readonly NodeId[],
  acceptor = 'a1',
): Script => [
  says(proposer, acceptor, accept(n, value)),
  told.map((to) => {
    const asked = `${acceptor} has promised no number greater than ${n}. When asked to accept proposal ${n} (${value})`;
    return expect(
      sends(acceptor, to, { type: 'accepted', n, value }),
      reaction,
      `${asked}, it did not tell ${to} that it had accepted.`,
    );
  }),
];
