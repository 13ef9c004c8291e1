/** Messages, requests and steps for the scripts of this lab. They wait as long as the slowest design that the handout allows. */
import { type NodeId, type Step, steps, typed, type Watch } from '#course';
import * as raft from '#lab/raft';
import type { ReplicationTypes } from './log-rule.ts';
import { StateMachine } from './state-machine.ts';
import { INTERVAL, oldEntry } from './worlds.ts';

const { whereMessage } = typed<ReplicationTypes>();

// ── A leader that the test plays ────────────────────────────────────────────────────────────────────────────────────

/** The messages of a leader. `log`: the terms of its entries. Its snapshots leave out keys that hold ''. */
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
      const state = new StateMachine();
      for (const { command } of entries(0, last)) if (command.type === 'client') state.apply(command);
      const configuration = { voters: [...voters], next: null, learners: [] };
      const data = { ...state.data, store: state.data.store.filter(({ value }) => value !== '') };
      const snapshot = { lastIncludedIndex: last, lastIncludedTerm: termAt(last), configuration, data };
      return { type: 'installSnapshot', term, ...snapshot, round: last };
    },
  };
}

/** The same messages as steps that send them to s1. */
export function playedLeader(id: NodeId, term: number, log: readonly number[]) {
  const { append, snapshot } = messagesOf(term, log);
  return {
    sends: (...piece: Parameters<typeof append>): Step[] => raft.says(id, append(...piece)),
    sendsSnapshot: (last: number): Step[] => raft.says(id, snapshot(last)),
  };
}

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

/** So many clients ask s1, one every `gap` ms from the moment `at` on. */
export const stream = (count: number, at: number, gap: number, each: (client: string) => raft.ClientRequest) =>
  Array.from({ length: count }, (_, i) => ({ at: at + i * gap, node: 's1', request: each(`c${i + 1}`) }));

/** What a settled leader and its followers may take for one operation, ms. */
export const PATIENCE = 4 * INTERVAL;
/** What a follower may take to catch up, ms. */
export const REPAIR = 20 * INTERVAL;
/** A leader has done what it may put off, and a message has gone there and back, ms. */
export const MOMENT = INTERVAL / 2 + 2 * raft.DELAY + 1;

export const applies = (node: NodeId, { client, seq }: raft.ClientRequest): Watch =>
  steps.output(node, { type: 'applied', command: { client, seq } });

export const replies = (node: NodeId, { client, seq }: raft.ClientRequest, result?: string): Watch =>
  steps.output(node, { type: 'reply', client, seq, ...(result !== undefined && { result }) });

export const mustApply = (node: NodeId, request: raft.ClientRequest, within = PATIENCE): Step =>
  steps.expect(
    applies(node, request),
    within,
    `${node} does not apply command ${request.seq} of ${request.client} within ${within} ms.`,
  );

/** The script goes on after a moment, whatever comes of the request. */
export const tries = (node: NodeId, request: raft.ClientRequest): Step[] => [
  steps.ask(node, request),
  steps.wait(MOMENT),
];

/** The script goes on when the leader has applied the command. */
export const commits = (node: NodeId, request: raft.ClientRequest): Step[] => [
  steps.ask(node, request),
  steps.may(applies(node, request), PATIENCE),
];

/** The script goes on at the reply, which the rules judge. */
export const asks = (node: NodeId, request: raft.ClientRequest): Step[] => [
  steps.ask(node, request),
  steps.may(replies(node, request), PATIENCE),
];

/** Without a reply, or with another than `result`, the scenario's own rule is broken. */
export function mustReply(node: NodeId, request: raft.ClientRequest, result?: string, within = PATIENCE): Step {
  const reply = result === undefined ? 'a reply' : `the reply "${result}"`;
  const sentence = `The ${request.type} of "${request.client}" with seq ${request.seq} does not get ${reply} from ${node}.`;
  return steps.expect(replies(node, request, result), within, sentence);
}

export const gets = (node: NodeId, request: raft.ClientRequest, result?: string): Step[] => [
  steps.ask(node, request),
  mustReply(node, request, result),
];

// ── Servers and links ───────────────────────────────────────────────────────────────────────────────────────────────

export const leads = (node: NodeId): Step => steps.may(raft.becomes(node, 'leader'), 1100);

/** It leads, and its first requests have been answered. */
export const settles = (node: NodeId): Step[] => [leads(node), steps.wait(MOMENT)];

/** A server that has just booted believes in no leader, so every design gives its vote. */
export const reboots = (...nodes: NodeId[]): Step[] =>
  nodes.flatMap((node) => [steps.crash(node), steps.restart(node)]);

/** Messages from and to these servers are kept back from now on. */
export const cutOff = (...nodes: NodeId[]): Step[] => [steps.hold({ from: nodes }), steps.hold({ to: nodes })];

/** All that was kept back is lost, and every link works again. */
export const reconnect: readonly Step[] = [steps.discard({}), steps.releaseAll];

export const catchesUp = (node: NodeId, index: number, within = REPAIR): Step =>
  steps.expect(
    typed<ReplicationTypes>().steps.status(node, (status) => status.commitIndex >= index),
    within,
    `${node} is back and lacks entries. After ${within} ms it has still not committed index ${index}.`,
  );

export const isOfTerm = (term: number) => whereMessage((message) => message.term === term);

/** Whether a message is a heartbeat without entries. */
export const isEmpty = whereMessage(({ entries }) => entries?.length === 0);

/** Whether a message carries this command. */
export const carries = (client: string, seq = 1) =>
  whereMessage(
    ({ entries }) =>
      entries?.some(({ command }) => 'client' in command && command.client === client && command.seq === seq) ?? false,
  );
