/** The examples in "TypeScript for Python and Java programmers" compile, and do what the page says. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { transformSync } from 'esbuild';
import { expect, test } from 'vitest';
import { nodeClass, type Port } from '#contract';
import { diagnosePatiently } from '#dev/diagnose';
import { courseRoot } from '../../grading/loader/root.ts';

const page = readFileSync(join(courseRoot, 'labs/typescript.md'), 'utf8');
const examples = [...page.matchAll(/```ts\r?\n(.*?)```/gs)].map(([, code = '']) => code);

const SHOWN = /^(.+); \/\/ → (.+?)( \(and a warning\))?$/gm;

/** Turns each `VALUE; // → EXPECTED` into an assertion, and returns the example's exports. */
function run(example: string, contract = {}) {
  const asserting = example.replace(SHOWN, 'expect($1).toEqual($2);');
  const { code } = transformSync(asserting, { loader: 'ts', format: 'cjs' });
  return new Function('expect', 'require', 'module', `${code}; return module.exports;`)(expect, () => contract, {});
}

test('they have no type errors, and a warning only where the page says so', async () => {
  const files = new Map(
    examples.map((code, i) => [`example-${i}.ts`, `${code.replace(SHOWN, 'void ($1); //$3')}export {};`]),
  );
  const warnings = [...files].flatMap(([file, code]) =>
    code.split('\n').flatMap((text, i) => (text.includes('(and a warning)') ? { file, line: i + 1 } : [])),
  );
  const found = await diagnosePatiently('00-warm-up', { label: '', files });
  expect(warnings).not.toEqual([]);
  expect(found).toMatchObject({ typeErrors: [], warnings });
});

test('they have the values that the page shows', () => {
  expect.assertions(examples.join('').split('// →').length - 1);
  for (const example of examples.filter((it) => it.includes('// →'))) run(example);
});

test('the node remembers its visitors after a crash', () => {
  const keys = new Map<string, string>();
  const entries: unknown[] = [];
  const log = Object.assign(entries, { append: entries.push, read: (index: number) => entries[index - 1] });
  const storage = {
    get: (key: string) => JSON.parse(keys.get(key) ?? 'null') ?? undefined,
    set: (key: string, value: unknown) => keys.set(key, JSON.stringify(value)),
    log: () => log,
  };
  const outputs: unknown[] = [];
  const port = { storage, output: (value: unknown) => outputs.push(value) } as unknown as Port;
  const { GuestBook } = run(examples.at(-1)!, { Node: nodeClass(() => port) });
  const first = new GuestBook();
  first.onStart();
  for (const id of ['q1', 'q2']) first.onMessage('c1', { type: 'ask', id });
  new GuestBook().onStart();
  expect(outputs).toEqual(['visitors: 0, last question: none', 'visitors: 1, last question: q2']);
});
