/** Reports in which `grant-order` is a violated protocol step, with its harm or without. */
import type { Counterexample, Failure, GradeReport } from '../../grading/judge/report.ts';
import { halfWay } from './sample-endings.ts';
import { sampleReport } from './sample-reports.ts';

const because = 'p1 grants its own request before it has compared it with any other.';

/** The step comes first, and the guarantee `one-holder` second. The step's own run ends earlier. */
export function reportWithHarm(): GradeReport {
  const report = sampleReport({ ...halfWay, 'late-request': { verdict: 'violated', because } });
  const [guarantee, ...others] = sampleReport(halfWay).failures as [Failure, ...Failure[]]; // `halfWay` fails
  const run = guarantee.counterexample as Counterexample;
  const own: Counterexample = {
    ...run,
    property: 'grant-order',
    rule: 'Requests are granted in the order of their timestamps.',
    spec: '01-lamport-clock/spec.md#grant-order',
    because,
    events: run.events.slice(0, 5),
    facts: run.facts.slice(0, 1),
    transcript: { name: 'step.lockstep', base64: 'AAAA' },
  };
  const violatedStep = { id: 'grant-order', event: 4, because };
  const counterexample = { ...run, violatedStep, transcript: { name: 'harm.lockstep', base64: 'BBBB' } };
  const harm = { id: guarantee.id, test: guarantee.test, because: guarantee.because, counterexample };
  const step = { ...guarantee, id: 'grant-order', because, counterexample: own, harm };
  return { ...withCap(report, { harm: guarantee.id }), failures: [step, guarantee, ...others] };
}

/** Part B is capped for `grant-order`. */
export function withCap(report: GradeReport, changes: Partial<NonNullable<GradeReport['parts'][number]['cap']>>) {
  const cap = { cause: 'safety', part: 'B', rule: 'grant-order', percent: 50, points: 23, ...changes } as const;
  return { ...report, parts: report.parts.map((part) => (part.id === 'B' ? { ...part, cap } : part)) };
}
