/** The part of `check` that runs programs, and so takes nearly all of its time. It is cached at two levels. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { CourseError, UsageError } from '../../grading/course/errors.ts';
import type { Manifest } from '../../grading/course/manifest.ts';
import { allTests } from '../../grading/course/suite.ts';
import type { Judge } from '../../grading/judge/api.ts';
import { type Capacity, readCache, readOutcome, writeCache, writeOutcome } from '../../grading/judge/cache.ts';
import { correctPrograms, programLoader } from '../../grading/judge/runs/correct-programs.ts';
import { cacheKeyOf, codeHash, graderSources, testKeysOf } from '../../grading/loader/cache-key.ts';
import { listFolder } from '../../grading/loader/clutter.ts';
import { modulesOf } from '../../grading/loader/hash.ts';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { playgroundEntry } from '../../grading/loader/load-playground.ts';
import { domainEntry, loadSuite } from '../../grading/loader/load-suite.ts';
import { loadMistakes, loadStepEdits, loadVariants } from '../../grading/loader/load-variants.ts';
import { knownPrograms, type ProgramSource, readProgram } from '../../grading/loader/read-program.ts';
import { courseRoot } from '../../grading/loader/root.ts';
import type { Variant } from '../../grading/loader/variants.ts';
import { causesFile, recordedCauses, renderCauses } from './causes.ts';
import { checkAlternative, checkSkeleton, checkSolution } from './check-correct.ts';
import { checkExam } from './check-exam.ts';
import { checkHarm } from './check-harm.ts';
import { checkEscapes, checkLuck } from './check-luck.ts';
import { checkPlayground } from './check-playground.ts';
import { checkPoints } from './check-points.ts';
import { checkGoals, checkWorlds } from './check-reach.ts';
import { checkSteps } from './check-steps.ts';
import { checkVariant } from './check-variant.ts';
import { flawsEntry, worldsEntry } from './flaws.ts';
import { courseText } from './generated.ts';
import type { Caught, CheckLine, LabCheck } from './lab-check.ts';
import type { Skipped } from './sample.ts';
import { renderVerdicts } from './verdicts.ts';

export interface ProgramsRequest {
  /** Also grade the alternatives in full, and measure the storms more thoroughly. No generated file depends on it. */
  readonly isFull: boolean;
  /** The result of `outcomeKey` when the command started. */
  readonly key: string | undefined;
  /** The programs that are not run. Empty unless this is `check --sample`. */
  readonly skipped: Skipped;
  readonly judge: Pick<Judge, 'grade'>;
  readonly signal: AbortSignal;
  /** Called with a program's name before it is graded. */
  readonly onProgram: (lab: string, label: string) => void;
}

interface Outcome {
  readonly lines: readonly CheckLine[];
  /** The text of verdicts.txt. A program that got the wrong verdict has no line. */
  readonly verdicts: string;
  /** The text of causes.txt. */
  readonly causes: string;
  /** The text of run.svg, if the lab has an example run. */
  readonly example: string | undefined;
}

/** Enough for two versions of all known programs of the largest lab. */
const ALL_PROGRAMS: Capacity = { results: 20_000, characters: 100_000_000 };

/** How much work is lost if the process is killed. */
const CHECKPOINT_MS = 180_000;

/**
 * If no code has changed since the lab last passed, nothing runs. Otherwise a test runs only if it has changed, or a
 * file of the program that it uses. Throws the signal's reason after Ctrl-C, and keeps the results so far.
 */
export async function checkPrograms(
  manifest: Manifest,
  { isFull, key, skipped, judge, signal, onProgram }: ProgramsRequest,
): Promise<Outcome & { readonly isCached: boolean }> {
  const lab = manifest.id;
  const outcomeName = `check/${lab}${isFull ? '-full' : ''}`;
  const wholeKey = skipped.size === 0 ? key : undefined; // a sample's outcome must never pass for the whole lab's
  const known = wholeKey === undefined ? undefined : readOutcome<Outcome>(courseRoot, outcomeName, wholeKey);
  if (known !== undefined) return { ...known, isCached: true };

  const resultsName = `check/${lab}-results`;
  const cached = readCache(courseRoot, resultsName);
  const testKeys = await testKeysOf(manifest);
  let savedAt = performance.now();
  /** Returns false after an edit, because there is no telling which version of the code gave which result. */
  const saveResults = (): boolean => {
    const isUnedited = key !== undefined && outcomeKey(lab) === key;
    if (isUnedited) writeCache(courseRoot, resultsName, cached, ALL_PROGRAMS);
    savedAt = performance.now();
    return isUnedited;
  };
  const grade: LabCheck['grade'] = async (source, asked) => {
    const program = readProgram(lab, source);
    onProgram(lab, program.label);
    const outcome = await judge.grade({ lab, program, show: 'none', ...asked, cached, testKeys, signal });
    signal.throwIfAborted();
    if (performance.now() - savedAt > CHECKPOINT_MS) saveResults();
    if (outcome.kind === 'course-bug') return outcome.text;
    if (outcome.kind === 'interrupted') return 'the judge exited early, perhaps because it ran out of memory';
    const { report } = outcome;
    // That depends on the machine, so it must not count as catching a variant.
    const stopped = report.tests.find(({ verdict }) => verdict === 'stopped');
    if (stopped !== undefined) return `it had to be stopped in ${stopped.id}. ${stopped.because}`;
    return report.problems.map(({ file, line, text }) => `${file}:${line} ${text}`).join('; ') || report;
  };
  const lines: CheckLine[] = [];
  const say = (ok: boolean, text: string) => void lines.push({ ok, text });
  let outcome: Outcome | undefined;
  try {
    const tests = allTests(await loadSuite(lab));
    outcome = { lines, ...(await runSteps({ manifest, tests, isFull, grade, say }, skipped)) };
    return { ...outcome, isCached: false };
  } finally {
    const isSaved = saveResults();
    // A problem is not cached, because it may name a line, which a comment can move.
    if (isSaved && wholeKey !== undefined && outcome?.lines.every(({ ok }) => ok))
      writeOutcome(courseRoot, outcomeName, wholeKey, outcome);
  }
}

