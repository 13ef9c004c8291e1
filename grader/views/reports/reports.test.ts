import { Ajv } from 'ajv';
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { send } from '#dev/run-builder';
import {
  cannotRun,
  clients,
  halfWay,
  noBonus,
  nodeErrors,
  silentSkeleton,
  skeleton,
  typo,
  unusable,
} from '#dev/sample-endings';
import { type Ending, sampleReport, withDeductions } from '#dev/sample-reports';
import { withDefinitions } from '#dev/schema-definitions';
import { widthOf } from '../../engine/trace/text.ts';
import { GradeReport } from '../../grading/judge/report.ts';
import { missingFile } from '../../grading/loader/program.ts';
import { renderHtml } from '../../web/report/html.ts';
import { labelled } from './counterexample.ts';
import { remarkEntries } from './diagnostics.ts';
import { renderJson } from './json.ts';
import { renderProblems } from './problems.ts';
import { shortened } from './shortened.ts';
import { styleOf } from './style.ts';
import { type ReportTextOptions, renderCounterexample, renderText } from './text.ts';
import { topicsOf } from './topics.ts';

const ajvOptions = { strict: true, code: { optimize: false } };
/** It compiles each schema only once. */
const ajv = new Ajv(ajvOptions);

// The golden files are what a student reads. After a change, run `npx vitest run grader/views/reports -u` and
// review them.
const plainTerminal: ReportTextOptions = { width: 80, color: false, unicode: true };

interface Sample {
  readonly file: string;
  readonly endings: Readonly<Record<string, Ending>>;
  readonly options?: Partial<ReportTextOptions>;
  readonly changes?: Partial<GradeReport>;
}
const partADone: Readonly<Record<string, Ending>> = {
  'clock-storm': { verdict: 'passed' },
  'chain-of-messages': { verdict: 'passed' },
  'before-is-a-total-order': { verdict: 'passed' },
};

const node = "Cannot read properties of undefined (reading 'time')";
const samples: readonly Sample[] = [
  { file: 'skeleton', endings: skeleton },
  { file: 'skeleton-silent', endings: silentSkeleton },
  { file: 'part-a-done', endings: { ...silentSkeleton, ...partADone } },
  { file: 'half-way', endings: halfWay },
  { file: 'half-way-ascii-60', endings: halfWay, options: { unicode: false, width: 60 } },
  { file: 'half-way-unsaved', endings: halfWay, options: { saved: false }, changes: { program: 'my work/lab 1' } },
  {
    file: 'errors',
    endings: nodeErrors,
    options: { engineNotes: [{ failure: 'lamport-clock.ts:41', text: node }], typeErrors: [typo] },
  },
  { file: 'verbose', endings: halfWay, options: { verbose: true, show: 'every-request-granted' } },
  { file: 'not-established', endings: { 'late-request': halfWay['late-request']! } },
  {
    file: 'bonus-unstarted',
    endings: { 'ring-of-clocks': { verdict: 'violated', because: 'p1 never sent its time.' } },
  },
  { file: 'clients', endings: clients },
  { file: 'cannot-run', endings: cannotRun, changes: { problems: [unusable.clock, unusable.physical] } },
  { file: 'no-bonus', endings: noBonus, changes: { problems: [unusable.physical], program: 'submissions/ada' } },
  { file: 'capped', endings: {}, changes: withDeductions(sampleReport({})), options: { verbose: true } },
  { file: 'all-passed', endings: {}, changes: { program: 'solution' } },
  {
    file: 'one-test',
    endings: { 'grants-storm': { ...halfWay['grants-storm'], verdict: 'violated', failed: 25 } },
    changes: {
      seeds: { kind: 'local', only: null, perStorm: 1000, perModelCheck: 5000, perStatisticalTest: 10 },
      asked: { part: null, test: 'grants-storm' },
    },
  },
  {
    file: 'one-seed',
    endings: halfWay,
    changes: {
      seeds: { kind: 'local', only: 17, perStorm: null, perModelCheck: null, perStatisticalTest: null },
      asked: { part: 'B', test: null },
      program: 'variant grants-too-early',
    },
  },
];

// These marks take one column in most terminals; trace/text.ts counts two, to be safe.
const columnsOf = (line: string): number => widthOf(line.replace(/[✔✘]/g, 'x'));

