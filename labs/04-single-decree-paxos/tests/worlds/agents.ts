/** The agents of a world, and the worlds of hand-written schedules. */
import { filters, type NodeId, type NodePlan, type PlannedWorld, times, typed, type WorldPlan } from '#course';
import type { PaxosMessage, PaxosOptions, Proposal } from '../../messages.ts';
import type { PaxosTypes } from '../protocol.ts';

/** Δ for hand-written schedules, in ms. Storms and statistical tests draw their own. */
export const DELTA = 20;

/** A list of ids, or a count. */
type Who = number | readonly NodeId[];

export interface Cast {
  /** Default 3. */
  readonly acceptors?: Who;
  readonly proposers?: Who;
  readonly learners?: Who;
  /** Scripted proposers. They are listed under `proposers` in the options. */
  readonly scripted?: Who;
  /** These agents are scripted too. */
  readonly alsoScripted?: 'acceptors' | 'learners';
  /** Whether the first learner is distinguished. */
  readonly distinguishedLearner?: boolean;
  /** Δ, ms. Default `DELTA`. */
  readonly delta?: number;
}

/** `named('a', 3)` is a1, a2, a3. */
export const named = (letter: string, count: number): NodeId[] => times(count, (i) => `${letter}${i + 1}`);

export function agents(cast: Cast): NodePlan[] {
  const ids = (letter: string, who: Who = 0) => (typeof who === 'number' ? named(letter, who) : who);
  const acceptors = ids('a', cast.acceptors ?? 3);
  const learners = ids('l', cast.learners);
  const proposers = ids('p', cast.proposers);
  const scripted = ids('s', cast.scripted);
  const options: PaxosOptions = {
    proposers: [...proposers, ...scripted],
    acceptors: [...acceptors],
    learners: [...learners],
    delay: cast.delta ?? DELTA,
    ...(cast.distinguishedLearner && learners[0] !== undefined && { distinguishedLearner: learners[0] }),
  };
  const all = (members: readonly NodeId[], role: string) => members.map((id) => ({ id, role, options }));
  return [
    ...all(proposers, 'proposer'),
    ...all(scripted, 'scripted'),
    ...all(acceptors, cast.alsoScripted === 'acceptors' ? 'scripted' : 'acceptor'),
    ...all(learners, cast.alsoScripted === 'learners' ? 'scripted' : 'learner'),
  ];
}

/** A world for scripts that lasts `until` Δ. Nothing goes wrong unless the script or `more` says so. */
export const calm = (cast: Cast, until: number, more: Partial<WorldPlan> = {}): PlannedWorld => ({
  plan: { nodes: agents(cast), network: { delay: DELTA / 2 }, until: until * DELTA, ...more },
});

/** What a proposer asks of an acceptor. */
export type Asking = Extract<PaxosMessage, { type: 'prepare' | 'accept' }>;

/** Says yes, whatever the number. */
export const agreement = (message: Asking, reported: Proposal | null): PaxosMessage =>
  message.type === 'prepare'
    ? { type: 'promise', n: message.n, accepted: reported }
    : { type: 'accepted', n: message.n, value: message.value };

/** As `calm`, but the acceptors are scripted. They remember nothing, and send whatever `replyTo` returns. */
export function withReplies(
  cast: Cast,
  until: number,
  replyTo: (acceptor: NodeId, message: Asking) => PaxosMessage | undefined,
): PlannedWorld {
  const nodes = agents(cast).map((node) => (node.role === 'acceptor' ? { ...node, role: 'relay' } : node));
  const workload = typed<PaxosTypes>().workload({
    init: () => ({ state: null }),
    onOutput(state, node, output) {
      if (output?.type !== 'received') return { state };
      const { from, message } = output;
      const reply = message.type === 'prepare' || message.type === 'accept' ? replyTo(node, message) : undefined;
      return {
        state,
        requests: reply ? [{ node, after: 0, request: { type: 'send', to: from, message: reply } }] : [],
      };
    },
  });
  return { ...calm(cast, until, { nodes }), workload };
}

/** Accepts take Δ and all other messages a fraction of it, so there is always time to pre-empt them. */
export const slowAccepts = (delta: number, ...share: [number] | [number, number]): WorldPlan['network'] => ({
  delay: [share[0] * delta, (share[1] ?? share[0]) * delta],
  filters: [filters.delay({ type: 'accept' }, delta)],
});
