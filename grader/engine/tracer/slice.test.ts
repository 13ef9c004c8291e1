import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { callFunction } from '../../grading/sandbox/guest/call.ts';
import { builtTrial, readTrials } from '../../grading/sandbox/guest/load-trial.fixture.ts';
import { tryProgram } from '../../grading/sandbox/guest/load-trial-run.fixture.ts';
import { loadUnsandboxed } from '../../grading/sandbox/guest/load-unsandboxed.ts';
import { DependenceGraph } from './dependence-graph.ts';

/** Calls `main`, and returns the lines of its slice, the nearest first. */
async function sliceOfMain(body: string, rest = '') {
  const program = await builtTrial(`export function main() {\n${body}\n}\n${rest}`);
  const bounds = { stepsMax: 1_000_000, effectsMax: 0 };
  const command = { kind: 'call', file: 'trial.ts', export: 'main', args: [], bounds, trace: 'slice' } as const;
  const { slice = [] } = callFunction(loadUnsandboxed(program.probed!.code), program, command);
  return { slice, textAt: (line: number) => slice.find((it) => it.line === line)?.text };
}

describe.each(['innocent', 'modern', 'stopped', 'positions'])('trials/%s.txt', (name) => {
  test('each program does the same while its values are followed', async () => {
    for (const { title, text, outcome } of readTrials(name)) {
      const program = await builtTrial(text);
      const { code, sites } = program.probed ?? { code: program.code, sites: [] };
      const graph = new DependenceGraph(sites);
      const start = loadUnsandboxed(code);
      const traced: typeof start = (hooks) => {
        graph.start(0, 'a', {});
        return start({ ...hooks, sites: graph });
      };
      expect([title, tryProgram(traced, program, 100_000)]).toEqual([title, outcome]);
    }
  });
});

const VARIABLES = `const a = 1, k = 'x', none = undefined, list = [4, 5], map = new Map([['x', 6]]);
const o = { x: 2, y: null, inner: { x: 3, list }, twice(n) { return 2 * n; } };`;

const { expression } = fc.letrec<{ expression: string; read: string; object: string }>((tie) => ({
  object: fc.constantFrom('o', 'o.inner', 'o?.inner', 'o.y', 'none', 'o["inner"]', '(a ? o : none)', 'list'),
  read: fc.oneof(
    fc.constantFrom('a', 'k', 'none', '7', 'list.length', 'map.get(k)', 'map.has("z")'),
    fc
      .tuple(tie('object'), fc.constantFrom('?.x', '?.[k]', '?.inner?.x', '?.list?.[a]', '?.twice?.(a)'))
      .map((it) => it.join('')),
    fc.constantFrom('o.x', 'o[k]', 'o.inner.list[a]', 'o.twice(a)', 'list.indexOf(5)', 'list.some((it) => it > a)'),
  ),
  expression: fc.oneof(
    { maxDepth: 2 },
    tie('read'),
    fc
      .tuple(tie('expression'), fc.constantFrom('+', '<', '===', '&&', '??'), tie('expression'))
      .map((it) => `(${it.join(' ')})`),
    fc.tuple(tie('expression'), tie('expression')).map((it) => `Math.max(${it.join(', ')})`),
    tie('expression').map((it) => `o.twice(${it})`),
  ),
}));

