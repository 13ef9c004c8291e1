import { originalPositionFor, TraceMap } from '@jridgewell/trace-mapping';
import { expect, test, vi } from 'vitest';
import type { LoadHooks } from '../sandbox/guest/load-boot.ts';
import { loadUnsandboxed } from '../sandbox/guest/load-unsandboxed.ts';
import { type BuildCache, buildProgram } from './build-program.ts';
import * as compiler from './compiler.ts';
import type { BuildResult, BuiltProgram } from './program.ts';

const hooks: LoadHooks = {
  Node: class {} as never, // these programs have no nodes
  todo: (what) => {
    throw new Error(what);
  },
  overrun: (kind) => {
    throw new Error(kind);
  },
  steps: 10_000,
};

const clock = `import { before } from './order.ts';
import type { Message } from './messages.ts';

export class Clock {
  private readonly log: Message[] = [];
  first(a: number, b: number): boolean {
    return before(a, b);
  }
}
`;
const order = `export function before(a: number, b: number): boolean {
  if (a < 0) throw new RangeError('negative');
  return a < b;
}
export * from './more.ts';
`;
const more = 'export const concurrent = () => false;\n';
const files = new Map([
  ['clock.ts', clock],
  ['order.ts', order],
  ['more.ts', more],
]);
const entries = [
  { file: 'clock.ts', export: 'Clock' },
  { file: 'clock.ts', export: 'Missing' },
  { file: 'order.ts', export: 'before' },
  { file: 'order.ts', export: 'concurrent' },
];

function program(result: BuildResult): BuiltProgram {
  if (result.kind === 'built') return result.program;
  throw new Error(JSON.stringify(result.problems));
}

test('several files become one program; an export that is missing is undefined', async () => {
  const built = program(await buildProgram({ files, entries }));
  const { exports } = loadUnsandboxed(built.code)(hooks);
  expect(Object.keys(exports)).toEqual(['clock.ts', 'order.ts']);
  expect(exports['clock.ts']?.Missing).toBeUndefined();
  const { Clock } = exports['clock.ts'] as { Clock: new () => { first(a: number, b: number): boolean } };
  expect(new Clock().first(1, 2)).toBe(true);
  expect((exports['order.ts'] as { concurrent(): boolean }).concurrent()).toBe(false);
});

test('a position names the file it is in', async () => {
  const built = program(await buildProgram({ files, entries }));
  const booted = loadUnsandboxed(built.code)(hooks);
  const { Clock } = booted.exports['clock.ts'] as { Clock: new () => { first(a: number, b: number): boolean } };
  booted.reset(100);
  expect(() => new Clock().first(-1, 2)).toThrow('negative');
  const [file, line] = built.positions[booted.position()] ?? [];
  expect([built.files[file ?? -1], line]).toEqual(['order.ts', 2]);
});

test('two boots share nothing', async () => {
  const built = program(await buildProgram({ files, entries }));
  const start = loadUnsandboxed(built.code);
  expect(start(hooks).exports['clock.ts']?.Clock).not.toBe(start(hooks).exports['clock.ts']?.Clock);
});

test('a missing file is a problem, even when another file imports it; the other files are still checked', async () => {
  const result = await buildProgram({ files: new Map([['clock.ts', `${clock}let x = 1; () => x++;\n`]]), entries });
  expect(
    result.kind === 'rejected' && result.problems.map(({ file, line, text }) => [file, line, text.slice(0, 40)]),
  ).toEqual([
    ['order.ts', 0, 'the file `order.ts` is missing'],
    ['clock.ts', 10, '`let x` outside the class is state that '],
  ]);
});

test('files that do not depend on a rejected file still run', async () => {
  const withBroken = (name: string, text = 'export const = 1;') =>
    buildProgram({ files: new Map([...files, [name, text]]), entries });
  const cases = [
    await withBroken('clock.ts'),
    await withBroken('order.ts'),
    await withBroken('clock.ts', 'let x = 1; () => x++;'),
  ];
  const outcomes = cases.map((built) =>
    built.kind === 'rejected'
      ? [[...built.unusable.keys()], Object.keys(loadUnsandboxed(built.rest.code)(hooks).exports)]
      : [],
  );
  expect(outcomes).toEqual([
    [['clock.ts'], ['order.ts']],
    [['order.ts', 'clock.ts'], []],
    [['clock.ts'], ['order.ts']],
  ]);
});

test('a file that could not be read has the problem that reading found, and no other', async () => {
  const unread = { file: 'order.ts', line: 2, column: 0, text: 'it is not UTF-8', fix: 'Save it again.', source: '' };
  const built = await buildProgram({ files: new Map([['clock.ts', clock]]), problems: [unread], entries });
  expect(built).toMatchObject({ kind: 'rejected', problems: [unread] });
});

test.each([
  ['function half() {}', 'function half'],
  ['const third = 3, half = 2;', 'const half'],
  ['class half {}', 'class half'],
])('importing what a file declares but does not export says where `export` goes: %s', async (source, place) => {
  const own = new Map([
    ['main.ts', "import { half } from './utils.ts'; export const main = () => half;"],
    ['utils.ts', source],
  ]);
  expect(await buildProgram({ files: own, entries: [{ file: 'main.ts', export: 'main' }] })).toMatchObject({
    problems: [{ fix: `Write \`export\` before \`${place}\` in utils.ts.` }],
  });
});

test('importing an unknown name lists what the file exports', async () => {
  const result = await buildProgram({
    files: new Map([...files, ['clock.ts', clock.replaceAll('before', 'earlier')]]),
    entries,
  });
  expect(result).toMatchObject({
    kind: 'rejected',
    problems: [
      {
        file: 'clock.ts',
        line: 1,
        column: 10,
        text: '`./order.ts` has no value named `earlier`',
        fix: expect.stringContaining('before, concurrent'),
      },
    ],
  });
});

