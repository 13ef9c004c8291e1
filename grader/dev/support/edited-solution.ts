/** For tests that grade a lab's solution with small edits. */
import { expect } from 'vitest';
import { GradeReport, matches } from '../../grading/judge/checked.ts';
import { gradeLocally } from '../../grading/judge/workers/grade-locally.ts';
import { type ProgramSource, readProgram } from '../../grading/loader/read-program.ts';

export function gradingOf(lab: string) {
  /** `edits`: by file, what to replace. */
  function programOf(source: ProgramSource, edits: { readonly [file: string]: readonly [string, string][] } = {}) {
    const program = readProgram(lab, source);
    const files = new Map(program.files);
    for (const [file, replacements] of Object.entries(edits)) {
      for (const [old, text] of replacements) {
        expect(files.get(file)).toContain(old);
        files.set(file, files.get(file)?.replace(old, text) ?? '');
      }
    }
    return { ...program, files };
  }

  async function reportOf(request: Omit<Parameters<typeof gradeLocally>[0], 'lab'>) {
    const outcome = await gradeLocally({ lab, ...request });
    if (outcome.kind !== 'graded') throw new Error(outcome.kind);
    expect(matches(GradeReport, outcome.report), "a lab's page would accept the report").toBe(true);
    return outcome.report;
  }

  return { programOf, reportOf };
}
