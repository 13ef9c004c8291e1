/** Hand-written reports, for the tests of everything that shows reports. */

import { severityOf } from '../../grading/judge/kinds/test-failure.ts';
import { failuresOf } from '../../grading/judge/lab/failures.ts';
import { byImportance, unstartedParts } from '../../grading/judge/lab/importance.ts';
import { pointsOf } from '../../grading/judge/lab/score.ts';
import type {
  Counterexample,
  GradeReport,
  PartResult,
  PropertyResult,
  TestResult,
  Verdict,
} from '../../grading/judge/report.ts';
import { withoutRun } from '../../grading/judge/runs/counterexample.ts';

const partA = { id: 'A', title: 'Logical clock', bonus: false } as const;
const partB = { id: 'B', title: 'Mutual exclusion', bonus: false } as const;
const partD = { id: 'D', title: 'Physical clock', bonus: true } as const;

export const rules: Readonly<
  Record<string, readonly [rule: string, source: string, of: number, tests: readonly string[]]>
> = {
  'clock-condition': [
    'If a → b then C(a) < C(b).',
    'Lamport 1978, Clock Condition',
    14,
    ['clock-storm', 'chain-of-messages'],
  ],
  'total-order': [
    '⇒ orders any two events, ties by the order of `nodes`.',
    'Lamport 1978, §3',
    6,
    ['before-is-a-total-order'],
  ],
  'one-holder': [
    'A process that holds the resource releases it before another is granted it.',
    'Lamport 1978, condition I',
    20,
    ['grants-storm', 'pauses-storm'],
  ],
  'grant-order': [
    'Requests are granted in the order ⇒ of their time stamps.',
    'Lamport 1978, rule 5',
    10,
    ['grants-storm', 'late-request'],
  ],
  'every-request-granted': [
    'If every grant is released, every request is granted.',
    'Lamport 1978, condition III',
    10,
    ['grants-storm', 'pauses-storm'],
  ],
  'message-cost': ['A critical section costs at most 3(N−1) messages.', 'Lamport 1978, §4', 5, ['grant-cost']],
  'synchrony-bound': [
    'Two readings at one instant differ by less than relation (11) allows.',
    'Lamport 1978, PC2',
    15,
    ['ring-of-clocks'],
  ],
};

const about: Readonly<Record<string, Pick<TestResult, 'title' | 'part' | 'kind' | 'visibility'>>> = {
  'clock-storm': {
    title: 'Five processes, messages lost and reordered',
    part: 'A',
    kind: 'storm',
    visibility: 'public',
  },
  'chain-of-messages': {
    title: 'A message through all processes and back',
    part: 'A',
    kind: 'scenario',
    visibility: 'public',
  },
  'before-is-a-total-order': {
    title: '`before` on generated pairs of time stamps',
    part: 'A',
    kind: 'property-test',
    visibility: 'hidden',
  },
  'grants-storm': { title: 'Four processes ask and release at random', part: 'B', kind: 'storm', visibility: 'public' },
  'pauses-storm': {
    title: 'The same while processes stop for a while and go on',
    part: 'B',
    kind: 'storm',
    visibility: 'hidden',
  },
  'late-request': {
    title: 'An older request arrives after a younger one',
    part: 'B',
    kind: 'scenario',
    visibility: 'public',
  },
  'grant-cost': { title: 'Messages per critical section', part: 'B', kind: 'statistical-test', visibility: 'hidden' },
  'ring-of-clocks': { title: 'Six clocks in a ring', part: 'D', kind: 'storm', visibility: 'public' },
};

export interface Ending {
  readonly verdict: Verdict;
  readonly why?: TestResult['why'];
  readonly because?: string;
  readonly counterexample?: Partial<Counterexample>;
  readonly failed?: number;
  readonly measured?: TestResult['measured'];
}

const tried = {
  storm: 500,
  sweep: 500,
  scenario: 1,
  'model-check': 1,
  'property-test': 200,
  'statistical-test': 4000,
} as const;

type SampleTest = TestResult & { readonly counterexample: Counterexample | null };

function testOf(id: string, ending: Ending): SampleTest {
  const known = about[id]!; // only ids of the table above are asked for
  return {
    id,
    ...known,
    verdict: ending.verdict,
    why: ending.why ?? null,
    because: ending.because ?? ending.counterexample?.because ?? null,
    runs: { tried: tried[known.kind], failed: ending.failed ?? (ending.counterexample ? 1 : 0) },
    failingSeed: ending.counterexample?.seed ?? null,
    intensity:
      known.kind === 'property-test'
        ? { events: 0, deliveries: 0, faults: 0 }
        : { events: 640, deliveries: 240, faults: 4 },
    explored: null,
    measured: ending.measured ?? null,
    counterexample: ending.counterexample ? { ...withoutRun(''), ...ending.counterexample } : null,
  };
}

const worst: readonly Verdict[] = ['rejected', 'threw', 'stopped', 'violated', 'todo', 'not-established', 'passed'];

const classes: Readonly<Record<string, PropertyResult['class']>> = {
  'every-request-granted': 'liveness',
  'message-cost': 'cost',
};