test('a file that the lab gives can import what is handed in, but not the other way round', async () => {
  const cheating = new Map([...files, ['own.ts', "export { before } from './order.ts';"]]);
  const given = (name: string) => buildProgram({ files: cheating, entries, given: [name] });
  expect(await given('own.ts')).toMatchObject({ kind: 'built' });
  const text = expect.stringContaining('`./order.ts` cannot be imported');
  expect(await given('order.ts')).toMatchObject({ kind: 'rejected', problems: [{ text }, { file: 'own.ts', text }] });
});

test('the text of a program depends on its sources alone', async () => {
  const cache: BuildCache = new Map();
  const cold = await buildProgram({ files, entries });
  const warm = [await buildProgram({ files, entries, cache }), await buildProgram({ files, entries, cache })];
  const edited = new Map([...files, ['order.ts', order.replace('a < 0', 'a < 1')]]);
  const after = await buildProgram({ files: edited, entries, cache });
  expect(warm).toEqual([cold, cold]);
  expect(after).toEqual(await buildProgram({ files: edited, entries }));
  expect(after).not.toEqual(cold);
});

test('a file on which the compiler gave up is tried again', async () => {
  const cache: BuildCache = new Map();
  const gaveUp = vi.spyOn(compiler, 'inTurn').mockRejectedValueOnce(new compiler.CompilerGaveUp());
  const kinds = [await buildProgram({ files, entries, cache }), await buildProgram({ files, entries, cache })];
  gaveUp.mockRestore();
  expect(kinds.map(({ kind }) => kind)).toEqual(['rejected', 'built']);
});

test('for a debugger: a source map to the files as the student has them', async () => {
  const built = program(await buildProgram({ files, entries, sourceRoot: 'file:///home/a%20b/' }));
  const url = /base64,(\S+)$/.exec(built.code)?.[1] ?? '';
  const map = new TraceMap(Buffer.from(url, 'base64').toString('utf8'));
  const line = built.code.split('\n').findIndex((text) => text.includes('RangeError("negative")'));
  const column = built.code.split('\n')[line]?.indexOf('RangeError("negative")') ?? -1;
  expect(originalPositionFor(map, { line: line + 1, column })).toMatchObject({
    source: 'file:///home/a%20b/order.ts',
    line: 2,
  });
  expect(map.sourcesContent?.[map.sources.indexOf('file:///home/a%20b/clock.ts')]).toBe(clock);
  expect(built.code).toContain('\n//# sourceURL=file:///home/a%20b/program.js\n');
});

test('a statement may be the whole body of an if, an else or a loop', async () => {
  const source = `const twice = (a: number) => 2 * a;
function stop(): never { throw new Error('stop'); }
export class Forms {
  returned(a: number) { if (a > 0) return twice(a); else if (a < 0) return -a; else return twice(a - 1); }
  nothing(a: number) { if (a > 0) return; else twice(a); return a; }
  thrown(a: number) { if (a > 0) throw twice(a); else if (a < 0) stop(); else for (;;) return twice(3); }
  looped(a: number) {
    let sum = 0;
    if (a > 0) for (let i = 0; i < a; i++) sum += twice(i); else while (sum < 5) sum += twice(1);
    if (a > 0) do sum++; while (sum < 10); else for (const i of [1, 2]) if (i > 1) sum += i; else continue;
    outer: for (const i of [1, 2, 3]) for (const j of [1, 2]) if (i === j) continue outer; else if (i > 2) break outer; else sum += 100;
    return sum;
  }
  *given(a: number) { if (a > 0) yield twice(a); else yield* [a, twice(a)]; if (a > 0) return twice(a); else return 1; }
  lambda(a: number) { const f = (b: number) => { if (b) return () => twice(b); else return () => 0; }; return f(a)(); }
  switched(a: number) { switch (a) { case 1: if (a) return twice(a); else break; case 2: return twice(20); default: return 3; } return 4; }
}
`;
  const entries = [{ file: 'forms.ts', export: 'Forms' }];
  const built = program(await buildProgram({ files: new Map([['forms.ts', source]]), entries }));
  const { Forms } = loadUnsandboxed(built.code)(hooks).exports['forms.ts'] as {
    Forms: new () => { readonly [method: string]: (a: number) => unknown };
  };
  const forms = new Forms();
  const answer = (method: string, a: number) => {
    try {
      return forms[method]?.(a);
    } catch (thrown) {
      return thrown instanceof Error ? thrown.message : [thrown];
    }
  };
  const all = (method: string) => [2, 0, -3].map((a) => answer(method, a));
  expect(all('returned')).toEqual([4, -2, 3]);
  expect(all('nothing')).toEqual([undefined, 0, -3]);
  expect(all('thrown')).toEqual([[4], 6, 'stop']);
  expect(all('looped')).toEqual([110, 108, 108]);
  expect([2, 0].map((a) => [...(answer('given', a) as Iterable<number>)])).toEqual([[4], [0, 0]]);
  expect(all('lambda')).toEqual([4, 0, -6]);
  expect([1, 2, 3].map((a) => answer('switched', a))).toEqual([2, 40, 3]);
});

test('code that is too deep only once it is instrumented is a problem, and not an exception', async () => {
  const files = new Map([['main.ts', `export const main = ${'() => '.repeat(700)}1;`]]);
  const result = buildProgram({ files, entries: [{ file: 'main.ts', export: 'main' }] });
  await expect(result).resolves.toMatchObject({ problems: [{ text: 'the compiler gave up on this file' }] });
});
