/** Which grading follows which: a quick one after a save, then a full one while nobody saves, then more seeds on request. */
import { failedBefore, type LogbookEntry, withEntries } from '../course/logbook.ts';
import type { Manifest } from '../course/manifest.ts';
import type { Asked } from '../judge/api.ts';
import type { GradeReport, PartResult } from '../judge/report.ts';
import { plural, standingOf, topicsOf } from '../reports/index.ts';
import { achievementsOf, failedIn, failureEntries } from './achievements.ts';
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
    more: noMore,
    chosen: undefined,
    hint: undefined,
    cheer: undefined,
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
  const grading = state.gradings + 1;
  const more = depth === 'quick' ? noMore : state.more;
  return {
    state: { ...state, gradings: grading, more, phase: { kind: 'grading', depth, ended: {} } },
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
  const { entries, cheer } = achievementsOf(report, state.lab, state.labs, state.logbook);
  const isUndone = entries.some((entry) => entry.kind === 'done' && !entry.isDone);
  const isSame = report.sourceHash === reportOf(state)?.sourceHash;
  const known = failedIds(reportOf(state));
  const [missed] = depth === 'full' ? failedIds(report).filter((id) => !known.includes(id)) : [];
  const shown: WatchState = {
    ...state,
    outcome,
    logbook: withEntries(state.logbook, entries),
    chosen: missed ?? stillChosen(state, report),
    cheer: cheer.fresh.length > 0 ? cheer : isSame && !isUndone ? state.cheer : undefined,
    ...(missed && { notice: { text: 'The full grading has found what the quick one missed.' } }),
  };
  const isSameTopic = topicOf(shown)?.id === topicOf(state)?.id;
  const turned = {
    ...shown,
    offset: isSame && isSameTopic ? state.offset : 0,
    hint: partOf(shown)?.id === state.hint?.part ? state.hint : undefined,
  };
  return after(logged(entries), goOn(turned, report));
}

const logged = (entries: readonly LogbookEntry[]): WatchEffect[] =>
  entries.length === 0 ? [] : [{ kind: 'errand', errand: { kind: 'log', entries } }];

/** The student's choice must not hide a new mistake that stands before it. */
function stillChosen(before: WatchState, report: GradeReport): string | undefined {
  const old = topics(before).map(({ id }) => id);
  const now = topicsOf(report).map(({ id }) => id);
  const place = now.indexOf(before.chosen ?? '');
  return place >= 0 && now.slice(0, place).every((id) => old.includes(id)) ? before.chosen : undefined;
}

/** A failure stays on the screen as it is: the student is reading it. */
function goOn(state: WatchState, report: GradeReport): Turn {
  if (state.test !== undefined && report.tests.every(({ verdict }) => verdict === 'passed')) {
    const notice = { text: `${state.test} passes now, so all tests run again.` };
    return start({ ...state, test: undefined, notice }, 'quick');
  }
  const depth = nextDepth(state);
  // With all points, a bonus part that has none is usually one that was not begun.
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
  const within = `Found within ${plural(runs, 'more run')}`;
  // Nobody knows in which seed a program had to be stopped.
  if (first.failure === null)
    return {
      state: { ...state, more: noMore, notice: { text: `${within}, in ${first.id}. ${first.because}` } },
      effects: [],
    };
  const entries = failureEntries(state.lab.id, [first]);
  const notice = { text: `${within}: seed ${first.failure.seed} of ${first.id}.` };
  const found = { ...state, logbook: withEntries(state.logbook, entries), chosen: first.id, notice };
  return after(logged(entries), start(found, 'quick'));
}
