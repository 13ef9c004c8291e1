/** The worlds and script words that the checks of several parts use. */
import {
  type AnyProperty,
  type Instruction,
  type NodeId,
  type Script,
  script,
  times,
  type Watch,
  type WorldPlan,
  withHint,
} from '#course';
import type { Role, Status } from '../../messages.ts';
import * as raft from '../index.ts';

const { ask, expect, may, never, sends, wait, status } = script;
const { appendReply, becomes, heartbeat, says, voteReply } = raft;

/** The shortest election timeout of s1, and its heartbeat interval, in ms. */
export const TIMEOUT = 600;
export const INTERVAL = 50;
/** How long to wait for a status that the last handler should have set, in ms. */
export const AT_ONCE = 1;
/** How long to wait for a message, in ms. The specification allows an interval, and a tolerance of half as much. */
export const SOON = 1.5 * INTERVAL;
/** By then s1 has timed out, even if it draws its timeouts from the wrong range. In ms. */
export const LATER = 4 * TIMEOUT;

interface Setup extends raft.Setup {
  /** The number of servers, including s1. Default 3. */
  readonly size?: number;
  /** The vote that s1 has stored, along with `term`. Its log is then empty. */
  readonly votedFor?: NodeId;
  readonly requests?: WorldPlan['requests'];
}

/** s1 among its scripted peers p1, p2, …. `hint` is the title of the hint or the mistake that the check is about. */
export function check(hint: string, setup: Setup, script: Script, properties: readonly AnyProperty[] = []) {
  const { size = 3, votedFor, requests = [], ...own } = setup;
  const timing = { electionTimeoutMin: TIMEOUT, electionTimeoutMax: 2 * TIMEOUT, heartbeatInterval: INTERVAL };
  const { plan } = raft.amongScripted(size, 100_000, { ...timing, ...own });
  const nodes = plan.nodes.map((node) => {
    if (node.id !== 's1' || votedFor === undefined) return node;
    return { ...node, storage: { keys: [['hardState', { currentTerm: own.term ?? 0, votedFor }]] as const, logs: [] } };
  });
  return withHint(hint, { protocol: raft.protocol, world: { plan: { ...plan, nodes, requests } }, properties, script });
}

/** For scripts that must know when s1 times out. */
export const fixed = raft.timeout(TIMEOUT);
export const hasVoted = { term: 5, votedFor: 'p2' };

export const has = (actual: unknown, wanted: Partial<Status>): boolean =>
  Object.entries(wanted).every(([name, value]) => Object(actual)[name] === value);
export const inWords = (fields: object): string =>
  Object.entries(fields)
    .map(([name, value]) => `${name}: ${value}`)
    .join(', ');

/** The status of s1 must change to one with these fields. `after` starts the sentence that says it did not. */
export const shows = (wanted: Partial<Status>, after: string, within = AT_ONCE): Instruction =>
  expect(status('s1', wanted), within, `${after}, but its status does not say ${inWords(wanted)}.`);

/** These fields of the status must not change. */
export const keeps = (wanted: Partial<Status>, after: string, within = AT_ONCE): Instruction =>
  never(
    status('s1', (it) => !has(it, wanted)),
    within,
    `${after}, so its status should still say ${inWords(wanted)}.`,
  );

export const expectSent = (to: NodeId, fields: Parameters<typeof sends>[2], sentence: string): Instruction =>
  expect(sends('s1', to, fields), SOON, sentence);

export const timesOut = (term: number, role: Role = 'candidate'): Script => [
  shows({ role, term }, 's1 heard nothing for a whole timeout', LATER),
  role === 'candidate' ? raft.asksForVotes(term) : raft.asksForVotes(term + 1, 'preVote'),
];

export const expectWin = (term = 1, voters = ['p1']): Script => [
  timesOut(term),
  voters.map((voter) => says(voter, voteReply(term))),
  shows({ role: 'leader', leader: 's1' }, `With its own, s1 had ${voters.length + 1} votes, which is a majority`),
];

/** By default the candidate's log is ahead of an empty one, so that only step C2 depends on how equal logs compare. */
export const requestVote = (term: number, log = [1]) => raft.requestVote(term, log);

export const grants = (candidate: NodeId, term: number, why: string, log?: number[]): Script => [
  says(candidate, requestVote(term, log)),
  expectSent(
    candidate,
    { type: 'voteReply', term, granted: true },
    `${why}, but s1 did not send ${candidate} its vote for term ${term}.`,
  ),
];

/** Silence counts as a refusal. */
export const refuses = (candidate: NodeId, term: number, why: string, log?: number[]): Script => [
  says(candidate, requestVote(term, log)),
  never(sends('s1', candidate, { type: 'voteReply', granted: true }), SOON, `${why}, but s1 voted for ${candidate}.`),
];

export const firstVote = grants('p1', 6, 'p1 was the first to ask');

export const follows = (leader: NodeId, term: number): Script => [
  says(leader, heartbeat(term)),
  shows({ role: 'follower', term, leader }, `s1 received a heartbeat for term ${term} from ${leader}`),
];

export const five = { size: 5 };

export const standsAfter = (why: string, within = LATER): Instruction =>
  expect(becomes('s1', 'candidate'), within, `${why}, but s1 did not start an election.`);

export const heartbeatTo = (peer: NodeId): Watch => sends('s1', peer, { type: 'appendEntries' });
export const nextHeartbeat = may(heartbeatTo('p1'), SOON);

/** p1 replies once per interval for `ms`, and s1 must remain the leader throughout. */
export const keepsLeading = (ms: number): Script =>
  times(ms / INTERVAL, () => [
    ask('p1', { to: 's1', message: appendReply(1) }),
    keeps({ role: 'leader' }, 's1 won term 1, and a majority keeps answering it', INTERVAL),
  ]);

/** Halfway through the first timeout, s1 receives a message that must not postpone its election. */
export const keepsTimer = (message: Parameters<typeof says>[1], what: string, role: Role = 'candidate'): Script => [
  wait(TIMEOUT / 2),
  says('p1', message),
  expect(
    becomes('s1', role),
    TIMEOUT / 2 + SOON,
    `s1 had only received ${what}, but it did not time out ${TIMEOUT} ms after it booted.`,
  ),
];
