import { describe, expect, test } from 'vitest';
import type { TraceEffect, TraceEvent } from '../../../engine/trace/events.ts';
import { describeLoop, loopIn } from './endless.ts';

const at = (n: number, node: string, cause: object, ...effects: TraceEffect[]) =>
  ({ n, at: n, kind: 'handler', node, cause, effects }) as unknown as TraceEvent; // only the fields that are read
const send = (type: string): TraceEffect => ({ kind: 'send', to: 'p2', message: { type }, fate: 'sent', copies: 1 });
const received = (type: string) => ({ kind: 'deliver', from: 'p2', message: { type }, sent: 0 });
const timer: TraceEffect = { kind: 'set-timer', name: 'retry', ms: 0 };

describe('what repeats', () => {
  test.each<[string, readonly TraceEvent[]]>([
    [
      'p1 keeps sending prepare, most often when it receives refused; ' +
        'a1 sends refused, most often when it receives prepare',
      [
        at(0, 'p1', { kind: 'request', request: { type: 'propose' } }, send('prepare')),
        at(1, 'a1', received('prepare'), send('refused')),
        at(2, 'p1', received('refused'), send('prepare'), timer),
        at(3, 'p1', received('refused'), send('prepare')),
      ],
    ],
    [
      'p1 keeps sending ping, most often when it receives ping',
      [at(0, 'p1', received('ping'), send('ping')), at(1, 'p1', received('ping'), send('ping'))],
    ],
    [
      'p1 keeps setting timer retry, most often when its timer retry fires',
      [at(0, 'p1', { kind: 'timer', name: 'retry' }, timer), at(1, 'p1', { kind: 'timer', name: 'retry' }, timer)],
    ],
    [
      'p1 keeps outputting answered, most often when it is asked get',
      [at(0, 'p1', { kind: 'request', request: { type: 'get' } }, { kind: 'output', value: { type: 'answered' } })],
    ],
    ['p1 keeps sending a, most often when it starts', [at(0, 'p1', { kind: 'start', boot: 1 }, send('a'), send('b'))]],
    ['something keeps happening', [at(0, 'p1', { kind: 'start', boot: 1 })]],
  ])('%s', (words, events) => {
    expect(describeLoop(loopIn(events))).toBe(words);
  });
});
