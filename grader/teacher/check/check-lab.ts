/**
 * Checks a lab: its files are complete, the skeleton fails as it should, every correct program passes, every variant is
 * caught by the test it names, and its score reflects how serious its mistake is.
 */
import pLimit from 'p-limit';
import type { Judge } from '../../grading/judge/api.ts';
import type { JudgeOptions } from '../../grading/judge/workers/open-judge.ts';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { loadSuite } from '../../grading/loader/load-suite.ts';
import { loadVariants } from '../../grading/loader/load-variants.ts';
import { plural } from '../../views/reports/style.ts';
import { checkPrograms, outcomeKey, type ProgramsRequest } from './check-programs.ts';
import { courseText, type Generated } from './generated.ts';
import { judgedText } from './histories/check-histories.ts';
import type { CheckLine } from './lab-check.ts';
import { lintLab } from './lint-lab.ts';
import { refreshedSpec } from './specification.ts';
import { verdictsFile } from './verdicts.ts';

export interface CheckRequest extends Omit<ProgramsRequest, 'judge' | 'key'> {
  readonly labs: readonly string[];
  /** How many labs are checked at the same time. */
  readonly jobs: number;
  readonly openJudge: (options: JudgeOptions) => Promise<Judge>;
}

interface CheckedLab {
  readonly lines: readonly CheckLine[];
  /** What was checked, as a sentence. Undefined if there is a problem. */
  readonly summary?: string;
  /** The results are among these files only if there is no problem, so a wrong verdict can never be recorded. */
  readonly generated: Generated;
  /** What verdicts.txt would say, right or wrong. Undefined if no program was run. */
  readonly verdicts?: string;
  /** One of the lab's files could not be loaded. */
  readonly isUnreadable?: boolean;
}

const failed = (problems: readonly string[]): CheckLine[] => problems.map((text) => ({ ok: false, text }));

/** Yields the labs in their order. Writes only to the cache. Throws the signal's reason after Ctrl-C. */
export async function* checkLabs(request: CheckRequest): AsyncGenerator<CheckedLab & { readonly lab: string }> {
  const ended = new AbortController();
  const signal = AbortSignal.any([request.signal, ended.signal]);
  const checkOne = async (lab: string, key: string | undefined) => {
    signal.throwIfAborted();
    const judge = await request.openJudge({ warm: true, workers: 1 });
    try {
      return { lab, ...(await checkLab(lab, { ...request, judge, key, signal })) };
    } finally {
      await judge.close();
    }
  };
  const limit = pLimit(request.jobs);
  // The keys are taken now, because this process keeps running the code that it has loaded, whatever is edited later.
  const checks = request.labs.map((lab) => limit(checkOne, lab, outcomeKey(lab)));
  // This also keeps a later lab's error from counting as unhandled while an earlier lab is awaited.
  const allSettled = Promise.allSettled(checks);
  try {
    for (const check of checks) {
      const checked = await check;
      // Read the pages again: they may have been edited in the meantime, and `--update` must not undo that.
      const pages = checked.isUnreadable ? [] : (await refreshedPages(checked.lab)).pages;
      yield { ...checked, generated: new Map([...pages, ...checked.generated]) };
    }
  } finally {
    ended.abort();
    await allSettled;
  }
}

async function checkLab(lab: string, request: ProgramsRequest): Promise<CheckedLab> {
  const generated = new Map<string, string>();
  try {
    const problems = [...(await lintLab(lab)), ...(await refreshedPages(lab)).problems];
    if (problems.length > 0) return { lines: failed(problems), generated }; // an incomplete lab cannot be graded

    const { lines, verdicts, example, isCached } = await checkPrograms(loadManifest(lab), request);
    if (lines.some(({ ok }) => !ok)) return { lines, generated, verdicts };
    const picture = `labs/${lab}/run.svg`;
    if (example === undefined && courseText(picture) !== undefined)
      return { lines: failed([`${picture} cannot be drawn, because the playground has no example.`]), generated };
    generated.set(verdictsFile(lab), verdicts);
    if (example !== undefined) generated.set(picture, example);
    const { variants, alternatives } = loadVariants(lab);
    const summary =
      `Accepted: the solution and ${plural(alternatives.length, 'alternative')}. ` +
      `Caught: ${plural(variants.length, 'variant')}.${isCached ? ' (cached)' : ''}`;
    return { lines, summary, generated, verdicts };
  } catch (error) {
    // The other labs can still be checked. A lab's bundle has its own class of this name.
    if (error instanceof Error && error.name === 'CourseError')
      return { lines: failed([error.message]), generated, isUnreadable: true };
    throw error;
  }
}

/** The files that are partly written by hand, brought up to date, and the problems that their author must fix. */
async function refreshedPages(lab: string): Promise<{ pages: Generated; problems: string[] }> {
  const pages = new Map<string, string>();
  const problems: string[] = [];
  const specPath = `labs/${lab}/spec.md`;
  const spec = courseText(specPath);
  if (spec !== undefined) {
    const refreshed = await refreshedSpec(lab, spec);
    pages.set(specPath, refreshed.text);
    problems.push(...refreshed.problems);
  }
  const historiesPath = `solutions/${lab}/evidence/rules.txt`;
  const histories = courseText(historiesPath);
  if (histories !== undefined) {
    const suite = await loadSuite(lab);
    try {
      pages.set(historiesPath, judgedText(histories, suite));
    } catch (error) {
      problems.push(`${historiesPath}: ${(error as Error).message}`); // only errors are thrown
    }
  }
  return { pages, problems };
}
