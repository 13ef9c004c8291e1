/**
 * Decides what to grade next: a quick run after a save, then a full run until the next save, then more seeds on
 * request.
 */

import type { Manifest } from '../../grading/course/manifest.ts';
import type { Asked } from '../../grading/judge/api.ts';
import type { GradeReport } from '../../grading/judge/report.ts';
import { failedBefore, type LogbookEntry, withEntries } from '../../grading/loader/logbook.ts';
import { plural, standingOf } from '../../views/reports/style.ts';
import { topicsOf } from '../../views/reports/topics.ts';
import { achievementsOf, failedIn, failureEntries } from './achievements.ts';
import type { Depth, Graded, WatchEffect, WatchOutcome } from './events.ts';
import { reportOf, type Transition, topicOf, topics, type WatchState, withHintChecked } from './state.ts';

/** Seeds per storm in each round of more seeds. */
const ROUND_SEEDS = 100;
/** Higher than any seed in a full run. */
const FIRST_MORE_SEED = 10_001;

const noMore = { isWanted: false, rounds: 0, runs: 0 };

/** Switches to a lab. */
export function open(
  before: Pick<WatchState, 'labs' | 'lessons' | 'logbook' | 'view' | 'latestGrading'>,
  lab: Manifest,
  part?: string,
): Transition {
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
    isSwitched: false,
    milestone: undefined,
    notice: undefined,
    menu: undefined,
    offset: 0,
  };
  return withEffectsFirst([{ kind: 'watch' }, ...logged(entries)], start(state, 'quick'));
}

const withEffectsFirst = (first: readonly WatchEffect[], { state, effects }: Transition): Transition => ({
  state,
  effects: [...first, ...effects],
});

export function start(state: WatchState, depth: Depth): Transition {
  const grading = state.latestGrading + 1;
  const more = depth === 'quick' ? noMore : state.more;
  return {
    state: { ...state, latestGrading: grading, more, phase: { kind: 'grading', depth, ended: {} } },
    effects: [{ kind: 'grade', grading, depth, asked: askedOf(state, depth), failed: failedIds(reportOf(state)) }],
  };
}

function askedOf(state: WatchState, depth: Depth): Asked {
  const { lab, logbook, part, test, more, chosen, outcome } = state;
  const which = test === undefined ? { part } : { test };
  switch (depth) {
    case 'quick': {
      const show = chosen === undefined ? undefined : { id: chosen };
      return {
        ...which,
        failedBefore: failedBefore(logbook, lab.id),
        quick: true,
        failFast: true,
        show,
        opensRun: true,
      };
    }
    case 'full':
      return { ...which, opensRun: true };
    case 'show':
      return { ...(outcome?.kind === 'graded' && outcome.asked), show: { id: topicOf(state)?.id ?? '' } };
    case 'more': {
      const firstSeed = FIRST_MORE_SEED + more.rounds * ROUND_SEEDS;
      return { ...which, tests: passedStorms(state), seeds: ROUND_SEEDS, firstSeed, show: 'none' };
    }
    default:
      return depth satisfies never;
  }
}

