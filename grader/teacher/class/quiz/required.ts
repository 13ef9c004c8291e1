/** Keeps a quiz to the required work. Bonus parts are optional, and so are the parts that are not assigned. */
import type { Probe } from '../../../grading/compiler/program.ts';
import type { Manifest } from '../../../grading/course/manifest.ts';
import { basesOf, partOf } from '../../../grading/course/rules-of.ts';
import type { Test } from '../../../grading/course/suite.ts';

export interface Scope {
  readonly manifest: Pick<Manifest, 'parts'>;
  /** The ids of the assigned parts. Undefined: all of them. */
  readonly parts: readonly string[] | undefined;
}

/** The parts whose tests the questions come from. */
export const requiredParts = ({ manifest, parts }: Scope): Manifest['parts'] =>
  manifest.parts.filter(({ id, bonus }) => !bonus && (parts?.includes(id) ?? true));

export const hasOptionalParts = (scope: Scope): boolean => requiredParts(scope).length < scope.manifest.parts.length;

/**
 * A required test may also check a rule of a later part, which need not be assigned. The rules of the parts that the
 * assigned ones build on are required, even if they were due earlier.
 */
export function isRequiredRule(rule: string, test: Pick<Test, 'part'>, scope: Scope): boolean {
  const { manifest } = scope;
  const parts = requiredParts(scope).flatMap(({ id }) => [id, ...basesOf(id, manifest)]);
  const owner = partOf(rule, test, manifest);
  return parts.includes(owner) && !manifest.parts.some(({ id, bonus }) => bonus && id === owner);
}

export const lineOf = ({ file, line }: Pick<Probe, 'file' | 'line'>): string => `${file}:${line}`;

/**
 * Nothing in a program says which part a line belongs to, so any code that the required tests do not reach may be
 * optional. Returns the lines that have such code, like `if (options.preVote) this.askFirst();`.
 */
export const linesBeyond = (reached: ReadonlySet<number>, probes: readonly Probe[]): Set<string> =>
  new Set(probes.filter((_, number) => !reached.has(number)).map(lineOf));

/** Names for the probes that stay the same when another line changes. Their numbers do not. */
export function probeNames(probes: readonly Probe[]): string[] {
  const counts = new Map<string, number>();
  return probes.map(lineOf).map((line) => {
    const nth = counts.get(line) ?? 0;
    counts.set(line, nth + 1);
    return `${line}:${nth}`;
  });
}
