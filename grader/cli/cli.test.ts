import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { testKey } from '#dev/commands';
import { cannotRun, halfWay, noBonus, nodeErrors, skeleton, unusable } from '#dev/sample-endings';
import { sampleReport } from '#dev/sample-reports';
import type { GradeOutcome } from '../grading/judge/api.ts';
import { exitCodeOf } from './commands/grade.ts';
import type { Context } from './context.ts';
import { FakeTerminal, fakeContext, fakeJudge, graded, sampleCourse } from './fakes.fixture.ts';
import { main } from './main.ts';

let folder = '';
/** The course's root, which contains the logbook. */
let root = '';
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'lockstep-cli-'));
  root = join(folder, 'course');
  mkdirSync(join(root, 'labs'), { recursive: true });
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

async function run(line: string, changes: Parameters<typeof fakeContext>[0] = {}) {
  const context = fakeContext({ cwd: folder, course: async () => ({ ...sampleCourse, root }), ...changes });
  const code = await main(
    line.split(' ').filter((word) => word !== ''),
    context,
  );
  return { code, printed: context.terminal.printed, statuses: context.terminal.statuses };
}

const refusing = fakeJudge(() =>
  graded(sampleReport(cannotRun, { problems: [unusable.clock, unusable.physical], program: 'solution' })),
);

// What the user types and reads (lines of stderr begin with "! "), and the exit code. After a change run
// `npx vitest run grader/cli -u`, then review the changes to the golden file.
const conversations: readonly (readonly [line: string, changes?: Parameters<typeof fakeContext>[0]])[] = [
  [''],
  ['help grade'],
  ['help lectures build'],
  ['list'],
  ['grde 01'],
  ['grade --path ada'],
  ['grade 99'],
  ['grade 01 --seeed 42'],
  ['grade 01 --seed minus'],
  ['grade 01 --seed 1 --seeds 4'],
  ['grade 01 --part Z'],
  ['grade 01 --part 7'],
  ['grade 01 --test grants-strom'],
  ['grade 01 --part A --test grants-storm'],
  ['grade 01 --solution --variant x'],
  ['grade 01 --format yaml'],
  ['grade 01 02'],
  ['grade 01 --official'],
  ['grade 01 --official --key short --student ada'],
  ['grade 01 --student ada'],
  ['grade 01 --variant broken'],
  ['grade 01 --out missing/report.txt --test grant-cost', { judge: fakeJudge(() => graded(sampleReport({}))) }],
  ['grade 01 --part A', { judge: fakeJudge(() => ({ kind: 'course-bug', text: 'The suite threw.' })) }],
  ['grade 01 --part A', { judge: fakeJudge(() => ({ kind: 'interrupted' })) }],
  ['grade 01 --part A', { judge: fakeJudge(() => Promise.reject(new TypeError('x is not a function'))) }],
  ['grade 01 --solution', { judge: refusing }],
  ['grade 01 --solution', { judge: fakeJudge(() => graded(sampleReport({}, { program: 'solution' }))) }],
  ['hint 01'],
  ['hint 01 a'],
  ['hint a'],
  ['hint 01 A --level 2'],
  ['hint 01 A --level 3'],
  ['hint 01 A --all'],
  ['hint 01 A --where'],
  ['hint 01 X'],
  ['hint 01 A2'],
  ['hint 01 one-holder'],
  ['hint 01 grant-order'],
  ['hint 01 one-hodler'],
  ['list'],
  ['replay missing.lockstep'],
];

test('conversations', async () => {
  const transcript: string[] = [];
  for (const [line, changes] of conversations) {
    const { code, printed } = await run(line, changes);
    transcript.push(
      `$ lockstep ${line}`.trimEnd(),
      printed.replaceAll(folder, '<folder>').trimEnd(),
      `exit ${code}`,
      '',
    );
  }
  await expect(transcript.join('\n')).toMatchFileSnapshot('golden/conversations.txt');
});

describe('exit codes', () => {
  const B = { asked: { part: 'B', test: null } };
  test.each([
    ['all points', sampleReport({}), 0],
    ['all points without the bonus', sampleReport({ 'ring-of-clocks': { verdict: 'violated' } }), 0],
    ['points missing', sampleReport(halfWay), 1],
    ['an exception', sampleReport(nodeErrors), 1],
    ['nothing done', sampleReport(skeleton), 1],
    ['a program that cannot run', sampleReport(cannotRun), 1],
    ['a bonus part that cannot run', sampleReport(noBonus), 0],
    ['only not established', sampleReport({ 'late-request': { verdict: 'not-established', because: 'x' } }, B), 4],
    ['stopped by the grader', sampleReport({ 'late-request': { verdict: 'stopped', because: 'x' } }, B), 4],
    [
      'not established and violated',
      sampleReport({ 'late-request': { verdict: 'not-established' }, 'grants-storm': { verdict: 'violated' } }),
      1,
    ],
  ] as const)('%s', (_, report, code) => {
    expect(exitCodeOf(report)).toBe(code);
  });
});