function propertyOf(id: string, tests: readonly SampleTest[]): PropertyResult {
  const [rule, source, of, ids] = rules[id]!; // as above
  const judged = tests.filter((test) => ids.includes(test.id));
  const blamed = judged.filter(
    (test) => test.verdict === 'passed' || test.counterexample === null || (test.counterexample.property ?? id) === id,
  );
  const verdict = worst.find((verdict) => blamed.some((test) => test.verdict === verdict)) ?? 'not-established';
  const decisive = blamed.find((test) => test.verdict === verdict && verdict !== 'passed');
  const judgedNone = blamed.length === 0 ? 'The test that judges it ended before it could.' : null;
  return {
    id,
    rule,
    source,
    class: classes[id] ?? 'safety',
    points: verdict === 'passed' ? of : 0,
    of,
    verdict,
    why: blamed.length === 0 ? 'other-rule-violated' : (decisive?.why ?? null),
    because: decisive?.because ?? decisive?.counterexample?.because ?? judgedNone,
    tests: [...ids],
  };
}

/** What the judge would make of the tests' failures if all of them were shown. */
function failuresIn(tests: readonly SampleTest[], report: Pick<GradeReport, 'parts' | 'unstarted'>) {
  const judged = tests.map(({ counterexample: given, ...result }) => {
    const { verdict, because } = result;
    const counterexample = given ?? (verdict === 'stopped' ? withoutRun(because ?? '') : null);
    if (counterexample === null || verdict === 'passed' || verdict === 'remark' || verdict === 'rejected')
      return { result, ruleVerdicts: new Map(), failures: [] };
    const { property, where, events } = counterexample;
    const id = property ?? (where === null ? verdict : `${where.file}:${where.line}`);
    const kindWithoutRule = verdict === 'todo' ? verdict : 'error';
    const severity = severityOf(property ? (classes[property] ?? 'safety') : kindWithoutRule);
    const failure = { ...counterexample, id, verdict, severity, length: events.length, shown: { counterexample } };
    return { result, ruleVerdicts: new Map(), failures: [failure] };
  });
  return failuresOf(byImportance(judged, report), 'all', () => undefined).failures;
}

/** A report of a lab with parts A, B and D, whose tests end as given; a test that is not named passed. */
export function sampleReport(
  endings: Readonly<Record<string, Ending>>,
  changes: Partial<GradeReport> = {},
): GradeReport {
  const tests = Object.keys(about).map((id) => testOf(id, endings[id] ?? { verdict: 'passed' }));
  const partOf = (part: typeof partA | typeof partB | typeof partD, ids: readonly string[]): PartResult => {
    const properties = ids.map((id) => propertyOf(id, tests));
    const sum = (field: 'points' | 'of') => properties.reduce((total, it) => total + it[field], 0);
    return { ...part, buildsOn: [], points: sum('points'), of: sum('of'), properties, charges: [], cap: null };
  };
  const parts = [
    partOf(partA, ['clock-condition', 'total-order']),
    partOf(partB, ['one-holder', 'grant-order', 'every-request-granted', 'message-cost']),
    partOf(partD, ['synchrony-bound']),
  ];
  const total = (bonus: boolean, field: 'points' | 'of') =>
    parts.filter((part) => part.bonus === bonus).reduce((sum, part) => sum + part[field], 0);
  const asked = changes.asked ?? { part: null, test: null };
  const unstarted = unstartedParts({ parts, tests, asked });
  return {
    format: 7,
    lab: { id: '01-lamport-clock', title: 'Lamport clock' },
    program: 'handed in',
    sourceHash: '5f3c'.padEnd(64, '0'),
    suiteHash: 'a1b2'.padEnd(64, '0'),
    seeds: { kind: 'quick', only: null, perStorm: null, perModelCheck: null, perStatisticalTest: null },
    asked,
    points: total(false, 'points'),
    of: total(false, 'of'),
    bonus: total(true, 'points'),
    bonusOf: total(true, 'of'),
    problems: [],
    failures: failuresIn(tests, { parts, unstarted }),
    unstarted,
    parts,
    tests: tests.map(({ counterexample, ...test }) => test),
    ...changes,
  };
}

/**
 * The report with one of each deduction: part B violates a rule of part A and is capped, which also caps part D, and
 * part A has a remark.
 */
export function withDeductions(report: GradeReport): GradeReport {
  const [a, b, d] = report.parts as [PartResult, PartResult, PartResult]; // as in `sampleReport`
  const [first, second] = a.properties as [PropertyResult, PropertyResult];
  const because = 'p1 skips the timestamps 2 to 9.';
  const remark = { ...first, id: 'small-steps', rule: 'A clock ticks by 1.', class: 'convention', because } as const;
  const charge = {
    ...second,
    points: 0,
    verdict: 'violated',
    because: 'p1 and p2 are each before the other.',
  } as const;
  const capOf = ({ of }: PartResult) =>
    ({ cause: 'safety', part: 'B', rule: charge.id, percent: 50, points: Math.ceil(of / 2) }) as const;
  const parts = [
    { ...a, properties: [...a.properties, { ...remark, points: 0, of: 0, verdict: 'remark' as const }] },
    { ...b, buildsOn: ['A'], charges: [charge], cap: capOf(b) },
    { ...d, buildsOn: ['A', 'B'], cap: capOf(d) },
  ].map((part) => ({ ...part, points: pointsOf(part) }));
  const total = (bonus: boolean) => parts.reduce((sum, part) => sum + (part.bonus === bonus ? part.points : 0), 0);
  return { ...report, parts, points: total(false), bonus: total(true) };
}
