/** The adapter around etcd's library, against a fake library that gives prepared answers. */
import { expect, test } from 'vitest';
import type { Json, Log, Port, Storage } from '#contract';
import { enter } from '#engine';
import {
  type Answer,
  type Call,
  Msg,
  type PbMessage,
  type Ready,
} from '../../../../labs/06-raft-replication/tests/etcd/library.ts';
import { EtcdServer } from '../../../../labs/06-raft-replication/tests/etcd/server.ts';
import { toBytes, toPbEntry } from '../../../../labs/06-raft-replication/tests/etcd/translation.ts';

/** `happened` receives every write, so that a test sees their order among the messages. */
function fakeStorage(happened: unknown[]): Storage {
  const values = new Map<string, Json>();
  const entries = [] as Json[];
  const log = {
    first: 1,
    get length() {
      return entries.length;
    },
    append(value: Json) {
      happened.push(['append', value]);
      return entries.push(value);
    },
    read: (index: number): Json | undefined => (index < log.first ? undefined : entries[index - 1]),
    truncateFrom(index: number) {
      entries.splice(index - 1);
    },
    discardBefore(index: number) {
      log.first = index;
    },
  } satisfies Log;
  return {
    get: (key: string) => values.get(key),
    set(key, value) {
      happened.push(['set', key]);
      values.set(key, value);
    },
    delete: (key) => void values.delete(key),
    keys: () => [...values.keys()],
    log: (): Log => log,
  } as Storage;
}

/** Server b, the second of three. `answer` prepares the library's next answer. */
function started(compactAfter: number | null = null) {
  const happened: unknown[] = [];
  const calls: (Call & { id: number })[] = [];
  const storage = fakeStorage(happened);
  const port: Partial<Port> = {
    self: 'b',
    nodes: ['a', 'b', 'c'],
    options: { electionTimeoutMin: 100, electionTimeoutMax: 200, heartbeatInterval: 10, maxEntries: 8, compactAfter },
    storage,
    send: (to, message) => happened.push(['send', to, message]),
    output: (value) => happened.push(['output', value]),
    setTimer: (_, ms) => happened.push(['timer', ms]),
    random: () => 0.5,
  };
  let next: Answer = { state: 'StateFollower', term: 0, vote: 0, leader: 0, commit: 0 };
  const boot = () => {
    enter(port as Port); // the server uses nothing else
    const server = new EtcdServer((id, call) => {
      calls.push({ id, ...call });
      const now = next;
      next = { ...now, readies: [] };
      return now;
    });
    server.onStart();
    happened.length = 0;
    return server;
  };
  const answer = (changes: Partial<Answer>, ready: Partial<Ready> = {}) => {
    const snapshot = { metadata: { index: 0, term: 0, conf_state: { voters: [] } } };
    next = { ...next, ...changes, readies: [{ snapshot, ...ready }] };
    happened.length = 0;
  };
  return { server: boot(), boot, answer, happened, calls, storage };
}

const zeros = { from: 2, to: 1, term: 1, logTerm: 0, index: 0, commit: 0, reject: false, rejectHint: 0, entries: null };
const toA = (type: PbMessage['type'], index = 0): PbMessage => ({ ...zeros, type, index });
const request = { client: 'x', seq: 1, op: { type: 'put', key: 'k', value: 'v' } } as const;
const entry = { term: 1, command: { ...request, type: 'client' } } as const;
const append = { type: 'appendEntries', term: 1, prevLogIndex: 0, prevLogTerm: 0, leaderCommit: 0, round: 7 } as const;
const leading = { state: 'StateLeader', term: 1, vote: 2, leader: 2 } as const;

test('a timeout starts a campaign, and the vote is stored before it is requested from others', () => {
  const { server, answer, happened, calls } = started();
  answer({ state: 'StateCandidate', term: 1, vote: 2 }, { messages: [toA(Msg.vote)] });
  server.onTimer();
  expect(calls.at(-1)).toEqual({ id: 2, kind: 'campaign' });
  expect(happened).toEqual([
    ['timer', 150],
    ['set', 'hardState'],
    ['send', 'a', { type: 'requestVote', term: 1, lastLogIndex: 0, lastLogTerm: 0 }],
  ]);
  expect(server.status).toEqual({ role: 'candidate', term: 1, votedFor: 'b', leader: null, commitIndex: 0 });
});

test('a follower stores entries before it acknowledges them, and gives them to the library after a crash', () => {
  const { server, boot, answer, happened, calls } = started();
  answer({ term: 1, vote: 1, leader: 1 }, { entries: [toPbEntry(entry, 1)], messages: [toA(Msg.appResp, 1)] });
  server.onMessage('a', { ...append, entries: [entry] });
  expect(calls.at(-1)).toMatchObject({ kind: 'step', message: { type: Msg.app, from: 1, to: 2, term: 1 } });
  expect(happened.slice(-2)).toEqual([
    ['append', entry],
    ['send', 'a', { type: 'appendReply', term: 1, round: 7, success: true, matchIndex: 1 }],
  ]);
  boot();
  expect(calls.at(-1)).toMatchObject({ kind: 'boot', hardState: { term: 1, vote: 1 }, entries: [toPbEntry(entry, 1)] });
});

test('a follower redirects clients, and refuses a stale leader, which the library would ignore', () => {
  const { server, answer, happened } = started();
  answer({ term: 2, leader: 3 });
  server.onMessage('c', { ...append, term: 2, entries: [] });
  answer({});
  server.onRequest({ type: 'command', ...request });
  server.onMessage('a', { ...append, entries: [] });
  expect(happened).toEqual([
    ['output', { type: 'notLeader', client: 'x', seq: 1, leader: 'c' }],
    ['send', 'a', { type: 'appendReply', term: 2, round: 7, success: false, matchIndex: 0 }],
  ]);
});

test('a leader ticks, applies what is committed, compacts its log, and answers a read once it is confirmed', () => {
  const { server, answer, happened, calls, storage } = started(1);
  answer(leading);
  server.onTimer();
  expect(happened.at(-1)).toEqual(['timer', 10]);
  server.onTimer();
  expect(calls.at(-1)?.kind).toBe('tick');

  answer({ commit: 1 }, { entries: [toPbEntry(entry, 1)], committed: [toPbEntry(entry, 1)] });
  server.onRequest({ type: 'command', ...request });
  expect(calls.slice(-2).map(({ kind }) => kind)).toEqual(['propose', 'compact']);
  expect(happened).toMatchObject([
    ['append', entry],
    ['output', { type: 'applied', index: 1, ...entry }],
    ['output', { type: 'reply', client: 'x', seq: 1 }],
    ['set', 'snapshot'],
  ]);
  expect(storage.get('snapshot')).toMatchObject({ lastIncludedIndex: 1, data: { store: [{ key: 'k', value: 'v' }] } });
  expect(storage.log('log').first).toBe(2);

  const read = { type: 'read', client: 'x', seq: 2, key: 'k' } as const;
  answer({});
  server.onRequest(read);
  expect(calls.at(-1)).toEqual({ id: 2, kind: 'read', data: toBytes({ ...read, nth: 1 }) });
  expect(happened).toEqual([]);
  answer({}, { reads: [{ RequestCtx: toBytes({ ...read, nth: 1 }) }] });
  server.onMessage('a', { type: 'appendReply', term: 1, round: 0, success: true, matchIndex: 1 });
  expect(happened).toEqual([['output', { type: 'reply', client: 'x', seq: 2, result: 'v' }]]);
});
