/** Which grading follows which: a quick one after a save, then a full one while nobody saves, then more seeds on request. */
import { withEntries } from '../course/logbook.ts';
import type { Manifest } from '../course/manifest.ts';
import type { Asked, FailedBefore } from '../judge/api.ts';
import type { GradeReport, TestResult } from '../judge/report.ts';
import { plural, standingOf } from '../reports/index.ts';
import { achievementsOf } from './achievements.ts';
import type { Depth, WatchEffect, WatchOutcome } from './events.ts';
import { partOf, reportOf, type Turn, topicOf, topics, type WatchState } from './state.ts';

/** Per storm, in each round of more seeds. */
const ROUND_SEEDS = 100;
/** Beyond the seeds of any full grading. */
const FIRST_MORE_SEED = 10_001;

const noMore = { isWanted: false, rounds: 0, runs: 0 };

/** Turns to a lab. */
export function open(
  before: Pick<WatchState, 'labs' | 'logbook' | 'view' | 'gradings'>,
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
    failedBefore: [],
    more: noMore,
    chosen: undefined,
    hint: undefined,
    cheer: undefined,
    notice: undefined,
    menu: undefined,
    offset: 0,
  };
  return after([{ kind: 'watch' }, { kind: 'errand', errand: { kind: 'log', entries } }], start(state, 'quick'));
}

const after = (first: readonly WatchEffect[], { state, effects }: Turn): Turn => ({
  state,
  effects: [...first, ...effects],
});

export function start(state: WatchState, depth: Depth): Turn {
  const grading = state.gradings + 1;
  const more = depth === 'quick' ? noMore : state.more;
  return {
    state: { ...state, gradings: grading, more, phase: { kind: 'grading', depth, ended: {} } },
    effects: [{ kind: 'grade', grading, depth, asked: askedOf(state, depth) }],
  };
}

function askedOf(state: WatchState, depth: Depth): Asked {
  const { part, test, failedBefore, more } = state;
  const which = test === undefined ? { part } : { test };
  switch (depth) {
    case 'quick':
      return { ...which, quick: true, failedBefore, first: failedIn(reportOf(state)).map(({ id }) => id) };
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

const failedIn = (report: GradeReport | undefined): readonly TestResult[] =>
  report?.tests.filter(({ verdict }) => verdict === 'violated' || verdict === 'threw') ?? [];

const passedStorms = (state: WatchState): string[] =>
  reportOf(state)?.tests.flatMap(({ id, kind, verdict }) => (kind === 'storm' && verdict === 'passed' ? [id] : [])) ??
  [];

/** What "more" means now; undefined if nothing is left to try. */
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
  // Seeds are remembered for the whole session; other tests take long, and are quick again once they pass.
  const isMended = ({ test, seed }: FailedBefore) =>
    seed === null && report.tests.some(({ id, verdict }) => id === test && verdict === 'passed');
  const known = state.failedBefore.filter((it) => !isMended(it));
  const failedAnyway = failedIn(reportOf(state)).map(({ id }) => id);
  const found = depth === 'full' ? failedIn(report).filter(({ id }) => !failedAnyway.includes(id)) : [];
  const { entries, cheer } = achievementsOf(report, state.lab, state.labs, state.logbook);
  const isUndone = entries.length > cheer.fresh.length;
  const isSame = report.sourceHash === reportOf(state)?.sourceHash;
  const shown: WatchState = {
    ...state,
    outcome,
    failedBefore: remembered(known, found),
    logbook: withEntries(state.logbook, entries),
    cheer: cheer.fresh.length > 0 ? cheer : isSame && !isUndone ? state.cheer : undefined,
    ...(found.length > 0 && { notice: 'The full grading has found what the quick one missed.', chosen: found[0]?.id }),
  };
  const isSameTopic = topicOf(shown)?.id === topicOf(state)?.id;
  const turned = {
    ...shown,
    offset: isSame && isSameTopic ? state.offset : 0,
    hint: partOf(shown)?.id === state.hint?.part ? state.hint : undefined,
  };
  return after(
    entries.length === 0 ? [] : [{ kind: 'errand', errand: { kind: 'log', entries } }],
    goOn(turned, report),
  );
}

function remembered(known: readonly FailedBefore[], found: readonly TestResult[]): FailedBefore[] {
  const fresh = found.map(({ id, kind, failure }) => ({
    test: id,
    seed: kind === 'storm' ? (failure?.seed ?? null) : null,
  }));
  return [...known.filter(({ test }) => !fresh.some((it) => it.test === test)), ...fresh];
}

/** A failure stays on the screen as it is: the student is reading it. */
function goOn(state: WatchState, report: GradeReport): Turn {
  if (state.test !== undefined && report.tests.every(({ verdict }) => verdict === 'passed'))
    return start({ ...state, test: undefined, notice: `${state.test} passes now, so all tests run again.` }, 'quick');
  const depth = nextDepth(state);
  const isBusy = topics(state).some(({ kind }) => kind === 'failure' || kind === 'problems');
  if (depth === undefined || isBusy || (depth === 'more' && !state.more.isWanted))
    return { state: { ...state, more: { ...state.more, isWanted: false } }, effects: [] };
  return start(state, depth);
}

function finishRound(state: WatchState, report: GradeReport): Turn {
  const runs = report.tests.reduce((sum, test) => sum + test.runs.tried, state.more.runs);
  const found = failedIn(report);
  const [first] = found;
  if (first === undefined)
    return start({ ...state, more: { ...state.more, rounds: state.more.rounds + 1, runs } }, 'more');
  const notice = `Found within ${plural(runs, 'more run')}: seed ${first.failure?.seed} of ${first.id}.`;
  return start({ ...state, failedBefore: remembered(state.failedBefore, found), chosen: first.id, notice }, 'quick');
}
