import fc from 'fast-check';
import { expect, test } from 'vitest';
import { SharedNode } from '../../engine/simulator/current-node.ts';
import { loadUnsandboxed } from '../sandbox/guest/load-unsandboxed.ts';
import { buildProgram } from './build-program.ts';

const SOURCE = `export function main(n: number) {
  if (n < 0)
    return 'negative';
  else if (n === 0)
    return;
  console.log(n > 1 ? 'many' : 'one');
  const found = [new Child().pick(n), ...count(n)];
  outer: for (let i = 0; i < n; i++) for (const j of [1, 2]) if (i === j) continue outer; else found.push(i ** j);
  switch (n % 3) { case 0: const a = [...found]; found.push(a.length); case 1: break; default: found.pop(); }
  try { if (n % 2) throw new Error('odd'); } catch ({ message }) { found.push(message); } finally { found.push(0); }
  do n--; while (n > 3 && later(n));
  function later(m = n || 1) { return m % 5; }
  const make = n > 2 ? () => ({ ...found }) : () => () => n;
  return [found.map((it) => it ?? null), JSON.stringify(make())];
}
function* count(n: number) { while (n-- > 0) n % 2 ? yield n : yield* [n, n]; }
class Parent { pick = (n: number) => (n > 4 && n ** 2) || -n; }
class Child extends Parent { constructor() { super(); this.check(); } check() { return; } }`;

async function load(options: { measuresCoverage?: boolean; given?: string[]; source?: string }, isProbed = true) {
  const entries = [{ file: 'main.ts', export: 'main' }];
  const built = await buildProgram({ files: new Map([['main.ts', options.source ?? SOURCE]]), entries, ...options });
  if (built.kind !== 'built') return expect.unreachable(JSON.stringify(built.problems));
  const { code, probes, prints } = (isProbed && built.program.probed) || { ...built.program, probes: [], prints: [] };
  const start = loadUnsandboxed(code);
  const call = (n: number) => {
    const lines: (number | undefined)[] = [];
    const reach = (probe: number) =>
      void lines.push(probes[probe]?.line ?? -(prints[probe - probes.length]?.line ?? 0));
    const booted = start({
      Node: SharedNode,
      todo: expect.unreachable,
      overrun: expect.unreachable,
      steps: 1e6,
      reach,
    });
    const main = booted.exports['main.ts']?.main as (n: number) => unknown;
    return { outcome: [main(n), booted.stepsLeft?.()], lines };
  };
  return { code, probes, call };
}

const plain = await load({});
const probed = await load({ measuresCoverage: true });
const stripped = await load({ measuresCoverage: true }, false);

test('probes change neither a result nor the number of steps', () => {
  const holds = (n: number) => {
    expect(probed.call(n).outcome).toEqual(plain.call(n).outcome);
    expect(stripped.call(n)).toEqual(plain.call(n));
  };
  fc.assert(fc.property(fc.integer({ min: -1, max: 20 }), holds));
});

test('they report the lines that run, and those that print apart from the others', () => {
  expect(probed.call(-1).lines).toEqual([2, 3]);
  expect(probed.call(0).lines).toEqual([2, 4, 5]);
  expect(probed.call(1).lines.slice(0, 5)).toEqual([2, 4, -6, -6, 7]);
});

test('each belongs to the outermost function around it', () => {
  const functions = new Set(probed.probes.map(({ function: { name, from, to } }) => `${name} ${from}-${to}`));
  expect([...functions]).toEqual([
    'main 1-15',
    'count 16-16',
    'Parent.pick 17-17',
    'Child.constructor 18-18',
    'Child.check 18-18',
  ]);
});

test('an ordinary build has none, and neither has a given file', async () => {
  expect(probed.code).toContain('$lockstep_reach');
  expect(plain.code).not.toContain('$lockstep_reach');
  expect((await load({ measuresCoverage: true, given: ['main.ts'] })).code).not.toContain('$lockstep_reach');
});

test('a string that looks like a probe keeps its value', async () => {
  const source = "export const main = () => '$lockstep_' + 'reach(1)';";
  expect((await load({ measuresCoverage: true, source }, false)).call(0).outcome[0]).toBe('$lockstep_reach(1)');
});

test.each([190, 1000])('an expression that is nested %i levels deep still builds', async (depth) => {
  const source = `export const main = (n: number) => ${'n === 0 ? 1 : '.repeat(depth)}2;`;
  expect((await load({ measuresCoverage: true, source })).call(1).outcome[0]).toBe(2);
});