async function runSteps(check: LabCheck, skipped: Skipped): Promise<Omit<Outcome, 'lines'>> {
  const lab = check.manifest.id;
  const { variants, alternatives } = loadVariants(lab);
  await checkWorlds(check);
  const verdicts = await checkSkeleton(check);
  const solution = await checkSolution(check);
  // The other programs are edits of the solution, so they would only repeat its problem.
  if (solution.length === 0) return { verdicts: renderVerdicts(lab, verdicts), causes: '', example: undefined };
  verdicts.push(...solution);
  const causes = await checkSteps(check);
  for (const alternative of alternatives) {
    const recorded = skipped.get(`alternative ${alternative.id}`);
    verdicts.push(...(recorded === undefined ? await checkAlternative(check, alternative) : [recorded]));
  }

  const correct = await correctPrograms(lab);
  const caught: Caught[] = [];
  const unchecked: Variant[] = [];
  const oldCauses = courseText(causesFile(lab)) ?? '';
  for (const variant of variants) {
    const recorded = skipped.get(`variant ${variant.id}`);
    if (recorded !== undefined) {
      unchecked.push(variant);
      verdicts.push(recorded);
      causes.push(...recordedCauses(oldCauses, `variant ${variant.id}`));
      continue;
    }
    const found = await checkVariant(check, variant, correct);
    if (found === undefined) continue;
    caught.push(found);
    verdicts.push(found.line);
    causes.push(...found.causes);
  }
  await checkPoints({ ...check, caught, unchecked });
  await checkHarm(check, alternatives, caught);
  checkGoals(check, correct);
  const load = await programLoader(lab);
  for (const { variant } of caught) await checkLuck(variant, check, load);
  if (check.isFull) await checkEscapes(variants, check, load);
  await checkExam(check);
  const example = await checkPlayground(check, alternatives);
  return { verdicts: renderVerdicts(lab, verdicts), causes: renderCauses(lab, causes), example };
}

/** The lab's cache key, extended with everything else that `runSteps` reads. Undefined if that cannot be read. */
export function outcomeKey(lab: string): string | undefined {
  try {
    return codeHash(inputsOf(loadManifest(lab)));
  } catch (error) {
    if (error instanceof CourseError || error instanceof UsageError) return undefined; // the check will report it
    throw error;
  }
}

function inputsOf(manifest: Manifest): Map<string, string> {
  const lab = manifest.id;
  const { variants, alternatives } = loadVariants(lab);
  const steps = loadStepEdits(lab);
  const claims = variants.map(({ title, source, edits, ...claimed }) => claimed);
  const files = new Map([
    ['steps', JSON.stringify([steps, loadMistakes(lab)])],
    ['key', cacheKeyOf(manifest)],
    ['claims', JSON.stringify([manifest, claims, alternatives.map(({ id, files, skips }) => [id, files, skips])])],
    ...graderSources(['teacher/check/check-programs.ts']),
    ...modulesOf([playgroundEntry(lab), domainEntry(lab), flawsEntry(lab), worldsEntry(lab)], manifest, courseRoot),
    // As text and not as code, because comments mark their flawed lines.
    ['challenges', JSON.stringify([...modulesOf(challengePrograms(lab), manifest, courseRoot)])],
  ]);
  const sources: ProgramSource[] = [{ kind: 'handed-in' }, ...knownPrograms(lab)];
  if (steps[0] !== undefined) sources.push({ kind: 'before-step', id: steps[0].id });
  for (const source of sources) {
    const program = readProgram(lab, source);
    for (const [name, text] of program.files) files.set(`${program.label}/${name}`, text);
  }
  return files;
}

/** No module imports these: a challenge finds its program by its id. */
function challengePrograms(lab: string): string[] {
  const folder = `labs/${lab}/tests/flawed`;
  const names = existsSync(join(courseRoot, folder)) ? listFolder(join(courseRoot, folder)) : [];
  return names.map((name) => `${folder}/${name}`);
}
