/** The worlds and script words that the checks of several parts use. */
import {
  type AnyProperty,
  type Instruction,
  type NodeId,
  type NodePlan,
  type Script,
  script,
  times,
  typed,
  type Watch,
  withHint,
} from '#course';
import * as raft from '../index.ts';

const { ask, expect, output, sends, sendsMatching, wait } = script;
const { append, cas, INTERVAL, MOMENT, PATIENCE, put, read, REPAIR, servers } = raft;
const { whereMessage } = typed<raft.ReplicationTypes>();

export const check = (hint: string, nodes: readonly NodePlan[], properties: readonly AnyProperty[], script: Script) =>
  withHint(hint, { protocol: raft.protocol, world: raft.reliable(nodes), properties, script });

export const noRules: readonly AnyProperty[] = [];

/** The terms of a log whose entries are all from one term. */
export const entries = (count: number, term = 1): number[] => Array(count).fill(term);
export const cluster = (size: number, setup: raft.Setup = {}) => servers(Array(size).fill(setup));
/** s1 with entries of these terms, and two scripted peers. */
export const withLog = (log: readonly number[], setup: raft.Setup = {}) =>
  servers([{ term: log.at(-1) ?? 0, log, ...setup }], 2);

export const isElected = (node: NodeId): Instruction =>
  expect(raft.becomes(node, 'leader'), REPAIR, `${node} should have won the election, but did not become leader.`);
/** Ends just after a heartbeat, so that the next one cannot pass for a request that is sent at once. */
export const expectElected = [isElected('s1'), wait(INTERVAL + 3 * raft.DELAY)];

export const refusal = (term: number, round = 0): raft.AppendReply => ({
  type: 'appendReply',
  term,
  success: false,
  round,
  matchIndex: 0,
});

/** s1 must answer the request that p1 has just sent. `request` describes it. */
export function answers(
  request: string,
  fields: { readonly [name: string]: number | boolean },
  type = 'appendReply',
): Instruction {
  const listed = Object.entries(fields).map(([name, value]) => `${name}: ${value}`);
  const sentence = `s1 received ${request}, but sent no \`${type}\` with ${listed.join(', ')}.`;
  return expect(sends('s1', 'p1', { type, ...fields }), MOMENT, sentence);
}

/** s1 times out, and its vote request shows where its log ends. `why` starts the sentence. */
export const logEndsAt = (lastLogIndex: number, lastLogTerm: number, why: string): Instruction =>
  expect(
    sends('s1', 'p1', { type: 'requestVote', lastLogIndex, lastLogTerm }),
    PATIENCE,
    `${why}, so its next \`requestVote\` should have had lastLogIndex ${lastLogIndex} and lastLogTerm ${lastLogTerm}.`,
  );

const leaderLog = [1, 3, 3, 3, 3, 3, 3];
export const leader = raft.scriptedLeader('p1', 3, leaderLog);
export const ofLeader = raft.messagesOf(3, leaderLog);
export const annPuts = put('ann', 1, 'a');
export const bobPuts = put('bob', 1, 'b');
/** The clients c1, c2, … each send s1 a command, in this order and well within one round trip. */
export const burst = (count: number): Script => times(count, (i) => [wait(0.1), ask('s1', put(`c${i + 1}`, 1, 'c'))]);

export const sendsCommandOf = (client: string, to = 's2'): Watch => ({
  kind: 'sent',
  match: { from: 's1', to, where: raft.carries(client) },
  fields: { type: 'appendEntries', entries: [{ command: { client } }] },
});

/** The follower acknowledges at least this index. From C3 on, a no-op may add one to the index of a command. */
export const acknowledges = (from: NodeId, index: number, type = 'appendReply'): Watch =>
  sendsMatching({ from, type, where: whereMessage((it) => raft.acknowledged(it) >= index) });

export const storeRules = [raft.consistencyCheck, raft.entriesStored, raft.durableBeforeReply, raft.committedStored];
export const logRules = [...storeRules, raft.matchingEntriesKept];

export const expectAppliedIndex = (index: number): Instruction =>
  expect(
    output('s1', { type: 'applied', index }),
    MOMENT,
    `p1 told s1 that index ${index} is committed, but s1 did not output \`applied\` for it.`,
  );

export const redirects = (fields: { readonly leader?: NodeId | null }, sentence: string): Script => [
  ask('s1', put('ann', 7, 'a')),
  expect(output('s1', { type: 'notLeader', client: 'ann', seq: 7, ...fields }), MOMENT, sentence),
];

export const sendRules = [raft.entriesSent, raft.interfaceFollowed];

export const expectCommitted = (request: raft.ClientRequest, why: string): Script => [
  ask('s1', request),
  expect(raft.applies('s1', request), PATIENCE, `${why}, but s1 did not apply ${request.client}’s command.`),
];

/** Until C3, only `cas` shows what the store holds. The client is named after the value, so use each value once. */
export function valueIs(value: string, why: string, node = 's1'): Script {
  const request = cas(`is-${value}`, 1, value, value);
  const sentence = `${why}, so x should be "${value}". But ${node} did not answer a \`cas\` from that value with "ok".`;
  return [ask(node, request), expect(raft.replies(node, request, 'ok'), PATIENCE, sentence)];
}

export const annAppends = append('ann', 1, 'a');
export const noop = (_index: number, term: number): raft.Entry => ({ term, command: { type: 'noop' } });

export const retries = (request: raft.ClientRequest, result: string): Script => [
  ask('s1', request),
  expect(
    raft.replies('s1', request, result),
    PATIENCE,
    `${request.client} retried a command, but s1 did not reply with its original result, "${result}".`,
  ),
];

export const cyReads = read('cy', 1);
