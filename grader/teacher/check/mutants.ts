/**
 * Systematic mutants of a program. Stryker's instrumenter finds the changes, and each is applied on its own as a text
 * edit. (Stryker itself puts all mutants into one program behind a global switch, but programs here have no globals.)
 * Stryker has no operator that removes a single statement, which is the most common student mistake, so this file adds
 * one.
 */
import { createHash } from 'node:crypto';
import type { Instrumenter } from '@stryker-mutator/instrumenter';
import { transform } from 'esbuild';
import { inTurn } from '../../grading/compiler/compiler.ts';
import { CourseError } from '../../grading/course/errors.ts';
import type { Program } from '../../grading/loader/program.ts';
import { linesOf, type Mutation } from './mutation.ts';

export interface Mutant {
  /** Eight hexadecimal digits: a hash of file, place, mutator and replacement. */
  readonly id: string;
  readonly file: string;
  /** Where the change starts. Line and column count from 1. */
  readonly line: number;
  readonly column: number;
  /** Stryker's name for the operator, such as "EqualityOperator". */
  readonly mutator: string;
  readonly original: string;
  readonly replacement: string;
  /** Why no test can see the change ("a note"). Null if a test might see it. */
  readonly ignored: string | null;
  /** The solution with this one change. */
  readonly program: Program;
}

/** Surrounds each line with line breaks, so that only whole lines match. */
const trimmed = (lines: readonly string[]): string => `\n${lines.map((line) => line.trim()).join('\n')}\n`;

/**
 * All mutants, ordered by file and position. No two are the same program. `carried` is the solution of the lab that
 * this one continues: lines that are unchanged from it are not mutated, because that lab already covers them.
 */
export async function mutantsOf(program: Program, carried?: Program): Promise<Mutant[]> {
  const mutants: Mutant[] = [];
  for (const [file, text] of program.files) {
    if (program.given?.includes(file)) continue;
    const forms = new Set<string>();
    const measured = trimmed(carried?.files.get(file)?.split('\n') ?? []);
    for (const change of await changesIn(file, text)) {
      const lines = text.split('\n').slice(change.location.start.line, change.location.end.line + 1);
      if (measured.includes(trimmed(lines))) continue;
      const mutant = mutantOf(program, file, text, change);
      const form = await normalForm(mutant.program.files.get(file) ?? '');
      if (!forms.has(form)) mutants.push(mutant);
      forms.add(form);
    }
  }
  return mutants;
}

/** The mutators whose changes look like a programmer's mistakes. The others write things like "Stryker was here!". */
const PLAUSIBLE = /^(StatementRemoval|ConditionalExpression|BooleanLiteral|MethodExpression|\w+Operator)$/;

/** The plausible changes that stay within one line. A file that does not parse has none. */
export async function mutationsOf(files: Iterable<readonly [name: string, text: string]>): Promise<Mutation[]> {
  const mutations: Mutation[] = [];
  for (const [file, source] of files) {
    const lines = linesOf(source);
    const changes = await changesIn(file, source).catch((error) => {
      if (error instanceof CourseError) throw error;
      return [];
    });
    for (const { location, mutatorName, replacement } of changes) {
      const { start, end } = location;
      if (start.line !== end.line || !PLAUSIBLE.test(mutatorName) || replacement.includes('\n')) continue;
      const old = lines[start.line] ?? '';
      // Turning ?? into && makes a puzzle about JavaScript, not about the protocol.
      if (mutatorName === 'LogicalOperator' && old.slice(start.column, end.column).includes('??')) continue;
      const text = old.slice(0, start.column) + (replacement === ';' ? '{}' : replacement) + old.slice(end.column);
      mutations.push({ file, line: start.line + 1, text });
    }
  }
  return mutations;
}

async function changesIn(file: string, text: string): Promise<readonly Change[]> {
  const { Instrumenter } = await loadStryker();
  const statements: Change[] = [];
  const ignorers = [{ shouldIgnore: noteReason }, { shouldIgnore: collectStatements(statements) }];
  const options = { plugins: null, excludedMutations: [], ignorers };
  const found = await new Instrumenter(silent).instrument([{ name: file, content: text, mutate: true }], options);
  return inOrder([...found.mutants, ...statements]);
}

