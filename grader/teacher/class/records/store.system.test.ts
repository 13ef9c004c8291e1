/**
 * Whenever `class`, `gradebook` or `quiz` is interrupted, and whichever of their files is damaged, the outcome is the
 * old grades, the new grades or a refusal that says how to recover.
 */
import '../quiz/fake-quiz.fixture.ts';
import { rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import { describe, expect, test, vi } from 'vitest';
import { filesIn, restore, snapshotOf } from '#dev/disk';
import { failingEveryWrite } from '#dev/failing-writes';
import { write } from '../gradebook/fake-class.fixture.ts';
import { editedIn } from '../results/own-files.ts';
import {
  adaHas,
  checksFor,
  commands,
  damages,
  expectToSurvivePowerFailures,
  folders,
  gradesIn,
  hashesIn,
  newCourse,
  runAll,
  runAllAndEdit,
} from './faults.fixture.ts';
import { RECORDS, readRecords, recoverRecords } from './store.ts';

// The pages would take most of the time.
vi.mock(import('../../../web/report/html.ts'), () => ({ renderHtml: async ({ points }) => `${points} points` }));
vi.mock(import('../results/class-page.ts'), () => ({ classPage: async () => 'the class page' }));

// Each test runs its command up to 200 times.
vi.setConfig({ testTimeout: 600_000 });

const situations: [string, keyof typeof commands, (root: string) => unknown][] = [
  ['the first', 'class', () => {}],
  ['the first', 'gradebook', commands.class],
  ['the first', 'quiz', commands.class],
  ['a later', 'class', runAllAndEdit],
  ['a later', 'gradebook', runAllAndEdit],
  ['a later', 'quiz', runAllAndEdit],
];

test.each(situations)('the power fails during %s run of `%s`', async (_, name, prepare) => {
  const root = newCourse();
  await prepare(root);
  await expectToSurvivePowerFailures(root, name);
});

test.each(situations)('the disk fills up during %s run of `%s`', async (_, name, prepare) => {
  const root = newCourse();
  await prepare(root);
  const checks = await checksFor(root, commands[name]);
  const reset = () => {
    restore(root, checks.start);
    return root;
  };
  for await (const { where, outcome } of failingEveryWrite<unknown>(reset, commands[name], ['full disk'])) {
    expect(outcome, where).toMatchObject({ reason: { message: expect.stringContaining('the disk is full') } });
    checks.isOldOrNew(where);
    await checks.resumes(where);
  }
});

describe('after damage to a file', () => {
  test.each(Object.entries(damages))('%s: nothing is lost, and nothing is wrong without a word', async (_, damage) => {
    const root = newCourse();
    await commands.class(root);
    write(root, adaHas(100));
    await runAll(root);
    const start = snapshotOf(root);
    const whole = hashesIn(root);
    const grades = () => folders.map((it) => gradesIn(join(root, it)));
    const recorded = grades();

    // No grade rests any longer on the evidence of the first run, so no command would write it again.
    const records = folders.map((it) => JSON.stringify(readRecords(join(root, it)))).join();
    const isSuperseded = (path: string) => path.includes('/evidence/') && !records.includes(basename(path, '.json'));

    for (const path of [...filesIn(start).keys()].filter((it) => it.startsWith('results/') && !isSuperseded(it))) {
      restore(root, start);
      damage(join(root, path));
      const refusal = await runAll(root).catch((error: Error) => error);
      if (/(adjustments|marks)\.csv$/.test(path)) {
        // These are the teacher's own, so damage that leaves them valid is an edit.
        if (refusal)
          expect(refusal, path).toMatchObject({ name: 'UsageError', message: expect.stringContaining('.csv') });
        expect(grades(), path).toEqual(recorded);
        continue;
      }
      const folder = folders.find((it) => path === `${it}/${RECORDS}`);
      expect(refusal?.message, path).toEqual(folder && expect.stringContaining('gradebook --recover'));
      if (folder !== undefined) expect(recoverRecords(join(root, folder)), path).toBe('restored');
      const mentioned = folders.flatMap((it) => editedIn(join(root, it)).map((name) => join(root, it, name)));
      for (const file of mentioned) rmSync(file);
      if (refusal || mentioned.length > 0) await runAll(root);
      expect(hashesIn(root), path).toMatchObject(whole);
    }
  });
});
