/** Tries a students' copy as a student would, in a temporary folder. */
import { execFile } from 'node:child_process';
import { cpSync, mkdirSync, readdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { CourseError, loadManifest, projectRoot } from '../../course/catalogue.ts';
import type { GradeReport } from '../../judge/report.ts';
import { scoreWords } from '../../reports/index.ts';
import { makeTempFolder, removeTempFolder } from '../../sandbox/process/temp-folder.ts';
import { type Files, writeFiles } from '../files.ts';

/** Gives a copy of the course this one's packages. The command and the cache of its bundles are the copy's own. */
export function linkPackages(copy: string): void {
  mkdirSync(join(copy, 'node_modules/.bin'), { recursive: true });
  for (const name of readdirSync(join(projectRoot, 'node_modules')).filter((it) => !it.startsWith('.')))
    symlinkSync(join(projectRoot, 'node_modules', name), join(copy, 'node_modules', name), 'junction');
}

export interface TrialOptions {
  readonly signal: AbortSignal;
  /** Before each step. */
  readonly onStep: (words: string) => void;
}

/** Throws a CourseError at the first thing that does not work. */
export async function tryCopy(files: Files, labs: readonly string[], { signal, onStep }: TrialOptions): Promise<void> {
  const copy = makeTempFolder();
  /** `faultIn`: what is wrong with the output, if anything. It may throw. */
  const step = async (what: string, command: string, faultIn: (output: string) => string | false | undefined) => {
    onStep(what);
    const { stdout, stderr } = await new Promise<{ stdout: string; stderr: string }>((resolve) =>
      execFile(process.execPath, command.split(' '), { cwd: copy, signal, maxBuffer: 2 ** 30 }, (_, stdout, stderr) =>
        resolve({ stdout, stderr }),
      ),
    );
    signal.throwIfAborted();
    let fault: ReturnType<typeof faultIn>;
    try {
      fault = faultIn(stdout);
    } catch {
      fault = (stderr || stdout).slice(0, 2000).trim() || 'It printed nothing.';
    }
    if (fault) throw new CourseError(`The students' copy was not written, for this fails in it: ${what}.\n${fault}`);
  };
  const grading = (what: string, lab: string, isRight: (report: GradeReport) => boolean) =>
    step(`lab ${lab.slice(0, 2)}: ${what}`, `grader/cli/bin.mjs grade ${lab} --format json`, (output) => {
      const report: GradeReport = JSON.parse(output);
      const [problem] = report.problems;
      if (problem !== undefined) return `${problem.file}:${problem.line}: ${problem.text}.`;
      return !isRight(report) && `It gets ${scoreWords(report)}. \`npx lockstep check ${lab.slice(0, 2)}\` says more.`;
    });
  try {
    writeFiles(copy, files);
    linkPackages(copy);
    await step('the labs have no type errors', 'node_modules/typescript/bin/tsc --pretty false', (output) =>
      output.slice(0, 2000),
    );
    for (const lab of labs)
      await grading('the skeleton gets no points', lab, ({ points, bonus }) => points + bonus === 0);
    await step("the editor's tests run", 'node_modules/vitest/vitest.mjs run --reporter=json', (output) => {
      const ran: { name: string; message: string; assertionResults: unknown[] }[] = JSON.parse(output).testResults;
      const silent = labs.find((lab) => !ran.some((it) => it.name.includes(lab) && it.assertionResults.length > 0));
      return silent && `No test of lab ${silent} runs. ${ran.find(({ name }) => name.includes(silent))?.message ?? ''}`;
    });
    for (const lab of labs) {
      for (const name of loadManifest(lab).handIn)
        cpSync(join(projectRoot, 'solutions', lab, name), join(copy, 'labs', lab, name));
      await grading('the solution gets all points', lab, (it) => it.points + it.bonus === it.of + it.bonusOf);
    }
  } finally {
    removeTempFolder(copy);
  }
}
