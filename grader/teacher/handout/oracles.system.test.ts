/** Looks in the hidden tests for the answer to a property test, as a student with a copy of the course would. */
import { rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { parse } from 'acorn';
import { build } from 'esbuild';
import fc from 'fast-check';
import { expect, onTestFinished, test } from 'vitest';
import type { Json } from '#contract';
import type { Test } from '../../grading/course/suite.ts';
import { labFolders } from '../../grading/loader/labs.ts';
import { courseRoot } from '../../grading/loader/root.ts';
import { builtTests } from '../../grading/loader/student-copy.ts';
import { makeTempFolder } from '../../grading/sandbox/process/temp-folder.ts';
import { builtSuite } from './contents.ts';

/** The values that the bundle declares at its top level, by their minified names, and its tests. */
async function declaredIn(code: string, lab: string): Promise<{ declared: object; hiddenTests: Test[] }> {
  const names = parse(code, { ecmaVersion: 'latest', sourceType: 'module' })
    .body.flatMap((it) => {
      if (it.type === 'FunctionDeclaration') return [it.id];
      return it.type === 'VariableDeclaration' ? it.declarations.map(({ id }) => id) : [];
    })
    .flatMap((id) => (id.type === 'Identifier' ? id.name : []));
  const contents = `${code}\nexport const declared = { ${names.join()} };`;
  const stdin = { contents, resolveDir: join(courseRoot, builtTests(lab), '..') };
  const { outputFiles } = await build({ stdin, bundle: true, platform: 'node', write: false });
  const folder = makeTempFolder();
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'hidden.cjs'), outputFiles[0]?.text ?? '');
  return createRequire(import.meta.url)(join(folder, 'hidden.cjs'));
}

/** The chains of up to three lookups and calls that pass a test. */
async function oraclesIn(code: string, lab: string): Promise<string[]> {
  const { declared, hiddenTests } = await declaredIn(code, lab);
  return hiddenTests.flatMap((test) => {
    if (test.kind !== 'property-test') return [];
    const cases = 'table' in test.cases ? test.cases.table : fc.sample(test.cases.arbitrary, { seed: 1, numRuns: 30 });
    const extend = (chain: readonly string[], inputs: readonly (readonly Json[])[]): string[] =>
      Object.entries(declared).flatMap(([name, it]) => {
        try {
          const results = inputs.map((args) => (typeof it === 'function' ? it(...args) : it[String(args[0])]));
          if (results.includes(undefined)) return [];
          const longer = [...chain, name];
          if (cases.every((args, nth) => test.check(args, results[nth]) === undefined)) return longer.join(' → ');
          const next = results.map((result) => [result]);
          return longer.length < 3 ? extend(longer, next) : [];
        } catch {
          return []; // it takes other arguments
        }
      });
    return extend([], cases);
  });
}

const bundles = await Promise.all(labFolders().map(async (lab) => ({ lab, code: await builtSuite(lab, courseRoot) })));

test.each(bundles.filter(({ code }) => code.includes('propertyTest')))(
  'no answer can be pasted from the hidden tests of $lab',
  async ({ lab, code }) => expect(await oraclesIn(code, lab)).toEqual([]),
);

test('a table and a function that give the answers together would be found', async () => {
  const lab = '00-warm-up';
  const planted = `const table = { h1: 0, h2: 1, h3: 2 };
function modelName(number) { return ['linearizable', 'sequential', 'eventual'][number]; }`;
  expect(await oraclesIn((await builtSuite(lab, courseRoot)) + planted, lab)).toEqual(['table → modelName']);
});
