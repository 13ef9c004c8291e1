import { expect, test } from 'vitest';
import { Run, send, unsent } from '#dev/run-builder';
import { type AnyViolationKind, type Described, kindAndDetailsOf, violationKind } from '../trace/violation-data.ts';
import type { FailingRun } from './failing-run.ts';
import { type Circumstance, causeOf, circumstancesOf, type LikelyCauses, likelyCause } from './likely-cause.ts';

const bootsWithout = violationKind(({ vote }: { vote: string }) => `a boots without its vote for ${vote}.`);
const wins = violationKind(({ term }: { term: number }) => `a wins term ${term}.`);

const causes: LikelyCauses = [
  causeOf(bootsWithout, 'The vote is not restored.', { when: ['restart'] }),
  { unless: ['message vote'], text: 'Nobody votes.' },
  'The count is wrong.',
  { when: ['crash', 'pause'], text: 'WAIT forgets.' },
];

test.each<[string, AnyViolationKind | undefined, Circumstance[] | undefined, string | null]>([
  ['a kind without causes of its own', wins, ['message vote', 'restart'], 'The count is wrong.'],
  ['no kind', undefined, ['pause'], 'Nobody votes. Or the count is wrong. Or WAIT forgets.'],
  ['no run', wins, undefined, 'The count is wrong.'],
  ['a kind whose cause fits', bootsWithout, ['restart', 'crash'], 'The vote is not restored.'],
  ['a kind whose cause does not fit', bootsWithout, [], null],
])('%s', (_, kind, run, expected) => {
  expect(likelyCause(causes, kind, run && new Set(run))).toBe(expected);
});

const runWith = (description: Described) => ({ violation: kindAndDetailsOf(description) }) as FailingRun;

test('a finding is shown alone, a guess only if the run allows it, and neither without a run or if it throws', () => {
  const run = runWith(wins({ term: 3 }));
  const broken = () => {
    throw new Error('unexpected');
  };
  const guesses = [{ if: () => false, text: 'Refuted.' }, { if: broken, text: 'Broken.' }, broken, 'A guess.'];
  const found = [...guesses, () => undefined, () => 'Found.'];
  expect(likelyCause(guesses, wins, new Set(), run)).toBe('A guess.');
  expect(likelyCause(found, wins, new Set(), run)).toBe('Found.');
  expect(likelyCause(found, wins)).toBe('A guess.');
});

test('the functions of a cause get the details of its kind', () => {
  const late = [causeOf(wins, (_, { term }) => `Term ${term} is late.`, { if: (_, { term }) => term > 2 })];
  expect(likelyCause(late, wins, new Set(), runWith(wins({ term: 3 })))).toBe('Term 3 is late.');
  expect(likelyCause(late, wins, new Set(), runWith(wins({ term: 2 })))).toBeNull();
});

test('a plain string always fits', () => {
  expect(likelyCause('It crashed.', undefined, new Set())).toBe('It crashed.');
});

test('each circumstance appears with the event that brings it about', () => {
  const run = new Run();
  let known = new Set<Circumstance>();
  const news = () => {
    const before = known;
    known = circumstancesOf(run.events, [{ clock: { rate: 1 } }]);
    return [...known].filter((it) => !before.has(it));
  };
  run.start('a', 'b');
  const first = run.ask('a', { type: 'go' }, [send('b', { type: 'vote', n: 1 })]);
  expect(news()).toEqual(['request go', 'message vote']);
  const second = run.ask('a', { type: 'go' }, [send('b', { type: 'vote', n: 2 })]);
  run.deliver(second, 'b');
  expect(news()).toEqual(['second vote']);
  run.deliver(first, 'b');
  expect(news()).toEqual(['reordering']);
  run.deliver(first, 'b');
  expect(news()).toEqual(['duplicate vote']);
  run.ask('a', { type: 'go' }, [unsent('b', { type: 'vote' }, 'dropped')]);
  expect(news()).toEqual(['loss']);
  run.add({ kind: 'crash', node: 'a', inHandler: false });
  expect(news()).toEqual(['crash']);
  run.handler('a', { kind: 'start', boot: 2 }, [{ kind: 'get', copy: 0, page: 0, soft: true }]);
  expect(news()).toEqual(['restart', 'disk fault']);
  expect([...circumstancesOf([], [{ clock: { rate: 1.01 } }])]).toEqual(['clock drift']);
});