describe('what `grade` passes to the judge', () => {
  const cached = new Map();
  const opensRun = true;
  test.each([
    ['grade', { quick: true, failFast: true, cached, opensRun }],
    ['grade 01 --full', { cached, opensRun }],
    ['grade 01 --part b --seeds 9', { quick: true, failFast: true, cached, opensRun, part: 'B', seeds: 9 }],
    [
      'grade 01 --test grants-storm --seed 5',
      { quick: true, failFast: true, cached, opensRun, test: 'grants-storm', seed: 5 },
    ],
    ['grade 01 --full --show one-holder', { cached, opensRun, show: { id: 'one-holder' } }],
    ['grade 01 --full --format json', { cached, showsMore: true }],
    ['grade 01 --full --format junit', { cached, show: 'none' }],
    [
      'grade 01 --full --format html --out shown/a.html --show one-holder',
      { cached, opensRun, show: { id: 'one-holder' }, showsMore: true },
    ],
    ['grade 01 --path ada', { opensRun }],
    [`grade 01 --official --key ${testKey}`, { official: { key: testKey, student: 'everybody' } }],
    [`grade 01 --official --key ${testKey} --student ada`, { official: { key: testKey, student: 'ada' } }],
  ])('%s', async (line, wanted) => {
    const judge = fakeJudge(() => graded(sampleReport({})));
    await run(line, { judge });
    const { lab, program, signal, ...asked } = judge.requests[0] ?? { lab: '' };
    expect({ lab, asked }).toEqual({ lab: '01-lamport-clock', asked: wanted });
    expect(judge.closed).toBe(true);
  });

  test('a seed that failed in a full run, until it passes in a quick run', async () => {
    const seeds = { ...sampleReport({}).seeds, kind: 'local' } as const;
    const rare = sampleReport({ 'grants-storm': halfWay['grants-storm']! }, { seeds });
    await run('grade 01 --full', { judge: fakeJudge(() => graded(rare)), cwd: root });
    const judge = fakeJudge(() => graded(sampleReport({})));
    for (const line of ['grade 01 --solution', 'grade 01', 'grade 01']) await run(line, { judge });
    const asked = judge.requests.map(({ failedBefore }) => failedBefore);
    expect(asked).toEqual([undefined, [{ test: 'grants-storm', seed: 17 }], undefined]);
  });

  test('the key may come from the environment', async () => {
    const judge = fakeJudge(() => graded(sampleReport({})));
    await run('grade 01 --official --student ada', { judge, env: { LOCKSTEP_KEY: testKey } });
    expect(judge.requests[0]?.official).toEqual({ key: testKey, student: 'ada' });
  });
});

describe('files', () => {
  const failing = { judge: fakeJudge(() => graded(sampleReport(halfWay, { program: 'solution' }))) };

  test('counterexamples are saved byte for byte, and no other file is written', async () => {
    const { printed } = await run('grade 01 --solution', failing);
    expect(printed).toContain('npx lockstep replay .lockstep/01-grants-storm-17.lockstep');
    expect(readdirSync(join(folder, '.lockstep'))).toEqual(['01-grants-storm-17.lockstep']);
    expect(readFileSync(join(folder, '.lockstep/01-grants-storm-17.lockstep'), 'latin1')).toBe('LSTP\x01');
  });

  test('--format json --out: the file has the JSON, the terminal the text', async () => {
    const { code, printed } = await run('grade 01 --solution --format json --out r.json', failing);
    expect(code).toBe(1);
    expect(printed).toContain('Part B  Mutual exclusion');
    expect(printed).toContain('! The report is in r.json.');
    expect(JSON.parse(readFileSync(join(folder, 'r.json'), 'utf8')).points).toBe(25);
  });

  test('--out /dev/stdout: what was printed before stays', async () => {
    const { code, printed } = await run('grade 01 --solution --format json --out /dev/stdout', failing);
    expect(code).toBe(1);
    expect(printed).toContain('Part B  Mutual exclusion');
    expect(JSON.parse(printed.slice(printed.indexOf('\n{\n'))).points).toBe(25);
  });

  test('--format json alone: stdout is only JSON', async () => {
    const { printed } = await run('grade 01 --solution --format json', failing);
    expect(JSON.parse(printed).program).toBe('solution');
  });

  // root may write anywhere
  test.skipIf(process.getuid?.() === 0 || process.platform === 'win32')(
    'a read-only folder: a warning, and the result is still shown',
    async () => {
      const cwd = join(folder, 'read-only');
      mkdirSync(cwd);
      chmodSync(cwd, 0o500);
      const { code, printed } = await run('grade 01 --solution', { ...failing, cwd });
      expect({
        code,
        warning: /could not be saved/.test(printed),
        shown: /25 of 65 points/.test(printed),
        replay: /lockstep replay/.test(printed),
      }).toEqual({
        code: 1,
        warning: true,
        shown: true,
        replay: false,
      });
    },
  );

  test('a file in place of the folder .lockstep: the same', async () => {
    const cwd = join(folder, 'blocked');
    mkdirSync(cwd);
    writeFileSync(join(cwd, '.lockstep'), 'in the way');
    const { code, printed } = await run('grade 01 --solution', { ...failing, cwd });
    expect(code).toBe(1);
    expect(printed).toContain('The counterexamples could not be saved for `replay`');
    expect(printed).toContain('25 of 65 points');
    expect(printed).not.toContain('lockstep replay');
  });

  test('transcripts that cannot be read', async () => {
    writeFileSync(join(folder, 'foreign.lockstep'), 'hello');
    writeFileSync(join(folder, 'cut.lockstep'), Buffer.from([0x8c, 0x4c, 0x4f]));
    expect(await run('replay foreign.lockstep')).toMatchObject({
      code: 2,
      printed: expect.stringContaining('not a Lockstep transcript'),
    });
    expect(await run('replay cut.lockstep')).toMatchObject({
      code: 2,
      printed: expect.stringContaining('is truncated'),
    });
  });
});

