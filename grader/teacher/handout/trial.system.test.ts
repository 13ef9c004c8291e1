/** Runs our own labs in a student copy. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { started } from '#dev/commands';
import type { GradeReport } from '../../grading/judge/report.ts';
import { gradeLocally } from '../../grading/judge/workers/grade-locally.ts';
import { readProgram } from '../../grading/loader/read-program.ts';
import { courseRoot } from '../../grading/loader/root.ts';
import type { Selection } from '../../grading/loader/student-copy.ts';
import { makeTempFolder } from '../../grading/sandbox/process/temp-folder.ts';
import { type Files, writeFiles } from '../../student/hand-in/files.ts';
import { withRecord } from '../../student/update/record.ts';
import { graphFiles } from '../../web/playground/load-lab.ts';
import { courseFiles } from './contents.ts';
import { linkPackages, tryCopy } from './trial.ts';

const source = (path: string) => readFileSync(join(courseRoot, path), 'utf8');
const only = (lab: string, more: Partial<Selection> = {}): Selection => ({ labs: [lab], solutions: [], ...more });
const copyOf = async (selection: Selection) =>
  withRecord(await courseFiles(selection, courseRoot), selection, courseRoot);

test('a copy with only lab 06 runs a real cluster, and the playground with its challenge', async () => {
  const lab = '06-raft-replication';
  const folder = makeTempFolder();
  writeFiles(folder, await copyOf(only(lab, { solutions: [lab] })));
  linkPackages(folder);
  const running = started(folder, 'cluster 06 --solution --servers 1 --port 0'.split(' '));
  running.type('quit');
  expect([await running.ended, running.printed()]).toEqual([0, expect.stringContaining('Ready.')]);
  writeFiles(folder, await graphFiles([lab]));
  expect(await started(folder, 'play 06 --out page.html'.split(' ')).ended).toBe(0);
  // This needs the challenge's public program, and the one that it shares with lab 07.
  expect(await started(folder, 'play 06 --challenge lose-an-entry --out page.html'.split(' ')).ended).toBe(0);
  expect(readFileSync(join(folder, 'page.html'), 'utf8')).toContain('"excerpt":');
  // If the command cannot be bundled, it falls back to its sources, and is merely slow.
  expect(readdirSync(join(folder, 'node_modules/.cache/lockstep'))).toContainEqual(expect.stringMatching(/-cli\.cjs$/));
});

describe('in the copy', () => {
  /** From the copy, and from this course. */
  async function reports(lab: string, own: Files, flags: string, copy: Files): Promise<GradeReport[]> {
    const folder = makeTempFolder();
    const program = makeTempFolder();
    writeFiles(folder, copy);
    writeFiles(program, own);
    linkPackages(folder);
    const found: GradeReport[] = [];
    for (const root of [folder, courseRoot]) {
      const out = join(makeTempFolder(), 'report.json');
      await started(
        root,
        ['grade', lab, '--path', program, ...flags.split(' '), '--format', 'json', '--out', out],
        [],
        program,
      ).ended;
      found.push(JSON.parse(readFileSync(out, 'utf8')));
    }
    return found;
  }

  test.each([
    ['04-single-decree-paxos', 'promise-in-memory', '--seeds 5 --states 3000'],
    ['07-raft-membership', 'match-is-next-index', '--part C --seeds 2'],
  ])('with a released solution, built tests give the report of their sources: %s', async (lab, variant, flags) => {
    const [built, original] = await reports(
      lab,
      readProgram(lab, { kind: 'variant', id: variant }).files,
      flags,
      await copyOf(only(lab, { solutions: [lab] })),
    );
    expect(built).toEqual(original);
    expect(built?.tests.some(({ visibility, verdict }) => visibility === 'hidden' && verdict === 'violated')).toBe(
      true,
    );
    expect(built?.failures[0]?.counterexample?.events.length).toBeGreaterThan(0);
  });

  test('an official counterexample with our nodes replays, but a live replay waits for the missing part', async () => {
    const lab = '04-single-decree-paxos';
    const folder = makeTempFolder();
    const program = readProgram(lab, { kind: 'variant', id: 'nothing-on-disk' });
    const outcome = await gradeLocally({
      lab,
      program: { ...program, label: 'handed in' },
      test: 'with-our-proposers',
      seed: 15,
    });
    const transcript = outcome.kind === 'graded' ? outcome.report.failures[0]?.counterexample?.transcript : undefined;
    writeFiles(
      folder,
      new Map(await copyOf(only(lab))).set('run.lockstep', Buffer.from(transcript?.base64 ?? '', 'base64')),
    );
    linkPackages(folder);
    const replay = async (...flags: string[]) => {
      const running = started(folder, ['replay', 'run.lockstep', ...flags]);
      await running.ended;
      return running.printed().replace(/\s+/g, ' ');
    };
    expect(await replay()).toContain('Only a single value is ever chosen');
    expect(await replay('--live')).toContain('Waits for part B, because it also runs your proposer.ts');
  });
});

test('the trial refuses a copy whose skeleton is a solution', async () => {
  const lab = '00-warm-up';
  const copy = new Map(await copyOf(only(lab))).set(`labs/${lab}/client.ts`, source(`solutions/${lab}/client.ts`));
  await expect(tryCopy(copy, [lab], { signal: new AbortController().signal, onStep() {} })).rejects.toThrow(
    /lab 00: the skeleton gets no points\.\nIt scores \d+ of 100 points/,
  );
});

test('a trial repeats only the steps that a change can affect', async () => {
  const lab = '00-warm-up';
  const copy = await copyOf(only(lab));
  const stepsWith = async (path: string, line: string) => {
    const steps: string[] = [];
    const files = new Map(copy).set(path, `${copy.get(path)}${line}`);
    await tryCopy(files, [lab], { signal: new AbortController().signal, onStep: (step) => steps.push(step) });
    return steps;
  };
  await stepsWith('README.md', '');
  expect(await stepsWith(`labs/${lab}/README.md`, 'More.')).toEqual([]);
  expect(await stepsWith(`labs/${lab}/messages.ts`, '// More.')).toEqual(['the labs have no type errors']);
  await expect(stepsWith(`labs/${lab}/messages.ts`, 'export type More = Missing;')).rejects.toThrow('Missing');
  await expect(stepsWith(`labs/${lab}/tests/hidden.js`, 'throw new Error("broken");')).rejects.toThrow('broken');
  await expect(stepsWith('grader/cli/main.ts', 'throw new Error("broken");')).rejects.toThrow('broken');
});
