/** The habits of newcomers to TypeScript, graded in the sandbox and checked with the students' settings. */
import { afterAll, expect, test } from 'vitest';
import { gradingOf } from '#dev/edited-solution';
import { diagnose } from '../diagnostics/type-checker.ts';
import { openJudge } from '../judge/workers/open-judge.ts';
import type { Program } from '../loader/program.ts';
import { courseRoot } from '../loader/root.ts';

const lab = '00-warm-up';
const { programOf } = gradingOf(lab);
const judge = openJudge({ warm: true });
afterAll(() => judge.close());

type Edit = [old: string, text: string];
const clientWith = (edits: Edit[]) => programOf({ kind: 'solution' }, { 'client.ts': edits });
const atTop = (text: string): Edit => ['/** Asks until', `${text}\n/** Asks until`];
const member = (text: string): Edit => ['  get status', `${text}\n  get status`];
const onRequest = (text: string): Edit => ['this.ask(request.id);', `this.ask(request.id);\n${text}`];

async function modelCheck(program: Program) {
  const outcome = await judge.grade({ lab, program, test: 'two-questions' });
  if (outcome.kind !== 'graded') throw new Error(outcome.kind);
  expect(outcome.report.problems).toEqual([]);
  return { ...outcome.report.tests[0], failures: outcome.report.failures };
}

const habits: { readonly [name: string]: Edit[] } = {
  'an arrow method': [['ask(id: string): void {', 'ask = (id: string): void => {']],
  'an arrow handler': [['override onTimer(id: string): void {', 'onTimer = (id: string): void => {']],
  'bound methods': [
    member('constructor() { super(); this.ask = this.ask.bind(this); this.onTimer = this.onTimer.bind(this); }'),
  ],
  'enums and parameter properties': [
    atTop("enum State { Waiting, Done }\nexport const enum Kind { Ask = 'ask' }"),
    atTop('class Question { constructor(public id: string, public state: State) {} }'),
    member('all = new Map<string, Question>();'),
    onRequest('this.all.set(request.id, new Question(request.id, State.Waiting));'),
    ["type: 'ask'", 'type: Kind.Ask'],
  ],
  'no `override`, no `type` and no extension': [
    ['override onRequest', 'onRequest'],
    ['type NodeId', 'NodeId'],
    ['import type', 'import'],
    ['./messages.ts', './messages'],
  ],
  'assert, structuredClone and localeCompare': [
    atTop("import assert from 'node:assert/strict';"),
    member('order = (a: string, b: string) => a.localeCompare(b); kept = [assert, structuredClone];'),
    onRequest('assert.deepEqual(new Set([...structuredClone(this.waiting)].sort(this.order)), this.waiting);'),
  ],
  'a constant Set, a static, symbols and private members': [
    atTop("const HANDLED: ReadonlySet<string> = new Set(['answer']);\nconst WAITING = Symbol(), DONE = Symbol();"),
    member("static LABEL = 'client'; #kinds = [WAITING, DONE]; #ask(id: string) { this.ask(id); }"),
    ['this.ask(request.id);', 'if (!HANDLED.has(Client.LABEL) && this.#kinds[0] === WAITING) this.#ask(request.id);'],
  ],
  'iterator helpers, Set methods, isDeepStrictEqual and captureStackTrace': [
    atTop("import { isDeepStrictEqual } from 'node:util';"),
    onRequest("const error = new Error('lost');\nError.captureStackTrace(error);"),
    onRequest('if (!this.waiting.union(new Set()).values().some((it) => isDeepStrictEqual(it, request.id))) throw 1;'),
  ],
  'flags from the environment, hashes and bytes': [
    atTop("import { createHash } from 'node:crypto';\nimport { debuglog } from 'node:util';"),
    member("hash = createHash('md5'); sum = this.hash.copy().digest(); kept = [new TextEncoder(), debuglog('a')];"),
    onRequest("if (process.env.DEBUG || this.hash.copy().digest('hex') !== this.sum.toString('hex')) throw 1;"),
    onRequest('process.stdout.write(performance.now().toLocaleString());'),
  ],
  'callbacks in a Map': [
    member('retries = new Map<string, () => void>();'),
    onRequest('this.retries.set(request.id, () => this.ask(request.id));'),
    ['this.ask(id);', 'this.retries.get(id)?.();'],
  ],
  'constants, statics, a generator and an Error class': [
    atTop("const LIMITS = Object.freeze({ most: 9 });\nclass Full extends Error { name = 'Full'; }"),
    member('static readonly SIZES = [2 * LIMITS.most]; sizes = Client.SIZES; full = new Full();'),
    member('*ids() { yield* this.waiting; }'),
    onRequest('if (this.sizes.includes([...this.ids()].length)) throw this.full;'),
  ],
};

const plain = await modelCheck(clientWith([]));

test.for(Object.entries(habits))('%s: no type error, and the states of the solution', async ([, edits], { signal }) => {
  const program = clientWith(edits);
  expect((await diagnose(lab, program, courseRoot, signal)).typeErrors).toEqual([]);
  expect(await modelCheck(program)).toMatchObject({ verdict: 'passed', explored: { states: plain.explored?.states } });
});

test("Node's types are loaded, so a type error next to them is still found", async ({ signal }) => {
  const program = clientWith([onRequest('structuredClone(request).name;')]);
  expect((await diagnose(lab, program, courseRoot, signal)).typeErrors).toMatchObject([
    { text: expect.stringContaining("'name'") },
  ]);
});

test.each([
  ['in a field', member('count = counter();'), 'this.count()'],
  ['outside the class', atTop('const count = counter();'), 'count()'],
])('a client that reports its third duplicate is caught, with the count in a closure %s', async (_, edit, call) => {
  const program = clientWith([
    atTop('const counter = (n = 0) => () => (n = Math.min(n + 1, 3));'),
    edit,
    ['.delete(id))', `.delete(id) && ${call} < 3)`],
  ]);
  expect(await modelCheck(program)).toMatchObject({ verdict: 'violated' });
});
