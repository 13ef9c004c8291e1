/** The likely causes of a missed deadline in labs 06 and 07, on runs that no variant produces. */
import { expect, test } from 'vitest';
import { stall } from '../../../labs/06-raft-replication/tests/causes/progress.ts';
import { behindLeader } from '../../../labs/06-raft-replication/tests/rules/waits.ts';
import { stalled } from '../../../labs/07-raft-membership/tests/causes/progress.ts';

const configuration = { voters: ['s1', 's2', 's3'], next: null, learners: [] };
const leader = { role: 'leader', term: 1, commitIndex: 2, configuration };
const entry = { term: 1, command: { type: 'noop' } };

/** A run in which s1 leads. It has only the fields that the causes read, and one second between events. */
function runOf(described: object, waitsFor: string, calls: readonly object[], lastEvent: object = {}): never {
  const usual = { node: 's1', boot: 1, sends: [], outputs: [], writes: [], before: leader, after: leader };
  const handlers = calls.map((call, n) => ({ ...usual, n, event: { at: n * 1e6 }, ...call }));
  const nodes = configuration.voters.map((node) => ({
    node,
    isUp: true,
    status: node === 's1' ? leader : null,
    options: { heartbeatInterval: 100, configuration },
    first: () => 1,
    log: () => [entry, entry],
    stored: () => undefined,
  }));
  const events = [{ at: calls.length * 1e6, ...lastEvent }];
  const handlersOf = (node: string) => handlers.filter((it) => it.node === node);
  return {
    violation: { concerns: [waitsFor], details: {}, ...described },
    handlers,
    nodes,
    events,
    wait: { nodes: [waitsFor], since: 0, timers: [] },
    handlersOf,
    viewOf: (node: string) => nodes.find((it) => it.node === node),
    bootUpTo: (last: { node: string; n: number }) => handlersOf(last.node).filter(({ n }) => n <= last.n),
  } as never;
}

test('one follower’s reply is not cited as another’s', () => {
  const request = { type: 'appendEntries', term: 1, prevLogIndex: 0, entries: [entry] };
  const reply = { type: 'appendReply', term: 1, success: true, matchIndex: 1 };
  const asks = { sends: [{ to: 's3', message: request, fate: 'sent' }] };
  const answers = { node: 's3', from: 's1', message: request, sends: [{ to: 's1', message: reply }] };
  function causeIfHeard(...senders: string[]) {
    const receipts = senders.map((from) => ({ from, message: reply }));
    return stall(
      runOf(behindLeader({ node: 's3', index: 2, commitIndex: 0 }), 's3', [asks, answers, ...receipts, asks]),
    );
  }
  expect(causeIfHeard('s2', 's3')).toContain('s1 learns in #3 that s3 has index 1');
  expect(causeIfHeard('s2')).not.toContain('learns');
});

test('a paused leader is not blamed', () => {
  const calls = [{ outputs: [{ type: 'changed', id: 7 }] }];
  const causeAfter = (kind: string) => stalled(runOf({}, 's1', calls, { kind, node: 's1' }));
  expect(causeAfter('resume')).toContain('s1');
  expect(causeAfter('pause')).toBeUndefined();
});
