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
import { type Skipped, skippedBy } from './sample.ts';
import { refreshedSpec } from './specification.ts';
import { verdictsFile } from './verdicts.ts';

interface LabRequest extends Omit<ProgramsRequest, 'skipped'> {
  /** Check only the variants and alternatives that this seed chooses. Default: all of them. */
  readonly sample?: string | undefined;
}

export interface CheckRequest extends Omit<LabRequest, 'judge' | 'key'> {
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

async function checkLab(lab: string, { sample, ...request }: LabRequest): Promise<CheckedLab> {
  const generated = new Map<string, string>();
  try {
    const problems = [...(await lintLab(lab)), ...(await refreshedPages(lab)).problems];
    if (problems.length > 0) return { lines: failed(problems), generated }; // an incomplete lab cannot be graded

    const known = loadVariants(lab);
    const skipped = sample === undefined ? new Map() : skippedBy(sample, known, courseText(verdictsFile(lab)) ?? '');
    const { lines, verdicts, example, isCached } = await checkPrograms(loadManifest(lab), { ...request, skipped });
    if (lines.some(({ ok }) => !ok)) return { lines, generated, verdicts };
    const picture = `labs/${lab}/run.svg`;
    if (example === undefined && courseText(picture) !== undefined)
      return { lines: failed([`${picture} cannot be drawn, because the playground has no example.`]), generated };
    generated.set(verdictsFile(lab), verdicts);
    if (example !== undefined) generated.set(picture, example);
    const summary =
      `Accepted: the solution and ${checkedOf('alternative', known.alternatives, skipped)}. ` +
      `Caught: ${checkedOf('variant', known.variants, skipped)}.${isCached ? ' (cached)' : ''}`;
    return { lines, summary, generated, verdicts };
  } catch (error) {
    // The other labs can still be checked. A lab's bundle has its own class of this name.
    if (error instanceof Error && error.name === 'CourseError')
      return { lines: failed([error.message]), generated, isUnreadable: true };
    throw error;
  }
}

/** "12 variants", or for a sample, "a sample of 2 out of 5 variants (no-vote, stale-term)". */
function checkedOf(kind: string, programs: readonly { readonly id: string }[], skipped: Skipped): string {
  const all = plural(programs.length, kind);
  const ids = programs.map(({ id }) => id).filter((id) => !skipped.has(`${kind} ${id}`));
  return ids.length === programs.length ? all : `a sample of ${ids.length} out of ${all} (${ids.join(', ')})`;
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
