/** A rule that `onlyIn` has excused in one handler goes on, so that handler must leave nothing behind. */
import { expect, test } from 'vitest';
import { Violation } from '#course';
import * as raft from '#lab/07-raft-membership';

const options = { electionTimeoutMin: 200, electionTimeoutMax: 400, heartbeatInterval: 50, checkQuorum: true };
const status = { role: 'follower', term: 1, votedFor: null, leader: 'p1' };

/** s1 leaves a heartbeat unanswered. Whether the rule is violated in each of its handlers, at these times in ms. */
function violations(times: readonly number[], excused?: number): boolean[] {
  const rule = raft.onlyIn(({ ref }) => times[ref] !== excused, raft.requestsAnswered);
  const nodes = ['s1', 'p1'];
  const state = rule.initial({ nodes, options: { s1: options }, storage: () => undefined, healAt: null, until: 0 });
  return times.map((ms, ref) => {
    const at = 1000 * ms;
    const arrival = ref === 0 ? { from: 'p1', message: raft.heartbeat(1) } : { from: null, message: null };
    const fact = { node: 's1', nodeIndex: 0, ref, at, began: at, ...arrival, sends: [], before: status, after: status };
    return rule.on.handled?.(state, fact as never) instanceof Violation;
  });
}

test('a message that is overdue in a handler that is judged violates the rule', () => {
  expect(violations([0, 100])).toEqual([false, true]);
});

test('a message that is overdue in an excused handler is not held against the next one', () => {
  expect(violations([0, 100, 110], 100)).toEqual([false, false, false]);
});
