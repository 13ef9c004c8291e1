/** A lab with one function and three tests, and a fake judge for it. */
import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { transform } from 'esbuild';
import { courseOf, type Files, tiny } from '#dev/tiny-course';
import type { CachedResult, GradeOutcome, GradeRequest, Judge } from '../../../grading/judge/api.ts';
import type { Verdict } from '../../../grading/judge/report.ts';
import { courseRoot } from '../../../grading/loader/root.ts';

export const LAB = '03-tiny';

/** The only line of the solution's `one.ts`. */
export const LINE = 'export const f = (a: number): boolean => a > 1 && a < 9;';

/** An entry of a `.diff` file that changes `find` in that line. */
export const entry = (head: string, find: string, put: string, description = ''): string =>
  `=== ${head}\n${description}\n@@ one.ts\n-${LINE}\n+${LINE.replace(find, put)}\n\n`;

/** Two variants that the tests catch. */
export const variantEntries =
  entry('no-lower-bound breaks safe in safe-law ()', 'a > 1 &&', '') +
  entry('nine-too breaks live in live-law ()', '< 9', '<= 9');

/** `f` says whether a number lies in 2 … 8. No test asks about 1. */
const strengthLab = (changes: Files = {}): Files =>
  tiny({
    'solutions/03-tiny/one.ts': `${LINE}\n`,
    // The third test asks for it, and so for one.ts as well.
    'solutions/03-tiny/two.ts': "import './one.ts';\nexport const two: 'two' = 'two';\n",
    'solutions/03-tiny/evidence/alternatives/other/two.ts': "export const two: 'two' = 'two' as const;\n",
    'solutions/03-tiny/evidence/variants.diff': variantEntries,
    'solutions/03-tiny/evidence/equivalents.diff': entry('one-too', 'a > 1 &&', '(a >= 1) &&', 'Nobody asks about 1.'),
    'grader/contract/index.ts': 'export {};\n',
    'solutions/README.md': '# Tiny\n<!-- strength: npx lockstep strength -->\n<!-- end of strength -->\n',
    'package.json': '{ "type": "module" }',
    'tsconfig.json': JSON.stringify({
      compilerOptions: { strict: true, target: 'es2022', module: 'nodenext', noEmit: true },
    }),
    ...changes,
  });

export function strengthCourse(changes: Files = {}): string {
  const root = courseOf(strengthLab(changes));
  symlinkSync(join(courseRoot, 'node_modules'), join(root, 'node_modules'), 'junction');
  return root;
}

/** Test → the numbers it asks about, and how many seeds it needs to see them. */
const asks: { readonly [test: string]: { readonly numbers: readonly number[]; readonly fromSeeds: number } } = {
  'safe-law': { numbers: [0, 5], fromSeeds: 1 },
  'live-law': { numbers: [9], fromSeeds: 1 },
  'quick-law': { numbers: [9, 20], fromSeeds: 100 },
};

const ruleOf: { readonly [test: string]: string } = { 'safe-law': 'safe', 'live-law': 'live', 'quick-law': 'quick' };

/** `before` is called before each program is graded, unless the request's cache says that it has been. */
export const numbersJudge = (before: (request: GradeRequest) => void = () => {}): Judge => ({
  withWorker: async () => undefined,
  tests: async () => [],
  close: async () => {},
  async grade(request) {
    const key = JSON.stringify([request.program.label, request.seeds, request.tests, request.testKeys]);
    if (request.cached?.get(key) === undefined) before(request);
    if (request.signal?.aborted) return { kind: 'interrupted' };
    request.cached?.set(key, {} as CachedResult); // nothing reads the value
    const { code } = await transform(request.program.files.get('one.ts') ?? '', { loader: 'ts', format: 'esm' });
    const module = await import(/* @vite-ignore */ `data:text/javascript,${encodeURIComponent(code)}`);
    const { f } = module as { f: (a: number) => unknown }; // `strengthLab` writes it
    const verdictOf = (test: string): Verdict => {
      const { numbers = [], fromSeeds = 0 } = asks[test] ?? {};
      const sees = (request.seeds ?? 500) >= fromSeeds;
      return sees && numbers.some((a) => f(a) !== (a > 1 && a < 9)) ? 'violated' : 'passed';
    };
    const { tests = Object.keys(asks) } = request;
    return gradedAs(Object.fromEntries(tests.map((test) => [test, verdictOf(test)])));
  },
});

/** The fields of a report that strength reads. */
const gradedAs = (verdicts: { readonly [test: string]: Verdict }): GradeOutcome =>
  ({
    kind: 'graded',
    report: {
      problems: [],
      parts: [
        {
          properties: Object.entries(verdicts).map(([id, verdict]) => ({
            id: ruleOf[id] ?? id,
            verdict,
            why: null,
            points: verdict === 'passed' ? 5 : 0,
            of: 5,
          })),
          charges: [],
          cap: null,
        },
      ],
      tests: Object.entries(verdicts).map(([id, verdict]) => ({
        id,
        verdict,
        because: null,
        runs: { tried: 10, failed: verdict === 'passed' ? 0 : 1 },
      })),
    },
    engineNotes: [],
  }) as unknown as GradeOutcome;
