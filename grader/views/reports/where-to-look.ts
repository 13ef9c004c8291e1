/**
 * Chooses the lines of the program that a failure is shown with. Two things point to a line: the failure depends on it
 * (its slice, from the guest), or the student has edited it since the program last worked. The first finds wrong
 * values, and the second wrong logic. The words say what happened at a line, and never that it is wrong.
 */
import type { HandlerEvent } from '../../engine/trace/events.ts';
import { SHOWN_LINES_MAX, type SliceLine, type SourceLine } from '../../engine/trace/provenance.ts';
import type { Counterexample } from '../../grading/judge/report.ts';
import type { Baseline } from '../../grading/work/history.ts';
import type { Texts } from '../../grading/work/lab.ts';
import type { Edits } from './edits.ts';
import type { ShownLine } from './entries.ts';
import { mayHaveRun, mayUseFile, shortName, unreachedIn } from './executed.ts';

/** The program that fails, and how it differs from an earlier version. */
export interface Versions {
  readonly files?: Texts | undefined;
  readonly since?: Edits | undefined;
  /** The lines of the warnings and the type error that are shown with the failure. */
  readonly warnings?: readonly SourceLine[] | undefined;
}

export interface WhereToLook {
  readonly lines: readonly ShownLine[];
  /** The version that the lines were compared with. */
  readonly baseline?: Baseline | undefined;
  /** Set if the step that fails has passed with that version. */
  readonly isRegression: boolean;
  /** The functions with edits that never ran in this run, apart from those among `lines`. */
  readonly idle: readonly string[];
}

/** In the unit of `SliceLine.distance`. `npm run bench -- lines` measures them. */
const weights = {
  /** The distance of a line that ran, but is not in the slice, and of one that did not run. */
  unrelated: 5,
  notRun: 9,
  /** What an edited line gains, and one next to a deletion. */
  edited: 8,
  neighbour: 5,
  /** An edit that breaks a step comes first, whether it ran or not. */
  regression: 20,
  /** What the origin of a NaN or an `undefined` gains, and the line that throws. */
  origin: 6,
  thrown: 8,
  /** What the nearest line of the slice gains, so that a large edit cannot push it out. */
  nearest: 2,
  /** What a line with a warning gains. */
  warning: 4,
  /** The distance of an edited function that no code names. */
  uncalled: -10,
};

interface Candidate extends ShownLine {
  readonly score: number;
}

const keyOf = ({ file, line }: SourceLine): string => `${file}:${line}`;

/** `step`: the one that fails, if any does. */
export function whereToLook(
  run: Counterexample,
  { files, since, warnings = [] }: Versions = {},
  step?: string,
): WhereToLook {
  const { baseline, edits = [] } = since ?? {};
  const isRegression = baseline?.passed !== undefined && baseline.passed === step;
  const candidates = executedLines(run);
  const gain = (line: SourceLine | undefined, amount: number) => {
    const found = line && candidates.get(keyOf(line));
    if (found) candidates.set(keyOf(found), { ...found, score: found.score - amount });
  };
  gain([...candidates.values()].sort((a, b) => a.score - b.score)[0], weights.nearest);
  for (const line of warnings) gain(line, weights.warning);
  const functions = (unreachedIn(run)?.functions ?? []).filter(({ file, from, to }) =>
    edits.some((it) => it.file === file && from <= it.line && it.line <= to && !it.isNeighbour),
  );
  const uncalled = functions.filter(({ isUsed }) => !isUsed);
  for (const edit of edits) {
    const known = candidates.get(keyOf(edit));
    const hasRun = known !== undefined || mayHaveRun(run, edit);
    const isInIdle = functions.some(({ file, from, to }) => edit.file === file && from <= edit.line && edit.line <= to);
    // Such a line is a declaration or a type, or else the run is too long to say what it did.
    if (known === undefined && !isRegression && (hasRun || isInIdle)) continue;
    const { file, line, isNeighbour, removed } = edit;
    const found = known ?? { file, line, text: hasRun ? '' : 'never ran', score: weights.notRun };
    const amount = (isNeighbour ? weights.neighbour : weights.edited) + (isRegression ? weights.regression : 0);
    const marks = { isEdited: !isNeighbour, ...(isRegression && removed.length > 0 && { removed }) };
    candidates.set(keyOf(edit), { ...found, ...marks, score: found.score - amount });
  }
  for (const { file, from, name } of uncalled) {
    const text = `${shortName(name)} never ran`;
    candidates.set(keyOf({ file, line: from }), { file, line: from, text, score: weights.uncalled });
  }
  const sourceOf = ({ file, line }: SourceLine) =>
    files !== undefined && Object.hasOwn(files, file) ? files[file]?.split(/\r?\n/)[line - 1]?.trim() : undefined;
  const lines = [...candidates.values()]
    .filter(({ score }) => score < weights.unrelated)
    .sort((a, b) => a.score - b.score || (b.event ?? 0) - (a.event ?? 0))
    .slice(0, SHOWN_LINES_MAX)
    .map(({ score, ...it }) => ({ ...it, source: sourceOf(it) }));
  // A file that has no part in the run, such as another node's, was not expected to run.
  const idle = functions.filter((it) => !uncalled.includes(it) && mayUseFile(run, it.file)).map(({ name }) => name);
  // Since the start of a lab, most functions are new, and a short run needs few of them.
  return { lines, baseline, isRegression, idle: baseline?.passed === undefined ? [] : idle };
}

/** The lines of the slice, and the others that ran, each with the last thing that it did. */
function executedLines({ events, call }: Counterexample): Map<string, Candidate> {
  const lines = new Map<string, Candidate>();
  const handlers = events.filter((it) => it.kind === 'handler');
  const when = (handler?: HandlerEvent) => handler && { event: handler.n, node: handler.node };
  for (const handler of handlers)
    for (const { file, values = [] } of handler.ran ?? [])
      for (const [line, text] of values)
        lines.set(keyOf({ file, line }), { file, line, text, ...when(handler), score: weights.unrelated });
  const add = ({ file, line, text, distance, role }: SliceLine, handler?: HandlerEvent) => {
    const isThrown = role === 'failure' && (handler === undefined || handler.nodeError !== undefined);
    const gain = role === 'origin' ? weights.origin : isThrown ? weights.thrown : 0;
    const score = Math.min(distance - gain, weights.unrelated - 0.25);
    lines.set(keyOf({ file, line }), { file, line, text, ...when(handler), score });
  };
  for (const handler of handlers) for (const it of handler.slice ?? []) add(it, handler);
  for (const it of call?.slice ?? []) add(it);
  return lines;
}
