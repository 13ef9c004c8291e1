/**
 * Messages, requests and instructions for this lab's scripts. The instructions wait long enough for the slowest design
 * that the handout allows.
 *
 * Scripts often `reboot` a voter before an election. A server that has just booted knows of no leader, so it grants its
 * vote in every design.
 */
import { type Instruction, type Json, type NodeId, type Script, script, typed, type Watch } from '#course';
import * as raft from '#lab/shared/raft';
import type { ReplicationTypes } from '../protocol.ts';
import { timesOutDespiteLeader } from '../rules/answering.ts';
import { dataAfter } from '../rules/history.ts';
import { Progress } from '../rules/slowness.ts';
import { doesNotApply, doesNotCommit } from '../rules/waits.ts';
import { INTERVAL, oldEntry } from './clusters.ts';

const { whereMessage, whereOutput } = typed<ReplicationTypes>();
const { ask, assume, delivered, expect, heal, hold, may, never, output, wait } = script;
const { status } = typed<ReplicationTypes>().script;

// ── A scripted leader ───────────────────────────────────────────────────────────────────────────────────────────────

/** Builds a leader's messages. `log` lists the terms of its entries. Its snapshots omit keys whose value is ''. */
export function messagesOf(
  term: number,
  log: readonly number[],
  voters: readonly NodeId[] = ['s1', 'p1', 'p2'],
  entryAt = oldEntry,
) {
  const entries = (after: number, last: number) => log.slice(after, last).map((it, i) => entryAt(after + 1 + i, it));
  const termAt = (index: number) => log[index - 1] ?? 0;
  return {
    /** The entries after `prevLogIndex`, up to `last`. */
    append(prevLogIndex: number, last: number, leaderCommit = 0): raft.AppendEntries {
      const piece = { prevLogIndex, prevLogTerm: termAt(prevLogIndex), entries: entries(prevLogIndex, last) };
      return { type: 'appendEntries', term, ...piece, leaderCommit, round: last };
    },
    snapshot(last: number): raft.InstallSnapshot {
      const configuration = { voters: [...voters], next: null, learners: [] };
      const data = dataAfter(entries(0, last));
      const snapshot = { lastIncludedIndex: last, lastIncludedTerm: termAt(last), configuration, data };
      return { type: 'installSnapshot', term, ...snapshot, round: last };
    },
  };
}

/** The same messages as instructions that send them to s1. */
export function scriptedLeader(id: NodeId, term: number, log: readonly number[]) {
  const { append, snapshot } = messagesOf(term, log);
  return {
    sendsEntries: (...piece: Parameters<typeof append>): Script => raft.says(id, append(...piece)),
    sendsSnapshot: (last: number): Script => raft.says(id, snapshot(last)),
  };
}

/** The messages of a leader whose entry 1 sets the key x, and whose entry 2 empties it. */
export const emptying = messagesOf(1, [1, 1, 1, 1, 1], undefined, (seq, term) => {
  const op = { type: 'put', key: seq <= 2 ? 'x' : 'y', value: seq === 2 ? '' : 'a' } as const;
  return { term, command: { type: 'client', client: 'ann', seq, op } };
});

/** p1 sends one of these per heartbeat interval. If s1 times out, it violates the scenario's own rule. */
export const keepsFollower = (messages: readonly raft.RaftMessage[]): Script =>
  messages.map((message) => [
    ask('p1', { to: 's1', message }),
    never(raft.becomes('s1', 'candidate'), INTERVAL, timesOutDespiteLeader({ node: 's1', type: message.type })),
  ]);

// ── Clients ─────────────────────────────────────────────────────────────────────────────────────────────────────────

const command = (client: string, seq: number, op: raft.Operation): raft.ClientRequest => ({
  type: 'command',
  client,
  seq,
  op,
});
export const put = (client: string, seq: number, value: string, key = 'x') =>
  command(client, seq, { type: 'put', key, value });
export const append = (client: string, seq: number, value: string, key = 'x') =>
  command(client, seq, { type: 'append', key, value });
export const cas = (client: string, seq: number, old: string, value: string, key = 'x') =>
  command(client, seq, { type: 'cas', key, old, value });
export const read = (client: string, seq: number, key = 'x'): raft.ClientRequest => ({
  type: 'read',
  client,
  seq,
  key,
});

/** `count` clients send a request to s1, one every `gap` ms, starting at `at`. */
export const stream = (count: number, at: number, gap: number, each: (client: string) => raft.ClientRequest) =>
  Array.from({ length: count }, (_, i) => ({ at: at + i * gap, node: 's1', request: each(`c${i + 1}`) }));

/** How long a settled leader and its followers may take for one operation, in ms. */
export const PATIENCE = 4 * INTERVAL;
/** How long a follower may take to catch up, in ms. */
export const REPAIR = 20 * INTERVAL;
/** How long even a slow program may take to recover from a fault, in ms: 30 of the longest timeouts in `servers`. */
export const EVENTUALLY = 30 * 1200;
/** Long enough for a leader to do any deferred work, plus one round trip, in ms. */
export const MOMENT = INTERVAL / 2 + 2 * raft.DELAY + 1;

export const applies = (node: NodeId, { client, seq }: raft.ClientRequest): Watch =>
  output(node, { type: 'applied', command: { client, seq } });

export const replies = (node: NodeId, { client, seq }: raft.ClientRequest, result?: string): Watch =>
  output(node, { type: 'reply', client, seq, ...(result !== undefined && { result }) });

