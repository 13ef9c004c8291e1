import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { Entry, ReplicationMessage, Snapshot } from '#lab/shared/raft';
import { Msg, type PbMessage } from '../../../../labs/06-raft-replication/tests/etcd/library.ts';
import { fromPbEntry, Translation, toPbEntry } from '../../../../labs/06-raft-replication/tests/etcd/translation.ts';

const noop = (term: number): Entry => ({ term, command: { type: 'noop' } });
const put: Entry = {
  term: 2,
  command: { type: 'client', client: 'c', seq: 1, op: { type: 'put', key: 'é', value: '→' } },
};
const snapshot: Snapshot = {
  lastIncludedIndex: 4,
  lastIncludedTerm: 2,
  configuration: { voters: ['a', 'b', 'c'], next: null, learners: [] },
  data: { store: [{ key: 'k', value: 'v' }], sessions: [] },
};

/** A server with at most two entries in a message, and a log with the terms 1, 2, 2, 2. */
const translation = () => new Translation(2, (index) => [0, 1, 2, 2, 2][index]);
const zeros = { from: 1, to: 2, term: 3, logTerm: 0, index: 0, commit: 0, reject: false, rejectHint: 0, entries: null };
const theirs = (fields: Partial<PbMessage>): PbMessage => ({ type: Msg.app, ...zeros, ...fields });
const round = 3_000_000;
const append = { type: 'appendEntries', term: 3, prevLogIndex: 4, prevLogTerm: 2, leaderCommit: 1, round } as const;

test('in any term, a round is a safe integer that differs from the rounds of nearby terms', () => {
  const firstRoundIn = (term: number) => {
    const [request] = translation().fromEtcd(theirs({ term }), undefined);
    return request?.type === 'appendEntries' ? request.round : undefined;
  };
  fc.assert(
    fc.property(fc.integer({ min: 1, max: 2 ** 52 }), fc.integer({ min: 1, max: 1_000_000 }), (term, distance) => {
      expect(firstRoundIn(term)).toSatisfy(Number.isSafeInteger);
      expect(firstRoundIn(term)).not.toBe(firstRoundIn(term + distance));
    }),
    { examples: [[68_719_476_825, 1]] },
  );
});

test('a no-op is an entry without data, and a command survives the round trip', () => {
  expect(toPbEntry(noop(2), 7)).toEqual({ Term: 2, Index: 7 });
  expect(fromPbEntry(toPbEntry(put, 7))).toEqual(put);
});

test.each<[ReplicationMessage, Partial<PbMessage>]>([
  [
    { type: 'requestVote', term: 3, lastLogIndex: 4, lastLogTerm: 2 },
    { type: Msg.vote, index: 4, logTerm: 2 },
  ],
  [
    { type: 'voteReply', term: 3, granted: true },
    { type: Msg.voteResp, reject: false },
  ],
  [
    { type: 'voteReply', term: 3, granted: false },
    { type: Msg.voteResp, reject: true },
  ],
  [
    { ...append, entries: [put, noop(3)] },
    { type: Msg.app, index: 4, logTerm: 2, commit: 1, entries: [toPbEntry(put, 5), { Term: 3, Index: 6 }] },
  ],
])('$type translates to etcd and back', (ours, fields) => {
  expect(translation().toEtcd(ours)).toEqual(fields);
  expect(translation().fromEtcd(theirs(fields), undefined)).toEqual([ours]);
});

test('a snapshot translates to etcd and back, with the servers numbered from 1', () => {
  const ours = { type: 'installSnapshot', term: 3, ...snapshot, round } as const;
  const fields = translation().toEtcd(ours);
  expect(fields.snapshot?.metadata).toEqual({ index: 4, term: 2, conf_state: { voters: [1, 2, 3] } });
  expect(translation().fromEtcd(theirs(fields), undefined)).toEqual([ours]);
  expect(translation().fromEtcd(theirs({ type: Msg.appResp, index: 4 }), ours)).toEqual([
    { type: 'snapshotReply', term: 3, round, matchIndex: 4 },
  ]);
});

describe('from etcd', () => {
  test('a long append is split into requests that follow each other', () => {
    const entries = [noop(2), noop(3), noop(3)].map((entry, i) => toPbEntry(entry, 5 + i));
    expect(translation().fromEtcd(theirs({ index: 4, logTerm: 2, commit: 1, entries }), undefined)).toEqual([
      { ...append, entries: [noop(2), noop(3)] },
      { ...append, prevLogIndex: 6, prevLogTerm: 3, entries: [noop(3)], round: round + 1 },
    ]);
  });

  test('a heartbeat gets a consistency check at its commit index', () => {
    expect(translation().fromEtcd(theirs({ type: Msg.heartbeat, commit: 1 }), undefined)).toEqual([
      { ...append, prevLogIndex: 1, prevLogTerm: 1, entries: [] },
    ]);
  });

  test.each([
    ['success', { index: 4 }, { success: true, matchIndex: 4 }],
    ['a short log', { reject: true, index: 9, rejectHint: 4 }, { success: false, matchIndex: 0, conflictIndex: 5 }],
    [
      'a conflict',
      { reject: true, index: 4, rejectHint: 4, logTerm: 2 },
      { success: false, matchIndex: 0, conflictIndex: 2, conflictTerm: 2 },
    ],
  ])('a reply repeats the round of its request: %s', (_, fields, reply) => {
    expect(translation().fromEtcd(theirs({ type: Msg.appResp, ...fields }), { ...append, entries: [] })).toEqual([
      { type: 'appendReply', term: 3, round, ...reply },
    ]);
  });
});

describe('to etcd', () => {
  const request = theirs({ index: 4, logTerm: 2 });
  const success = { type: 'appendReply', term: 3, round, success: true, matchIndex: 6 } as const;
  const refusal = { ...success, success: false, matchIndex: 0 };
  const rejected = { type: Msg.appResp, reject: true, index: 4 };

  test.each<[string, PbMessage, ReplicationMessage, Partial<PbMessage>]>([
    ['success', request, success, { type: Msg.appResp, index: 6 }],
    ['a short log', request, { ...refusal, conflictIndex: 3 }, { ...rejected, rejectHint: 2 }],
    ['an earlier term', request, { ...refusal, conflictTerm: 1 }, { ...rejected, rejectHint: 4, logTerm: 1 }],
    ['a heartbeat', theirs({ type: Msg.heartbeat, context: 'r' }), success, { type: Msg.heartbeatResp, context: 'r' }],
    ['an unknown round', request, { ...success, round: 5 }, { type: Msg.heartbeatResp }],
    ['another term', request, { ...success, term: 4 }, { type: Msg.heartbeatResp }],
  ])('a reply is matched with its request: %s', (_, sent, reply, expected) => {
    const leader = translation();
    leader.fromEtcd(sent, undefined);
    expect(leader.toEtcd(reply)).toEqual(expected);
  });
});