test('every value that a line is said to have is the one that JavaScript gives it', async () => {
  const expressions = fc.sample(expression, { seed: 1, numRuns: 100 });
  const { slice } = await sliceOfMain(`${VARIABLES}\n${expressions.map((it, i) => `const v${i} = ${it};`).join('\n')}`);
  const lines = slice.filter(({ line }) => line > 3);
  expect(lines).toHaveLength(expressions.length);
  let checked = 0;
  for (const { line, text } of lines) {
    const source = `${VARIABLES} const v${line - 4} = ${expressions[line - 4]};`;
    const valueOfName = (name: string) => new Function(`${source} return ${name};`)();
    const pairs = text.matchAll(/(?:^|\(|, )([\w?.[\]"]+(?:\([^()…]*\))?) = ("\w*"|[\w.]+)(?=[,) ]|$)/g);
    for (const [, name = '', value] of pairs) {
      const actual = valueOfName(name);
      expect([text, name, typeof actual === 'string' ? `"${actual}"` : String(actual)]).toEqual([text, name, value]);
      checked++;
    }
  }
  expect(checked).toBeGreaterThan(2 * expressions.length);
});

test('it goes straight to where a NaN arose, through calls, fields and copies', async () => {
  const { slice } = await sliceOfMain(
    `const sums = {};
    sums.a = sums.a + 1;
    const copy = { ...sums, b: 2 };
    const twice = double(copy.a);
    return [1, 2][twice].toFixed();`,
    'function double(n) {\nreturn 2 * n;\n}',
  );
  expect(slice.slice(0, 2)).toMatchObject([
    { line: 6, role: 'failure' },
    { line: 3, role: 'origin', text: 'sums.a = NaN (sums.a was undefined)' },
  ]);
});

test('an exception names what it was reading, and the calls that it interrupted', async () => {
  const { slice, textAt } = await sliceOfMain(
    "const terms = new Map();\nreturn termOf(terms.get('a'));",
    'function termOf(entry) {\nreturn entry.term;\n}',
  );
  expect(slice.find(({ role }) => role === 'failure')).toMatchObject({ line: 6 });
  expect(textAt(6)).toBe('fails in entry.term (entry = undefined)');
  expect(textAt(3)).toBe('calls termOf(undefined) (terms.get("a") = undefined)');
});

test('a value depends on the branches that skipped a write to it, and not on those that skipped something else', async () => {
  const { slice, textAt } = await sliceOfMain(`const found = [], other = [], last = 1;
    for (let i = 1; i < last; i++) found.push(i);
    if (last > 5) other.push(0);
    return found;`);
  expect(textAt(3)).toBe('the loop ends at once (i = 1, last = 1), and skips code that may change found');
  expect(textAt(4)).toBe('false (last = 1)');
  expect(slice[0]?.line).not.toBe(4);
});

test('a write through a second name shows the line that made it', async () => {
  const { textAt } = await sliceOfMain(`const state = { balances: { a: 1 } };
    const copy = state.balances;
    copy.a -= 1;
    return state.balances.a;`);
  expect([textAt(3), textAt(4)]).toEqual(['copy is the same object as state.balances', 'copy.a = 0']);
});

test.each([
  ['let n = 1;\nn++;\nreturn n;', 'n = 2'],
  ['const a = [1, 2];\nconst big = a.filter((it) => it > 1);\nreturn big;', 'big = [2]'],
  ['const n = 1;\nif (n > 0) return n;', 'true (n = 1)'],
  ['const a = [7];\nfor (const i in a) return i;', 'loops over the keys of [7]'],
  ['const o = {};\nreturn 1 + o.a?.b.c;', 'returns NaN (o.a?.b.c = undefined)'],
  ['const k = "7";\nreturn Number(k) + 1;', 'returns 8 (k = "7")'],
  ['const u = undefined;\nu?.push(1);', 'does nothing (u = undefined)'],
  ['let i = 0;\ndo { i++; } while (i < 1);', expect.not.stringContaining('at once')],
  ['const n = 3;\nif (n > 1) { if (n > 5) return 1; }', expect.not.stringContaining('so it')],
  ['const x = {};\nreturn [...x.b];', 'fails (x.b = undefined)'],
  ['let r;\nr = f(3);\nfunction f(n) {\nreturn n.a.b; }', 'calls f(3)'],
])('%j', async (body, text) => expect((await sliceOfMain(body)).textAt(3)).toEqual(text));

test('a branch is said to skip only what it does skip', async () => {
  const { slice } = await sliceOfMain(`const found = [], t = 1;
    for (const k of [1]) { if (k === 1) continue; }
    if (t > 0) { if (t > 99) return; }
    switch (t) { default: if (t > 0) break; }
    for (let i = 0; i < t; i++) found.push(i);
    if (t > 50) found.push(t);
    return found;`);
  expect(slice.filter(({ text }) => text.includes('skips')).map(({ line }) => line)).toEqual([7]);
});

test('a skipped write to something else of the same name does not count', async () => {
  const { slice } = await sliceOfMain(
    'return new A().run({ found: [1] });',
    `class A { found = [];
    run(options) { const list = [], t = 1;
      if (t > 5) this.other();
      if (t > 6) this.found.push(t);
      if (t > 7) list.push(t);
      return [list, options.found]; }
    other() { const list = []; list.push(1); } }`,
  );
  expect(slice.filter(({ text }) => text.includes('skips')).map(({ line }) => line)).toEqual([8]);
});

test('a callback shares the variables of the function around it', async () => {
  const { textAt } = await sliceOfMain(
    'const out = [];\n[1].forEach((x) => {\nif (x > 5) out.push(x);\n});\nreturn out;',
  );
  expect(textAt(4)).toBe('false (x = 1), and skips code that may change out');
});

test('only the first line of a `return` is said to return', async () => {
  const { textAt } = await sliceOfMain(
    'const found = [];\nreturn [fill(found, 1), found];',
    'function fill(found, n) {\nconst list = found;\nif (n > 0) return {\nterm: n,\n};\nfound.push(n);\n}',
  );
  expect(textAt(8)).toBe('term: 1');
});

test('a field keeps its `this` beside a variable of the same name', async () => {
  const { textAt } = await sliceOfMain(
    'return new A().next();',
    'class A { term = 4; next() {\nconst term = this.term + 1;\nreturn term; } }',
  );
  expect(textAt(5)).toBe('term = 5 (this.term = 4)');
});

test('an exception after the budget has run out gets no values from an earlier iteration', async () => {
  const { slice } = await sliceOfMain('for (let i = 0; ; i++) {\nconst o = i < 30_000 ? { a: {} } : {};\no.a.b;\n}');
  expect(slice).toEqual([]);
});

test('the sites of a long function grow no faster than its source', async () => {
  const sizeOf = async (count: number) => {
    const body = Array.from({ length: count }, (_, i) => `if (n.x) return n.a${i}();`).join('\n');
    return JSON.stringify((await builtTrial(`export function main(n) {\n${body}\n}`)).probed?.sites).length;
  };
  expect(await sizeOf(800)).toBeLessThan(2.5 * (await sizeOf(400)));
});

test('describing a value runs none of the program', async () => {
  const { textAt } = await sliceOfMain(`let reads = 0;
    const o = { get x() { return ++reads; }, toString() { return String(++reads); } };
    const same = [o][0];
    return same && reads;`);
  expect(textAt(5)).toMatch(/^returns 0/);
});

test('an endless loop comes first, and is followed only for a while', async () => {
  const { slice, textAt } = await sliceOfMain('let n = 0;\nwhile (n >= 0) {\nn += 1;\n}');
  const [, n, times] = /^the loop goes on \(n = (\d+)\), and its condition is true at least (\d+) times/.exec(
    slice[0]!.text,
  )!;
  expect(Number(times)).toBe(Number(n) + 1);
  expect(Number(/n = (\d+)/.exec(textAt(4) ?? '')?.[1])).toBeLessThan(20_000);
});

test('a loop that ends is not taken for the one that does not', async () => {
  const loops = await sliceOfMain(`let n = 0;
    for (let i = 0; i < 200; i++) { if (i === 150) break; }
    while (n >= 0) {
      for (let i = 0; i < 200; i++) n++;
    }`);
  expect(loops.slice.filter(({ role }) => role === 'failure')).toMatchObject([{ line: 4 }]);
  for (const [body, rest, line] of [
    ['let n = 0;\nwhile (n >= 0) {\nfor (let i = 0; i < 9; i++) { if (i === 2) break; }\nn++;\n}', '', 3],
    ['f(4); f(5);', 'function f(n) {\nwhile (n !== 0) n -= 2;\n}', 5],
  ] as const)
    expect((await sliceOfMain(body, rest)).slice.filter(({ role }) => role === 'failure')).toMatchObject([{ line }]);
  const recursion = await sliceOfMain(
    'return f(1);',
    'function f(n) {\nfor (let i = 0; i < 3; i++) n++;\nreturn f(n);\n}',
  );
  expect(recursion.slice.filter(({ text }) => text.includes('times'))).toEqual([]);
  expect(recursion.textAt(6)).toMatch(/^calls f\(\d+\)/);
});
