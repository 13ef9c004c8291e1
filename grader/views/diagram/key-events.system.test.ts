/** The events that are drawn for real programs, and the partial replays that choose them. */
import { expect, test } from 'vitest';
import { backendsOf, failureOfVariant } from '#dev/sufficiency';
import { isFault } from '../../engine/trace/awaited.ts';
import type { TraceEvent } from '../../engine/trace/events.ts';
import { boundsOf } from '../../grading/course/make-world.ts';
import { allTests } from '../../grading/course/suite.ts';
import { labFolders, resolveLab } from '../../grading/loader/labs.ts';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { loadSuite } from '../../grading/loader/load-suite.ts';
import { loadVariants } from '../../grading/loader/load-variants.ts';
import { recordFailure } from '../../grading/sandbox/guest/needed.ts';
import { keyEvents } from './key-events.ts';

/** In a replay, the schedule and not the network decides the fate of a message. */
const handlersOf = (events: Iterable<TraceEvent>): string[] =>
  [...events]
    .filter(({ kind }) => kind === 'handler')
    .map((event) => JSON.stringify(event, (key, value) => (key === 'fate' || key === 'copies' ? undefined : value)));

test.each(labFolders())('a replay of all the events of a storm of %s repeats every handler', async (lab) => {
  for (const storm of allTests(await loadSuite(lab)).filter((it) => it.kind === 'storm')) {
    const newBackend = await backendsOf(lab, { kind: 'solution' }, storm);
    const run = { seed: 1, choices: [] };
    const { events, replay } = recordFailure(storm, { run, property: null }, newBackend(), boundsOf(loadManifest(lab)));
    const { done } = replay([...events.keys()], newBackend());
    expect(handlersOf(done.values()), storm.id).toEqual(handlersOf(events));
  }
});

test.each([
  ['08', 'opinions-never-expire', 'played nodes', 25],
  ['06', 'old-replies-count', 'messages that a script holds back on FIFO links', 35],
  ['09', 'parts-kept-for-next-task', 'work whose result depends on its input', 80],
  ['04', 'ready-number-not-stored', 'crashes', 40],
])('the drawn events of %s %s, a run with %s, are sufficient and include its faults', async (number, id, _, most) => {
  const lab = resolveLab(number);
  const variant = loadVariants(lab).variants.find((it) => it.id === id)!;
  const { counterexample, isSufficient } = (await failureOfVariant(lab, variant))!;
  const { kind, numbers } = keyEvents(counterexample);
  expect(kind).toBe('needed');
  expect(numbers.size).toBeLessThanOrEqual(most);
  expect(counterexample.events.filter((event) => isFault(event) && !numbers.has(event.n))).toEqual([]);
  expect(await isSufficient(numbers)).toBe(true);
  expect(await isSufficient(new Set(counterexample.facts.map(({ event }) => event)))).toBe(false);
});
