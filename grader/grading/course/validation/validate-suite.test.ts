/** A mistake in a suite is reported with its test and its field, and never counts against a program. */
import { describe, expect, test } from 'vitest';
import { buildProgram } from '../../compiler/build-program.ts';
import { judgeTests } from '../../judge/lab/judge-tests.ts';
import { entriesIn } from '../../judge/lab/lab-files.ts';
import { usablePart } from '../../judge/lab/lab-job.ts';
import { localRunner } from '../../judge/workers/guest-runner.ts';
import { loadUnsandboxed } from '../../sandbox/guest/load.ts';
import { CourseError } from '../errors.ts';
import { type Suite, type Test, testsAndChecks } from '../suite.ts';
import { manifest, program as source, suite, world } from './valid-suite.fixture.ts';
import { validateSuite, worldValidator } from './validate-suite.ts';

const built = await buildProgram({ files: new Map([['echo.ts', source]]), entries: entriesIn(suite) });
const { program, ...usable } = usablePart(built);
const job = { manifest, program: '', sourceHash: '', suiteHash: '', edited: [], todos: [], ...usable };

/** Loads the suite and judges one test. Returns its verdict, or the text of the CourseError. */
function outcomeOf(damaged: Suite, id: string): string {
  try {
    validateSuite(damaged, manifest, { drawsWorlds: true });
    const runner = localRunner(program, manifest, loadUnsandboxed);
    const validateWorld = worldValidator(testsAndChecks(damaged));
    const session = { runner: () => runner, cancelled: () => false, progress: () => {}, validateWorld };
    return judgeTests({ ...job, test: id }, damaged, session)[0]?.result.verdict ?? 'not judged';
  } catch (error) {
    if (error instanceof CourseError) return error.message;
    throw error;
  }
}

type Path = readonly string[];
type Tree = { readonly [key: string]: unknown };
type Edit = (parent: Tree, key: string) => Tree;

/** A copy in which the field at `path` is edited. */
function edited(tree: Tree, [key = '', ...rest]: Path, edit: Edit): Tree {
  const copy = rest.length === 0 ? edit(tree, key) : { ...tree, [key]: edited(tree[key] as Tree, rest, edit) };
  return Array.isArray(tree) ? (Object.assign([], copy) as never) : copy;
}

function suiteWith(id: string, path: Path, edit: Edit): Suite {
  const change = <T extends Test>(it: T): T => (it.id === id ? (edited(it as never, path, edit) as never) : it);
  const { public: open, hidden, stepChecks = [] } = suite;
  return { ...suite, public: open.map(change), hidden: hidden.map(change), stepChecks: stepChecks.map(change) };
}

const setTo =
  (value: unknown): Edit =>
  (parent, key) => ({ ...parent, [key]: value });
const misspelt = (word: string) => `${word}${word.at(-1)}`;

/** What the suite only passes on: schemas, an arbitrary, and the arguments of a function. */
const isOpaque = (path: Path): boolean => /(message|roles\.\w+\.\w+|arbitrary|table\.\d+)$/.test(path.join('.'));

function* fieldsOf(value: unknown, path: Path = []): Generator<{ path: Path; value: unknown }> {
  if (path.length > 0) yield { path, value };
  if (typeof value !== 'object' || value === null || isOpaque(path)) return;
  for (const [key, inner] of Object.entries(value)) yield* fieldsOf(inner, [...path, key]);
}

/** ['script', '1', 'node'] → "script[1].node" */
const shown = (path: Path): string => path.join('.').replace(/\.(\d+)/g, '[$1]');

