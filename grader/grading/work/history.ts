/**
 * The earlier versions of a student's program, with which a report compares the one that fails. A history is a cache:
 * without it, a report only says less. `stored-history.ts` has the form in which it is kept.
 */
import { partOfStep, stepTodosIn } from '../course/lesson-steps.ts';
import type { GradeReport } from '../judge/report.ts';
import { areSameFiles, type Texts } from './lab.ts';
import { mergeSkeleton } from './merge.ts';
import { isPartDone, isWhole } from './parts-done.ts';

/** An earlier version of the program. */
export interface Baseline {
  readonly files: Texts;
  /** The id of the step or the part that it passed. Absent for the program with which the lab starts. */
  readonly passed?: string;
}

/** By the id of a step or a part, the best first. */
export type Baselines = { readonly [id: string]: readonly Baseline[] };

/** A version of the program that passed the step or the part `id`. A history has at most one of each `kind` for it. */
export interface Pass {
  readonly id: string;
  /** `last-full`: the last in a full run. Only parts have one, because a step's checks are the same in every run. */
  readonly kind: 'first' | 'last' | 'last-full';
  readonly files: Texts;
}

export interface History {
  /** The tests and the skeleton at the time of the last grading. */
  readonly suiteHash: string;
  readonly skeleton: Texts;
  /** The program with which the lab started, if it was carried over from an earlier lab. */
  readonly start?: Texts | undefined;
  /** The oldest first. */
  readonly passes: readonly Pass[];
}

export const noHistory: History = { suiteHash: '', skeleton: {}, passes: [] };

/** A report, the student's files that it is about, and the skeleton that those are based on. */
export interface Grading {
  readonly report: GradeReport;
  readonly files: Texts;
  readonly skeleton: Texts;
}

/** Of the distinct file texts in `passes`, in characters. */
export const HISTORY_MAX = 1_000_000;

/** Takes any report except an early one (`Asked.longTests`), whose skipped tests may hide a step that fails. */
export function historyAfter(before: History, grading: Grading): History {
  const { report, files } = grading;
  const history = stillValid(before, grading);
  const added = verdictsIn(report).passed.flatMap((id) => {
    const kinds: Pass['kind'][] = ['last'];
    if (isPart(id) && report.seeds.kind !== 'quick') kinds.push('last-full');
    // A part without steps is its own only step.
    const hasSteps = report.lesson?.steps.some((step) => partOfStep(step.id) === id);
    if (!hasSteps && passOf(history, id, 'first') === undefined) kinds.push('first');
    return kinds.map((kind) => ({ id, kind, files }));
  });
  const kept = history.passes.filter(({ id, kind }) => !added.some((it) => it.id === id && it.kind === kind));
  return { ...history, passes: newestThatFit([...kept, ...added]) };
}

/** The lab now starts with these files, which `lockstep start` has carried over into this skeleton. */
export const withStart = (history: History, start: Texts, skeleton: Texts): History => ({
  ...basedOn(history, skeleton),
  start,
});

/**
 * For each step and part of the report: the last version that passed it, then the versions with which earlier steps
 * first passed, and then `start`. `history`: from before or after this grading. The report may be an early one.
 * `start`: the program with which the lab starts. Default: the history's, or else the skeleton.
 */
export function baselinesOf(history: History, grading: Grading, start?: Texts): Baselines {
  const { report, skeleton } = grading;
  const valid = stillValid(history, grading);
  const todosIn = todoFinder();
  const withTodos = [...todosIn(skeleton)].sort();
  // A report on one test lists no steps.
  const steps = [...withTodos, ...(report.lesson?.steps.map(({ id }) => id) ?? [])];
  const ids = new Set([...steps, ...steps.map(partOfStep), ...report.parts.map(({ id }) => id)]);
  // Not the last versions of earlier steps: failed attempts at this step pass those too, and would hide the edit.
  const firsts = valid.passes.filter(({ kind }) => kind === 'first').reverse();
  const baselinesFor = (id: string): Baseline[] => {
    const todo = withTodos.find((step) => step.startsWith(id));
    // If several steps were written at once, the version that passed the previous one has this one's mistakes too.
    const isBefore = (it: Pass) =>
      it.id < id && it.id !== partOfStep(id) && (todo === undefined || todosIn(it.files).has(todo));
    const last = lastPassOf(valid, id, report);
    return [
      ...[...(last ? [last] : []), ...firsts.filter(isBefore)].map((it) => ({ files: it.files, passed: it.id })),
      { files: start ?? valid.start ?? skeleton },
    ];
  };
  return Object.fromEntries([...ids].map((id) => [id, baselinesFor(id)]));
}

