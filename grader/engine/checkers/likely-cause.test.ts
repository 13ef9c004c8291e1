import { expect, test } from 'vitest';
import { Run, send, unsent } from '#dev/run-builder';
import type { FailingRun } from './failing-run.ts';
import { type Circumstance, circumstancesOf, type LikelyCauses, likelyCause } from './likely-cause.ts';

const causes: LikelyCauses = [
  { saying: ['boots with'], when: ['restart'], text: 'The vote is not restored.' },
  { unless: ['message vote'], text: 'Nobody votes.' },
  'The count is wrong.',
  { when: ['crash', 'pause'], text: 'WAIT forgets.' },
];

test.each<[string, Circumstance[] | undefined, string | null]>([
  ['a wins.', ['message vote', 'restart'], 'The count is wrong.'],
  ['a wins.', ['pause'], 'Nobody votes. Or the count is wrong. Or WAIT forgets.'],
  ['a wins.', undefined, 'The count is wrong.'],
  ['a boots with no vote.', ['restart', 'crash'], 'The vote is not restored.'],
  ['a boots with no vote.', [], null],
])('"%s" in a run with %j', (because, run, expected) => {
  expect(likelyCause(causes, because, run && new Set(run))).toBe(expected);
});

test('a finding is shown alone, a guess only if the run allows it, and neither without a run or if it throws', () => {
  const run = { because: 'a wins.' } as FailingRun;
  const broken = () => {
    throw new Error('unexpected');
  };
  const guesses = [
    { if: () => false, text: 'Refuted.' },
    { if: broken, text: 'Broken.' },
    { text: broken },
    'A guess.',
  ];
  const found = [...guesses, { text: () => undefined }, { text: ({ because }: FailingRun) => `Found: ${because}` }];
  expect(likelyCause(guesses, run.because, new Set(), run)).toBe('A guess.');
  expect(likelyCause(found, run.because, new Set(), run)).toBe('Found: a wins.');
  expect(likelyCause(found, run.because)).toBe('A guess.');
});

test('a plain string always fits', () => {
  expect(likelyCause('It crashed.', 'a wins.', new Set())).toBe('It crashed.');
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
