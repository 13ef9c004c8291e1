/**
 * Chooses the events to ask about. Every sheet aims at an answer of the same length, from the same amount of code and
 * state, as an estimate of equal difficulty.
 */

import { drawFrom } from '../../../engine/base/draw.ts';
import type { NodePlan } from '../../../engine/simulator/plan.ts';
import { describeFact } from '../../../engine/trace/describe.ts';
import type { Cause, HandlerEvent, TraceEvent } from '../../../engine/trace/events.ts';
import { isIdleEvent } from '../../../engine/trace/idle.ts';
import { typeOf } from '../../../engine/trace/short.ts';
import { widthOf } from '../../../engine/trace/text.ts';
import { boundsOf, type Run, type WorldTest } from '../../../grading/course/make-world.ts';
import { replayRecorded, transcriptOf } from '../../../grading/judge/runs/counterexample.ts';
import { detailSizes, withTracedDetails } from '../../../grading/judge/runs/details.ts';
import type { GuestRunner } from '../../../grading/judge/workers/guest-runner.ts';
import { describeEffects, questionsAt } from './describe-event.ts';
import type { SurveyJob } from './jobs.ts';
import { type EventQuestion, QUESTIONS } from './questions.ts';
import { STATE_LINES_MAX, stateLinesOf } from './state-table.ts';

export interface SampledRun {
  readonly test: WorldTest;
  readonly run: Run;
  readonly events: readonly TraceEvent[];
  /** The student's nodes. */
  readonly own: readonly NodePlan[];
  /** See `Sample`. */
  readonly tier: number;
}

/** For each kind of question: how many runs are traced, and how many events of each are looked at. */
const RUNS_TRACED = { usually: 4, max: 12 };
const EVENTS_PER_RUN = 12;

/** `items`: the effects and fields in the answer. `statements`: those that run. `size`: the columns of text given. */
const aim = { items: 4, statements: 15, size: 350 };
/** More runs are traced until some question is this close to `aim`. */
const DISTANCE_GOOD = 2.5;
/** What fits on half a page. */
const limits = { effects: 4, items: 7, size: 900, answerSize: 500 };

interface Candidate {
  readonly sampled: SampledRun;
  readonly event: HandlerEvent;
  readonly question: EventQuestion;
  /** The class, and the type of its message. */
  readonly topic: string;
  readonly cost: number;
}

/** One about a handler, one about a restart if the lab has crashes, and then more about other handlers. */
export function eventQuestions(runs: readonly SampledRun[], job: SurveyJob, runner: GuestRunner): EventQuestion[] {
  const handlers = candidatesOf(runs, isWorthAsking, job, runner);
  const tierMax = handlers[0]?.sampled.tier ?? 1;
  const restarts = candidatesOf(
    runs.filter(({ tier }) => tier <= tierMax),
    isCleanRestart,
    job,
    runner,
  );
  const distinct = handlers.filter((it) => handlers.find(({ topic }) => topic === it.topic) === it);
  const questions: EventQuestion[] = [];
  for (const candidate of [...distinct.slice(0, 1), ...restarts.slice(0, 1), ...distinct.slice(1)])
    if (questions.length < QUESTIONS) questions.push(...confirmed(candidate, job, runner));
  return questions;
}

const isWorthAsking = (event: HandlerEvent): boolean =>
  event.cause.kind !== 'start' && !isIdleEvent(event) && event.effects.some(({ kind }) => !kind.endsWith('timer'));

/** After a crash inside a handler, the node's last fields are those of a handler that never finished. */
function isCleanRestart({ cause, node, n }: HandlerEvent, events: readonly TraceEvent[]): boolean {
  if (cause.kind !== 'start' || cause.boot === 1) return false;
  const last = events.findLast((it) => it.n < n && it.kind === 'handler' && it.node === node);
  return last?.kind === 'handler' && last.cut === undefined && last.cause.kind !== 'start';
}

function topicOf(cause: Cause): string {
  if (cause.kind === 'deliver') return typeOf(cause.message);
  return `${cause.kind} ${cause.kind === 'request' ? typeOf(cause.request) : ''}`;
}

