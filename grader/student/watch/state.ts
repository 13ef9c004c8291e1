/** The state of `watch`, and values derived from it. */

import type { SourceLine } from '../../engine/trace/provenance.ts';
import { type Hints, hintsOf, stepHints } from '../../grading/course/hints.ts';
import type { Lesson } from '../../grading/course/lesson.ts';
import type { Manifest } from '../../grading/course/manifest.ts';
import type { Progress } from '../../grading/judge/api.ts';
import type { GradeReport } from '../../grading/judge/report.ts';
import type { Logbook } from '../../grading/loader/logbook.ts';
import { shownLinesIn } from '../../views/reports/code-marks.ts';
import type { Milestone } from '../../views/reports/milestone.ts';
import { runOfTopic } from '../../views/reports/opened-run.ts';
import { passedTestOf } from '../../views/reports/passed-run.ts';
import { showsOnlyProblems } from '../../views/reports/problems.ts';
import { type Standing, styleOf } from '../../views/reports/style.ts';
import { topicEntries } from '../../views/reports/topic-entries.ts';
import { type Topic, topicsOf } from '../../views/reports/topics.ts';
import type { Depth, View, WatchEffect, WatchOutcome } from './events.ts';

export interface WatchState {
  readonly labs: readonly Manifest[];
  /** By the id of their lab. */
  readonly lessons?: ReadonlyMap<string, Lesson> | undefined;
  readonly logbook: Logbook;
  readonly view: View;
  readonly lab: Manifest;
  /** If set, only this part or test is graded. */
  readonly part: string | undefined;
  readonly test: string | undefined;
  readonly phase:
    | { readonly kind: 'idle' }
    /** The files have changed, and the save may not be complete. */
    | { readonly kind: 'saving' }
    | {
        readonly kind: 'grading';
        readonly depth: Depth;
        readonly progress?: Progress;
        /** `outcome` already reflects the files that are being graded. */
        readonly isEarly?: boolean;
        /** The tests that have finished. */
        readonly ended: { readonly [test: string]: Standing };
      };
  /** The number of the latest grading request. Results of earlier requests are ignored. */
  readonly latestGrading: number;
  /** The result of the last quick or full run that completed. */
  readonly outcome: Exclude<WatchOutcome, { readonly kind: 'interrupted' }> | undefined;
  /** Seeds beyond a full run: whether the student wants them, and how many rounds and runs this program has passed. */
  readonly more: { readonly isWanted: boolean; readonly rounds: number; readonly runs: number };
  /** The id of the topic that the student has selected. Default: the first. */
  readonly chosen: string | undefined;
  /** The hint that is shown (see `Hints.id`); levels start at 1. */
  readonly hint: { readonly id: string; readonly level: number } | undefined;
  /** The student has switched between the step's text and its result (`showsStepText`). */
  readonly isSwitched: boolean;
  readonly milestone: Milestone | undefined;
  /** Cleared by the next key press and, unless it `lasts`, by the next save. */
  readonly notice: { readonly text: string; readonly lasts?: boolean } | undefined;
  /** A list shown on top of the report, and the entry under the cursor. */
  readonly menu: { readonly kind: 'labs' | 'reset'; readonly cursor: number } | undefined;
  /** How many lines the report is scrolled down. */
  readonly offset: number;
}

export interface Transition {
  readonly state: WatchState;
  readonly effects: readonly WatchEffect[];
}

export const reportOf = ({ outcome }: WatchState): GradeReport | undefined =>
  outcome?.kind === 'graded' ? outcome.report : undefined;

/** The report, unless its score is not to be shown. */
export function scoredReportOf(state: WatchState): GradeReport | undefined {
  const report = reportOf(state);
  return report && showsOnlyProblems(report) ? undefined : report;
}

export function topics(state: WatchState): readonly Topic[] {
  const report = reportOf(state);
  return report === undefined ? [] : topicsOf(report);
}

export function topicOf(state: WatchState): Topic | undefined {
  const all = topics(state);
  return all.find(({ id }) => id === state.chosen) ?? all[0];
}

/** The first line of the program that the topic's failure is shown with. */
export function firstLineOf(state: WatchState): SourceLine | undefined {
  const { outcome, view } = state;
  const topic = topicOf(state);
  if (outcome?.kind !== 'graded' || topic === undefined || topic.kind === 'problems') return undefined;
  return shownLinesIn(topicEntries(outcome.report, topic, outcome, styleOf(view)).claim)[0];
}

/** The part that was just finished, or else the one being worked on. */
export const partToPlay = (state: WatchState): string | undefined =>
  state.milestone?.fresh.at(-1) ?? topicOf(state)?.part?.id ?? state.part;

export const lessonOf = ({ lessons, lab }: WatchState): Lesson | undefined => lessons?.get(lab.id);

/** The lesson's text for the topic, if that is a step. */
export function stepTextOf(state: WatchState) {
  const topic = topicOf(state);
  return topic?.kind === 'next-step' ? lessonOf(state)?.steps.find(({ id }) => id === topic.id) : undefined;
}

/** A step starts with its text, and turns to its result once it has been attempted. */
export function showsStepText(state: WatchState): boolean {
  const topic = topicOf(state);
  return topic?.kind === 'next-step' && stepTextOf(state) !== undefined && topic.step.isAttempted === state.isSwitched;
}

/** The test whose passing run is on offer. There is none while the student reads a result that has a run of its own. */
export function passedTestShown(state: WatchState): string | undefined {
  const report = reportOf(state);
  if (report === undefined) return undefined;
  const hasOwnRun = !showsStepText(state) && runOfTopic(report, topicOf(state)) !== undefined;
  return hasOwnRun ? undefined : passedTestOf(report);
}

/** The hints for the topic that is shown. */
export function hintsFor(state: WatchState): Hints | undefined {
  const topic = topicOf(state);
  const part = state.lab.parts.find(({ id }) => id === topic?.part?.id);
  if (topic?.kind === 'next-step')
    return part && (stepHints(lessonOf(state), part, topic.step) ?? hintsOf(state.lab, part));
  return part && hintsOf(state.lab, part, topic?.kind === 'failure' ? topic.id : undefined);
}

/** Hides the hint if it is about something other than the topic. */
export const withHintChecked = (state: WatchState): WatchState =>
  hintsFor(state)?.id === state.hint?.id ? state : { ...state, hint: undefined };

/** Whether the files have changed since the report was made. */
export const isStale = ({ phase }: WatchState): boolean =>
  phase.kind === 'saving' || (phase.kind === 'grading' && phase.depth === 'quick' && !phase.isEarly);

/** Whether the report is from the short tests alone. It shows a real failure, but its points mean little. */
export const isEarly = ({ outcome }: WatchState): boolean => outcome?.kind === 'graded' && outcome.isEarly === true;

/** What can be reset: each hand-in file alone, and all of them. */
export const resetChoices = ({ handIn }: Manifest): readonly (readonly string[])[] =>
  handIn.length === 1 ? [handIn] : [...handIn.map((file) => [file]), handIn];
