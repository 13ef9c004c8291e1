import { expect, test } from 'vitest';
import { printsIn } from './prints.ts';
import { readSource } from './source-file.ts';

const helpers = `
import { shout as say } from './other.ts';
import * as other from './other.ts';
import { whisper as hint } from './other.ts';
const log = console.log;
function debug(...values) { if (true) console.log(...values); }
function tree(it) { console.log(it); forest(it.children); }
function forest(all) { all.forEach(tree); }
function ping(it) { console.log(it); pong(it); }
function pong(it) { ping(it); it.pop(); }
class Stub { add() { console.log('to do'); } send() { console.log('to do'); } done() { console.log('to do'); } }
class Base { inherited(it) { console.log(it); } }
class Server {
  entries = [];
  table = new Map();
  has(key) { this.output(key); }
  constructor(read) { this.read = read; this.trace = this.trace.bind(this); }
  values() { return this.entries; }
  *drain() { yield this.entries.pop(); }
  load() { console.log('loading'); this.read(); }
  validate(text) { console.log(text); JSON.parse(text); }
  get size() { return this.entries.length; }
  get next() { return this.id++; }
  describe() { let text = ''; for (const it of this.entries) text += it; return text; }
  #trace(text) { console.log(this.now(), text); }
  trace(text) { console.log(this.now(), text); }
  check(holds) { console.log(holds); if (!holds) throw new Error(); }
  hook() { console.log('overridden'); }
  vote() { console.log('voting'); this.send(); }
  run(votes, callback) { let count = 0; STATEMENT; }
}`;
const other = `
export function shout(it) { it.push(1); }
export const whisper = (it) => console.log(it);
function say() { console.log(); }
class B { hook() { this.x = 1; } }`;

/** The number of parts of the statement that count as printing. */
async function regionsIn(statement: string): Promise<number> {
  const read = await Promise.all([
    readSource('a.ts', helpers.replace('STATEMENT', statement)),
    readSource('b.ts', other),
  ]);
  const sources = read.map((it) => (it.kind === 'read' ? it.source : expect.unreachable()));
  const start = sources[0]?.js.indexOf('let count') ?? 0;
  return printsIn(sources).offsets['a.ts']?.filter((offset) => offset > start).length ?? 0;
}

test.each([
  'console.log(this, { ...this }, this.now(), this.size)',
  "this.note('a', votes?.get(1).term)",
  'console.error(JSON.stringify(this, null, 2), this.describe())',
  'console.log([...votes.entries()].sort((a, b) => a - b).map(String).join())',
  'votes.forEach((it) => console.log(it))',
  'this.trace(JSON.stringify(votes))',
  'this.#trace(1)',
  'debug(this.now())',
  'log(this.now())',
  "console.log(this.table.has(1), this.storage.log('a').read(1))",
  'console.log(callback())',
  'console.log(votes.map(callback))',
  'hint(1)',
  'other.whisper(1)',
  'this.inherited(1)',
  'tree(votes)',
  'votes.forEach((it) => this.trace(it))',
  'console.log(votes.describe(), JSON.parse(JSON.stringify(votes)))',
])('%s counts as printing', async (statement) => {
  expect(await regionsIn(statement)).toBeGreaterThan(0);
});

test.each([
  'console.log(votes.pop())',
  'console.log(votes.sort())',
  'console.log(count++)',
  'console.log(delete votes.a)',
  'console.log(this.next)',
  'console.log(this.random())',
  'console.log(votes.map((it) => (count += it)))',
  'console.log(new Stub())',
  'const console = votes; console.log(1)',
  'this.note = callback; this.note(1)',
  'count = this.trace(1)',
  'this.trace(votes.pop())',
  'this.check(false)',
  'this.hook()',
  'this.vote()',
  'this.describe()',
  'votes.add(1)',
  'say(votes)',
  'this.send(1)',
  'ping(votes)',
  'console.log(votes.has(1))',
  'this.load()',
  'this.validate(votes)',
  'console.log(this.values().sort())',
  'const task = { done: callback }; task.done()',
  'const rest = this.drain(); console.log(...rest)',
  'let print = debug; print = callback; print(1)',
  'console.log(votes.map((it) => { let all = []; all = it; all.push(1); }))',
  'console.log(votes.map((it) => { const [all] = [it]; all.push(1); }))',
])('%s may do more than print', async (statement) => {
  expect(await regionsIn(statement)).toBe(0);
});

test.each([
  'if (votes) { log(1); return; }',
  'if (votes.delete(1)) log(1)',
  'if (votes) log(1); else count++',
  'if (votes) { var late = 1; log(1); }',
  'while (count++) if (votes) { log(1); break; }',
  'outer: while (count++) for (const it of votes) { log(1); continue outer; }',
  'for (count of votes) log(1)',
  'const time = this.now(); log(time); return time',
  'const time = this.now(); log(time); return { time }',
  'const time = this.now(); log(time); return () => time',
  'const last = votes.pop(); log(last)',
])('only the call counts as printing in %s', async (statement) => {
  expect(await regionsIn(statement)).toBe(1);
});
