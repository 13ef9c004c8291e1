/** The main thread's side of a quiz: it builds the program and its mutants, and a worker runs them in its guest. */
import { join } from 'node:path';
import { drawFrom } from '../../../engine/base/draw.ts';
import type { BuiltProgram, Probe, Program } from '../../../grading/compiler/program.ts';
import type { Manifest } from '../../../grading/course/manifest.ts';
import type { GradeRequest, Judge } from '../../../grading/judge/api.ts';
import type { JudgeOptions } from '../../../grading/judge/workers/open-judge.ts';
import { sourceHash, suiteHash } from '../../../grading/loader/hash.ts';
import { loadManifest } from '../../../grading/loader/load-manifest.ts';
import { readText } from '../../../grading/loader/read-text.ts';
import { courseRoot } from '../../../grading/loader/root.ts';
import { shippedSkeleton } from '../../../grading/loader/skeletons.ts';
import { blankComments } from '../../../grading/work/skeleton.ts';
import { linesOf, type Mutation } from '../../check/mutation.ts';
import {
  CALM_PENALTY,
  type CoverJob,
  type Killed,
  type MutantJob,
  type QuizTask,
  type Sample,
  type Survey,
  type SurveyJob,
} from './jobs.ts';
import { propertiesRead } from './properties-read.ts';
import { type MutationQuestion, QUESTIONS, type Question, wordsIn } from './questions.ts';
import { hasOptionalParts, lineOf, linesBeyond, probeNames } from './required.ts';

/**
 * Each pass tries this many mutants, and settles for this rank. The first two accept only those that need a fault or a
 * race. In a large program, only about one attempt in twenty finds one.
 */
const passes = [
  { mutants: 20, rankMax: 1 },
  { mutants: 80, rankMax: CALM_PENALTY - 1 },
  { mutants: 80, rankMax: CALM_PENALTY + 1 },
  { mutants: 80, rankMax: CALM_PENALTY + 4 },
  { mutants: 120, rankMax: Number.MAX_SAFE_INTEGER },
];
/**
 * Few changes need a fault or a race, so it saves time to start with the likely ones: those next to code that no calm
 * run reaches, those in functions that use words which are new in this lab, and those that remove a safeguard.
 */
const weights = { forFaults: 4, aboutThisLab: 4, removal: 4 };
/** In characters: a longer line does not fit on a sheet. */
const LINE_MAX = 200;

/** All jobs return undefined if the program has to be stopped. */
interface QuizWorker {
  build(program: Program, measuresCoverage: boolean): Promise<BuiltProgram>;
  survey(job: SurveyJob): Promise<Survey | undefined>;
  tryMutant(job: MutantJob): Promise<Killed | undefined>;
  cover(job: CoverJob): Promise<number[] | undefined>;
}

export interface QuizRequest extends Pick<GradeRequest, 'lab' | 'program' | 'parts' | 'onGuest' | 'signal'> {
  /** With the other fields, it determines the questions. */
  readonly seed: number;
  /** The changes to choose from. */
  readonly mutations: readonly Mutation[];
}

/** The judge for `makeQuiz` must be opened with these. */
export const quizJudgeOptions: JudgeOptions = { workers: 1, workerEntry: new URL('./quiz-worker.ts', import.meta.url) };

/**
 * Questions about the required parts that work, with their answers, in the order of the sheet. Undefined if the
 * request is aborted, or if the program has to be stopped. Throws a `CourseError` for a bug in the course.
 */
export const makeQuiz = (request: QuizRequest, judge: Judge): Promise<Question[] | undefined> =>
  judge.withWorker(request, ({ build, run }) => {
    const ask = <Result>(task: QuizTask) => run(task) as Promise<Result | undefined>; // see `quiz-worker.ts`
    return questionsFrom(request, {
      build,
      survey: (job) => ask<Survey>({ ...job, kind: 'survey' }),
      tryMutant: (job) => ask<Killed>({ ...job, kind: 'mutant' }),
      cover: (job) => ask<number[]>({ ...job, kind: 'cover' }),
    });
  });

