/** Runs the CLI on Windows' Node under Wine, and compares what it writes with Linux's. */
import { execFile } from 'node:child_process';
import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { contentsOf, testKey } from '#dev/commands';
import { copyCourse } from '#dev/course-copy';
import { type Ended, openWindows, type Windows } from '#dev/wine';
import { listLabs } from '../../grading/loader/labs.ts';
import { loadVariants } from '../../grading/loader/load-variants.ts';

const timeout = 900_000;

describe('under Wine', { timeout }, () => {
  let windows: Windows;
  let linux: string;
  beforeAll(() => {
    linux = copyCourse();
    windows = openWindows();
  }, 2 * timeout);
  afterAll(() => {
    rmSync(linux, { recursive: true, force: true });
    windows?.close();
  });

  const env = { LOCKSTEP_KEY: testKey };
  const onLinux = (words: readonly string[]) =>
    new Promise<Ended>((resolve) => {
      const options = { cwd: linux, env: { PATH: process.env.PATH, ...env }, maxBuffer: 1e9 };
      const child = execFile(process.execPath, ['grader/cli/bin.mjs', ...words], options, (_, stdout, stderr) =>
        resolve({ code: child.exitCode, stdout, stderr }),
      );
    });
  const onBoth = (line: string) => Promise.all([windows.lockstep(line.split(' '), env), onLinux(line.split(' '))]);
  const few = '--seeds 8 --states 5000 --runs 2';

  test.each<readonly [string, number]>([
    ['grade 00 --solution --official --student ada --format json', 0],
    [`grade 01 ${few} --format junit`, 1],
    ...listLabs().map(({ id }) => {
      const { id: variant, caughtBy } = loadVariants(id).variants[0] ?? {};
      return [`grade ${id} --variant ${variant} --test ${caughtBy} --format json`, 1] as const;
    }),
  ])('%s prints the same bytes', async (line, code) => {
    const [there, here] = await onBoth(line);
    expect([there.code, here.code], there.stderr).toEqual([code, code]);
    expect(here.stdout).toMatch(/^[{<]/);
    expect(there.stdout).toBe(here.stdout);
  });

  test('a class gets the same grades, feedback and counterexamples', async () => {
    const { id: variant, edits } = loadVariants('00-warm-up').variants[0] ?? { id: '', edits: [] };
    for (const root of [windows.root, linux])
      for (const [student, from] of [
        ['Zoë Ng', 'solutions'],
        ['bob', 'labs'],
        [variant, 'solutions'],
      ] as const)
        for (const name of listLabs()[0]?.handIn ?? []) {
          let text = readFileSync(join(linux, from, '00-warm-up', name), 'utf8');
          for (const { file, find, put } of student === variant ? edits : [])
            if (file === name) text = text.replace(find, () => put);
          mkdirSync(join(root, 'class', student), { recursive: true });
          writeFileSync(join(root, 'class', student, name), text);
        }
    const [there, here] = await onBoth('class 00 class --out results');
    expect([there.code, here.code], there.stderr).toEqual([0, 0]);
    const expected = contentsOf(join(linux, 'results'));
    expect(Object.keys(expected).join()).toMatch(/\.lockstep.*grades\.csv/);
    expect(contentsOf(join(windows.root, 'results'))).toEqual(expected);
  });

  /** The Linux process that runs a guest of this Wine prefix. */
  const findGuest = () =>
    readdirSync('/proc').find((pid) => {
      try {
        const read = (file: string) => readFileSync(`/proc/${pid}/${file}`, 'latin1');
        return read('cmdline').includes('--allow-fs-read') && read('environ').includes(windows.prefix);
      } catch {
        return false;
      }
    });

  test('a correct program passes although its process gets no CPU time for 25 s', async () => {
    let ended: Ended | undefined;
    const graded = windows.lockstep('grade 00 --solution --test lossy-storm'.split(' ')).then((it) => (ended = it));
    let guest = findGuest();
    for (; guest === undefined && ended === undefined; guest = findGuest()) await sleep(10);
    process.kill(Number(guest), 'SIGSTOP');
    await sleep(25_000);
    process.kill(Number(guest), 'SIGCONT');
    expect((await graded).code).toBe(0);
  });

  test('a program that hangs is stopped, with the same report', async () => {
    for (const root of [windows.root, linux]) {
      cpSync(join(root, 'solutions/00-warm-up'), join(root, 'hangs'), { recursive: true });
      const client = join(root, 'hangs/client.ts');
      const hang = "$& /^(a+)+$$/.test('a'.repeat(64) + 'b');";
      writeFileSync(client, readFileSync(client, 'utf8').replace(/override onRequest\([^)]*\)[^{]*\{/, hang));
    }
    const [there, here] = await onBoth('grade 00 --path hangs --test lossy-storm --format json');
    expect(here.stdout).toContain('"stalled"');
    expect(there.stdout).toBe(here.stdout);
  });

  test("a solution stays out of the students' site, however Windows lets its path be written", async () => {
    const folder = join(windows.root, 'lectures/99-more');
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const snippets = ['solutions\\00-warm-up\\client.ts', 'labs\\..\\SOLUTIONS\\00-warm-up\\client.ts'].map(
      (path) => `::snippet ${path} "export class Client"\n`,
    );
    mkdirSync(folder);
    writeFileSync(join(folder, 'notes.md'), `---\nsummary: S.\n---\n\n# T\n\n${snippets.join('\n')}`);
    const { code, stderr } = await windows.lockstep(['lectures', 'check', '99']);
    expect(stderr.match(/Students must not see solutions\/00-warm-up\/client.ts/g)).toHaveLength(2);
    expect(code).toBe(3);
  });
});