/** The best come first. */
function candidatesOf(
  runs: readonly SampledRun[],
  isWanted: (event: HandlerEvent, events: readonly TraceEvent[]) => boolean,
  job: SurveyJob,
  runner: GuestRunner,
): Candidate[] {
  const draw = drawFrom(job.seed);
  const candidates: Candidate[] = [];
  const shortlists = draw.shuffle(runs, 'runs').map((sampled, place) => {
    const { events, own } = sampled;
    // What a node reads from an unreliable disk is not part of its state.
    const nodes = own.flatMap(({ id, disk }) => (disk === undefined ? id : []));
    const wanted = events
      .filter((it) => it.kind === 'handler')
      .filter((it) => nodes.includes(it.node) && it.cut === undefined && isWanted(it, events));
    const relevant = wanted.filter((it) => isAboutThisLab(it, job));
    const chosen = draw.shuffle(relevant.length > 0 ? relevant : wanted, 'events', place).slice(0, EVENTS_PER_RUN);
    return { sampled, chosen, penalty: 20 * sampled.tier + (relevant.length > 0 ? 0 : 3) };
  });
  let hasGood = false;
  const promising = shortlists.filter(({ chosen }) => chosen.length > 0).sort((a, b) => a.penalty - b.penalty);
  for (const [place, { sampled, chosen, penalty }] of promising.entries()) {
    if (place >= (hasGood ? RUNS_TRACED.usually : RUNS_TRACED.max)) break;
    const { test, run } = sampled;
    for (const { event, question, statements } of questionsAt(chosen, test, run, job, runner)) {
      const distance = distanceOf(question, statements);
      if (distance === undefined) continue;
      hasGood ||= distance <= DISTANCE_GOOD;
      const topic = `${question.className} ${topicOf(event.cause)}`;
      // Everyone has the same scenarios, so chance must have a say, or the same event would always be the best.
      const chance = 2 * draw.chance('topic', topic) + draw.chance('event', place, event.n);
      const cost = penalty + (event.cause.kind === 'deliver' ? 0 : 2) + distance + chance;
      candidates.push({ sampled, event, question, topic, cost });
    }
  }
  return candidates.sort((a, b) => a.cost - b.cost);
}

/** In a lab on replication, a request for a vote would only repeat the quiz on elections. */
function isAboutThisLab(event: HandlerEvent, { newWords }: SurveyJob): boolean {
  if (newWords.size === 0) return true;
  const typesAndKeys = [describeFact(event, 0), ...describeEffects(event)].join().match(/\w+(?=[(=:])/g) ?? [];
  return typesAndKeys.some((word) => newWords.has(word));
}

/** How far a question is from `aim`. Undefined if it does not fit on the sheet. */
function distanceOf(question: EventQuestion, statements: number): number | undefined {
  const { given, fields, storage, effects } = question;
  const values = question.kind === 'handler' ? question.changes : question.after;
  const cause = question.kind === 'handler' ? question.cause : '';
  const text = [cause, ...[...given, ...fields, ...storage].map((it) => it.join(' = '))].join('   ');
  const answer = [...effects, ...values.flat()].join(' ');
  const items = effects.length + values.length;
  const size = widthOf(text);
  if (size > limits.size || widthOf(answer) > limits.answerSize) return undefined;
  if (effects.length > limits.effects || items > limits.items) return undefined;
  if (stateLinesOf(question) > STATE_LINES_MAX) return undefined;
  // Parts of the state could not be read, or were shortened.
  if (/…|\[(iterator|getter|function)\]/.test(text + answer)) return undefined;
  // Storms try huge numbers and odd strings, which only make a question tedious.
  const isOdd = /(?<![.\d])\d{6}|__proto__|\\/.test(text + answer) || /\W/.test(question.node);
  const offBy = (value: number, wanted: number) => Math.max(value, wanted) / Math.max(1, Math.min(value, wanted)) - 1;
  return (
    2 * offBy(items, aim.items) +
    offBy(statements, aim.statements) / 2 +
    Math.max(0, size / aim.size - 1) +
    2 * Number(isOdd)
  );
}

/** Runs the program again, this time to the end, and keeps the question if the replay has the same event. */
function confirmed({ sampled, event, question }: Candidate, job: SurveyJob, runner: GuestRunner): EventQuestion[] {
  const { test } = sampled;
  const { eventsMax = 0, ...run } = sampled.run;
  const bounds = boundsOf(job.manifest);
  runner.begin(test, [run]);
  runner.next();
  const answers = runner.answers().slice();
  runner.end();
  // A handler that waits for a write may not have finished where the sample ends.
  const { events } = replayRecorded(test, { ...run, eventsMax: 2 * eventsMax }, answers, bounds);
  if (JSON.stringify(events.find(({ n }) => n === event.n)) !== JSON.stringify(event)) return [];
  const origin = { ...job.origin, manifest: job.manifest };
  const saved = { events: [event], transcript: transcriptOf(test, run, null, { answers, bounds }, origin) };
  return [
    { ...question, transcript: withTracedDetails(saved, test, { run, size: detailSizes.usual }, runner).transcript },
  ];
}
