import { expect, test } from 'vitest';
import { Run, send, store } from '#dev/run-builder';
import { halfWay } from '#dev/sample-endings';
import { sampleReport } from '#dev/sample-reports';
import { refOf } from '../../engine/trace/events.ts';
import { predecessors } from '../diagram/key-events.ts';
import { runLines, stateCaption } from './counterexample.ts';
import { styleOf } from './style.ts';
import { topicLines } from './topic-lines.ts';
import { topicsOf } from './topics.ts';

const terminal = { width: 80, color: false, unicode: true };
const fact = (event: number, effect: number) => ({ ref: refOf(event, effect), event, atMicros: 0, text: '' });

test('the direct predecessors of the last cited event are drawn in detail', () => {
  const run = new Run();
  const first = run.ask('b', { type: 'go' }, []);
  const sender = run.ask('a', { type: 'go' }, [send('b', { type: 'vote', term: 2 })]);
  const previous = run.ask('b', { type: 'go' }, []);
  run.ask('b', { type: 'unneeded' }, []);
  const last = run.deliver(sender, 'b');
  const needed = [first, sender, previous, last];
  const drawn = { events: run.events, nodes: ['a', 'b'], facts: [fact(last, 0), fact(first, 0)], needed };
  expect(predecessors(drawn, new Set(needed))).toEqual(new Set([sender, previous]));
  expect(runLines(drawn, styleOf(terminal)).join()).toContain('vote(term=2) → b');
});

test('the caption of the last picture says if a node did not finish its handler', () => {
  const run = new Run();
  run.ask('a', { type: 'go' }, [store('x', 1)]);
  const interrupted = run.events.map((event) => ({ ...event, cut: { lost: 1 } }));
  expect(stateCaption(run)).toBe('State at the end');
  expect(stateCaption({ events: interrupted })).toContain('a did not finish #0');
});

test('a screen reader gets the final state of a wait, which does not count towards the length of a report', () => {
  const sample = sampleReport(halfWay);
  const wait = { nodes: [], duty: 'answer', since: null, endMicros: null, timers: [], inFlight: [] };
  const failures = sample.failures.map((it) => ({
    ...it,
    counterexample: it.counterexample && { ...it.counterexample, wait },
  }));
  const report = { ...sample, failures };
  const text = (options: object) =>
    topicsOf(report)
      .flatMap((topic) => topicLines(report, topic, { ...terminal, ...options }))
      .join();
  expect(text({ diagrams: false })).toContain('Nothing is in flight');
  expect(text({ diagrams: false })).not.toContain('│');
  expect(text({ showsRun: false })).not.toContain('Nothing is in flight');
});
