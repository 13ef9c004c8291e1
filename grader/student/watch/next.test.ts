import { describe, expect, test } from 'vitest';
import { cannotRun, halfWay, nodeErrors, skeleton, unusable } from '#dev/sample-endings';
import { brokenRule, hintsUsed, partsDone } from '../../grading/loader/logbook.ts';
import { activeKeys } from './keys.ts';
import { full, type Move, play, quick, save } from './play.fixture.ts';
import { scrollingOf } from './screen.ts';
import { isStale, reportOf, topicOf } from './state.ts';

const LAB = '01-lamport-clock';
const rare = { 'grants-storm': halfWay['grants-storm']! };
const changed = { sourceHash: 'changed' };

describe('grading', () => {
  test('a save cancels grading; a quick run starts when the save is complete, failed tests first', () => {
    expect(play([]).grading).toMatchObject({ depth: 'quick', asked: { quick: true } });
    expect(play([{ kind: 'saved' }]).effects).toEqual([{ kind: 'abort' }, { kind: 'settle' }]);
    expect(play([quick(halfWay), ...save]).grading?.failed).toEqual(['grants-storm', 'pauses-storm']);
  });

  test('a result that arrives after a save, or for an older request, is not shown', () => {
    expect(play([{ kind: 'saved' }, quick(halfWay)]).state.outcome).toBeUndefined();
    expect(play([...save, { kind: 'finished', grading: 1, outcome: quick(halfWay) }]).state.outcome).toBeUndefined();
  });

  test('a failure in the short tests is shown while the long ones run, but finishes no part', () => {
    const { state } = play([{ kind: 'early', grading: 1, outcome: quick(halfWay) }]);
    expect([isStale(state), state.phase.kind, topicOf(state)?.id]).toEqual([false, 'grading', 'one-holder']);
    expect(partsDone(state.logbook, LAB)).toEqual([]);
  });

  test('a part is not done if tests that could lower its points were left out', () => {
    const done = (outcome: Move, logbook = '') => partsDone(play([outcome], {}, logbook).state.logbook, LAB).join('');
    const { tests, parts } = quick({}).report;
    const skipped = tests.map((it) => (it.id === 'grants-storm' ? { ...it, why: 'skipped' as const } : it));
    expect(done(quick({}, { tests: skipped }))).toBe('AD');
    const onlyB = quick({}, { asked: { part: 'B', test: null }, parts: [{ ...parts[1]!, buildsOn: ['A'] }] });
    expect([done(onlyB), done(onlyB, `done ${LAB} A`)]).toEqual(['', 'AB']);
  });

  test('without a failure a full run follows, and then nothing', () => {
    expect(play([quick({})]).grading).toMatchObject({ depth: 'full', asked: { part: undefined } });
    expect(play([quick({}), full({})]).state.phase.kind).toBe('idle');
  });

  test('a failure stays on the screen, until the student requests more', () => {
    expect(play([quick(halfWay)]).grading).toBeUndefined();
    expect(play([quick(halfWay), 'm']).grading?.depth).toBe('full');
    expect(play([quick(halfWay), 'm', full(halfWay)]).state).toMatchObject({
      phase: { kind: 'idle' },
      notice: undefined,
    });
  });

  test('a seed that only the full run found is retried in quick runs until it passes', () => {
    const { grading, states } = play([quick({}), full(rare), ...save, quick(rare, changed), ...save]);
    expect(play([quick({}), full(rare), ...save, quick({}, changed), ...save]).grading?.asked.failedBefore).toEqual([]);
    expect(grading?.asked.failedBefore).toEqual([{ test: 'grants-storm', seed: 17 }]);
    expect(states.slice(1, 3).map(({ logbook }) => partsDone(logbook, LAB).join(''))).toEqual(['ABD', 'AD']);
    expect(states[2]?.milestone).toBeUndefined();
  });

  test('more seeds: round after round of new ones, counted, until it is stopped or something is found', () => {
    const twoRounds = [quick({}), 'm', full({}), full({}), full({})];
    const { grading, state } = play(twoRounds);
    expect(grading).toMatchObject({ depth: 'more', asked: { firstSeed: 10_201, seeds: 100 } });
    expect(state.more.runs).toBeGreaterThan(1000);
    expect(play([...twoRounds, 'm'])).toMatchObject({
      effects: [{ kind: 'abort' }],
      state: { more: { runs: state.more.runs } },
    });
    const found = play([...twoRounds, full(rare)]);
    expect(found.grading).toMatchObject({ depth: 'quick', asked: { failedBefore: [{ seed: 17 }] } });
    expect(found.state.notice?.text).toContain('seed 17 of grants-storm');
    const hung = play([...twoRounds, full({ 'grants-storm': { verdict: 'stopped', because: 'It hung.' } })]);
    expect(hung.state).toMatchObject({
      phase: { kind: 'idle' },
      notice: { text: expect.stringContaining('It hung.') },
    });
  });

  test('one test only, and all of them again once it passes', () => {
    const asked = { part: null, test: 'grants-storm' };
    const only = [quick(halfWay), 't', quick(rare, { asked }), ...save];
    expect(play(only).grading?.asked.test).toBe('grants-storm');
    expect(play([...only, quick({}, { asked })]).grading).toMatchObject({ depth: 'quick', asked: { part: undefined } });
    expect(play([...only, quick({}, { asked })]).state.test).toBeUndefined();
  });

  test('one part only, and all again', () => {
    expect(play([quick(halfWay), 'o']).grading?.asked.part).toBe('B');
    expect(play([quick(halfWay), 'oa']).grading?.asked.part).toBeUndefined();
  });
});

