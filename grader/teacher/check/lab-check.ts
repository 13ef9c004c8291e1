/** What the steps of `check` share while they run one lab's programs. */

import type { Manifest } from '../../grading/course/manifest.ts';
import type { Test } from '../../grading/course/suite.ts';
import type { Asked } from '../../grading/judge/api.ts';
import type { GradeReport, PropertyResult } from '../../grading/judge/report.ts';
import type { ProgramSource } from '../../grading/loader/read-program.ts';
import type { Variant } from '../../grading/loader/variants.ts';

export interface CheckLine {
  readonly ok: boolean;
  /** "variant a12-majority: caught by mutex-storm (gc1-one-holder)" */
  readonly text: string;
}

export interface LabCheck {
  readonly manifest: Manifest;
  readonly tests: readonly Test[];
  /** Whether this is `check --full`. */
  readonly isFull: boolean;
  /** Shows no failure unless asked to. Returns a sentence if the program cannot be graded, and throws after Ctrl-C. */
  readonly grade: (source: ProgramSource, asked: Asked) => Promise<GradeReport | string>;
  readonly say: (ok: boolean, text: string) => void;
}

/** A variant, and a quick run in which it is caught. The report need not cover every test. */
export interface Caught {
  readonly variant: Variant;
  readonly report: GradeReport;
}

export const sourceOf = ({ id }: Variant): ProgramSource => ({ kind: 'variant', id });

export const rulesIn = ({ parts }: GradeReport): PropertyResult[] =>
  parts.flatMap(({ properties, charges }) => [...properties, ...charges]);

/** Whether the report blames the program for this rule, or for an exception in a test that judges it. */
export const blames = (report: GradeReport, rule: string): boolean =>
  rulesIn(report).some(
    ({ id, verdict, tests }) =>
      id === rule &&
      ((verdict !== 'passed' && verdict !== 'not-established') ||
        report.tests.some((test) => test.verdict === 'threw' && tests.includes(test.id))),
  );