const isPart = (id: string): boolean => id === partOfStep(id);

const passOf = ({ passes }: History, id: string, kind: Pass['kind']): Pass | undefined =>
  passes.find((it) => it.id === id && it.kind === kind);

/** An edit is to blame only if the version before it passed runs that are as thorough as those of this report. */
function lastPassOf(history: History, id: string, report: GradeReport): Pass | undefined {
  if (!isPart(id)) return passOf(history, id, 'last');
  // A test that is named runs in full, and a seed that is named may be one that no grading has tried.
  if (!isWhole({ seeds: report.seeds, asked: { part: null, test: null } })) return undefined;
  const isQuick = report.seeds.kind === 'quick' && report.asked.test === null;
  return (isQuick ? passOf(history, id, 'last') : undefined) ?? passOf(history, id, 'last-full');
}

/** The ids of the steps and parts of which the report is certain. */
function verdictsIn(report: GradeReport): { readonly passed: string[]; readonly failed: string[] } {
  if (!isWhole(report) || report.tests.some(({ verdict }) => verdict === 'stopped')) return { passed: [], failed: [] };
  const hasRun = (id: string) => !report.tests.some((it) => it.part === partOfStep(id) && it.verdict === 'rejected');
  const stepsDone = report.lesson?.steps.filter(({ isDone }) => isDone) ?? [];
  const parts = (isDone: boolean) => report.parts.filter((part) => isPartDone(report, part, []) === isDone);
  return {
    passed: [...stepsDone, ...parts(true)]
      .map(({ id }) => id)
      .filter(hasRun)
      .sort(),
    failed: [...(report.nextSteps ?? []), ...parts(false)].map(({ id }) => id).filter(hasRun),
  };
}

/** Drops the versions that would mislead a reader of this report, or of a later one. */
function stillValid(before: History, { report, files, skeleton }: Grading): History {
  const history = basedOn(before, skeleton);
  const { suiteHash } = report;
  const { failed } = verdictsIn(report);
  const todosIn = todoFinder();
  const todos = [...todosIn(files)];
  const isSkeleton = areSameFiles(files, skeleton);
  // This tells a reset from an edit, whether it was made by `lockstep reset`, by Git or on the page.
  const isUndone = (it: Pass) => isSkeleton || todos.some((step) => !todosIn(it.files).has(step));
  const isRefuted = ({ id, kind, files: passed }: Pass) => {
    if (kind === 'first') return false; // it only marks where the next step began
    if (suiteHash !== history.suiteHash) return true;
    if (!failed.includes(id)) return false;
    // A full run has found what a quick one may have missed all along, and quick runs will retry it from now on.
    return areSameFiles(passed, files) || (isPart(id) && kind === 'last' && report.seeds.kind !== 'quick');
  };
  return { ...history, suiteHash, passes: history.passes.filter((it) => !isUndone(it) && !isRefuted(it)) };
}

/**
 * Merges a new skeleton into every version, as it was merged into the student's files, so that the teacher's changes do
 * not look like edits. Nobody has graded the results, so none of them counts as the last version that passed.
 */
function basedOn(history: History, skeleton: Texts): History {
  if (areSameFiles(history.skeleton, skeleton)) return history;
  const merged = (files: Texts) => mergeSkeleton({ files, skeleton: history.skeleton }, skeleton).files;
  const passes = history.passes.flatMap((it) => (it.kind === 'first' ? { ...it, files: merged(it.files) } : []));
  return { ...history, skeleton, start: history.start && merged(history.start), passes };
}

/** Returns a function for the steps that have a todo in a version. Versions share most texts, so it reads each once. */
function todoFinder(): (files: Texts) => ReadonlySet<string> {
  const known = new Map<string, string[]>();
  const stepsIn = (text: string) => {
    const steps = known.get(text) ?? stepTodosIn(new Map([['', text]])).map(({ step }) => step);
    known.set(text, steps);
    return steps;
  };
  return (files) => new Set(Object.values(files).flatMap(stepsIn));
}

function newestThatFit(passes: readonly Pass[]): Pass[] {
  const texts = new Set<string>();
  let size = 0;
  const lastTooOld = passes.findLastIndex(({ files }) => {
    for (const text of Object.values(files)) {
      if (!texts.has(text)) size += text.length;
      texts.add(text);
    }
    return size > HISTORY_MAX;
  });
  return passes.slice(lastTooOld + 1);
}