describe('keys', () => {
  const shownAfter = (...moves: Move[]) => {
    const { state } = play(moves);
    return activeKeys(state, scrollingOf(state))
      .flatMap(({ label }) => label?.split(' ')[0] ?? [])
      .join(' ');
  };

  test('only those that work are shown, and the others do nothing', () => {
    expect(shownAfter()).toBe('p r l x q');
    expect(shownAfter(quick({}))).toBe('v p m r l x q');
    expect(shownAfter(quick(skeleton))).toBe('h n e p o r l x q');
    expect(shownAfter(quick(halfWay))).toBe('↑↓ h n v p t o m r l x q');
    expect(play(['nhevtoam y'])).toMatchObject({ state: play([]).state, effects: [] });
  });

  test('the playground opens at the part that was just finished, or else at the one that is shown', () => {
    const played = (moves: Move[], logbook?: string) => play([...moves, 'p'], {}, logbook).effects;
    const opens = (part: string | undefined) => [
      { sideEffect: { kind: 'page', lab: { id: '01-lamport-clock' }, part } },
    ];
    expect(played([])).toMatchObject(opens(undefined));
    expect(played([quick(halfWay)])).toMatchObject(opens('A'));
    expect(played([quick(halfWay)], 'done 01-lamport-clock A')).toMatchObject(opens('B'));
  });

  test('next and previous wrap around, and the topic stays chosen after a save', () => {
    const after = (...moves: Move[]) => topicOf(play([quick(halfWay), ...moves]).state)?.id;
    expect([after(), after('n'), after('\u001b[D'), after('nnn')]).toEqual([
      'one-holder',
      'every-request-granted',
      'D',
      'one-holder',
    ]);
    expect(after('n', ...save, quick(halfWay, changed))).toBe('every-request-granted');
    const earlier = quick({ ...halfWay, 'clock-storm': nodeErrors['clock-storm']! }, changed);
    expect(after('n', ...save, earlier), 'unless a new mistake comes before it').toBe('lamport-clock.ts:41');
  });

  test('switching to a failure without a counterexample repeats the request to shrink it, but only once', () => {
    const { report, ...outcome } = quick(halfWay);
    const failures = report.failures.map((it, place) => (place === 0 ? it : { ...it, counterexample: null }));
    const brief = { ...outcome, report: { ...report, failures } };
    expect(play([brief]).grading).toBeUndefined();
    const asked = { quick: true, show: { id: 'every-request-granted' } };
    expect(play([brief, 'n']).grading).toMatchObject({ depth: 'show', asked });
    expect(play([brief, 'n', { ...brief, asked }])).toMatchObject({ effects: [], state: { phase: { kind: 'idle' } } });
  });

  test('hints follow the rule that is shown', () => {
    const hintAfter = (typed: string) => play([quick(halfWay), typed]).state.hint?.id;
    expect(['h', 'hn', 'hnh'].map(hintAfter)).toEqual(['B/one-holder', undefined, 'B/every-request-granted']);
    expect(brokenRule(play([quick(halfWay)]).state.logbook, LAB, 'B')).toBe('one-holder');
    expect(brokenRule(play([quick(halfWay), ...save, quick({}, changed)]).state.logbook, LAB, 'B')).toBeUndefined();
  });

  test('scrolling stops at both ends', () => {
    const offsetAfter = (typed: string) => play([quick(halfWay), typed], { height: 14 }).state.offset;
    const { offsetMax, room } = scrollingOf(play([quick(halfWay)], { height: 14 }).state);
    const typed = ['k', 'jj', ' ', '\u001b[6~\u001b[5~', '\u001b[F', '\u001b[Fjk', '\u001b[F\u001b[H'];
    expect(typed.map(offsetAfter)).toEqual([0, 2, room - 1, 0, offsetMax, offsetMax - 1, 0]);
  });

  test('hints are recorded, and start at the last one that was used', () => {
    const { state, effects } = play([quick(skeleton), 'hh']);
    expect([state.hint?.level, hintsUsed(state.logbook, LAB, 'A')]).toEqual([2, 2]);
    expect(effects).toMatchObject([{ sideEffect: { kind: 'log', entries: [{ used: 2 }] } }]);
    expect(play([quick(skeleton), 'h'], {}, state.logbook).state.hint?.level).toBe(2);
    expect(hintsUsed(play([quick(skeleton), 'hhhh']).state.logbook, LAB, 'A')).toBe(2);
  });

  test('a reset needs a yes', () => {
    expect(play(['x\r\u001b']).effects).toEqual([]);
    expect(play(['xjy']).effects).toMatchObject([{ sideEffect: { kind: 'reset', files: ['mutual-exclusion.ts'] } }]);
  });

  test('when a lab is done, the list of labs offers the next one', () => {
    const { state, effects } = play([quick({}), 'l\r']);
    expect([state.lab.id, reportOf(state), effects[0]]).toEqual(['02-commit', undefined, { kind: 'watch' }]);
    expect(play([quick(halfWay), 'l\r']).state.lab.id).toBe(LAB);
  });

  test('v asks for the page of the run that is shown', () => {
    const [effect] = play([quick(rare), 'v']).effects;
    expect(effect).toMatchObject({
      sideEffect: { kind: 'page', lab: { id: LAB }, topic: 'one-holder' },
    });
  });
});

test('a milestone is shown once, and a file that does not compile undoes nothing', () => {
  const uncompilable = quick(cannotRun, { problems: [unusable.clock], ...changed });
  const { states } = play([quick(halfWay), ...save, uncompilable, ...save, quick(halfWay)]);
  expect([1, 4, 7].map((i) => states[i]?.milestone?.fresh)).toEqual([['A'], undefined, undefined]);
  expect(partsDone(states[4]?.logbook ?? '', LAB)).toEqual(['A']);
});