describe.each(testsAndChecks(suite).map((it) => [it.id, it] as const))('damage to the test %s', (id, valid) => {
  const fields = [...fieldsOf(valid)].filter(({ path }) => path.join() !== 'id'); // `loadSuite` checks the id
  const named = fields.filter(({ path }) => !/^\d+$/.test(path.at(-1) ?? ''));
  const naming = (path: Path) => `test "${id}": ${shown(path)}`;

  test('without any, it passes', () => expect(outcomeOf(suite, id)).toBe('passed'));

  test('a value of another type is named', () => {
    for (const { path, value } of fields)
      for (const other of [null, typeof value === 'boolean' ? 'yes' : true])
        expect(outcomeOf(suiteWith(id, path, setTo(other)), id)).toContain(naming(path));
  });

  test('a misspelt field is named, with its correct spelling', () => {
    for (const { path, value } of named.filter((it) => it.path.at(-2) !== 'roles')) {
      const key = path.at(-1) ?? '';
      const renamed: Edit = (parent) => ({ ...parent, [key]: undefined, [misspelt(key)]: value });
      const outcome = outcomeOf(suiteWith(id, path, renamed), id);
      expect(outcome).toContain(naming(path));
      if (key.length > 1) expect(outcome).toMatch(new RegExp(`id you mean "${key}"|${key} (is missing|must be)`));
    }
  });

  test('a missing field is named, or else the test still runs', () => {
    for (const { path } of named) {
      const outcome = outcomeOf(suiteWith(id, path, setTo(undefined)), id);
      if (!['passed', 'violated', 'not-established'].includes(outcome)) expect(outcome).toContain(naming(path));
    }
  });

  test('a misspelt kind, node, role or message type is named', () => {
    const isName = ({ path, value }: (typeof fields)[number]) =>
      typeof value === 'string' &&
      /\b(kind|class|node|role|from|to|type|victim|fault|network|timers|up|among|sides|crashes\.among)(\.\d)*$/.test(
        path.join('.'),
      );
    for (const { path, value } of fields.filter(isName))
      expect(outcomeOf(suiteWith(id, path, setTo(misspelt(String(value)))), id)).toContain(naming(path));
  });

  test('a function that throws or returns nonsense is reported with its test', () => {
    const throwing = () => {
      throw new Error('oops');
    };
    const neverCalled = valid.step ? /(trigger|holds)$/ : /trigger$/; // a step's check ends with its script
    for (const { path } of fields.filter((it) => typeof it.value === 'function' && !neverCalled.test(shown(it.path)))) {
      const outcomeWith = (it: unknown) => outcomeOf(suiteWith(id, path, setTo(it)), id);
      expect(outcomeWith(throwing)).toMatch(new RegExp(`test "${id}".*oops`, 's'));
      // Only the other functions of a fold know what its first state should be. Any value can end a path, or not.
      if (/(initial|when)$/.test(shown(path))) continue;
      const nonsense = /(atEnd|missing|check|of)$/.test(shown(path)) ? true : undefined;
      const outcome = outcomeWith(() => nonsense);
      expect(outcome, shown(path)).toContain(`test "${id}"`);
    }
  });
});

const lastLine = (id: string, path: string, value: unknown) =>
  outcomeOf(suiteWith(id, path.split('.'), setTo(value)), id)
    .split('\n')
    .at(-1)
    ?.trim();

test.each([
  [
    'script.1.request.value',
    'x',
    'script[1].request.value must be an integer, but it is "x". ' +
      'Change this request, or the `request` schema of the role "echo", which a has.',
  ],
  [
    'ownRule',
    undefined,
    "ownRule is missing. Add it: it must be the rule that the script's `expect` and `never` check.",
  ],
  ['world.plan.nodes.1.id', 'a', 'world.plan.nodes[1].id is "a" again. Give each node its own id.'],
  [
    'world.plan.faults.0.at',
    100,
    'world.plan.faults[0].at is not before healAt (100 ms). Move the fault earlier, or heal later.',
  ],
  [
    'script.2.what.fields',
    { type: 'ping', valu: 1 },
    'script[2].what.fields.valu is not a known field. Did you mean "value"?',
  ],
  [
    'script.3.what.fields',
    'seven',
    'script[3].what.fields must be an integer, but it is "seven". ' +
      'Change these fields, or the `output` schema of the role "echo", which b has.',
  ],
  [
    'script.3',
    { kind: 'output', node: 'a' },
    'script[3] only says what to wait for. Put it inside `expect`, `never`, `assume` or `may`.',
  ],
  [
    'script.0.match.type',
    'pink',
    `script[0].match.type is "pink", but the lab's message types are ping, pong. Did you mean "ping"?`,
  ],
])('a scenario whose %s is %s', (path, value, sentence) => {
  expect(lastLine('scripted', path, value)).toBe(`test "scripted": ${sentence}`);
});