describe('as terminal text', () => {
  test.each(samples)('$file', async ({ file, endings, options, changes }) => {
    const text = renderText(sampleReport(endings, changes), { ...plainTerminal, ...options });
    await expect(text).toMatchFileSnapshot(`golden/${file}.txt`);
  });

  test.each([60, 80, 120])('no line is wider than %i columns, except commands and paths', (width) => {
    for (const { endings, options, changes } of samples) {
      const text = renderText(sampleReport(endings, changes), { ...plainTerminal, ...options, width });
      const wide = text
        .split('\n')
        .filter((line) => columnsOf(line) > width && !/npx lockstep|labs\/|lectures\//.test(line));
      expect(wide).toEqual([]);
    }
  });

  test('a report on one part says what it leaves out', () => {
    const whole = sampleReport({});
    const parts = whole.parts.slice(2).map((part) => ({ ...part, buildsOn: ['A', 'B'] }));
    const text = renderText({ ...whole, parts, asked: { part: 'D', test: null } }, plainTerminal);
    expect(text).toContain('This leaves out the tests of parts A and B.');
  });

  test('a report says which duty a part gives up on, and how many histories were skipped', () => {
    const whole = sampleReport({});
    const cap = { cause: 'gives-up', part: 'A', rule: 'answered', duty: 'retries', percent: 50, points: 1 } as const;
    const parts = whole.parts.map((part) => (part.bonus ? part : { ...part, cap, points: 1 }));
    const tests = whole.tests.with(0, { ...whole.tests[0]!, runs: { tried: 9, failed: 0, skipped: 2 } });
    const text = renderText({ ...whole, parts, tests }, plainTerminal).replace(/\s+/g, ' ');
    expect(text).toContain('In part A, your program never retries. That caps parts A and B at half of their points');
    expect(text).toContain(`The history checker skipped 2 runs of ${tests[0]!.id}`);
  });

  test('colours change nothing but colours', () => {
    for (const { endings } of samples) {
      const colored = renderText(sampleReport(endings), { ...plainTerminal, color: true });
      expect(colored).not.toBe(renderText(sampleReport(endings), plainTerminal));
      // biome-ignore lint/suspicious/noControlCharactersInRegex: the escape character is what is looked for
      expect(colored.replace(/\x1b\[\d+m/g, '')).toBe(renderText(sampleReport(endings), plainTerminal));
    }
  });

  test('without Unicode, everything is ASCII', () => {
    for (const { endings } of samples) {
      // biome-ignore lint/suspicious/noControlCharactersInRegex: the range is ASCII
      expect(renderText(sampleReport(endings), { ...plainTerminal, unicode: false })).toMatch(/^[\x00-\x7f]*$/);
    }
  });
});

test('however much goes wrong, a report has at most 80 lines of text, and says what went wrong in the first 15', () => {
  const report = sampleReport(halfWay);
  const [first] = report.failures;
  const { counterexample } = first ?? {};
  if (!first || !counterexample) throw new Error('the sample has changed');
  const text = 'so much to say '.repeat(200);
  const effects = Array.from({ length: 30 }, (_, i) => send('p2', { type: 'ask', i, text }));
  const events = counterexample.events.map((event) => ({ ...event, effects }));
  const huge = {
    ...first,
    counterexample: {
      ...counterexample,
      because: `Wrong: ${text}`,
      events,
      facts: counterexample.facts.map((it) => ({ ...it, text: text.slice(0, 360) })),
    },
  };
  const failures = [huge, ...Array.from({ length: 40 }, (_, i) => ({ ...first, id: `rule-${i}`, because: text }))];
  const typeErrors = Array(40).fill({ ...typo, text: typo.text + text });
  const lines = renderText({ ...report, failures }, { ...plainTerminal, typeErrors, showsRun: false })
    .trimEnd()
    .split('\n');
  expect(lines.length).toBeLessThanOrEqual(80);
  expect(lines.slice(0, 15).join('\n')).toContain('Wrong:');
  expect(lines.slice(0, 24).join('\n')).toContain("Property 'id'");
});

test('a type error follows the failure, and one that correct code has too is left to --verbose', () => {
  const threw = sampleReport(nodeErrors);
  const there = { ...typo, ...threw.failures[0]!.where!, text: 'This expression is not callable.' };
  const elsewhere = { ...typo, file: there.file, line: there.line + 20 };
  const textOf = (report: typeof threw, ...typeErrors: (typeof there)[]) =>
    renderText(report, { ...plainTerminal, typeErrors });
  expect(textOf(threw, elsewhere, there)).toMatch(/Exception.* {2}Type error.*not callable.*Rerun/s);
  expect(textOf(sampleReport(halfWay), elsewhere)).toMatch(/counterexample.* {2}Type error.*Rerun/s);
  for (const text of [
    "Parameter 'x' implicitly has an 'any' type.",
    "'r' is possibly 'null' or 'undefined'.",
    "Argument of type 'number | undefined' is not assignable to parameter of type 'number'.",
  ]) {
    const typeErrors = [{ ...there, text }];
    expect(textOf(threw, ...typeErrors)).toBe(textOf(threw));
    expect(renderText(threw, { ...plainTerminal, typeErrors, verbose: true })).toContain('Type error');
  }
});

test('a type error is shown while the tests still stop at the first todo, but not once they all pass', () => {
  const textOf = (endings: typeof skeleton) =>
    renderText(sampleReport(endings), { ...plainTerminal, typeErrors: [typo] });
  expect(textOf(skeleton)).toMatch(/Start here.*Type error {4}labs\/01-lamport-clock\/.*Property 'id'/s);
  expect(textOf({})).not.toContain('Type error');
});

test('one missing type is one remark, and so are the same words in one file', () => {
  const at = (file: string, line: number, text: string) => ({ file, line, column: 1, text });
  const missingType = { line: 2, column: 5, advice: 'Give the log a type.' };
  const typeErrors = [
    ...[3, 3, 4].map((line, i) => ({ ...at('a.ts', line, `symptom ${i}`), missingType })),
    ...[at('a.ts', 8, 'Same.'), at('a.ts', 9, 'Same.'), at('b.ts', 1, 'Same.')],
  ];
  expect(remarkEntries(sampleReport({}), typeErrors, styleOf(plainTerminal))).toMatchObject([
    { place: { file: 'a.ts', line: 2 }, text: 'Give the log a type. This also concerns lines 3 and 4.' },
    { place: { file: 'a.ts', line: 8 }, text: 'Same. This also concerns line 9.' },
    { place: { file: 'b.ts', line: 1 }, text: 'Same.' },
  ]);
});

describe('problems in the source', () => {
  const missing = ['a', 'b', 'c', 'd', 'e'].map((name) => missingFile(`${name}.ts`));
  const broken = sampleReport(cannotRun, { problems: [...missing, unusable.clock] });

  test('a student gets no score with them, but a report for points explains its score', () => {
    expect(renderText(broken, plainTerminal)).not.toMatch(/points|Part [A-Z]/);
    const official = { ...broken, seeds: { ...broken.seeds, kind: 'official' } } as const;
    for (const report of [official, { ...broken, program: 'submissions/ada' }])
      expect(renderText(report, plainTerminal)).toMatch(/0 of \d+ points.*Part A.* cannot run +0 of/s);
  });

  test('those that cost required points are listed first', () => {
    expect(renderText(broken, plainTerminal)).toMatch(/lamport-clock.ts:7.*a\.ts/s);
  });

  test.each([[missing], [[unusable.physical]]])('those of a bonus part never displace a failure', (problems) => {
    const endings = { ...halfWay, ...noBonus };
    const report = sampleReport(endings, { problems });
    expect(topicsOf(report)[0]).toEqual(topicsOf(sampleReport(halfWay))[0]);
    const text = renderText(report, { ...plainTerminal, width: 120 });
    expect(text.split('\n').filter((line) => line.includes(problems[0]!.file))).toEqual([
      expect.stringMatching(/^Bonus part D cannot run: /),
    ]);
    const asked = { ...report, parts: report.parts.filter(({ bonus }) => bonus) };
    expect(topicsOf(asked)).toMatchObject([{ kind: 'problems' }]);
  });
});

test('warnings are on the first screen, brief when all passes, and complete in the other formats', async () => {
  const warnings = [1, 2, 3].map((line) => ({ file: 'a.ts', line, column: 7, message: `trap<${line}>` }));
  const failing = { ...sampleReport(halfWay), warnings };
  const passing = { ...sampleReport({}), warnings };
  const screen = renderText(failing, plainTerminal).split('\n').slice(0, 24).join(' ');
  expect(screen).toMatch(/a.ts:1:7 +trap<1>.*trap<2> +1 more warning: a.ts:3/);
  expect(renderText(passing, plainTerminal)).toMatch(/Warnings +At a.ts:1, a.ts:2, a.ts:3\..*--verbose/s);
  expect(renderText(passing, plainTerminal)).not.toContain('trap');
  expect(renderText(failing, { ...plainTerminal, verbose: true })).toContain('trap<3>');
  expect(JSON.parse(renderJson(failing)).warnings).toEqual(warnings);
  expect(await renderHtml(passing)).toMatch(/<noscript>.*a.ts:3:7\s+trap&[^;]+;3.*<.noscript>/s);
});

test('the name of a program cannot control the terminal', () => {
  const report = sampleReport(cannotRun, { problems: [unusable.clock], program: 'a\u001b[31mb' });
  expect(renderText(report, plainTerminal)).not.toContain('\u001b');
});

test('a bonus part that has not been started is not red', () => {
  const report = sampleReport({ 'ring-of-clocks': { ...halfWay['grants-storm']!, verdict: 'violated' } });
  const red = '\u001b[31m';
  for (const verbose of [false, true])
    expect(renderText(report, { ...plainTerminal, color: true, verbose })).not.toContain(red);
  const asked = sampleReport({ 'ring-of-clocks': halfWay['grants-storm']! }, { asked: { part: 'D', test: null } });
  expect(renderText(asked, { ...plainTerminal, color: true })).toContain(red);
});

test('a model check shows no times', () => {
  const timed = sampleReport({ 'grants-storm': halfWay['grants-storm']! }).failures[0]!.counterexample!;
  expect(renderCounterexample(timed)).toMatch(/# +ms /);
  expect(renderCounterexample({ ...timed, isUntimed: true })).not.toMatch(/\bms\b/);
});

describe('as JSON', () => {
  test('the published schema matches judge/report.ts', async () => {
    const schema = {
      $schema: 'http://json-schema.org/draft-07/schema#',
      $comment: 'Generated from grader/grading/judge/report.ts by `npx vitest run views/reports/reports.test.ts -u`.',
      ...withDefinitions(JSON.parse(JSON.stringify(GradeReport))),
    };
    await expect(`${JSON.stringify(schema, null, 2)}\n`).toMatchFileSnapshot('./grade-report.schema.json');
  });

  test.each(samples)('$file fits the schema, and reads back as the same report', async ({ endings, changes }) => {
    const report = sampleReport(endings, changes);
    const schema = await import('./grade-report.schema.json', { with: { type: 'json' } });
    const validate = ajv.compile(schema.default);
    const text = renderJson(report);
    expect(validate(JSON.parse(text)) ? [] : validate.errors).toEqual([]);
    const failures = report.failures.map((it) => ({ ...it, command: expect.stringContaining(`--test ${it.test} `) }));
    expect(JSON.parse(text)).toEqual({ ...report, failures });
  });

  /** A report in which everything that a program controls has this text, and every list this many items. */
  function inflated(text: string, length: number): GradeReport {
    const report = sampleReport(halfWay);
    const many = <T>(item: (n: number) => T) => Array.from({ length }, (_, n) => item(n));
    const first = report.failures[0]!;
    const counterexample = {
      ...first.counterexample!,
      because: text,
      facts: [{ ref: 0, event: 1, atMicros: 0, text }],
      events: many((n) => ({ n, at: n, kind: 'observe' as const, node: 'a', status: text })),
      pictures: many((event) => ({ event, picture: { legend: text, columns: [], rows: [] } })),
      needed: [7],
      wait: { nodes: [], duty: text, since: null, endMicros: null, timers: [], inFlight: many((n) => n) },
      call: { args: many(() => text), notes: [] },
      drawing: { servers: many(() => text), decisions: [] },
      transcript: { name: 'run.lockstep', base64: 'AAAA'.repeat(text.length * length) },
    };
    const violatedStep = { id: 'step', event: 1, because: text };
    const harm = { id: 'guarantee', test: 'storm', because: text, counterexample: { ...counterexample, violatedStep } };
    const failure = { ...first, because: text, counterexample, harm };
    const check = { ...report.tests[0]!, because: text, demonstration: counterexample };
    const where = { file: 'a.ts', line: 1 };
    const step = { id: 'A1', title: '', file: 'a.ts', part: 'A', done: [], comesFirst: true, check, failure };
    return {
      ...report,
      problems: many(() => ({ ...where, column: 1, text, fix: text, source: text })),
      warnings: many(() => ({ ...where, column: 1, message: text })),
      failures: many((n) => (n === 0 ? failure : { ...first, because: text, counterexample: null })),
      nextSteps: [{ ...step, isNext: true, isAttempted: false, todos: many(() => ({ ...where, text })) }],
      parts: report.parts.map((it) => ({ ...it, properties: it.properties.map((it) => ({ ...it, because: text })) })),
      tests: [check],
    };
  }

  test.each([
    ['long lists', '学'.repeat(300), 300],
    ['long texts', 'x'.repeat(400_000), 2],
  ])('a report with %s stays within 1 MB, and keeps its points', (_, words, length) => {
    const report = inflated(words, length);
    const text = renderJson(report);
    expect(Buffer.byteLength(text)).toBeLessThanOrEqual(1_000_000);
    const read: GradeReport = JSON.parse(text);
    expect(new Ajv(ajvOptions).validate(JSON.parse(JSON.stringify(GradeReport)), read)).toBe(true);
    expect(read.parts).toMatchObject(report.parts.map(({ points }) => ({ points })));
    expect(read.shortened).toContain('/failures/0/counterexample/events');
    expect(report.failures[0]?.counterexample?.events).toHaveLength(length);
  });

  test('at its shortest, a report does not depend on how much the program produced', () => {
    const shortest = shortened(inflated('x', 1), 0);
    fc.assert(
      fc.property(fc.string({ minLength: 1, unit: 'binary' }), fc.integer({ min: 1, max: 20 }), (text, length) => {
        expect(shortened(inflated(text, length), 0)).toEqual(shortest);
      }),
      { numRuns: 10 },
    );
  });

  test('a shortened run keeps the cited and needed events, then the last ones, and the name of its file', () => {
    const { events, transcript } = shortened(inflated('x'.repeat(250), 50), 1000).failures[0]!.counterexample!;
    expect(events.map(({ n }) => n)).toEqual([1, 7, 49]);
    expect(transcript).toEqual({ name: 'run.lockstep', base64: '' });
  });

  test('the report is safe to print in a terminal', () => {
    expect(renderJson(sampleReport({}, { program: '\u009b31mred\u2028' }))).toContain('"\\u009b31mred\\u2028"');
  });

  test('the schema rejects anything that is not a report', async () => {
    const schema = await import('./grade-report.schema.json', { with: { type: 'json' } });
    const validate = ajv.compile(schema.default);
    const report = sampleReport({});
    expect(validate({ ...report, seconds: 3 })).toBe(false);
    expect(validate({ ...report, tests: [{ ...report.tests[0], verdict: 'probably fine' }] })).toBe(false);
  });

  test('keys come in the order of the schema, whatever the order in which the report was made', async () => {
    const shuffled = reversed(sampleReport(halfWay)) as GradeReport; // the same fields, last first
    expect(renderJson(shuffled)).toBe(renderJson(sampleReport(halfWay)));
    await expect(renderJson(shuffled)).toMatchFileSnapshot('golden/half-way.json.txt');
  });
});

function reversed(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(reversed);
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(
    Object.entries(value)
      .reverse()
      .map(([key, field]) => [key, reversed(field)]),
  );
}

test('a refused program', async () => {
  const text = renderProblems(
    [
      {
        file: 'mutual-exclusion.ts',
        line: 40,
        column: 23,
        text: 'Expected ")" but found ";".',
        fix: 'Close the parenthesis.',
        source: "    this.broadcast({ type: 'request';",
      },
      {
        file: 'lamport-clock.ts',
        line: 12,
        column: 3,
        text: 'A #private field hides state from the model checker.',
        fix: 'Write `private time = 0` instead of `#time = 0`.',
        source: '  #time = 0;',
      },
      {
        file: 'vector-clock.ts',
        line: 3,
        column: 150,
        text: 'Global names end here.',
        fix: 'Use `this.now()`.',
        source: `const x = ${'a + '.repeat(34)}Date.now() + ${'b + '.repeat(20)}1;`,
      },
      {
        file: 'physical-clock.ts',
        line: 0,
        column: 0,
        text: 'The file is missing.',
        fix: 'Copy it from the handout.',
        source: '',
      },
    ],
    'labs/01-lamport-clock',
    plainTerminal,
  );
  await expect(text).toMatchFileSnapshot('golden/rejected.txt');
});

test('a large value does not bury the sentence, and still differs from a similar one', () => {
  const large = 'long'.repeat(500);
  expect(labelled('Violation', `p1 has ${large}a, but p2 has ${large}b.`, styleOf(plainTerminal))).toEqual([
    '  Violation     p1 has (long * 500)a, but p2 has (long * 500)b.',
  ]);
});
