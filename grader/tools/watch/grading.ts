/**
 * Decides what to grade next: a quick run after a save, then a full run until the next save, then more seeds on
 * request.
 */

import type { Asked, GradeReport, Manifest, PartResult } from '#grading';
import { failedBefore, type LogbookEntry, withEntries } from '#grading';
import { plural, standingOf, topicsOf } from '#views';
import { achievementsOf, failedIn, failureEntries } from './achievements.ts';
import type { Depth, WatchEffect, WatchOutcome } from './events.ts';
import { partOf, reportOf, type Turn, topicOf, topics, type WatchState } from './state.ts';

/** Seeds per storm in each round of more seeds. */
const ROUND_SEEDS = 100;
/** Higher than any seed in a full run. */
const FIRST_MORE_SEED = 10_001;

const noMore = { isWanted: false, rounds: 0, runs: 0 };

/** Switches to a lab. */
export function open(
  before: Pick<WatchState, 'labs' | 'logbook' | 'view' | 'latestGrading'>,
  lab: Manifest,
  part?: string,
): Turn {
  const entries = [{ kind: 'current', lab: lab.id } as const];
  const state: WatchState = {
    ...before,
    logbook: withEntries(before.logbook, entries),
    lab,
    part,
    test: undefined,
    phase: { kind: 'idle' },
    outcome: undefined,
    more: noMore,
    chosen: undefined,
    hint: undefined,
    milestone: undefined,
    notice: undefined,
    menu: undefined,
    offset: 0,
  };
  return after([{ kind: 'watch' }, ...logged(entries)], start(state, 'quick'));
}

const after = (first: readonly WatchEffect[], { state, effects }: Turn): Turn => ({
  state,
  effects: [...first, ...effects],
});

export function start(state: WatchState, depth: Depth): Turn {
  const grading = state.latestGrading + 1;
  const more = depth === 'quick' ? noMore : state.more;
  return {
    state: { ...state, latestGrading: grading, more, phase: { kind: 'grading', depth, ended: {} } },
    effects: [{ kind: 'grade', grading, depth, asked: askedOf(state, depth) }],
  };
}

function askedOf(state: WatchState, depth: Depth): Asked {
  const { lab, logbook, part, test, more } = state;
  const which = test === undefined ? { part } : { test };
  switch (depth) {
    case 'quick':
      return { ...which, quick: true, failedBefore: failedBefore(logbook, lab.id), first: failedIds(reportOf(state)) };
    case 'full':
      return which;
    case 'more': {
      const firstSeed = FIRST_MORE_SEED + more.rounds * ROUND_SEEDS;
      return { ...which, tests: passedStorms(state), seeds: ROUND_SEEDS, firstSeed };
    }
    default:
      return depth satisfies never;
  }
}

const failedIds = (report: GradeReport | undefined): string[] =>
  failedIn(report).flatMap(({ id, verdict }) => (verdict === 'todo' ? [] : [id]));

const passedStorms = (state: WatchState): string[] =>
  reportOf(state)?.tests.flatMap(({ id, kind, verdict }) => (kind === 'storm' && verdict === 'passed' ? [id] : [])) ??
  [];

/** The next depth to try, or undefined if there is nothing left. */
export function nextDepth(state: WatchState): Depth | undefined {
  const report = reportOf(state);
  if (
    report?.seeds.kind === 'quick' &&
    report.tests.some((it) => ['passed', 'not-yet'].includes(standingOf(it)) && it.runs.tried > 0)
  )
    return 'full';
  return passedStorms(state).length > 0 ? 'more' : undefined;
}

export function finish(before: WatchState, depth: Depth, outcome: WatchOutcome): Turn {
  const state: WatchState = { ...before, phase: { kind: 'idle' } };
  if (outcome.kind === 'interrupted') return { state, effects: [] };
  if (outcome.kind !== 'graded') return { state: { ...state, outcome, more: noMore, offset: 0 }, effects: [] };
  const { report } = outcome;
  if (depth === 'more') return finishRound(state, report);
  const { entries, milestone } = achievementsOf(report, state.lab, state.labs, state.logbook);
  const isUndone = entries.some((entry) => entry.kind === 'done' && !entry.isDone);
  const isSame = report.sourceHash === reportOf(state)?.sourceHash;
  const known = failedIds(reportOf(state));
  const [missed] = depth === 'full' ? failedIds(report).filter((id) => !known.includes(id)) : [];
  const shown: WatchState = {
    ...state,
    outcome,
    logbook: withEntries(state.logbook, entries),
    chosen: missed ?? stillChosen(state, report),
    milestone: milestone.fresh.length > 0 ? milestone : isSame && !isUndone ? state.milestone : undefined,
    ...(missed && { notice: { text: 'The full run found a failure that the quick run missed.' } }),
  };
  const isSameTopic = topicOf(shown)?.id === topicOf(state)?.id;
  const turned = {
    ...shown,
    offset: isSame && isSameTopic ? state.offset : 0,
    hint: partOf(shown)?.id === state.hint?.part ? state.hint : undefined,
  };
  return after(logged(entries), proceed(turned, report));
}

const logged = (entries: readonly LogbookEntry[]): WatchEffect[] =>
  entries.length === 0 ? [] : [{ kind: 'side-effect', sideEffect: { kind: 'log', entries } }];

/** The student's selection must not hide a new failure that comes before it. */
function stillChosen(before: WatchState, report: GradeReport): string | undefined {
  const old = topics(before).map(({ id }) => id);
  const now = topicsOf(report).map(({ id }) => id);
  const place = now.indexOf(before.chosen ?? '');
  return place >= 0 && now.slice(0, place).every((id) => old.includes(id)) ? before.chosen : undefined;
}

/** Stops at a failure, so the screen does not change while the student is reading it. */
function proceed(state: WatchState, report: GradeReport): Turn {
  if (state.test !== undefined && report.tests.every(({ verdict }) => verdict === 'passed')) {
    const notice = { text: `${state.test} passes now, so all tests are running again.` };
    return start({ ...state, test: undefined, notice }, 'quick');
  }
  const depth = nextDepth(state);
  // If the regular parts have full points, a bonus part with none usually has not been started.
  const isUntried = (part: PartResult) =>
    part.bonus && part.points === 0 && report.of > 0 && report.points === report.of;
  const isBusy = topics(state).some((it) => it.kind === 'problems' || (it.kind === 'failure' && !isUntried(it.part)));
  if (depth === undefined || isBusy || (depth === 'more' && !state.more.isWanted))
    return { state: { ...state, more: { ...state.more, isWanted: false } }, effects: [] };
  return start(state, depth);
}

function finishRound(state: WatchState, report: GradeReport): Turn {
  const runs = report.tests.reduce((sum, test) => sum + test.runs.tried, state.more.runs);
  const [first] = failedIn(report);
  if (first === undefined)
    return start({ ...state, more: { ...state.more, rounds: state.more.rounds + 1, runs } }, 'more');
  const within = `Found a failure within ${plural(runs, 'more run')}`;
  // When a program had to be stopped, the seed is unknown.
  if (first.counterexample === null)
    return {
      state: { ...state, more: noMore, notice: { text: `${within}, in ${first.id}. ${first.because}` } },
      effects: [],
    };
  const entries = failureEntries(state.lab.id, [first]);
  const notice = { text: `${within}: seed ${first.counterexample.seed} of ${first.id}.` };
  const found = { ...state, logbook: withEntries(state.logbook, entries), chosen: first.id, notice };
  return after(logged(entries), start(found, 'quick'));
}