async function questionsFrom(request: QuizRequest, worker: QuizWorker): Promise<Question[] | undefined> {
  const { lab, program, parts, seed } = request;
  const manifest = loadManifest(lab);
  const origin = { lab, program: program.label, sourceHash: sourceHash(program), suiteHash: suiteHash(lab) };
  const built = await worker.build(program, true);
  const lines = new Map([...program.files].map(([file, text]) => [file, linesOf(text)]));
  const handedOut = new Set(
    manifest.handIn.flatMap((file) => linesOf(shippedSkeleton(lab, file)).map((it) => it.trim())),
  );
  const probes = built.probed?.probes ?? [];
  const properties = await propertiesRead(new Map([...program.files].filter(([it]) => built.own.includes(it))), probes);
  const sources = probes.map(({ file, line, function: { from, to } }, number) => {
    const all = lines.get(file) ?? [];
    const text = all[line - 1] ?? '';
    return {
      line: text,
      function: all.slice(from - 1, to).join('\n'),
      isOwn: !handedOut.has(text.trim()),
      properties: properties[number] ?? [],
    };
  });
  const job = { manifest, origin, program: built, parts, seed, sources, newWords: newWordsOf(manifest) };
  const survey = await worker.survey(job);
  if (survey === undefined) return undefined;
  const wanted = Math.max(1, QUESTIONS - survey.questions.length);
  const mutations = await mutationQuestions(wanted, request, job, survey, worker);
  return [...survey.questions.slice(0, QUESTIONS - mutations.length), ...mutations];
}

function newWordsOf({ id, continues }: Manifest): Set<string> {
  if (continues === undefined) return new Set();
  const wordsInSpec = (lab: string) => {
    const spec = readText(join(courseRoot, 'labs', lab, 'spec.md'));
    return wordsIn(spec.kind === 'text' ? spec.text : '');
  };
  const words = wordsInSpec(id);
  for (let lab: string | undefined = continues.lab; lab !== undefined; lab = loadManifest(lab).continues?.lab)
    for (const word of wordsInSpec(lab)) words.delete(word);
  return words;
}

interface Candidate {
  readonly mutation: Mutation;
  readonly probe: Probe;
  /** Those that reach its line: first those that go on to code for faults or races, and otherwise the shortest. */
  readonly samples: readonly Sample[];
  /** Likewise, but the longest first, because those have the widest range of requests. */
  readonly calmSamples: readonly Sample[];
  /** A higher weight makes it likely to be tried earlier. */
  readonly weight: number;
}

/** The changes to lines that the student wrote and the samples reach, in the order in which to try them. */
function candidatesOf({ mutations, seed }: QuizRequest, job: SurveyJob, survey: Survey): Candidate[] {
  const { program, sources, newWords } = job;
  const probes = program.probed?.probes ?? [];
  const draw = drawFrom(seed);
  const sorted = survey.samples.toSorted((a, b) => a.tier - b.tier || a.length - b.length);
  const calm = survey.calmSamples.toSorted((a, b) => b.length - a.length);
  const reachedWhenCalm = new Set(calm.flatMap((it) => it.probes));
  const perhapsOptional = hasOptionalParts(job) ? linesBeyond(new Set(survey.reached), probes) : new Set();
  const byLine = new Map<string, Omit<Candidate, 'mutation'> & { readonly isForFaults: boolean }>();
  for (const [number, probe] of probes.entries()) {
    const key = lineOf(probe);
    if (perhapsOptional.has(key)) continue;
    const { isOwn, line = '', function: code = '' } = sources[number] ?? {};
    if (byLine.has(key) || !isOwn || line.length > LINE_MAX || probe.function.name.endsWith('.status')) continue;
    const reachesLine = (sample: Sample) => sample.probes.includes(number);
    const forFaults = probesNear(probe, probes).filter((it) => !reachedWhenCalm.has(it));
    const reaching = sorted.filter(reachesLine);
    const telling = reaching.filter((sample) => forFaults.some((it) => sample.probes.includes(it)));
    // A mutant's budget rarely lasts until the samples of a part that does not work.
    const isForFaults = telling.some(({ tier }) => tier === reaching[0]?.tier);
    const isNew = [...wordsIn(blankComments(code))].some((word) => newWords.has(word));
    byLine.set(key, {
      probe,
      samples: [...new Set([...telling, ...reaching])].sort((a, b) => a.tier - b.tier),
      calmSamples: calm.filter(reachesLine),
      isForFaults,
      weight: (isForFaults ? weights.forFaults : 1) * (isNew ? weights.aboutThisLab : 1),
    });
  }
  const candidates = mutations.flatMap((mutation) => {
    const found = byLine.get(lineOf(mutation));
    if (!found?.samples.length) return [];
    const old = sources[probes.indexOf(found.probe)]?.line ?? '';
    const isRemoval = removesSafeguard(old, mutation.text, found.isForFaults);
    return { ...found, mutation, weight: found.weight * (isRemoval ? weights.removal : 1) };
  });
  const tierOf = ({ samples }: Candidate) => samples[0]?.tier ?? 0;
  return candidates
    .map((it, nth) => ({ ...it, turn: draw.chance('mutant', nth) / it.weight }))
    .sort((a, b) => tierOf(a) - tierOf(b) || a.turn - b.turn);
}