test('a world leaves time after healAt if a liveness rule is judged', () => {
  const hasty = { plan: { ...world.plan, until: 100 } };
  expect(lastLine('stormy', 'world', () => hasty)).toContain('until is not after healAt (100 ms)');
});

test.each([
  ['duplication', 'when[0] must be one of "crash"'],
  ['duplicate pink', 'rule "right": a cause depends on "duplicate pink", but the lab\'s types'],
])('a cause cannot depend on %j', (condition, words) => {
  expect(lastLine('scripted', 'ownRule.cause.1.when.0', condition)).toContain(words);
});

test('a model check asks for a missing `return` too', () => {
  expect(lastLine('explored', 'properties.0.on.output', () => undefined)).toContain('Is a `return` missing?');
});

test("a model check's bounds are checked when it is loaded", () => {
  expect(lastLine('explored', 'crashes.most', 0)).toContain('test "explored": crashes.most must be');
});

/** The outcome of the storm if every seed but the first draws this world. */
function stormWithLater(later: unknown): string {
  let firstSeed: number | undefined;
  const drawing = (draw: { chance(name: string): number }) => {
    firstSeed ??= draw.chance('seed');
    return draw.chance('seed') === firstSeed ? world : later;
  };
  return outcomeOf(suiteWith('stormy', ['world'], setTo(drawing)), 'stormy');
}

test('a world that is invalid only for a later seed is named if its run throws or fails', () => {
  const named = 'The test "stormy" cannot be run with seed 2:\n  world(…).plan.';
  const faults = [{ kind: 'crash', node: 'c', at: 1 }];
  expect(stormWithLater({ plan: { ...world.plan, faults } })).toContain(`${named}faults[0].node is "c"`);
  const { requests, ...plan } = world.plan;
  expect(stormWithLater({ plan: { ...plan, request: requests } })).toContain(`${named}request is not a known field`);
});

test("a later seed's filter may name only nodes that its world lacks", () => {
  const withFilter = (to: string | string[]) => ({
    plan: { ...world.plan, network: { delay: 1, filters: [{ to, then: { kind: 'drop' } }] } },
  });
  const validate = (to: string | string[], seed: number) => () => {
    const tests = testsAndChecks(
      suiteWith(
        'stormy',
        ['world'],
        setTo(() => withFilter(to)),
      ),
    );
    for (const storm of tests.filter(({ id }) => id === 'stormy')) worldValidator(tests)(storm, seed);
  };
  for (const to of ['c', ['c', 'd']]) {
    expect(validate(to, 1)).toThrow('is "c", but');
    expect(validate(to, 2)).not.toThrow();
  }
});

test('a world must depend only on its seed', () => {
  let until = 200;
  expect(lastLine('stormy', 'world', () => ({ plan: { ...world.plan, until: until++ } }))).toContain('different plans');
});

test.each([
  [{ state: 0, request: [] }, 'Did you mean "requests"?'],
  [{ state: 0, wake: [{ key: 'k' }] }, 'without `after`'],
  [{ state: 0, requests: [{ node: 'a', after: 1, request: { type: 'say', value: 'x' } }] }, 'request.value must be'],
])("a workload's later reaction %j", (reaction, words) => {
  expect(lastLine('scripted', 'world.workload.onOutput', () => reaction)).toContain(words);
  expect(lastLine('explored', 'workload.onOutput', () => reaction)).toContain(words);
});
