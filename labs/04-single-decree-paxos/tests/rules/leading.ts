/** Part D: a proposer that was told to lead keeps its promises until it has a reason to start again. */
import { type NodeId, type Ref, typed, Violation, violationKind } from '#course';
import { deltaOf, isProposer, majorityOf, type PaxosTypes } from '../protocol.ts';
import { stableProposer } from './costs.ts';

const { property } = typed<PaxosTypes>();

/** A proposer's latest phase 1. */
interface Lead {
  readonly n: number;
  /** A round trip after its prepares, µs. It may have given up before a later promise arrives. */
  readonly until: number;
  /** The acceptors that have promised n in time, and reported nothing. */
  readonly promised: { [acceptor: NodeId]: true };
  /** The promise that completed the majority. */
  ready: Ref | null;
  /** It has sent its proposal, or has received something that may justify another attempt. */
  isOver: boolean;
}

interface Leads {
  readonly of: { [proposer: NodeId]: Lead };
  /** The proposers that have been told to lead in this boot. */
  readonly leaders: { [proposer: NodeId]: true };
  readonly majority: number;
  /** Δ, µs. */
  readonly delta: number;
  exercised: boolean;
}

const wastesPromises = violationKind(
  ({ node, promised, n }: { node: NodeId; promised: number; n: number }) =>
    `A majority has promised ${promised}, but ${node} prepares ${n} instead of using it.`,
);

/** Used in storms. Statistical tests check the number of message delays. */
export const staysReady = property<Leads>({
  ...stableProposer,
  kind: 'always',
  goal: 'a majority promises and reports nothing',
  exercised: ({ exercised }) => exercised,
  initial: (context) => ({
    of: {},
    leaders: {},
    majority: majorityOf(context.nodes),
    delta: deltaOf(context),
    exercised: false,
  }),
  on: {
    crash(state, { node }) {
      delete state.of[node];
      delete state.leaders[node];
      return state;
    },
    request(state, { node, request }) {
      if (request.type !== 'lead') return state;
      state.leaders[node] = true;
      const lead = state.of[node];
      if (lead !== undefined) lead.isOver = true;
      return state;
    },
    deliver(state, { node, from, at, ref, message }) {
      const lead = state.of[node];
      if (lead === undefined) return state;
      if (message.type !== 'promise' || message.accepted !== null) lead.isOver = true;
      else if (message.n === lead.n && at < lead.until) lead.promised[from] = true;
      if (Object.keys(lead.promised).length >= state.majority) lead.ready ??= ref;
      state.exercised ||= lead.ready !== null;
      return state;
    },
    send(state, { node, at, ref, message }) {
      const lead = state.of[node];
      if (lead !== undefined && message.type === 'accept') lead.isOver = true;
      if (!isProposer(node) || message.type !== 'prepare' || message.n === lead?.n) return state;
      state.of[node] = { n: message.n, until: at + 2 * state.delta, promised: {}, ready: null, isOver: false };
      if (lead === undefined || lead.ready === null || lead.isOver || !state.leaders[node]) return state;
      return new Violation({ facts: [lead.ready, ref] }, wastesPromises({ node, promised: lead.n, n: message.n }));
    },
  },
});