/** Only one failure is shrunk at a time, so ask for the topic's counterexample if it lacks one, but only once. */
export function showTopic(transition: Transition): Transition {
  const { phase, outcome } = transition.state;
  if (phase.kind !== 'idle' || outcome?.kind !== 'graded') return transition;
  const topic = topicOf(transition.state);
  const { show } = outcome.asked;
  const isAsked = typeof show === 'object' && show.id === topic?.id;
  const isMissing = topic?.kind === 'failure' && topic.failure.counterexample === null && !isAsked;
  return isMissing ? withEffectsFirst(transition.effects, start(transition.state, 'show')) : transition;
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

export function finish(before: WatchState, depth: Depth, outcome: WatchOutcome): Transition {
  const state: WatchState = { ...before, phase: { kind: 'idle' } };
  if (outcome.kind === 'interrupted') {
    if (depth !== 'show' || state.outcome?.kind !== 'graded') return { state, effects: [] };
    // Do not ask for the same counterexample again and again.
    return { state: { ...state, outcome: { ...state.outcome, asked: askedOf(state, depth) } }, effects: [] };
  }
  if (outcome.kind !== 'graded') return { state: { ...state, outcome, more: noMore, offset: 0 }, effects: [] };
  const { report } = outcome;
  if (depth === 'more') return finishRound(state, report);
  if (depth === 'show') return { state: { ...state, outcome }, effects: [] };
  const { entries, milestone } = achievementsOf(report, state.lab, state.labs, state.logbook);
  const isUndone = entries.some((entry) => entry.kind === 'done' && !entry.isDone);
  const known = reportOf(state)?.failures.map(({ id }) => id) ?? [];
  const missed =
    depth === 'full'
      ? report.failures.find(
          (it) => it.verdict !== 'todo' && !report.unstarted.includes(it.part) && !known.includes(it.id),
        )
      : undefined;
  const isSame = report.sourceHash === reportOf(state)?.sourceHash;
  const earlierMilestone = isSame && !isUndone ? state.milestone : undefined;
  const updated: WatchState = {
    ...withOutcome(state, outcome, missed?.id),
    logbook: withEntries(state.logbook, entries),
    milestone: milestone.fresh.length > 0 ? milestone : earlierMilestone,
    ...(missed && { notice: { text: 'The full run found a failure that the quick run missed.' } }),
  };
  return withEffectsFirst(logged(entries), proceed(updated, report));
}

export const showEarly = (state: WatchState, outcome: Graded): WatchState => ({
  ...withOutcome(state, { ...outcome, isEarly: true }, state.chosen),
  milestone: undefined,
});

/** Replaces the report, and keeps the student's place in it if possible. */
function withOutcome(state: WatchState, outcome: Graded, chosen = stillChosen(state, outcome.report)): WatchState {
  const updated = { ...state, outcome, chosen };
  const isSame =
    outcome.report.sourceHash === reportOf(state)?.sourceHash && topicOf(updated)?.id === topicOf(state)?.id;
  return withHintChecked({ ...updated, offset: isSame ? state.offset : 0, isSwitched: isSame && state.isSwitched });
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
function proceed(state: WatchState, report: GradeReport): Transition {
  if (state.test !== undefined && report.tests.every(({ verdict }) => verdict === 'passed')) {
    const notice = { text: `${state.test} passes now, so all tests are running again.` };
    return start({ ...state, test: undefined, notice }, 'quick');
  }
  const depth = nextDepth(state);
  // A full run of unfinished code would only find what the remaining steps are about. But a bonus may stay unfinished.
  const isBusy = topics(state).some((topic) =>
    topic.kind === 'next-step'
      ? !topic.part.bonus || topic.step.isAttempted
      : topic.kind === 'problems' || topic.kind === 'failure',
  );
  if (depth === undefined || isBusy || (depth === 'more' && !state.more.isWanted))
    return { state: { ...state, more: { ...state.more, isWanted: false } }, effects: [] };
  return start(state, depth);
}

function finishRound(state: WatchState, report: GradeReport): Transition {
  const runs = report.tests.reduce((sum, test) => sum + test.runs.tried, state.more.runs);
  const [first] = failedIn(report);
  if (first === undefined)
    return start({ ...state, more: { ...state.more, rounds: state.more.rounds + 1, runs } }, 'more');
  const within = `Found a failure within ${plural(runs, 'more run')}`;
  // When a program had to be stopped, the seed is unknown.
  if (first.failingSeed === null)
    return {
      state: { ...state, more: noMore, notice: { text: `${within}, in ${first.id}. ${first.because}` } },
      effects: [],
    };
  const entries = failureEntries(state.lab.id, [first]);
  const notice = { text: `${within}: seed ${first.failingSeed} of ${first.id}.` };
  const found = { ...state, logbook: withEntries(state.logbook, entries), chosen: report.failures[0]?.id, notice };
  return withEffectsFirst(logged(entries), start(found, 'quick'));
}
