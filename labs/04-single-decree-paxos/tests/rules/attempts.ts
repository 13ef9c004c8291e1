/** Part B: a proposer that has a value keeps trying, without waiting too long. */
import { entry, type NodeId, type Ref, typed, Violation } from '#course';
import { deltaOf, isProposer, majorityOf, type PaxosTypes, valueIn } from './protocol.ts';

const { property } = typed<PaxosTypes>();

/** The longest that a proposer with a value may stay silent, in Δ. */
const SILENCE_MAX = 30;

/** One proposer. Only what it has received survives a crash, because it may have stored that. */
interface Attempts {
  /** The application has given it a value in this boot. */
  wants: boolean;
  /** The latest number that it has prepared. */
  n: number;
  /** By number: acceptors that have told it that they accepted, in an `accepted` or in a promise. */
  readonly votes: { [n: number]: { [acceptor: NodeId]: true } };
  /** A majority has reported accepting the same proposal. */
  done: boolean;
  /** Its last send, or the last refusal of n. The time is in µs. */
  since: { readonly at: number; readonly ref: Ref };
}

interface Patience {
  readonly of: { [proposer: NodeId]: Attempts };
  readonly majority: number;
  /** Δ and the end of the run, µs. */
  readonly delta: number;
  readonly end: number;
  again: boolean;
}

const moment = ({ at, ref }: { readonly at: number; readonly ref: Ref }) => ({ at, ref });

function silent({ of, delta }: Patience, at: number): Violation | undefined {
  for (const node in of) {
    const { wants, done, n, since } = of[node] as Attempts; // a key of the record
    if (!wants || done || at <= since.at + SILENCE_MAX * delta + 1000) continue;
    const tried = n === 0 ? 'It has made no attempt' : `Its attempt with number ${n} has failed`;
    const because = `${node} has a value to propose. ${tried}, and it has sent nothing for ${SILENCE_MAX} Δ.`;
    return new Violation(because, since.ref, since.ref);
  }
  return undefined;
}

export const nextAttempt = property<Patience>({
  id: 'next-attempt',
  rule: `A proposer that has a value starts its next attempt within ${SILENCE_MAX} Δ.`,
  source: 'handout, part B',
  cause: 'There is no timer; or something cancels it; or every message resets it; or the backoff grows without limit.',
  lecture: 'progress',
  kind: 'always',
  goal: 'a proposer starts a second attempt',
  exercised: ({ again }) => again,
  initial: (context) => ({
    of: {},
    majority: majorityOf(context.nodes),
    delta: deltaOf(context),
    end: 1000 * context.until,
    again: false,
  }),
  on: {
    boot(state, { node, at, ref }) {
      if (!isProposer(node)) return state;
      const { votes = {}, done = false } = state.of[node] ?? {};
      state.of[node] = { wants: false, n: 0, votes, done, since: { at, ref } };
      return state;
    },
    crash(state, { node }) {
      const its = state.of[node];
      if (its !== undefined) its.wants = false;
      return state;
    },
    request(state, fact) {
      const its = state.of[fact.node];
      if (its === undefined || valueIn(fact) === undefined) return state;
      if (!its.wants) Object.assign(its, { wants: true, since: moment(fact) });
      return state;
    },
    send(state, fact) {
      const found = silent(state, fact.at);
      if (found !== undefined) return found;
      const its = state.of[fact.node];
      const { message } = fact;
      if (its === undefined || (message.type !== 'prepare' && message.type !== 'accept')) return state;
      its.since = moment(fact);
      if (message.type !== 'prepare' || message.n === its.n) return state;
      state.again ||= its.n > 0;
      its.n = message.n;
      return state;
    },
    deliver(state, fact) {
      const found = silent(state, fact.at);
      if (found !== undefined) return found;
      const its = state.of[fact.node];
      const { message } = fact;
      if (its === undefined) return state;
      if (message.type === 'refused' && message.n === its.n) its.since = moment(fact);
      const accepted = message.type === 'promise' ? message.accepted : message.type === 'accepted' ? message : null;
      if (accepted === null) return state;
      const votes = entry(its.votes, accepted.n, {});
      votes[fact.from] = true;
      its.done ||= Object.keys(votes).length >= state.majority;
      return state;
    },
  },
  atEnd: (state) => silent(state, state.end),
});
