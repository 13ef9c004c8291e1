import { expect, test } from 'vitest';
import type { Json } from '#contract';
import type { HandlerEvent, TraceEffect } from '../../engine/trace/events.ts';
import { refOf } from '../../engine/trace/events.ts';
import type { ExpectedValue, ViolationData } from '../../engine/trace/violation-data.ts';
import type { Counterexample } from '../../grading/judge/report.ts';
import { withoutRun } from '../../grading/judge/runs/counterexample.ts';
import { untruthsIn } from './report-invariants.ts';

const ask = { type: 'ask' };
const answer = { type: 'answer' };
const send = (to: string, message: typeof ask, fate: 'sent' | 'dropped' = 'sent'): TraceEffect => ({
  kind: 'send',
  to,
  message,
  fate,
  copies: 1,
});
const handler = (n: number, node: string, cause: HandlerEvent['cause'], ...effects: TraceEffect[]): HandlerEvent => ({
  kind: 'handler',
  n,
  at: 1000 * n,
  node,
  cause,
  effects,
});

const asks = (fate?: 'dropped') => handler(0, 'a', { kind: 'start', boot: 1 }, send('b', ask, fate));
const answers = handler(1, 'b', { kind: 'deliver', from: 'a', message: ask, sent: refOf(0, 1) }, send('a', answer));
const sound: Counterexample = {
  ...withoutRun('a is wrong.'),
  nodes: ['a', 'b'],
  played: ['b'],
  events: [asks(), answers],
};

test('a sound run has no problems', () => expect(untruthsIn(sound)).toEqual([]));

test('a run must fit the schema of the page, which allows no extra property', () => {
  const place = { file: 'a.ts', line: 2, callers: [] };
  expect(untruthsIn({ ...sound, where: place })).toEqual([expect.stringContaining('would refuse its run, at /where')]);
});

const about = (subject: Partial<NonNullable<ViolationData['subject']>>, nodes = ['a']): Partial<Counterexample> => ({
  violation: {
    rule: 'a-rule',
    nodes,
    effects: [],
    subject: { kind: 'send', node: 'a', ref: refOf(0, 1), path: ['n'], ...subject },
  },
});

const waitingFor = (...nodes: string[]): Partial<Counterexample> => ({
  violation: { rule: 'a-rule', nodes, effects: [], absent: { kind: 'output', nodes, due: { from: 0, to: 1 } } },
});

test("a wait may blame the student's node, or none", () => {
  expect(untruthsIn({ ...sound, ...waitingFor('a') })).toEqual([]);
  expect(untruthsIn({ ...sound, ...waitingFor() })).toEqual([]);
});

test.each<[ExpectedValue<Json>, Json, Json]>([
  [{ is: [1] }, [1], [2]],
  [{ is: null }, null, 0],
  [{ isNot: 1 }, 2, 1],
  [{ oneOf: [1, 2] }, 2, 3],
  [{ atLeast: 2 }, 2, 1],
  [{ atMost: 2 }, 2, 3],
  [{ above: 2 }, 3, 2],
  [{ below: 2 }, 1, 2],
  [{ atLeast: 1, atMost: 3 }, 2, 4],
])('a violation that expects %j cannot be about %j, but about %j', (expected, right, wrong) => {
  expect(untruthsIn({ ...sound, ...about({ value: right, expected }) }).join()).toContain('is as expected');
  expect(untruthsIn({ ...sound, ...about({ value: wrong, expected }) })).toEqual([]);
});

test.each<[string, Partial<Counterexample>]>([
  ['is about nothing', { violation: { rule: 'a-rule', nodes: ['a'], effects: [] } }],
  ['there is no such field', about({})],
  ['blames b, which the test plays', about({ value: 1 }, ['b'])],
  ['blames b, which the test plays', waitingFor('a', 'b')],
  ['blames c, which is not a node of its run', waitingFor('c')],
  ['and yet it arrives', { events: [asks('dropped'), answers] }],
  ['have not reached it', { events: [asks('dropped'), { ...answers, cause: { kind: 'request', request: null } }] }],
  [
    'have not reached it',
    { events: [asks(), handler(1, 'b', { kind: 'request', request: null }, send('a', { type: 'askReply' }))] },
  ],
  ['has no clock', { isUntimed: true, because: 'a waits for 5 ms.' }],
  [
    'a timer fires early',
    {
      events: [
        handler(0, 'a', { kind: 'start', boot: 1 }, { kind: 'set-timer', name: 't', ms: 60 }),
        handler(4, 'a', { kind: 'timer', name: 't' }),
      ],
    },
  ],
  ['cites #7', { cause: 'a forgets it in #7.' }],
  ["a handler of the test's own", { focus: 1 }],
  ['our own term', { cause: 'The storm is too rough.' }],
])('it finds: %s', (words, change) => {
  expect(untruthsIn({ ...sound, ...change })).toEqual([expect.stringContaining(words)]);
});

test('after a lost request, a peer may answer the earlier one, even twice, but not both', () => {
  const prompt = { kind: 'request', request: null } as const;
  const before = [asks(), handler(1, 'b', answers.cause), handler(2, 'a', prompt, send('b', ask, 'dropped'))];
  function untruthsAfter(...rounds: number[]): string[] {
    const replies = rounds.map((round) => ({ type: 'askReply', round })).map((it) => send('a', it));
    return untruthsIn({ ...sound, events: [...before, handler(3, 'b', prompt, ...replies)] });
  }
  expect(untruthsAfter(1, 1)).toEqual([]);
  expect(untruthsAfter(1, 2)).toEqual([expect.stringContaining('have not reached it')]);
});