/** For the `blames` of an `expect` that a server can meet only with the help of its leader. */
export const withItsLeader =
  (node: NodeId) =>
  (statuses: { readonly [node: NodeId]: Json }): NodeId[] => {
    const leads = (id: NodeId) => (statuses[id] as ReplicationTypes['status'] | null)?.role === 'leader';
    return [...Object.keys(statuses).filter((id) => id !== node && leads(id)), node];
  };

/**
 * The options of an `expect` for something that `node` can do only once entries are replicated. It may have done so
 * already, and has more time as long as replication to or from it makes progress.
 */
export const afterReplication = (node: NodeId): Parameters<typeof expect>[3] => ({
  mayBeEarly: true,
  blames: withItsLeader(node),
  progress() {
    const progress = new Progress();
    return (from, to, message) =>
      (from === node || to === node) && progress.add(from, to, message as raft.RaftMessage) !== undefined;
  },
});

/** The same instruction, but progress earns no more time: for a cost, or a request that later ones might starve. */
export const strictly = (instruction: Instruction): Instruction =>
  instruction.kind === 'expect' ? { ...instruction, progress: undefined } : instruction;

export const expectApplied = (node: NodeId, request: raft.ClientRequest, within = PATIENCE): Instruction =>
  expect(
    applies(node, request),
    within,
    doesNotApply({ node, client: request.client, seq: request.seq, within }),
    afterReplication(node),
  );

/** Sends the request and continues after a moment, whatever the outcome. */
export const tries = (node: NodeId, request: raft.ClientRequest): Script => [ask(node, request), wait(MOMENT)];

/** Sends the command and continues once the leader has applied it. */
export const commits = (node: NodeId, request: raft.ClientRequest): Script => [
  ask(node, request),
  may(applies(node, request), PATIENCE),
];

/** Sends the request and continues after the reply, which the rules judge. */
export const asks = (node: NodeId, request: raft.ClientRequest): Script => [
  ask(node, request),
  may(replies(node, request), PATIENCE),
];

/** A missing reply, or one other than `result`, violates the scenario's own rule. */
export function expectReply(
  node: NodeId,
  request: raft.ClientRequest,
  result?: string,
  within = PATIENCE,
): Instruction {
  const reply = result === undefined ? 'a reply' : `the reply "${result}"`;
  const { type, client, seq } = request;
  const sentence = `The ${type} from "${client}" with seq ${seq} does not receive ${reply} from ${node}.`;
  return expect(replies(node, request, result), within, sentence, afterReplication(node));
}

export const gets = (node: NodeId, request: raft.ClientRequest, result?: string): Script => [
  ask(node, request),
  expectReply(node, request, result),
];

export function someoneApplies({ client, seq }: raft.ClientRequest): Instruction {
  const where = whereOutput(
    (it) =>
      it.type === 'applied' && it.command.type === 'client' && it.command.client === client && it.command.seq === seq,
  );
  const sentence = `No server applies command ${seq} from ${client} within ${EVENTUALLY} ms.`;
  const fields = { type: 'applied', command: { client, seq } };
  return expect({ kind: 'output', where, fields }, EVENTUALLY, sentence);
}

export function someoneReplies({ type, client, seq }: raft.ClientRequest): Instruction {
  const where = whereOutput((it) => it.type === 'reply' && it.client === client && it.seq === seq);
  const sentence = `No server replies to ${type} ${seq} from ${client} within ${EVENTUALLY} ms.`;
  return expect({ kind: 'output', where, fields: { type: 'reply', client, seq } }, EVENTUALLY, sentence);
}

// ── Servers and links ───────────────────────────────────────────────────────────────────────────────────────────────

export const leads = (node: NodeId): Instruction => may(raft.becomes(node, 'leader'), 1100);

/** Waits until the server leads and its first requests have been answered. */
export const settles = (node: NodeId): Script => [leads(node), wait(MOMENT)];

export const catchesUp = (node: NodeId, index: number, within = REPAIR): Instruction =>
  expect(
    status(node, (it) => it.commitIndex >= index),
    within,
    doesNotCommit({ node, index, within }),
    afterReplication(node),
  );

/** A leader that never discards an entry can do without snapshots, but that says nothing about them. */
export const catchesUpBySnapshot = (node: NodeId, index: number): Script => [
  catchesUp(node, index, EVENTUALLY),
  assume(
    delivered({ to: node, type: 'installSnapshot' }),
    MOMENT,
    `${node} received no snapshot, although its leader should have discarded the entries that it missed.`,
  ),
];

export const isOfTerm = (term: number) => whereMessage((message) => message.term === term);

/** The timeouts of servers that differ in nothing, so that only their own randomness can break a tie. */
export const tiedTimeouts = { electionTimeoutMin: 300, electionTimeoutMax: 600 };

/** The first elections of such servers fail, and a later one must succeed. */
export const breaksTie: Script = [
  hold({ type: 'voteReply' }),
  wait(2 * tiedTimeouts.electionTimeoutMax),
  heal(),
  expect(
    { kind: 'sent', match: { type: 'appendEntries' }, fields: { type: 'appendEntries' } },
    raft.TIMEOUTS_MAX * tiedTimeouts.electionTimeoutMax,
    `No server sends a heartbeat within ${raft.TIMEOUTS_MAX} election timeouts after votes get through again.`,
  ),
];

/** Whether a message is a heartbeat without entries. */
export const isEmpty = whereMessage(({ entries }) => entries?.length === 0);

/** Whether a message carries this command. */
export const carries = (client: string, seq = 1) =>
  whereMessage(
    ({ entries }) =>
      entries?.some(({ command }) => 'client' in command && command.client === client && command.seq === seq) ?? false,
  );
