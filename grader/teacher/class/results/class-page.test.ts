import { describe, expect, test } from 'vitest';
import { gradingOf } from '#dev/edited-solution';
import { halfWay, skeleton } from '#dev/sample-endings';
import { sampleReport } from '#dev/sample-reports';
import { refOf, type TraceEvent } from '../../../engine/trace/events.ts';
import { Counterexample, type GradeReport } from '../../../grading/judge/report.ts';
import { loadManifest } from '../../../grading/loader/load-manifest.ts';
import { courseRoot } from '../../../grading/loader/root.ts';
import { anonymous, vocabularyOf } from './anonymous.ts';
import { classPage } from './class-page.ts';

const lab = loadManifest('00-warm-up');
const perfect = sampleReport({});
const half = sampleReport(halfWay);
const sample = half.failures.find(({ id }) => id === 'one-holder')?.counterexample as Counterexample;

const student = (id: string, score: GradeReport | undefined, team = id, name = 'Sam') => ({
  id,
  name,
  team,
  score,
  isEnrolled: true,
});
const pageOf = (students: readonly ReturnType<typeof student>[]) => classPage(lab, students, ({ score }) => score);
/** What the page says, without the pages that it links to. */
const textOf = (page: string) =>
  page
    .replace(/<(style|script|svg)\b.*?<\/\1>/gs, '')
    .replace(/<[^>]*>|&nbsp;/g, ' ')
    .replace(/\s+/g, ' ');

const changed = (changes: Partial<Counterexample>): GradeReport => ({
  ...half,
  failures: half.failures.map((it) =>
    it.id === 'one-holder' ? { ...it, counterexample: { ...sample, ...changes } } : it,
  ),
});

test('the histogram counts students, and the rules count programs', async () => {
  const group = ['a', 'b', 'c'].map((id) => student(id, half, 'a'));
  const others = [student('d', perfect), student('e', sampleReport(skeleton)), student('f', undefined)];
  const text = textOf(await pageOf([...group, ...others]));
  expect(text).toContain('5 students graded, and 1 not. The median test score is 25 of 65 points.');
  expect([...text.matchAll(/(\S+) points: ([1-9]) student/g)].map(([, range, times]) => [range, times])).toEqual([
    ['0–6', '1'],
    ['21–27', '3'],
    ['65', '1'],
  ]);
  expect(text).toContain('63–64 points: 0 students');
  expect(text).toContain('Of 3 programs, counting each group once.');
  expect(text).toMatch(/one-holder safety [^%]* 67 % 1 1 /);
  expect(text).toMatch(/Mistake \d · one-holder 1 of 3 programs Rule .* Violation p2 was granted while p1/);
});

test('the commonest mistake comes first, with its shortest run, in any order of the students', async () => {
  const violated = { verdict: 'violated', counterexample: { property: 'clock-condition' } } as const;
  const students = [
    student(
      'a',
      changed({ because: 'A long run.', events: [...sample.events, { n: 99, at: 99_000, kind: 'healed' }] }),
    ),
    student('b', changed({ because: 'The second run.' })),
    student('c', changed({ because: 'The first run.' })),
    student('d', sampleReport({ 'clock-storm': violated })),
  ];
  const page = await pageOf(students);
  expect(textOf(page)).toMatch(/· one-holder 3 of 4 .* first run\..* · clock-condition 1 of 4/);
  expect(await pageOf(students.toReversed())).toBe(page);
});

test('the example is the run that needs the fewest events, and only those are drawn', async () => {
  const healed = Array.from({ length: 9 }, (_, i): TraceEvent => ({ n: 90 + i, at: 99_000, kind: 'healed' }));
  const needed = sample.facts.map(({ event }) => event);
  const long = changed({ events: [...sample.events, ...healed], needed });
  expect(textOf(await pageOf([student('a', half), student('b', long)]))).toContain(
    `The diagram shows 2 of ${sample.events.length + healed.length} events.`,
  );
});

test('a likely cause belongs to the run that is shown, and does not depend on the order of the students', async () => {
  const withoutRuns = ['A crash.', 'A pause.', null].map((cause, place) =>
    student(`s${place}`, changed({ cause, events: [] })),
  );
  expect(textOf(await pageOf(withoutRuns))).toContain('A crash.');
  expect(await pageOf(withoutRuns.toReversed())).toBe(await pageOf(withoutRuns));
  expect(await pageOf([student('a', changed({ cause: null })), ...withoutRuns.toReversed()])).not.toContain('A crash.');
});

