import { expect, test } from 'vitest';
import { refOf, type TraceEvent } from '../../../engine/trace/events.ts';
import { picturesOf } from './pictures.ts';
import { stageOf } from './stage.ts';

const plans = ['a', 'b'].map((id) => ({ id, role: 'r' }));
const cause = { kind: 'timer', name: 't' } as const;

/** Node a's status changes at every `period`th event, and each event sends b a message. */
const run = (length: number, period: number) =>
  Array.from(
    { length },
    (_, n): TraceEvent => ({
      n,
      at: n,
      kind: 'handler',
      node: 'a',
      cause,
      effects: [{ kind: 'send', to: 'b', message: { type: 'm', odd: n % 2 }, fate: 'sent', copies: 1 }],
      status: { count: Math.floor(n / period) },
    }),
  );

test('a report has only the nodes that each event changes, and each phrase once', () => {
  const { stage } = stageOf(plans, { events: run(4, 3) }, { message: ({ odd }) => (odd ? 'Odd' : 'Even') });
  expect(stage?.steps.map(({ changed }) => changed.map(({ id }) => id).join())).toEqual(['a,b', '', '', 'a']);
  expect(stage?.phrases).toEqual([
    { phrase: { words: 'Odd' }, sent: [refOf(3, 1), refOf(1, 1)] },
    { phrase: { words: 'Even' }, sent: [refOf(2, 1), refOf(0, 1)] },
  ]);
});

test('of a long run, it has the two ends and the cited events', () => {
  const facts = [{ ref: refOf(500, 0), event: 500, atMicros: 500, text: '' }];
  const steps = stageOf(plans, { events: run(1000, 1), facts }).stage?.steps ?? [];
  expect([steps.length, ...steps.slice(99, 102).map(({ event }) => event)]).toEqual([301, 99, 500, 800]);
  expect(steps[100]?.changed[0]?.fields).toEqual([{ label: 'count', memory: '500' }]);
});

test('it has one picture, of the end, unless there is nothing to draw', () => {
  expect(picturesOf(plans, run(7, 3)).pictures?.map(({ event }) => event)).toEqual([6]);
  expect(picturesOf(plans, [{ n: 0, at: 0, kind: 'handler', node: 'a', cause, effects: [] }])).toEqual({});
});
