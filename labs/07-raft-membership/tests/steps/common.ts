/** The worlds and script words that the checks of several parts use. */
import {
  type AnyProperty,
  type Instruction,
  type NodePlan,
  type RequestPlan,
  type Script,
  script,
  withHint,
} from '#course';
import * as raft from '../index.ts';

const { ask, crash, expect, never, output, sends, wait } = script;
const { becomes, configuration, machines, INTERVAL, MOMENT, REPAIR, serves } = raft;

/** The election timeout of s1, in ms. */
export const TIMEOUT = 200;

/** `load`: requests that arrive at fixed times, while the script runs. */
export const check = (
  hint: string,
  nodes: readonly NodePlan[],
  properties: readonly AnyProperty[],
  script: Script,
  load: readonly RequestPlan[] = [],
) =>
  withHint(hint, {
    protocol: raft.protocol,
    world: raft.reliable(nodes, { requests: load }),
    properties,
    script,
  });

export const noRules: readonly AnyProperty[] = [];

type Setups = Parameters<typeof machines>[2];
/** A cluster in which every machine is a voter at first. */
export const voters = (ids: string, setups?: Setups) => machines(ids, configuration(ids), setups);
/** s1 and s2 vote, s3 is a learner, and s4 is not a member. */
export const withLearner = machines('s1 s2 s3 s4', configuration('s1 s2', 's3'));
export const sticky = { all: { checkQuorum: true } };

/** A property test of `isQuorum` that looks for a wrong yes, or for a wrong no. */
export function quorumCheck(wrong: 'yes' | 'no', part: 'A' | 'D') {
  const safety = part === 'A' ? raft.quorumIsMajority : raft.jointIsBoth;
  const ownRule = wrong === 'yes' ? safety : raft.quorumSuffices;
  return raft.quorumTest(
    { id: ownRule.id, title: 'isQuorum is called with arbitrary servers', part, ownRule },
    part === 'D',
  );
}

export const expectElected = expect(
  becomes('s1', 'leader'),
  REPAIR,
  'A quorum of the voters was up, but s1 did not become leader.',
);
export const expectServing = [expectElected, serves('s1', 'ann')];
export const expectCandidate = (why: string): Instruction =>
  expect(becomes('s1', 'candidate'), 2 * TIMEOUT, `${why}, but did not stand for election.`);
export const neverStands = (why: string): Instruction =>
  never(becomes('s1', 'candidate'), 2 * TIMEOUT, `${why}, but stood for election.`);

export const grantsVote = (why: string): Instruction =>
  expect(sends('s1', 'p2', { type: 'voteReply', granted: true }), MOMENT, `${why}, but s1 did not vote for p2.`);

export const refuses = (request: raft.OperatorRequest, reason: raft.Reason, node = 's1'): Script => [
  ask(node, request),
  raft.expectRefusal(node, request, reason),
];

/** Any answer will do, even an earlier one, and the rules judge it. A busy leader may refuse a request or queue it. */
export const isAnswered = (id: number, sentence: string): Instruction =>
  expect(output('s1', { id }), REPAIR, sentence, raft.afterReplication('s1'));
/** A request for what is already the case may also be answered with `changed`. */
export const changesNothing = (request: raft.Change, why: string): Script => [
  ask('s1', request),
  isAnswered(request.id, `${why}, but s1 did not refuse the \`${request.type}\` with \`invalid\`.`),
];

export const answerRules = [raft.answersTrue, raft.reasonsAccurate];
export const changeRules = [...answerRules, raft.changeAsAsked, raft.learnersAsAsked];

export const bobPuts = raft.put('bob', 1, 'b');
export const cyReads = raft.read('cy', 1);

export const amongPlayed = voters('s1 p1 p2');

export const inForceRules = [raft.inForceWhenAppended, raft.rolledBack];

/** The learner s3 had caught up, but has been down for longer than a leader may trust its last reply. */
export const learnerDies = [expectServing, raft.learnersKeepUp, crash('s3'), wait(2 * TIMEOUT + INTERVAL)];
export const promoteRules = [...changeRules, raft.learnerCaughtUp];
