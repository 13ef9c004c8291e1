/**
 * A warning is about code that means something different in Python or Java. To add one, write a `Check` in one of the
 * files below, and give it a wrong and a right example in `dev/support/warning-examples.ts`. Code that it
 * suggests follows "Write", "Pass" or "Test", and is made of the student's own names. A test applies and compiles it.
 */
import type { SourceFile } from 'typescript/ast';
import { collectionChecks } from './collections.ts';
import { keyOrderChecks } from './key-order.ts';
import { numberChecks } from './numbers.ts';
import { objectChecks } from './objects.ts';
import { statementChecks } from './statements.ts';
import { descendantsOf, positionOf } from './syntax.ts';
import type { Warning } from './type-checker.ts';
import { type Types, unlessPanics } from './types.ts';

const checks = [...collectionChecks, ...objectChecks, ...keyOrderChecks, ...numberChecks, ...statementChecks];

/** A comment that turns off the warning for its line. */
const INTENDED = /\/\/ *lockstep-ignore\b/;

/** At most one for each line. */
export function warningsIn(source: SourceFile, file: string, types: Types): Warning[] {
  const lines = source.text.split('\n');
  const byLine = new Map<number, Warning>();
  for (const node of descendantsOf(source).slice(1)) {
    for (const check of checks) {
      const message = unlessPanics(() => check(node, types));
      if (message === undefined) continue;
      const { line, column } = positionOf(source, node.getStart());
      if (!byLine.has(line) && !INTENDED.test(lines[line - 1] ?? '')) byLine.set(line, { file, line, column, message });
    }
  }
  return [...byLine.values()];
}
