/** Part B: a proposer that has a value, or a learner to answer, keeps trying, without waiting too long. */

import { entry, type NodeId, Overdue, type Ref, typed, type Violation } from '#course';
import type { PaxosOptions } from '../../messages.ts';
import { lateAttempt, stuckProposer } from '../causes/progress.ts';
import { optionsIn, type Run } from '../causes/run.ts';
import {
  acceptedIn,
  anAttempt,
  deltaOf,
  halfOf,
  inDeltas,
  isAcceptor,
  isProposer,
  optionsOf,
  type PaxosTypes,
  valueIn,
} from '../protocol.ts';

const { property } = typed<PaxosTypes>();

/** The longest that a proposer with work to do may stay silent, in Δ, for every five proposers. */
const SILENCE_MAX = 30;

const silenceIn = ({ proposers }: PaxosOptions): number => SILENCE_MAX * Math.ceil(proposers.length / 5);

/** One proposer. Only what it has received survives a crash, because it may have stored that. */
interface Attempts {
  /** The application has given it a value in this boot. */
  wants: boolean;
  /** A learner has asked, and the proposer has neither answered nor found that there is nothing to propose. */
  isAsked: boolean;
  /** The latest number that it has prepared. */
  n: number;
  /** The acceptors that have reported a proposal, by its number; or that have reported nothing, by their promise. */
  readonly votes: { [said: string]: { [acceptor: NodeId]: true } };
  /** At least half have reported accepting the same proposal, which is enough for some safe designs. */
  done: boolean;
  /** Its last send, or the last refusal of n. The time is in µs. */
  since: { readonly at: number; readonly ref: Ref };
}

interface Patience {
  readonly of: { [proposer: NodeId]: Attempts };
  readonly acceptors: readonly NodeId[];
  readonly half: number;
  /** In Δ. */
  readonly silence: number;
  /** Δ and the end of the run, µs. */
  readonly delta: number;
  readonly end: number;
  again: boolean;
}

const moment = ({ at, ref }: { readonly at: number; readonly ref: Ref }) => ({ at, ref });

function silent({ of, acceptors, delta, silence }: Patience, at: number): Violation | undefined {
  for (const node in of) {
    const { wants, isAsked, done, n, since } = of[node] as Attempts; // a key of the record
    if (!(wants || isAsked) || done || at <= since.at + silence * delta + 1000) continue;
    const task = wants ? 'a value to propose' : 'a learner to answer';
    const tried = n === 0 ? 'It has made no attempt' : `Its attempt with number ${n} has failed`;
    const because = `${node} has ${task}. ${tried}, and it has sent nothing for ${inDeltas(silence, delta / 1000)}.`;
    return new Overdue(
      { nodes: [node], must: 'make an attempt', absent: anAttempt(acceptors), since: since.ref },
      because,
    );
  }
  return undefined;
}

export const nextAttempt = property<Patience>({
  id: 'next-attempt',
  class: 'convention',
  rule: `A proposer that has a value, or a learner to answer, starts its next attempt within ${SILENCE_MAX} Δ.`,
  source: 'handout, part B',
  cause: [(run: Run) => lateAttempt(run, silenceIn(optionsIn(run))), stuckProposer],
  lecture: 'progress',
  kind: 'always',
  goal: 'a proposer starts a second attempt',
  exercised: ({ again }) => again,
  initial: (context) => ({
    of: {},
    acceptors: context.nodes.filter(isAcceptor),
    half: halfOf(context.nodes),
    silence: silenceIn(optionsOf(context)),
    delta: deltaOf(context),
    end: 1000 * context.until,
    again: false,
  }),
  on: {
    boot(state, { node, at, ref }) {
      if (!isProposer(node)) return state;
      const { votes = {}, done = false } = state.of[node] ?? {};
      state.of[node] = { wants: false, isAsked: false, n: 0, votes, done, since: { at, ref } };
      return state;
    },
    crash(state, { node }) {
      const its = state.of[node];
      if (its !== undefined) Object.assign(its, { wants: false, isAsked: false });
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
      if (its !== undefined && message.type === 'learned') its.isAsked = false;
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
      if (message.type === 'query' && !its.isAsked && !its.wants)
        Object.assign(its, { isAsked: true, since: moment(fact) });
      if (message.type !== 'promise' && message.type !== 'accepted') return state;
      const accepted = acceptedIn(message);
      const votes = entry(its.votes, accepted === null ? `promise ${message.n}` : `proposal ${accepted.n}`, {});
      votes[fact.from] = true;
      if (Object.keys(votes).length < state.half) return state;
      if (accepted === null) its.isAsked = false;
      else its.done = true;
      return state;
    },
  },
  atEnd: (state) => silent(state, state.end),
});