test('the example of a mistake is never a run from a bonus part', async () => {
  const inBonus = { ...half, failures: half.failures.map((it) => ({ ...it, part: 'D' })) };
  expect(textOf(await pageOf([student('a', inBonus)]))).not.toContain('p2 was granted while p1');
});

test('a class without grades, without mistakes or without its reports still gets a page', async () => {
  expect(textOf(await pageOf([student('a', undefined)]))).toContain('Nobody has a grade yet.');
  const unasked = () => expect.unreachable('no report is needed');
  expect(await classPage(lab, [student('a', perfect)], unasked)).not.toContain('Mistake 1');
  expect(await classPage(lab, [student('a', half)], () => undefined)).toContain('no anonymous run to show');
});

describe('nothing on the page says whose program it is', () => {
  const vocabulary = vocabularyOf(lab, ['Zebedee Long', '20261234'], courseRoot);
  const handler = { kind: 'handler', at: 0, node: 'p1' } as const;
  const runWith = (text: string | number): Counterexample => {
    const name = String(text);
    const data = { type: 'ask', [text]: [text] };
    const events: TraceEvent[] = [
      {
        ...handler,
        n: 0,
        cause: { kind: 'request', request: { type: 'ask', id: 'question-17' } },
        notes: [{ text: name, after: 0 }],
        changes: [{ path: [name], value: name, text: name }],
        file: name,
        ran: [{ name, file: name, from: 1, to: 1, lines: [1] }],
        unread: { keys: [name], readers: [name] },
        unreached: { ranges: [], prints: [{ file: name, line: 1 }] },
        effects: [
          { kind: 'send', to: 'p2', message: data, fate: 'sent', copies: 1 },
          { kind: 'set-timer', name, ms: 1 },
          { kind: 'write', op: { kind: 'set', key: name, value: data }, lazy: false },
          { kind: 'write', op: { kind: 'append', log: name, index: 1, value: data }, lazy: false },
          { kind: 'put', copy: 0, page: 0, data, fate: 'good' },
          { kind: 'output', value: [data, 'question-17'] },
        ],
        status: data,
      },
      {
        ...handler,
        n: 1,
        cause: { kind: 'deliver', from: 'p1', message: data, sent: refOf(0, 1) },
        effects: [],
        nodeError: { kind: 'threw', text: name, at: { file: `${name}.ts`, line: 1 } },
      },
      { kind: 'observe', n: 2, at: 0, node: 'p1', status: data },
    ];
    const boxes = [{ column: 0, text: `${name.slice(0, 9)}…` }];
    return {
      ...sample,
      because: `p1 sent "${name}" for question-17.`,
      cause: `p1 never cancels ${name}.`,
      wait: {
        nodes: ['p1'],
        duty: `answer ${name}`,
        instead: `In #0, p1 outputs ${name}.`,
        since: null,
        endMicros: 0,
        timers: [{ node: 'p1', name, dueMicros: 1000 }],
        inFlight: [],
      },
      where: { file: `${name}.ts`, line: 1 },
      facts: [{ ref: refOf(0, 1), event: 0, atMicros: 0, text: name }],
      events,
      pictures: [{ event: 0, picture: { legend: '', columns: [name], rows: [{ node: 'p1', summary: '', boxes }] } }],
      drawing: { servers: ['p1'], decisions: [{ text: name.toUpperCase(), carriers: [], voters: [] }] },
    };
  };

  test.each([
    ['Zebedee', /zeb/i],
    ['Long', /long/i], // also a word of the course
    ['Zebedee Long wrote this', /zeb|long|wrote/i],
    ['a nickname: quillfeather', /quill|nick/i],
    ['/home/zlong/lab', /home|zlong/i],
    ['王小明', /[王小明]/],
    ['s20261234', /2026/],
  ])('%s, in every place that a program can write to', (text, trace) => {
    const found = anonymous(runWith(text), vocabulary);
    expect(JSON.stringify(found)).not.toMatch(trace);
    expect(found).toMatchObject({ because: 'p1 sent "anon1" for question-17.', seed: null, transcript: null });
    // The note is gone, and the delivery and the fact still refer to the send.
    expect(found?.events[1]).toMatchObject({ cause: { sent: refOf(0, 1) } });
    expect(found?.facts[0]?.text).toBe('p1 sends ask(anon1=[anon1]) to p2');
  });

  test("a run with a student's id as a number is not shown", () => {
    expect([20261234, 1234].map((it) => anonymous(runWith(it), vocabulary) !== undefined)).toEqual([false, true]);
  });

  test('nor is one that has the id only in a sentence, or in a field that is named like a time', () => {
    const run = runWith('x');
    const changes: Partial<Counterexample>[] = [
      { cause: 'p1 counts to 20261234.' },
      { wait: { ...run.wait!, instead: 'p1 outputs 20261234.' } },
      { events: [{ kind: 'observe', n: 2, at: 0, node: 'p1', status: { at: 20261234 } }] },
    ];
    for (const change of changes) expect(anonymous({ ...run, ...change }, vocabulary)).toBeUndefined();
  });

  test('a field that is added later is not published', () => {
    const run = runWith('x');
    const grown = <T>(it: T): T => ({ ...it, author: 'Long' });
    const wait = grown({ ...run.wait!, timers: run.wait!.timers.map(grown) });
    const later = grown({ ...run, wait, events: run.events.map(grown), facts: run.facts.map(grown) });
    expect(anonymous(later, vocabulary)).toEqual(anonymous(run, vocabulary));
  });

  test('each field of a counterexample comes from the test and is kept, or is cleaned, or is left out', () => {
    const testedAbove = ['events', 'facts', 'wait', 'nodes'];
    const fields = Object.keys(Counterexample.properties).filter((it) => !testedAbove.includes(it));
    const signed = { ...runWith('Zebedee'), ...Object.fromEntries(fields.map((it) => [it, 'Zebedee'])) };
    const found: Record<string, unknown> = anonymous(signed, vocabulary)!;
    const fieldsWith = (value: string | null) => fields.filter((it) => (found[it] ?? null) === value).join(' ');
    expect(fieldsWith('Zebedee')).toBe('property rule source lecture spec played isUntimed caveat needed');
    expect(fieldsWith('anon1')).toBe('because cause drawing pictures earlier');
    expect(fieldsWith(null)).toBe(
      'where seed shrunk violation isWalk sweepCase focus stage call diagnosis violatedStep transcript',
    );
  });

  test.each(['quillfeather', 'Long', '20261234', '#3'])('a cause without a run cannot mention %s', async (text) => {
    const report = changed({ cause: `p1 forgets ${text}.`, events: [] });
    expect(await pageOf([student('20261234', report, '20261234', 'Zebedee Long')])).not.toContain('p1 forgets');
  });

  test('a real program that signs all it can', async () => {
    const { programOf, reportOf } = gradingOf(lab.id);
    const signed = `this.note('Zebedee was here', { Zebedee: 20261234 }); this.storage.set('Zebedee', 'Long');
      this.setTimer('Zebedee Long', 1); this.send(this.options.server, { type: 'ask', id: 'Zebedee' });`;
    const program = programOf(
      { kind: 'solution' },
      {
        'client.ts': [
          ['if (!this.waiting.delete(id)) return;', signed],
          ['this.ask(request.id);', `${signed} $&`],
        ],
      },
    );
    const report = await reportOf({ program: { ...program, label: 'Zebedee' }, test: 'hello', show: 'all' });
    expect(JSON.stringify(report.failures)).toContain('Zebedee Long');
    const page = await pageOf([student('20261234', report, '20261234', 'Zebedee Long')]);
    expect(page).toMatch(/<svg.*anon1.*data-page/s);
    // The font and the viewer's script are the same for every class, and have words such as "seed".
    const withoutFonts = page.replace(/The Recursive Project.*?base64,[\w+/=]+/gs, '');
    const said = withoutFonts
      .replace(/&#60;script&#62;.*?&#60;\/script&#62;/gs, '')
      .replaceAll('&#34;seed&#34;:null', '');
    expect(said).toMatch(/application\/json.*anon1/s);
    expect(said).not.toMatch(/zeb|\bLong\b|20261234|client\.ts|\bseed\b|was here/i);
  });
});