/** Line and column count from 0. */
interface Place {
  readonly line: number;
  readonly column: number;
}

interface Change {
  readonly location: { readonly start: Place; readonly end: Place };
  readonly mutatorName: string;
  readonly replacement: string;
  readonly statusReason?: string | undefined;
}

const inOrder = (changes: readonly Change[]): readonly Change[] =>
  [...changes].sort(({ location: { start: a } }, { location: { start: b } }) => a.line - b.line || a.column - b.column);

function mutantOf(program: Program, file: string, text: string, change: Change): Mutant {
  const { mutatorName: mutator, replacement, statusReason = null } = change;
  const { start, end } = change.location;
  const from = offsetOf(text, start);
  const to = offsetOf(text, end);
  const named = JSON.stringify([file, start, end, mutator, replacement]);
  const id = createHash('sha256').update(named).digest('hex').slice(0, 8);
  const mutated = text.slice(0, from) + replacement + text.slice(to);
  return {
    id,
    file,
    line: start.line + 1,
    column: start.column + 1,
    mutator,
    original: text.slice(from, to),
    replacement,
    ignored: statusReason,
    program: { label: `mutant ${id}`, files: new Map(program.files).set(file, mutated) },
  };
}

/**
 * Two sources have the same normal form if they differ only in types, layout, comments and constructs that a minifier
 * knows to be equivalent. A source that does not parse is its own normal form.
 */
export async function normalForm(text: string): Promise<string> {
  try {
    const options = { loader: 'ts', minifyWhitespace: true, minifySyntax: true, logLevel: 'silent' } as const;
    return (await inTurn(() => transform(text, options))).code;
  } catch {
    return text;
  }
}

async function loadStryker() {
  try {
    return await import('@stryker-mutator/instrumenter');
  } catch {
    throw new CourseError(
      'Mutation testing needs @stryker-mutator/instrumenter, which is not installed. ' +
        'Run `npm ci` without `--omit=dev`.',
    );
  }
}

/** The part of Babel's path that is used here. An ignorer gets one for each node, but Stryker's type is empty. */
interface Path {
  readonly node: Node;
}
interface Node {
  readonly type: string;
  /** Lines count from 1, columns from 0. Absent on nodes that the instrumenter has added. */
  readonly loc?: { readonly start: Place; readonly end: Place } | null;
  readonly expression?: Node;
  readonly callee?: Node;
  readonly object?: Node;
  readonly property?: Node;
  readonly name?: string;
}

/** A `note` appears in the trace and nowhere else, so no test can see what it says. */
function noteReason(path: unknown): string | undefined {
  const { node } = path as Path;
  const { callee } = node.type === 'ExpressionStatement' ? (node.expression ?? node) : node;
  return callee?.object?.type === 'ThisExpression' && callee.property?.name === 'note' ? 'a note' : undefined;
}

/** An "ignorer" that ignores nothing: it collects every statement that is a call or an assignment. */
const collectStatements = (statements: Change[]) => (path: unknown) => {
  const { type, loc } = (path as Path).node;
  if (type !== 'ExpressionStatement' || !loc) return undefined;
  const start = { line: loc.start.line - 1, column: loc.start.column };
  const end = { line: loc.end.line - 1, column: loc.end.column };
  const statusReason = noteReason(path);
  statements.push({ location: { start, end }, mutatorName: 'StatementRemoval', replacement: ';', statusReason });
  return undefined;
};

function offsetOf(text: string, { line, column }: Place): number {
  let start = 0;
  for (let i = 0; i < line; i++) start = text.indexOf('\n', start) + 1;
  return start + column;
}

const no = () => false;
const nothing = () => {};
const silent: ConstructorParameters<typeof Instrumenter>[0] = {
  isTraceEnabled: no,
  isDebugEnabled: no,
  isInfoEnabled: no,
  isWarnEnabled: no,
  isErrorEnabled: no,
  isFatalEnabled: no,
  trace: nothing,
  debug: nothing,
  info: nothing,
  warn: nothing,
  error: nothing,
  fatal: nothing,
};
