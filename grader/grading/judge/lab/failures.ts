/** Turns the failures of the tests into those of the report, with a counterexample for each one that is shown. */
import { isWalk } from '../../../engine/simulator/walk-moves.ts';
import { citedEvents } from '../../../engine/trace/describe.ts';
import type { WorldTest } from '../../course/make-world.ts';
import type { EngineNote } from '../api.ts';
import { judgeTest, type TestJob } from '../kinds/judge-test.ts';
import {
  EVENTS_AIM,
  EVENTS_SHRINKABLE,
  readingLength,
  type Shown,
  seedOf,
  type TestFailure,
} from '../kinds/test-failure.ts';
import type { Counterexample, Failure } from '../report.ts';
import { withoutDiagnosis } from '../runs/counterexample.ts';
import { shrinkFailure } from '../runs/shrink-counterexample.ts';
import { blamesValue } from '../runs/unusual-values.ts';
import type { Runner } from '../workers/guest-runner.ts';
import { harmAfter } from './harm.ts';
import { byImportance, type Occurrence, type Occurrences } from './importance.ts';
import type { LabJob } from './lab-job.ts';

/** How many runs are shrunk for one failure, at most. */
const ATTEMPTS_MAX = 3;
/** How many failures `showsMore` explains. The later ones are mostly consequences of these. */
const FIRST_FAILURES = 3;

export interface Failures {
  readonly failures: Failure[];
  readonly engineNotes: EngineNote[];
  /** The counterexamples that were made, so that they can be cached. */
  readonly made: ReadonlyMap<TestFailure, Shown>;
}

/** `groups`: most important first. `shrink` shows one run, or returns undefined if it cannot. */
export function failuresOf(
  groups: readonly Occurrences[],
  asked: LabJob['show'],
  shrink: (it: Occurrence) => Shown | undefined,
  showsMore = false,
): Failures {
  const made = new Map<TestFailure, Shown>();
  const engineNotes: EngineNote[] = [];
  const runs = new Set<string>();
  const named = typeof asked === 'object' ? groups.find(({ all }) => all[0].failure.id === asked.id) : undefined;
  const first = showsMore ? groups.filter((it) => !isTodoGroup(it)).slice(0, FIRST_FAILURES) : [];
  const failures = groups.map((group): Failure => {
    const isAsked = asked === 'all' || (asked !== 'none' && group === (named ?? groups[0]));
    const attempts = (isAsked || first.includes(group)) && !isTodoGroup(group) ? attemptsOf(group) : [];
    let best: (Occurrence & Shown) | undefined;
    let repeated: typeof best;
    for (const it of attempts) {
      // Only the failure that the reader starts with is worth a search for a shorter run.
      if (best !== undefined && (!isAsked || eventsToRead(best) <= EVENTS_AIM)) break;
      const shown = it.failure.shown ?? shrink(it);
      if (shown === undefined) continue;
      made.set(it.failure, shown);
      if (runs.has(eventsKeyOf(shown))) repeated ??= { ...it, counterexample: withoutEvents(shown.counterexample) };
      else if (best === undefined || eventsToRead({ ...it, ...shown }) < eventsToRead(best)) best = { ...it, ...shown };
    }
    best ??= repeated;
    const { test, failure } = best ?? group.all[0];
    const { id, verdict } = failure;
    if (best !== undefined && eventsToRead(best) > 0) runs.add(eventsKeyOf(best));
    if (best?.engineNote !== undefined) engineNotes.push({ failure: id, text: best.engineNote });
    const { because, where } = failure.excused ? failure : (best?.counterexample ?? failure);
    const seed = test.kind === 'model-check' ? undefined : seedOf(failure);
    return {
      id,
      verdict,
      test: test.id,
      part: group.part,
      because,
      where,
      ...(seed !== undefined && { seed }),
      ...(failure.run && isWalk(failure.run.choices) && { isWalk: true }),
      counterexample: best?.counterexample ?? null,
    };
  });
  return { failures, engineNotes, made };
}

/**
 * Adds to each violated step the run that shows its harm, if there is one. `groups`: those that `failures` were made
 * from. `show` is called only for the steps that have a counterexample themselves.
 */
export function withHarm(
  failures: readonly Failure[],
  groups: readonly Occurrences[],
  show: (harm: Occurrence, step: Occurrences) => Shown | undefined,
): Failure[] {
  return failures.map((failure, place) => {
    const step = groups[place];
    const harm = step && harmAfter(step, groups);
    if (step === undefined || harm === undefined) return failure;
    const counterexample = (failure.counterexample && show(harm, step)?.counterexample) ?? null;
    const { because } = counterexample ?? harm.failure;
    return { ...failure, harm: { id: harm.failure.id, test: harm.test.id, because, counterexample } };
  });
}

