import { expect, test } from 'vitest';
import { printsIn } from '../../../sandbox/build/prints.ts';
import { readSource } from '../../../sandbox/build/source-file.ts';

const helpers = `
import { shout as say } from './other.ts';
const log = console.log;
function debug(...values) { if (true) console.log(...values); }
class Stub { add() { console.log('to do'); } }
class Server {
  entries = [];
  get size() { return this.entries.length; }
  get next() { return this.id++; }
  describe() { let text = ''; for (const it of this.entries) text += it; return text; }
  trace(text) { console.log(this.now(), text); }
  check(holds) { console.log(holds); if (!holds) throw new Error(); }
  hook() { console.log('overridden'); }
  vote() { console.log('voting'); this.send(); }
  run(votes, callback) { let count = 0; STATEMENT; }
}`;
const other =
  'export function shout(it) { it.push(1); } function say() { console.log(); } class B { hook() { this.x = 1; } }';

async function isSkipped(statement: string): Promise<boolean> {
  const read = await Promise.all([
    readSource('a.ts', helpers.replace('STATEMENT', statement)),
    readSource('b.ts', other),
  ]);
  const sources = read.map((it) => (it.kind === 'read' ? it.source : expect.unreachable()));
  const start = sources[0]?.js.indexOf('let count') ?? 0;
  return printsIn(sources).offsets['a.ts']?.some((offset) => offset > start) ?? false;
}

test.each([
  'console.log(this, { ...this }, this.now(), this.size)',
  "this.note('a', votes?.get(1).term)",
  'console.error(JSON.stringify(this, null, 2), this.describe())',
  'console.log([...votes.entries()].sort((a, b) => a - b).map(String).join())',
  'votes.forEach((it) => console.log(it))',
  'this.trace(JSON.stringify(votes))',
  'debug(this.now())',
  'log(this.now())',
])('a graded run skips %s', async (statement) => {
  expect(await isSkipped(statement)).toBe(true);
});

test.each([
  'console.log(votes.pop())',
  'console.log(votes.sort())',
  'console.log(count++)',
  'console.log(delete votes.a)',
  'console.log(this.next)',
  'console.log(this.random())',
  'console.log(callback())',
  'console.log(votes.map(callback))',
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
])('a graded run executes %s', async (statement) => {
  expect(await isSkipped(statement)).toBe(false);
});
