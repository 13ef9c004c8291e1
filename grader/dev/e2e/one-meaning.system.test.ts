/** Each tool against plain Node. labs/differences.md lists the exceptions. */
import fc from 'fast-check';
import { afterAll, describe, expect, test } from 'vitest';
import { openJudge } from '../../grading/judge/workers/open-judge.ts';
import { readTrials } from '../../grading/sandbox/guest/load-trial.fixture.ts';
import { comparing, toolsOf } from './one-meaning.fixture.ts';
import { anyBody, filesOf, regressions } from './one-meaning-programs.fixture.ts';

const judge = openJudge({ workers: 1 });
afterAll(() => judge.close());
const tools = toolsOf(judge);

const bodies = [...regressions, ...fc.sample(anyBody, 50)];
const program = comparing(filesOf(bodies));
const onlyMain = (text: string) => new Map([['main.ts', text]]);

// Node 20 cannot run these by itself, so their outcomes are recorded.
const trials = readTrials('modern');
const modern = comparing(
  new Map([
    ...trials.map(({ text }, i) => [`trial${i}.ts`, text] as const),
    ...onlyMain(`${trials.map((_, i) => `import { main as main${i} } from './trial${i}.ts';`).join('')}
      export const outcomes = () => [${trials.map((_, i) => `JSON.stringify(main${i}())`)}];`),
  ]),
  trials.map(({ outcome }) => JSON.stringify('value' in outcome && outcome.value)),
);

describe.each(Object.entries(tools))('%s', (_, run) => {
  test('agrees with Node', async () => {
    expect(await run(program)).toContain(`all ${bodies.length} agree`);
  });

  test('agrees with a recent Node', async () => {
    expect(await run(modern)).toContain(`all ${trials.length} agree`);
  });

  test('has the deliberate differences', async () => {
    const main = "export const outcomes = () => [new Error().stack, ['é', 'z'].sort((a, b) => a.localeCompare(b))[0]];";
    expect(await run(comparing(onlyMain(main), ['', 'z']))).toContain('all 2 agree');
  });

  test.each([
    'function f() { class A { reset() { A = null; } } return A; }',
    'function f(n) { switch (n) { case 0: function g() {} case 1: g(); } }',
    'const f = () => { console.log(1); return Date.now(); };',
    'const f = () => console.log(new Date().getHours());',
  ])('refuses %s at its line', async (line) => {
    expect(await run(comparing(onlyMain(`export const outcomes = () => [];\n\n${line}`), []))).toContain('main.ts:3');
  });
});

test('the comparison notices a difference', async () => {
  expect(await tools.grade(comparing(filesOf(['see(1);']), ['2']))).toContain('body 0 gives 1');
});

test('a program that is evaluated for each boot agrees with Node', async () => {
  const outside = `import first from './first.ts';
    import second from './second.ts';
    const early = outcomeOf(() => late);
    const late = 1;`;
  const files = filesOf([...regressions, 'see([early, first, second]);'], outside)
    .set('first.ts', 'export default function () {}')
    .set('second.ts', 'export default class {}');
  expect(await tools.grade(comparing(files))).toContain(`all ${regressions.length + 1} agree`);
});

test.each(['[1].slice().missing()', '({}).sort()', '({}).bind()', '[...(1 ** 2)]'])(
  'the error of %s shows no name of ours',
  async (code) => {
    const said = await tools['#testing'](comparing(onlyMain(`export const outcomes = () => ${code};`), []));
    expect(said).toContain('TypeError: ');
    expect(said).not.toContain('$lockstep');
  },
);

test.each([
  ['const log = 1; export const outcomes = (log = []) => log.missing();', 'log'],
  ['class Log { static f() { Log.missing(); } } export const outcomes = () => Log.f();', 'Log'],
])('the error of %s shows the name as it was written', async (main, name) => {
  expect(await tools.grade(comparing(onlyMain(main), []))).toContain(`TypeError: ${name}.missing is not`);
});

test('an instance can be given a `constructor`', async () => {
  const files = filesOf(['see(Object.assign(new Tracker(), { constructor: 1 }).constructor);']);
  expect(await tools.grade(comparing(files))).toContain('all 1 agree');
});
