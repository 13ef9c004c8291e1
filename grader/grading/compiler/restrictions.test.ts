import { describe, expect, test } from 'vitest';
import { buildTrial } from '../sandbox/guest/load-trial.fixture.ts';

/** The build refuses each program at `line`, with a fix that contains `fix`. */
const forbidden: readonly (readonly [program: string, line: number, fix: string])[] = [
  // state that no node owns
  ['let count = 0;\nexport const main = () => ++count;', 1, 'private count'],
  ['var count = 0;\nclass A {\n  id = count++;\n}', 1, 'private count'],
  ['let n = 0;\nconst up = () => n++;\nup();\nexport const main = up;', 1, 'private n'],
  ['const seen = new Map();\nexport const main = () => seen.set(1, 2);', 2, '`seen` is read-only'],
  ['const a = Object.freeze({ b: new Set() });\nexport const main = () => a.b.clear();', 2, '`a` is read-only'],
  ['const a = { b: [] };\nfunction f() {\n  const list = a.b;\n  list.push(1);\n}', 4, '`a` is read-only'],
  ['const a = {};\nexport const main = () => Object.assign(a, { n: 1 });', 2, '`a` is read-only'],
  ['const a = {};\nexport const main = () => ([{ n: a.n = 0 }] = []);', 2, '`a` is read-only'],
  ['class Ids { n = 0; next() { return this.n++; } }\nconst ids = new Ids();\n() => ids.next();', 3, '`ids`'],
  ["import { all as a } from './trial.ts';\nexport const all = new Set();\n() => a.add(1);", 3, '`a` is read-only'],
  ['const a = 1;\nconst w = [new WeakMap(), a];', 2, 'field of the node'],
  ['{\n  let hidden = 0;\n  () => hidden++;\n}', 2, 'field of the node'],
  ['{\n  let hidden = [];\n  (class { bump() { hidden.push(1); } });\n}', 3, 'pass `hidden`'],
  ["import { all as a } from './trial.ts';\nexport const all = new Set();\na.add(1);", 3, 'file that declares it'],
  ['class A {\n  private static count = 0;\n  id = A.count++;\n}', 3, 'field of the node'],
  ['class A {\n  static #count = 0;\n  static next() { return this.#count++; }\n}', 3, 'field of the node'],
  ['class A {\n  static readonly all = new Map();\n  f() { A.all.delete(1); }\n}', 3, 'field of the node'],
  ['namespace Hidden {\n  export let x = 1;\n}\n() => Hidden.x++;', 4, 'field of the node'],
  ['const state = { time: 0 };\nexport const main = () => {\n  state.time++;\n};', 3, 'field of the node'],
  ['const log: string[] = [];\nexport const main = () => log.push(`x`);', 2, 'field of the node'],
  ['const deep = { a: [0] };\nexport const main = () => {\n  (deep.a as number[])[0] = 1;\n};', 3, 'field of the node'],
  ['function count() {\n  (count as any).n += 1;\n}', 2, 'field of the node'],
  ['Array.prototype.last = () => 1;', 1, 'function of your own'],
  ['enum A { X }; var count = 0; () => count++;', 1, 'private count'],
  ['enum A { X }\nexport const main = () => (A = 1);', 2, 'field of the node'],
  ['function f() {}\nexport const main = () => (f = 1);', 2, 'field of the node'],
  ['export function main() {\n  const n = 0;\n  n++;\n}', 3, '`let`'],
  // state that the model checker cannot save
  ['function make() {\n  let n = 0;\n  return class { next() { return n++; } };\n}', 3, 'pass `n`'],
  // swallows a stack overflow, whose depth differs between machines
  ['export const main = () => {\n  try {\n    main();\n  } finally {\n    return 1;\n  }\n};', 5, 'catch it'],
  [
    'export const main = () => {\n  for (;;) {\n    try {\n      main();\n    } finally {\n      break;\n    }\n' +
      '  }\n};',
    6,
    'catch it',
  ],
  // names that are not declared
  ['export const main = (_from: string) => from;', 1, 'parameter `_from`'],
  ['class A {\n  term = 0;\n  f() { return term; }\n}', 3, '`this.term`'],
  ['export const main = () => self.term;', 1, 'Write `this`'],
  ['export const main = () => unheardOf;', 1, 'Check the spelling'],
  ['export const main = (message) => print(message);', 1, 'console.log('],
  // time, randomness and the world outside
  ['export function main() {\n  return Date.now();\n}', 2, 'this.now()'],
  ['export const main = () => new Date();', 1, 'this.now()'],
  ['export const main = () =>\n  setTimeout(() => {}, 5);', 2, 'this.setTimer'],
  ['export const main = () => setInterval(main, 5);', 1, 'onTimer(name)'],
  ['export const main = () => performance.now();', 1, 'this.now()'],
  ['export const main = () => Math.random();', 1, 'this.random()'],
  ["export const main = () => Math['random']();", 1, 'this.random()'],
  ['export const main = () => crypto.randomUUID();', 1, 'this.random()'],
  ['export const main = () => {\n\n  process.exit(0);\n};', 3, 'this'],
  ['export const main = () => process.pid;', 1, 'this'],
  ['const { exit } = process;', 1, 'this'],
  ["import process from 'node:process';\nprocess.exit();", 2, 'throw an error'],
  ["import { randomUUID } from 'node:crypto';\nrandomUUID();", 1, 'this.random()'],
  ["import crypto from 'crypto';\ncrypto.randomBytes(1);", 2, 'this.random()'],
  ["import crypto from 'crypto';\nconst { createHash, randomUUID, ...rest } = crypto;", 2, 'this.random()'],
  ["import { createHash } from 'crypto';\ncreateHash('sha3-256');", 2, 'sha512'],
  ['export const main = () => Buffer.alloc(3);', 1, 'array of numbers'],
  ['const time = () => Date.now();\nconsole.log(time());\nexport const main = () => time();', 1, 'this.now()'],
  // values that would outlive their print
  ['class A {\n  lap() { return (this.t = Date.now()); }\n}\nconsole.log(new A().lap());', 2, 'this.now()'],
  ['export const main = (a) => console.log((a.t = Date.now()));', 1, 'this.now()'],
  ['export const main = (a) => console.log(Object.assign(a, { t: Date.now() }));', 1, 'this.now()'],
  ['const keep = (a, t) => (a.t = t);\nexport const main = (a) => console.log(keep(a, Date.now()));', 2, 'this.now()'],
  ['export const main = (times) => console.log(times.push(Date.now()));', 1, 'this.now()'],
  ["export const main = (a) => console.log((a.text = a.n.toLocaleString('de')));", 1, 'toString()'],
  ['class A {\n  toString() { return String(Date.now()); }\n}\nconsole.log(new A().toString());', 2, 'this.now()'],
  ["export const main = () => require('fs');", 1, 'send'],
  ["export const main = () => fetch('http://x');", 1, 'send'],
  ['export const main = () => globalThis;', 1, 'fields of the node'],
  ['export const main = () => new Uint8Array(3);', 1, 'array of numbers'],
  ['export const main = () => new Proxy({}, {});', 1, 'class with getters'],
  // promises
  ['export const main = () => Promise.resolve(1);', 1, 'onMessage'],
  ['class A {\n  async onStart() {}\n}', 2, 'Remove it'],
  ['const f = async () => {\n  await 1;\n};', 1, 'Remove it'],
  ['async function* f() {}', 1, 'Remove it'],
  ['export const x = await 1;', 1, 'Remove it'],
  // code from strings
  ["export const main = () => eval('1');", 1, 'ordinary function'],
  ["export const main = () => new Function('return 1');", 1, 'ordinary function'],
  ["export const main = () => import('node:fs');", 1, 'at the top of the file'],
  ['export const main = () => import.meta.url;', 1, 'this.options'],
  // not the same on every Node or in every place
  ['export const main = () => Math.sin(1);', 1, 'pow, log'],
  ['export const main = () => new Intl.Collator();', 1, 'localeCompare'],
  ['export const main = () => (1).toLocaleString("de");', 1, 'toString()'],
  ['export const main = () => Iterator.zip([]);', 1, 'arrays'],
  ['export const main = () => Error.isError(1);', 1, 'instanceof'],
  ['class A {\n  [Symbol.dispose]() {}\n}', 2, '`finally`'],
  ["import { inspect } from 'util';\nconst key = inspect({});\nconsole.log(key);\n[key];", 2, 'JSON.stringify'],
  ["import util from 'node:util';\nutil.promisify(1);", 2, 'isDeepStrictEqual'],
  // names
  ['export const main = () => $lockstep_s;', 1, 'another name'],
  ['export const main = ($lockstep_d: number) => 1;', 1, 'another name'],
  ['export const main = () => cuonter + 1;', 1, 'spelling'],
  // imports
  ['export const main = () => assert(true);', 1, "import assert from 'node:assert'"],
  ["import * as assert from 'assert';\nassert(true);", 2, "import assert from 'assert'"],
  ["import assert from 'node:assert';\nassert.throws(() => {});", 2, '`try`'],
  ["import { rejects } from 'node:assert';\nrejects();", 1, 'deepStrictEqual'],
  ["import { readFileSync } from 'node:fs';\nexport const main = () => readFileSync;", 1, 'are not available'],
  [
    "import { Node } from '#contract';\nimport { requestSchema } from './messages.ts';\n" +
      'export const main = () => [Node, requestSchema];',
    2,
    'import type',
  ],
  ["import { nodeClass } from '#contract';\nexport const main = () => nodeClass;", 1, 'Node, todo'],
  ["import './other.ts';", 1, 'Check the name'],
  ["export * from './other.ts';", 1, 'Check the name'],
  ['export const main = () => String.raw`a --> b`;', 1, 'ordinary string'],
  // syntax
  ['export const main = () => {\n  const a = ;\n};', 2, 'bracket'],
  ['@sealed\nclass A {}', 1, 'decorators'],
];

describe('restrictions refuse, with line and fix', () => {
  test.each(forbidden)('%s', async (program, line, fix) => {
    const result = await buildTrial(program);
    expect(result.kind).toBe('rejected');
    if (result.kind !== 'rejected') return;
    const found = result.problems.find((problem) => problem.line === line);
    expect(found, JSON.stringify(result.problems)).toBeDefined();
    expect(found?.fix).toContain(fix);
    expect(found?.source).toBe(program.split('\n')[line - 1]);
    expect(found?.column).toBeGreaterThan(0);
  });

  test('one mistake is reported as one problem', async () => {
    for (const [program] of forbidden) {
      const result = await buildTrial(program);
      expect(result.kind === 'rejected' ? result.problems : [], program).toHaveLength(1);
    }
  });
});
