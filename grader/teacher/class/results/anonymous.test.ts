import { expect, test } from 'vitest';
import { courseOf, manifest, tiny } from '#dev/tiny-course';
import { refOf } from '../../../engine/trace/events.ts';
import type { Manifest } from '../../../grading/course/manifest.ts';
import type { Counterexample } from '../../../grading/judge/report.ts';
import { anonymous, canStandAlone, vocabularyOf } from './anonymous.ts';

const words = 'handler lost lost-request crash pause resume disk clock partition heal healed observe threw cut torn';
const vocabulary = {
  course: new Set(`${words} at sent the red fox Mark mark`.split(' ')),
  people: new Set(['mark', 'crash', '20261234']),
};

function published(events: readonly object[], rest: object = {}) {
  const given = { nodes: ['server'], facts: [], events: events.map((it, n) => ({ n, at: 5, ...it })), ...rest };
  return anonymous(given as unknown as Counterexample, vocabulary);
}
const observed = (status: unknown) => ({ kind: 'observe', node: 'server', status });

test('only the listed fields of an event are published', () => {
  const node = 'server';
  const events = [
    { kind: 'handler', node, cause: {}, effects: [], cut: { lost: 1 }, status: null },
    { kind: 'lost', node, from: node, message: 1, sent: 2, why: 'cut' },
    { kind: 'lost-request', node, request: 1 },
    { kind: 'crash', node, inHandler: true },
    { kind: 'pause', node },
    { kind: 'resume', node },
    { kind: 'disk', node, copy: 0, page: 1, change: 'torn' },
    { kind: 'clock', node, rate: 2, stepMs: 3 },
    { kind: 'partition', sides: [[node], []], oneWay: true },
    { kind: 'heal', sides: [[node], []], oneWay: false },
    { kind: 'healed' },
    observed(1),
  ];
  expect(published(events.map((it) => ({ ...it, notes: ['fox'] })))?.events).toEqual(
    events.map((it, n) => ({ n, at: 5, ...it })),
  );
  expect(published([{ kind: 'handler', nodeError: { kind: 'threw', text: 'fox', at: 1 } }])?.events).toStrictEqual([
    { n: 0, at: 5, kind: 'handler', nodeError: { kind: 'threw', text: 'anon1' } },
  ]);
});

test('the rule is published as it is, its explanations are cleaned, and the seed is left out', () => {
  const filled = (keys: string, value: unknown) => Object.fromEntries(keys.split(' ').map((key) => [key, value]));
  const saying = (text: string) => ({
    ...filled('property rule source lecture spec played isUntimed caveat needed', 'Ours'),
    ...filled('because cause drawing earlier', text),
    pictures: [{ text, colour: 'teal', size: 1 }],
    wait: {
      ...filled('nodes isAny since until endMicros cycleFrom inFlight', 1),
      ...filled('duty instead', text),
      timers: [{ node: 'server', name: text, dueMicros: 1 }],
    },
  });
  const facts = [1, 7].map((event) => ({ ref: refOf(event, 0), event, atMicros: 5, text: 'Ada' }));
  const secrets = 'where seed shrunk transcript';
  expect(
    published([observed(0), observed('Ada')], { ...saying('Ada'), ...filled(`${secrets} new`, 7), facts }),
  ).toEqual({
    ...saying('anon1'),
    ...filled(secrets, null),
    nodes: ['server'],
    events: expect.any(Array),
    facts: [{ ...facts[0], text: expect.stringContaining('anon1') }],
  });
  expect(published([])).toBeUndefined();
});

test("a program's own strings get pseudonyms, and equal ones get the same", () => {
  const kept = ['fox', 'server', 'Q16', '1234'];
  expect(published([observed([...kept, 'Ada', 'Mark', { Ada: 'q12345' }, 'ab1'])])?.events).toMatchObject([
    { status: [...kept, 'anon1', 'anon2', { anon1: 'anon3' }, 'anon4'] },
  ]);
  for (const field of ['message', 'value', 'data', 'name', 'key', 'log'])
    expect(published([{ kind: 'handler', effects: [{ [field]: 'Mark' }] }])?.events).toMatchObject([
      { effects: [{ [field]: 'anon1' }] },
    ]);
});

test("a request is the test's, unless it repeats what the program has said", () => {
  const events = [observed('Ada'), { kind: 'lost-request', request: ['Ada', 'plum'] }, observed({ request: 'Bob' })];
  expect(published(events, { because: 'plum' })).toMatchObject({
    events: [{}, { request: ['anon1', 'plum'] }, { status: { anon2: 'anon3' } }],
    because: 'plum',
  });
});

test.each([
  [[], 'server sent Ada 123456 q1 Mark', 'server sent … 123456 q1 Mark'],
  [[], 'ab123456 123456ab', '… …'],
  [['by Mark fox'], 'Mark sent the fox', '… sent the fox'],
  [['red fox'], 'red fox, "red fox", red fox', 'anon1, "anon1", anon1'],
  [['red fox', 'red fox sent'], 'red fox sent, red fox', 'anon2, anon1'],
  [['the red fox sent'], 'the red f…, the red fox, the r…', 'anon1…, the red fox, the r…'],
  [['ed', 'fo', ', '], 'red, fox', 'red, fox'],
  [['anon'], 'anon anon', 'anon1 anon1'],
])('after the program has said %j, "%s" becomes "%s"', (strings, because, expected) => {
  expect(published([observed(strings)], { because })?.because).toBe(expected);
});

test("a run that has a student's number is withheld, unless the simulator chose that number", () => {
  expect(published([observed([99999, { at: 20261234 }])])).toBeUndefined();
  expect(published([observed(1)], { because: '20261234' })).toBeUndefined();
  for (const field of ['at', 'atMicros', 'dueMicros', 'endMicros', 'inFlight', 'ref', 'sent'])
    expect(published([{ kind: 'handler', cause: { [field]: 20261234 }, status: 99999 }]), field).toBeDefined();
});

test('a cause stands alone only if it cites no event and has no word that could be a name', () => {
  const causes = ['s1 sent the fox.', 'Mark sent', 'Ada sent', 'sent at #3'];
  expect(causes.filter((it) => canStandAlone(it, vocabulary))).toEqual(['s1 sent the fox.']);
});

test("the course's words come from no file that could be a student's", () => {
  const secret = ['labs/03-tiny/one.ts', 'labs/03-tiny/mine.ts', 'labs/a.test.ts', 'labs/a.ts.txt', 'solutions/a.ts'];
  const root = courseOf(
    tiny({
      ...Object.fromEntries(secret.map((path) => [path, 'Secret'])),
      'grader/engine/a.ts': 'out-of-order',
      'grader/grading/course/a.ts': 'storm',
    }),
  );
  const { course, people } = vocabularyOf(manifest as unknown as Manifest, ['Ada Li', '2026', '20261234'], root);
  expect(['Secret', 'messages', 'hiddenTests', 'out-of-order', 'storm'].filter((it) => !course.has(it))).toEqual([
    'Secret',
  ]);
  expect([...people]).toEqual(['ada', '20261234']);
});
