/** Tries out a student copy as a student would, in a temporary folder. */
import { execFile } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { CourseError } from '../../grading/course/errors.ts';
import { solutionPath } from '../../grading/course/manifest.ts';
import { readOutcome, writeOutcome } from '../../grading/judge/cache.ts';
import type { GradeReport } from '../../grading/judge/report.ts';
import { cacheKeyOf, codeHash } from '../../grading/loader/cache-key.ts';
import { hashFiles, modulesOf } from '../../grading/loader/hash.ts';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { suiteEntries } from '../../grading/loader/load-suite.ts';
import { readProgram } from '../../grading/loader/read-program.ts';
import { courseRoot, foldersAround, kitRoot } from '../../grading/loader/root.ts';
import { recordIn, recordPath } from '../../grading/loader/student-copy.ts';
import { makeTempFolder, removeTempFolder } from '../../grading/sandbox/process/temp-folder.ts';
import { type Files, writeFiles } from '../../student/hand-in/files.ts';
import { scoreWords } from '../../views/reports/text.ts';

/**
 * Links the packages that a copy of the course lists in its package.json to those of this installation, so it cannot
 * import any other. The copy keeps its own command and bundle cache.
 */
export function linkPackages(copy: string): void {
  const { dependencies, devDependencies } = JSON.parse(readFileSync(join(copy, 'package.json'), 'utf8'));
  mkdirSync(join(copy, 'node_modules/.bin'), { recursive: true });
  for (const name of Object.keys({ ...dependencies, ...devDependencies })) {
    const installed = foldersAround(kitRoot)
      .map((folder) => join(folder, 'node_modules', name))
      .find((path) => existsSync(path));
    if (installed === undefined) continue; // such as the copy's own command
    mkdirSync(join(copy, 'node_modules', name, '..'), { recursive: true });
    symlinkSync(installed, join(copy, 'node_modules', name), 'junction');
  }
}

export interface TrialOptions {
  readonly signal: AbortSignal;
  /** Called before each step. */
  readonly onStep: (words: string) => void;
}

/** The files of the copy whose paths pass this test, as text. */
const textsOf = (files: Files, isWanted: (path: string) => boolean): Map<string, string> =>
  new Map([...files].flatMap(([path, content]) => (isWanted(path) ? [[path, String(content)]] : [])));

const isCode = (path: string): boolean =>
  /\.(ts|m?js|json)$/.test(path) && !path.startsWith('lectures/') && path !== recordPath;

/** The lab's cache key, extended with its solution, and with the code of the copy that its trial can run. */
function trialKey(files: Files, lab: string): string {
  const manifest = loadManifest(lab);
  const imported = modulesOf(suiteEntries(lab, courseRoot), manifest, courseRoot);
  const isUsed = (path: string) =>
    !/^(labs|solutions)\//.test(path) || path.startsWith(`labs/${lab}/`) || imported.has(path);
  const { parts, solutions } = recordIn(String(files.get(recordPath))) ?? {};
  return codeHash(
    new Map([
      ['key', cacheKeyOf(manifest)],
      ['selection', JSON.stringify([parts?.[lab], solutions?.includes(lab)])],
      ...textsOf(files, (path) => isCode(path) && isUsed(path)),
      ...readProgram(lab, { kind: 'solution' }).files,
    ]),
  );
}

/** Repeats only what has changed since it last passed. Throws a CourseError at the first thing that does not work. */
export async function tryCopy(files: Files, all: readonly string[], { signal, onStep }: TrialOptions): Promise<void> {
  const hasPassed = (name: string, key: string) => readOutcome(courseRoot, `handout/${name}`, key) === 'passed';
  const notePassed = (name: string, key: string) => writeOutcome(courseRoot, `handout/${name}`, key, 'passed');
  const changed = all.map((lab) => ({ lab, key: trialKey(files, lab) })).filter(({ lab, key }) => !hasPassed(lab, key));
  const labs = changed.map(({ lab }) => lab);
  const typesKey = hashFiles(textsOf(files, isCode)); // a cache key ignores types
  if (labs.length === 0 && hasPassed('types', typesKey)) return;

  const copy = makeTempFolder();
  /** `problemIn` returns what is wrong with the output, if anything. It may throw. */
  const step = async (
    what: string,
    command: string,
    problemIn: (output: string, error: Error | null) => string | false | undefined,
  ) => {
    onStep(what);
    const { error, stdout, stderr } = await new Promise<{ error: Error | null; stdout: string; stderr: string }>(
      (resolve) =>
        execFile(
          process.execPath,
          command.split(' '),
          { cwd: copy, signal, maxBuffer: 2 ** 30 },
          (error, stdout, stderr) => resolve({ error, stdout, stderr }),
        ),
    );
    signal.throwIfAborted();
    let problem: ReturnType<typeof problemIn>;
    try {
      problem = problemIn(stdout, error);
    } catch {
      problem = (stderr || stdout).slice(0, 2000).trim() || 'It printed nothing.';
    }
    if (problem)
      throw new CourseError(`The student copy was not written, because it fails this check: ${what}.\n${problem}`);
  };
  const gradeStep = (what: string, lab: string, isExpected: (report: GradeReport) => boolean) =>
    step(`lab ${lab.slice(0, 2)}: ${what}`, `grader/cli/bin.mjs grade ${lab} --format json`, (output) => {
      const report: GradeReport = JSON.parse(output);
      const [problem] = report.problems;
      if (problem !== undefined) return `${problem.file}:${problem.line}: ${problem.text}.`;
      return (
        !isExpected(report) &&
        `It scores ${pointWords(report)}. For details, run \`npx lockstep check ${lab.slice(0, 2)}\`.`
      );
    });
  try {
    writeFiles(copy, files);
    linkPackages(copy);
    await step(
      'the labs have no type errors',
      'node_modules/typescript/bin/tsc --pretty false',
      (output, error) => output.slice(0, 2000) || error?.message,
    );
    notePassed('types', typesKey);
    if (labs.length === 0) return;
    for (const lab of labs)
      await gradeStep('the skeleton gets no points', lab, ({ points, bonus }) => points + bonus === 0);
    const vitest = `node_modules/vitest/vitest.mjs run --reporter=json ${labs.join(' ')}`;
    await step("the editor's tests run", vitest, (output) => {
      const ran: { name: string; message: string; assertionResults: unknown[] }[] = JSON.parse(output).testResults;
      const silent = labs.find((lab) => !ran.some((it) => it.name.includes(lab) && it.assertionResults.length > 0));
      return silent && `No test of lab ${silent} runs. ${ran.find(({ name }) => name.includes(silent))?.message ?? ''}`;
    });
    for (const { lab, key } of changed) {
      const manifest = loadManifest(lab);
      for (const name of manifest.handIn)
        cpSync(join(courseRoot, solutionPath(manifest, name)), join(copy, 'labs', lab, name));
      await gradeStep('the solution gets all points', lab, (it) => it.points + it.bonus === it.of + it.bonusOf);
      notePassed(lab, key);
    }
  } finally {
    removeTempFolder(copy);
  }
}

/** The trial is about points, even if the program has steps left. */
const pointWords = ({ points, of, bonus, bonusOf }: GradeReport): string => scoreWords({ points, of, bonus, bonusOf });
