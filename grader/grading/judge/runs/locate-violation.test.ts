import { expect, test } from 'vitest';
import { output, Run, send, store, timer } from '#dev/run-builder';
import { refOf } from '../../../engine/trace/events.ts';
import { type Evidence, Overdue } from '../../../engine/trace/violation.ts';
import { involves } from '../../../engine/trace/violation-data.ts';
import { locateViolation } from './locate-violation.ts';

const run = new Run();
run.start('a', 'b');
const votes = [send('b', { type: 'vote', term: 1 }), send('b', { type: 'vote', term: 2, log: [{ key: 'x' }] })];
const asked = run.ask('a', null, [store('term', 2), ...votes, timer('retry', 50)], { status: { term: 2 } });
const answered = run.deliver(asked, 'b', [output('won')], { status: { term: 7 } });
const idle = run.ask('a', null, []);

const locate = (evidence: Evidence) => locateViolation('a-rule', evidence, run.events);
const handler = refOf(asked, 0);

test('by default, the last fact is an effect that should not have happened, and its node is to blame', () => {
  expect(locate({ facts: [refOf(asked, 2), refOf(answered, 1)] })).toStrictEqual({
    rule: 'a-rule',
    nodes: ['b'],
    effects: [refOf(asked, 2), refOf(answered, 1)],
    subject: { kind: 'output', node: 'b', ref: refOf(answered, 1), path: [], value: 'won' },
  });
});

test('in a whole handler it finds the effect that matches, and reads the field from the run', () => {
  const subject = { kind: 'send', matching: { term: 2 }, path: ['log', 0, 'key'], expected: { is: 'y' } } as const;
  expect(locate({ facts: [handler], subject, effects: [refOf(asked, 1)] })).toMatchObject({
    effects: [refOf(asked, 1), refOf(asked, 3)],
    subject: { ref: refOf(asked, 3), value: 'x', expected: { is: 'y' } },
  });
  expect(locate({ facts: [handler], subject: { kind: 'send' } }).subject?.ref).toBe(refOf(asked, 2));
  expect(locate({ facts: [handler], subject: { kind: 'set-timer', path: ['ms'] } }).subject?.value).toBe(50);
  expect(locate({ facts: [handler], subject: { kind: 'write', path: ['value'] } }).subject?.value).toBe(2);
});

test('of equal messages it finds the one to the receiver that the rule names', () => {
  const heartbeats = new Run();
  const beat = heartbeats.ask('a', null, [send('b', 'beat'), send('c', 'beat')]);
  const evidence = { facts: [refOf(beat, 0)], subject: { kind: 'send', matching: 'beat', to: 'c' } } as const;
  expect(locateViolation('a-rule', evidence, heartbeats.events).subject?.ref).toBe(refOf(beat, 2));
});

test('the subject may be in another fact, and then its node is to blame unless the rule names others', () => {
  const evidence = { facts: [refOf(answered, 0)], subject: { kind: 'send', in: refOf(asked, 3) } } as const;
  expect(locate(evidence)).toMatchObject({ nodes: ['a'], subject: { ref: refOf(asked, 3) } });
  expect(locate({ ...evidence, nodes: ['b', 'a'] }).nodes).toEqual(['b', 'a']);
});

test("a status is the node's own last one, even if the handler left it as it was", () => {
  const { subject, effects } = locate({ facts: [refOf(idle, 0)], subject: { kind: 'status', path: ['term'] } });
  expect(subject).toMatchObject({ node: 'a', ref: refOf(idle, 0), value: 2 });
  expect(effects).toEqual([]);
});

test('it never makes up a subject or a value that the run does not have', () => {
  expect(locate({ facts: [handler] }).subject).toBeUndefined();
  expect(locate({ facts: [handler], subject: { kind: 'output' } }).subject).toBeUndefined();
  expect(locate({ facts: [handler], subject: { kind: 'send', matching: { term: 3 } } }).subject).toBeUndefined();
  expect(locate({ facts: [refOf(asked, 1)], subject: { kind: 'send' } }).subject).toBeUndefined();
  expect(locate({ facts: [handler], subject: { kind: 'send', path: ['toString'] } }).subject).not.toHaveProperty(
    'value',
  );
});

test('what is absent was due in the cited handler, or throughout a wait', () => {
  const evidence = { facts: [refOf(asked, 2)], absent: { kind: 'output', pattern: { id: 'q1' } } } as const;
  expect(locate(evidence)).toMatchObject({
    nodes: ['a'],
    absent: { ...evidence.absent, due: { from: asked, to: asked } },
  });
  expect(locate(evidence).subject).toBeUndefined();
  expect(locateViolation('a-rule', evidence, run.events, { from: 1, to: 4 }).absent?.due).toEqual({ from: 1, to: 4 });
});

test('a violation involves only the nodes it is about, its details, the wrong field and the absent pattern', () => {
  const subject = { kind: 'send', matching: { term: 2 }, path: ['log'] } as const;
  const data = locate({ facts: [handler], subject, absent: { kind: 'output', pattern: { id: 'q1' } } });
  const violation = { ...data, nodes: ['b'], concerns: data.nodes, kind: undefined, details: { keys: ['k'] } };
  const names = ['a', 'k', 'x', 'q1', 'b', 'vote', 'q'];
  expect(names.filter((name) => involves(violation, name))).toEqual(['a', 'k', 'x', 'q1']);
  expect(involves(undefined, 'a')).toBe(false);
});

test('a rule may say in which handlers it was due', () => {
  const due = [handler, refOf(answered, 1)] as const;
  const { absent } = locate({ facts: [refOf(idle, 0)], absent: { kind: 'output' }, due });
  expect(absent?.due).toEqual({ from: asked, to: answered });
});

test('a wait for a node to stop names the effect in which it goes on', () => {
  const subject = { kind: 'send', in: refOf(asked, 2) } as const;
  const awaited = { nodes: ['a'], must: 'stop', absent: { kind: 'status' }, since: handler, subject } as const;
  expect(locate(new Overdue(awaited, 'a still votes.').evidence).subject).toMatchObject({ ref: refOf(asked, 2) });
});
