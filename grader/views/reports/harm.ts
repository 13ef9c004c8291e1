/** What a report says about harm: a violated guarantee among the program's own nodes, after a violated step. */
import { listOf } from '../../engine/trace/text.ts';
import type { Counterexample, Failure, GradeReport, PartResult } from '../../grading/judge/report.ts';
import { type Entry, entry } from './entries.ts';
import { plural } from './style.ts';

const isSameRun = (a: Counterexample, b: Counterexample): boolean =>
  JSON.stringify(a.events) === JSON.stringify(b.events);

/** The run that shows the harm of this step, unless that is the step's own counterexample. */
export function harmRunOf({ counterexample: own, harm }: Failure): Counterexample | undefined {
  const run = harm?.counterexample;
  return run?.events.length && !(own && isSameRun(own, run)) ? run : undefined;
}

/** Whether the harm of `step` is this failure, and the failure has no other run to show. */
export function isShownAsHarm({ id, test, counterexample }: Failure, step: Failure): boolean {
  const { harm } = step;
  const run = harmRunOf(step);
  if (run === undefined || id === step.id || id !== harm?.id || test !== harm.test) return false;
  return !counterexample?.events.length || isSameRun(counterexample, run);
}

/** Whether one run shows the harm of both steps. */
export function sharesHarmRun(step: Failure, other: Failure): boolean {
  const run = harmRunOf(step);
  const otherRun = harmRunOf(other);
  return run !== undefined && otherRun !== undefined && isSameRun(run, otherRun);
}

/** The runs that a report's commands replay. */
export const savedRunsOf = ({ failures }: Pick<GradeReport, 'failures'>): Counterexample[] => [
  ...failures.flatMap(({ counterexample }) => counterexample ?? []),
  ...failures.flatMap(({ harm }) => harm?.counterexample ?? []),
];

/** For the step's own explanation. It leaves the details to the run, if that is shown. */
export function harmEntries(failure: Failure): Entry[] {
  const { id, harm, counterexample: own } = failure;
  if (harm === undefined) return [];
  // A rule that stands for those of an earlier lab has both steps and guarantees.
  const guarantee = harm.id === id ? 'a guarantee' : `the guarantee ${harm.id}`;
  if (harmRunOf(failure) !== undefined)
    return entry.sentence('Harm', `Your own nodes can go on to violate ${guarantee}. See the consequence below.`);
  const isOwn = own && harm.counterexample?.events.length;
  const where = isOwn ? 'This run also violates' : 'In one run, your own nodes go on to violate';
  return entry.sentence('Harm', `${where} ${guarantee}: ${harm.because}`);
}

/** Introduces the run of `harmRunOf`. One event follows the other, but nothing has shown that it is the cause. */
export const CONSEQUENCE =
  'This is why the rule matters. In this run, your own nodes violate it, and then a guarantee.';

/** A paragraph on the safety violations without shown harm, and what they mean for the points. Empty without any. */
export function unshownHarmWords(report: GradeReport): string[] {
  const { asked, lesson, unstarted, seeds } = report;
  if (asked.test !== null) return [];
  const parts = report.parts.filter(({ id }) => !unstarted.includes(id) && !lesson?.waiting.includes(id));
  const caps = [...new Set(parts.flatMap(capSentence))];
  // A later part's tests may show the harm. That part is then capped, and the report shows why.
  const isHarmless = (step: string) => !report.failures.some(({ id, harm }) => id === step && harm !== undefined);
  const steps = [...new Set(parts.flatMap(({ uncappedSteps = [] }) => uncappedSteps))].filter(isHarmless);
  if (caps.length + steps.length === 0) return [];
  const isFull = seeds.kind !== 'quick';
  const mayBeHidden = isFull && report.harmSearchRuns === undefined && isUnfinished(report);
  const mayAppeal = isFull && !mayBeHidden && parts.some(({ cap }) => cap?.atStake !== undefined);
  const sentences = [
    ...caps,
    ...(steps.length === 0 ? [] : [uncappedSentence(steps)]),
    searchSentence(report, steps.length > 0),
    ...(mayBeHidden ? ['That says little while a part is unfinished, because harm may need its code.'] : []),
    ...(mayAppeal ? ['If you can explain why your design is safe, that is a reason to appeal the cap.'] : []),
  ];
  return [sentences.join(' ')];
}

/** Whether a regular part is not started, or reaches a Todo. */
const isUnfinished = ({ parts, tests, unstarted }: GradeReport): boolean =>
  parts.some(
    ({ id, bonus }) =>
      !bonus && (unstarted.includes(id) || tests.some((it) => it.part === id && it.verdict === 'todo')),
  );

function capSentence({ cap }: PartResult): string[] {
  if (cap?.harm !== null) return [];
  if (cap.hasOurPeers)
    return [
      `No run shows that your own nodes violate the guarantee ${cap.rule}: we saw it fail only next to nodes that ` +
        'the test provides. It still caps your points, because those do only what the specification allows.',
    ];
  return [
    `No run shows harm from violating ${cap.rule}: in none do your own nodes go on to violate a guarantee. It still ` +
      'caps your points, because the harm of such a mistake can be too rare for any test to find.',
  ];
}

const uncappedSentence = (steps: readonly string[]): string =>
  `Violating ${listOf(steps)} costs only the points for ${steps.length === 1 ? 'that rule' : 'those rules'}. ` +
  'There is no cap for it, because no run shows that your own nodes go on to violate a guarantee.';

function searchSentence({ seeds, harmSearchRuns }: GradeReport, mayCap: boolean): string {
  if (harmSearchRuns !== undefined) return `Besides the tests, ${plural(harmSearchRuns, 'run')} searched for harm.`;
  if (seeds.kind !== 'quick') return 'Only the tests were run: there was no further search for harm.';
  const cap = mayCap ? ', and then there is a cap' : '';
  return `A quick run does not search for harm. A full run may still find some${cap}.`;
}