/** How many failing runs are tried with ordinary values, and how many events each may have. */
const witnessesMax = { runs: 12, events: 2000 };

/**
 * One run may need an unusual value by chance. So a diagnosis blames a value only if none of the shortest runs with a
 * failure that is at least as serious has ordinary ones. `groups`: those that `failures` were made from.
 */
export function withCheckedDiagnoses(
  failures: readonly Failure[],
  groups: readonly Occurrences[],
  isOrdinary: (it: Occurrence) => boolean,
): Failure[] {
  const candidates = groups
    .flatMap(({ all }) => all)
    .filter(({ test }) => ['storm', 'sweep', 'scenario'].includes(test.kind))
    .filter(({ failure }) => ['violated', 'threw'].includes(failure.verdict) && failure.length <= witnessesMax.events)
    .sort((a, b) => a.failure.length - b.failure.length);
  const known = new Map<Occurrence, boolean>();
  const isWitness = (it: Occurrence) => {
    if (!known.has(it)) known.set(it, isOrdinary(it));
    return known.get(it);
  };
  return failures.map((failure, place) => {
    const { counterexample } = failure;
    if (!counterexample || !blamesValue(counterexample.diagnosis)) return failure;
    const { severity = 0 } = groups[place]?.all[0].failure ?? {};
    const witnesses = candidates.filter((it) => it.failure.severity <= severity).slice(0, witnessesMax.runs);
    return witnesses.some(isWitness) ? { ...failure, counterexample: withoutDiagnosis(counterexample) } : failure;
  });
}

/** A Todo needs no run, because the next step is known. */
const isTodoGroup = ({ all }: Occurrences): boolean => all[0].failure.verdict === 'todo';

/**
 * Gives each failure without a counterexample its clearest run, unshrunk. Of a long run, only the transcript is kept.
 * `groups`: those that `failures` were made from. `record` simulates one run.
 */
export function withRecordedRuns(
  failures: readonly Failure[],
  groups: readonly Occurrences[],
  record: (it: Occurrence) => Shown | undefined,
): Failure[] {
  return failures.map((failure, place) => {
    const group = groups[place];
    if (failure.counterexample !== null || group === undefined || isTodoGroup(group)) return failure;
    const [clearest] = group.all;
    const { run, verdict, shown } = clearest.failure;
    // Where there is a run to shrink, `shown` depends on what the cache holds.
    const found = (run === undefined || verdict === 'not-established' ? shown : record(clearest))?.counterexample;
    if (found === undefined) return failure;
    if (found.events.length <= EVENTS_SHRINKABLE) return { ...failure, counterexample: found };
    return { ...failure, counterexample: { ...withoutEvents(found), transcript: found.transcript } };
  });
}

/** Judges one test outside any report, and shows its most important failure; null if there is none. */
export function firstCounterexample(
  job: TestJob & { readonly test: WorldTest },
  runner: Runner,
): Counterexample | null {
  const groups = byImportance([judgeTest(job, runner)], { parts: [], unstarted: [] });
  const shrinking = { ...job, isNamed: true, checkCancelled: () => {} };
  const { failures } = failuresOf(groups, undefined, ({ failure }) => shrinkFailure(shrinking, failure, runner));
  return failures[0]?.counterexample ?? null;
}

/** What is left of a counterexample without its run: the rule, the violation, and a cause that cites no event. */
function withoutEvents({ needed, wait, pictures, earlier, stage, focus, ...rest }: Counterexample): Counterexample {
  const cause = citedEvents(rest.cause ?? '').length === 0 ? rest.cause : null;
  return { ...rest, cause, events: [], facts: [], shrunk: null, transcript: null };
}

/** After the clearest run come those of storms, which shrink much further than a hand-written schedule does. */
function attemptsOf({ all: [clearest, ...others] }: Occurrences): Occurrence[] {
  const isScripted = ({ test, failure }: Occurrence) => test.kind === 'scenario' && failure.length > EVENTS_AIM;
  return [clearest, ...others.sort((a, b) => Number(isScripted(a)) - Number(isScripted(b)))].slice(0, ATTEMPTS_MAX);
}

/** The number of events that the reader has to follow. */
const eventsToRead = ({ counterexample: { needed, events }, failure }: Occurrence & Shown): number =>
  readingLength((needed ?? events).length, failure);

/** One run may violate several rules at the same event, but nobody needs to read it twice. */
const eventsKeyOf = ({ counterexample }: Shown): string => JSON.stringify(counterexample.events);