/**
 * Guesses whether a change skips code that only faults and races need, or drops a condition from code that runs anyway.
 * The opposite changes usually break calm runs too.
 */
function removesSafeguard(before: string, after: string, isForFaults: boolean): boolean {
  const replacement = isForFaults ? /\bfalse\b|\{\}/g : /\btrue\b/g;
  const countIn = (line: string) => line.match(replacement)?.length ?? 0;
  return countIn(after) > countIn(before);
}

/** The numbers of the probes on this one's line and the next, where the body of an `if` often starts. */
const probesNear = ({ file, line }: Probe, probes: readonly Probe[]): number[] =>
  probes.flatMap((it, number) => (it.file === file && (it.line === line || it.line === line + 1) ? number : []));

export function withMutation(program: Program, { file, line, text }: Mutation): Program {
  const changed = linesOf(program.files.get(file))
    .with(line - 1, text)
    .join('\n');
  return { ...program, files: new Map(program.files).set(file, changed) };
}

async function mutationQuestions(
  wanted: number,
  request: QuizRequest,
  job: SurveyJob,
  survey: Survey,
  worker: QuizWorker,
): Promise<MutationQuestion[]> {
  const { manifest, program: original } = job;
  const questions: MutationQuestion[] = [];
  const names = probeNames(original.probed?.probes ?? []);
  const requiredCode = new Set(survey.reached.map((number) => names[number]));
  /** A change can switch on a bonus feature, which then does the harm in a required test. */
  const staysInRequiredCode = async (mutation: Mutation, { failing }: Killed) => {
    const program = await worker.build(withMutation(request.program, mutation), true);
    const reached = failing && (await worker.cover({ manifest, program, ...failing }));
    if (reached === undefined) return false;
    const ownNames = probeNames(program.probed?.probes ?? []);
    const isChanged = (name = '') => name.startsWith(`${lineOf(mutation)}:`);
    return reached.map((number) => ownNames[number]).every((name) => requiredCode.has(name) || isChanged(name));
  };
  /** Returns the mutant's rank if that is too high. */
  const attempt = async ({ mutation, probe, samples, calmSamples }: Candidate, rankMax: number) => {
    const isTaken = questions.some((it) => it.mutation.file === mutation.file && it.mutation.line === mutation.line);
    if (questions.length === wanted || isTaken || request.signal?.aborted) return undefined;
    const mutant = withMutation(request.program, mutation);
    const program = await worker.build(mutant, false);
    if (program.files.length < original.files.length) return undefined; // the sandbox refuses it
    const origin = { ...job.origin, sourceHash: sourceHash(mutant) };
    const killed = await worker.tryMutant({
      manifest,
      origin,
      parts: job.parts,
      program,
      original,
      samples,
      calmSamples,
      violated: survey.violated,
      rankMax,
    });
    if (killed?.answer === undefined) return killed?.rank;
    const { because } = killed.answer.counterexample;
    if (questions.some(({ counterexample }) => counterexample.because === because)) return undefined;
    if (hasOptionalParts(job) && !(await staysInRequiredCode(mutation, killed))) return undefined;
    questions.push({ kind: 'mutation', mutation, function: probe.function, ...killed.answer });
    return undefined;
  };
  const candidates = candidatesOf(request, job, survey);
  const ranks = new Map<Candidate, number>();
  for (const { mutants, rankMax } of passes)
    for (const candidate of candidates.slice(0, mutants))
      if ((ranks.get(candidate) ?? 0) <= rankMax)
        ranks.set(candidate, (await attempt(candidate, rankMax)) ?? Number.POSITIVE_INFINITY);
  return questions;
}