describe('Ctrl-C', () => {
  test('the judge is interrupted, the exit code is 130, nothing is written', async () => {
    const cwd = join(folder, 'interrupted');
    mkdirSync(cwd);
    const abort = new AbortController();
    const judge = fakeJudge(
      ({ signal }) =>
        new Promise<GradeOutcome>((done) => {
          signal?.addEventListener('abort', () => done({ kind: 'interrupted' }));
          abort.abort();
        }),
    );
    const { code, printed } = await run('grade 01 --out r.txt', { judge, signal: abort.signal, cwd });
    expect({ code, closed: judge.closed, printed }).toEqual({
      code: 130,
      closed: true,
      printed: '! Interrupted: nothing was graded or written.\n',
    });
    expect(readdirSync(cwd)).toEqual([]);
  });

  test('a guest process that Ctrl-C killed gives no verdict', async () => {
    const abort = new AbortController();
    const judge = fakeJudge(() => {
      abort.abort();
      return graded(sampleReport(nodeErrors));
    });
    expect((await run('grade 01', { judge, signal: abort.signal })).code).toBe(130);
  });
});

describe('progress', () => {
  const working = fakeJudge(({ onProgress }) => {
    onProgress?.({ testsDone: 0, tests: 8, test: 'clock-storm', work: { done: 96, unit: 'run' } });
    onProgress?.({ testsDone: 1, tests: 8, test: 'clock-storm', ended: { verdict: 'passed', why: null } });
    onProgress?.({ testsDone: 1, tests: 8, test: 'three-ask', work: { done: 16_384, unit: 'state' } });
    return graded(sampleReport({}));
  });

  test('is drawn on a terminal, and removed at the end', async () => {
    let time = 0;
    const terminal = new FakeTerminal(true);
    await run('grade 01', { judge: working, terminal, now: () => (time += 500) } as Partial<Context>);
    expect(terminal.statuses).toEqual([
      expect.stringMatching(/0 of 8 tests, 96 runs of clock-storm$/),
      expect.stringMatching(/1 of 8 tests$/),
      expect.stringMatching(/1 of 8 tests, 16,384 states of three-ask$/),
      null,
      null,
    ]);
  });

  test('is not drawn in a pipe', async () => {
    await run('grade 01', { judge: working });
    expect(working.requests.at(-1)?.onProgress).toBeUndefined();
  });
});

test('a full temporary folder is not a bug', async () => {
  const judge = fakeJudge(() => Promise.reject(Object.assign(new Error('write'), { code: 'ENOSPC' })));
  const { code, printed } = await run('grade 01', { judge });
  expect(code).toBe(2);
  expect(printed).toContain(`The temporary folder ${tmpdir()} cannot be used: the disk is full.`);
  expect(printed).toContain('TMPDIR');
});

test('no stack trace, unless LOCKSTEP_DEBUG is set', async () => {
  const judge = fakeJudge(() => Promise.reject(new TypeError('x is not a function\n    at inside.ts:1')));
  expect((await run('grade 01', { judge })).printed).not.toMatch(/\bat /);
  expect((await run('grade 01', { judge, env: { LOCKSTEP_DEBUG: '1' } })).printed).toMatch(/\bat /);
  expect(existsSync(join(folder, 'undefined'))).toBe(false);
});
