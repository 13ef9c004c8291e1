/**
 * A failing run as data to show and to save: played once more from its recorded answers, this time with its events.
 * `reports/index.ts` describes how such a run gets to the screen.
 */
import { toBase64 } from '../../base/base64.ts';
import { Reader } from '../../base/bytes.ts';
import type { Run, WorldTest } from '../../course/make-world.ts';
import type { Rule } from '../../course/suite.ts';
import { Player } from '../../simulator/answers.ts';
import type { Bounds } from '../../simulator/effects.ts';
import type { Outcome } from '../../simulator/world-state.ts';
import {
  describeFact,
  effectOf,
  encodeTranscript,
  eventOf,
  type Ref,
  type TraceEvent,
  type Transcript,
  transcriptName,
} from '../../trace/index.ts';
import type { Failure } from '../report.ts';
import { type Ending, type Judged, judgeRun } from './judge-run.ts';
import type { FailingRun } from './tally.ts';

/** The part of a transcript that says where it comes from. */
export type Origin = Pick<Transcript, 'lab' | 'suiteHash' | 'sourceHash' | 'program'> & {
  readonly lecture: string | undefined;
};

/** Where the notes explain a rule. `notes`: the chapter's folder, if the lab has one. */
export const sectionOf = (notes: string | undefined, rule: Rule): string | null =>
  notes === undefined ? null : `${notes}/notes.md#${rule.lecture}`;

export interface PlayedRun {
  readonly judged: Judged;
  readonly events: readonly TraceEvent[];
}

export function playRecorded(test: WorldTest, run: Run, answers: Uint8Array, bounds: Bounds): PlayedRun {
  const events: TraceEvent[] = [];
  const judged = judgeRun(test, run, new Player(new Reader(answers)), bounds, {
    event: (event) => events.push(event),
  });
  return { judged, events };
}

export function describeFailure(test: WorldTest, worst: FailingRun, bounds: Bounds, origin: Origin): Failure {
  const failure = describeRun(test, worst.run, worst.answers, bounds, origin);
  if (failure === null)
    throw new Error(`The failing run of ${test.id}, seed ${worst.run.seed}, does not fail when it is played again.`);
  return { ...failure, shrunk: worst.shrunk ?? null };
}

/** null when the run holds. */
export function describeRun(
  test: WorldTest,
  run: Run,
  answers: Uint8Array,
  bounds: Bounds,
  origin: Origin,
): Failure | null {
  const { seed, choices } = run;
  const failure = failureOf(test, seed, playRecorded(test, run, answers, bounds), origin.lecture);
  if (failure === null) return null;
  const transcript: Transcript = {
    lab: origin.lab,
    test: test.id,
    seed,
    property: failure.property,
    suiteHash: origin.suiteHash,
    sourceHash: origin.sourceHash,
    program: origin.program,
    choices,
    bounds,
    answers,
  };
  return {
    ...failure,
    transcript: { name: transcriptName(transcript), base64: toBase64(encodeTranscript(transcript)) },
  };
}

/** null when the run holds. */
export function failureOf(
  test: WorldTest,
  seed: number,
  played: PlayedRun,
  lecture: string | undefined,
): Failure | null {
  const { ending, world } = played.judged;
  if (ending.kind !== 'broken' && ending.kind !== 'trouble') return null;
  const scored = ending.kind === 'trouble' ? null : (ending.breach.property ?? ownRuleOf(test));
  const { rule, notes } = (ending.kind === 'broken' && ending.breach.earlier) || { rule: scored, notes: lecture };
  return {
    property: scored?.id ?? null,
    rule: rule?.rule ?? null,
    source: rule?.source ?? null,
    because: ending.kind === 'trouble' ? ending.trouble.text : ending.breach.because + repeating(world.outcome),
    where: (ending.kind === 'trouble' ? ending.trouble.at : undefined) ?? null,
    cause: rule?.cause ?? null,
    lecture: rule === null ? null : sectionOf(notes, rule),
    seed: test.kind === 'exploration' ? null : seed, // an exploration draws nothing
    shrunk: null,
    facts: factsOf(ending, played.events),
    nodes: [...played.judged.world.nodes],
    events: [...played.events],
    ...(ending.kind === 'broken' && ending.breach.drawing && { drawing: ending.breach.drawing }),
    transcript: null,
  };
}

const repeating = (outcome: Outcome | undefined): string =>
  outcome?.kind === 'finished' && outcome.again !== undefined
    ? ` The last ${outcome.again} steps can repeat for ever.`
    : '';

const ownRuleOf = (test: WorldTest) => {
  if (!('ownRule' in test)) throw new Error(`The ${test.kind} ${test.id} broke a rule of its own, and has none.`);
  return test.ownRule;
};

function factsOf(
  ending: Extract<Ending, { kind: 'broken' | 'trouble' }>,
  events: readonly TraceEvent[],
): Failure['facts'] {
  const refs: readonly Ref[] = ending.kind === 'trouble' ? [] : [ending.breach.first, ending.breach.second];
  const facts: Failure['facts'] = [];
  for (const ref of [...new Set(refs)].sort((a, b) => a - b)) {
    const event = events.find((it) => it.n === eventOf(ref));
    if (event !== undefined)
      facts.push({ ref, event: event.n, atMicros: event.at, text: describeFact(event, effectOf(ref)) });
  }
  return facts;
}
