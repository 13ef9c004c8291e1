/** What the checks of several parts share: time limits, and the worlds and script words for your proposer. */

import {
  type AnyProperty,
  filters,
  type MessageFilter,
  type NodeId,
  type Script,
  times,
  typed,
  withHint,
} from '#course';
import type { PaxosMessage, Proposal, ProposerStatus } from '../../messages.ts';
import * as paxos from '../index.ts';

const { agreement, anyAcceptor, DELTA, reaction, withReplies } = paxos;

const { ask, expect, never, sends, sendsMatching, status } = typed<paxos.PaxosTypes>().script;

/** The longest wait that the lesson allows a proposer, and a little more for the messages, in ms. */
export const LATER = 31 * DELTA;
/** In Δ. A run ends with its script, which may have to outlast pauses that double without a limit. */
export const UNTIL = 1_000_000;

export interface Setup extends paxos.Cast {
  /** What a scripted acceptor answers. By default, it agrees to everything and reports nothing. */
  readonly replyTo?: (acceptor: NodeId, message: paxos.Asking) => PaxosMessage | undefined;
  /** How long a message takes, in ms. By default, a whole attempt is over long before any timeout. */
  readonly delay?: number;
  readonly filters?: readonly MessageFilter[];
}

/** Your proposer p1, among scripted agents. */
export function proposer(hint: string, setup: Setup, script: Script, properties: AnyProperty[] = []) {
  const { replyTo = (_, message) => agreement(message, null), delay = DELTA / 20, filters: more = [], ...cast } = setup;
  const world = withReplies({ proposers: 1, alsoScripted: 'learners', ...cast }, UNTIL, replyTo);
  // Scripts watch a1, and a design may send its accepts only to the first majority that promises.
  const a1First = filters.delay({ from: 'a1', type: 'promise' }, 0.9 * delay);
  const plan = { ...world.plan, network: { delay, filters: [...more, a1First] } };
  return withHint(hint, { protocol: paxos.only('proposer'), world: { ...world, plan }, properties, script });
}

/** Long enough for an attempt with the default delay, and too short for a timeout, in ms. */
export const BRIEFLY = DELTA / 2;

export const silent: Setup = { replyTo: () => undefined };
export const refusal = ({ n }: paxos.Asking): PaxosMessage => ({ type: 'refused', n, promised: n + 1 });

export const older = { n: 1, value: 'w' };
export const newer = { n: 2, value: 'y' };

/** There is one acceptor for each report, and their promises arrive in this order. */
export function reporting(...reports: (Proposal | null)[]): Setup {
  const acceptors = anyAcceptor(reports.length);
  return {
    acceptors,
    scripted: 2,
    replyTo: (node, message) => agreement(message, reports[acceptors.indexOf(node)] ?? null),
    filters: acceptors.map((from, index) => filters.delay({ from, type: 'promise' }, 1 + index / 2)),
  };
}

export const proposes = ask('p1', paxos.propose('x'));
export const prepares = (node = 'p1') => sends(node, 'a1', { type: 'prepare' });
export const starts = (node = 'p1'): Script => [
  ask(node, paxos.propose('x')),
  expect(prepares(node), LATER, `${node} was asked to propose, but sent no prepare.`),
];
export const noPrepare = (why: string, within = BRIEFLY) =>
  never(prepares(), within, `${why}, but p1 sent another prepare.`);
export const noAccept = (why: string) =>
  never(sendsMatching({ type: 'accept' }), BRIEFLY, `${why}, but p1 sent an accept.`);
export const expectAccept = (value: string, why: string, within = reaction) =>
  expect(sends('p1', 'a1', { type: 'accept', value }), within, `${why}, but p1 sent a1 no accept for ${value}.`);
export const inPhase = (...phases: ProposerStatus['phase'][]) =>
  status('p1', (it) => it?.n !== 0 && phases.some((phase) => it?.phase === phase));
export const enters = (phase: ProposerStatus['phase'], why: string) =>
  expect(inPhase(phase), DELTA, `${why}, but the status of p1 does not show its number and the phase \`${phase}\`.`);
export const reachesPhase2 = [starts(), expectAccept('x', 'A majority promised and reported nothing')];
export const finishes = [reachesPhase2, enters('idle', 'A majority accepted the proposal')];

export const keepsPreparing = (count: number, why: string, within = LATER, node = 'p1'): Script =>
  times(count, () => expect(prepares(node), within, `${why}, but ${node} sent no new prepare within 30 Δ.`));
export const retriesAccepts = expect(
  prepares(),
  3 * LATER,
  'No majority received the accepts, but p1 did not start another attempt.',
);

/** The first request of this type reaches only a1, and the later ones only a2. */
export const oneAtATime = (type: string): MessageFilter[] => [
  filters.delay({ type, to: 'a1', nth: 1 }, 1),
  filters.drop({ type, to: ['a1', 'a3'] }),
  filters.drop({ type, nth: 1 }),
];
