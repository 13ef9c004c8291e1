import '../quiz/fake-quiz.fixture.ts';
import { readFileSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import fc from 'fast-check';
import { unzipSync } from 'fflate';
import { describe, expect, test } from 'vitest';
import { restore, snapshotOf } from '#dev/disk';
import { losingPowerAtEveryWrite } from '#dev/failing-writes';
import { type CourseFile, loadCourseFile } from '../../course/course-file.ts';
import { adjustments, courseWith, graded, termIn, uploads, write } from '../gradebook/fake-class.fixture.ts';
import { releasedBy } from '../gradebook/released.ts';
import { quizzed } from '../quiz/fake-quiz.fixture.ts';
import {
  adaHas,
  damages,
  expectToSurvivePowerFailures,
  folders,
  hashesIn,
  lab,
  newCourse,
  runAll,
  runAllAndEdit,
} from './faults.fixture.ts';
import { encode } from './format.ts';
import { RECORDS, readRecords, recoverRecords, SPARE, writeRecords } from './store.ts';

test('a sample of the power failures in store.system.test.ts leaves the old grades or the new ones', async () => {
  const root = newCourse();
  await runAllAndEdit(root);
  await expectToSurvivePowerFailures(root, 'class', 60);
});

const some = { quiz: { name: 'quiz 00', codes: [['Zoë', '123456'] as const] } };

describe('records', () => {
  test('are read as they were written or not at all, wherever the damage is', () => {
    const root = courseWith({});
    const property = fc.property(fc.constantFrom(...Object.values(damages)), fc.nat(999), (damage, at) => {
      write(root, { [RECORDS]: encode(some), [SPARE]: encode(some) });
      damage(join(root, RECORDS), at / 1000);
      let outcome: unknown;
      try {
        outcome = readRecords(root);
      } catch (error) {
        outcome = String(error);
      }
      expect(outcome).toBeOneOf([some, expect.stringContaining('The spare copy is intact')]);
    });
    fc.assert(property);
  });

  test('may get other line endings, but those of a newer version are left alone', () => {
    const root = courseWith({ [RECORDS]: `\ufeff${encode(some)}`.replaceAll('\n', '\r\n') });
    expect(readRecords(root)).toEqual(some);
    write(root, { [RECORDS]: encode(some, 2) });
    for (const use of [readRecords, recoverRecords]) expect(() => use(root)).toThrow('a newer version');
  });

  test('that are truncated do not let a worse upload lower 100 to 30', async () => {
    const root = newCourse(100);
    await graded(root, lab);
    damages.truncate(join(root, 'results/00', RECORDS));
    write(root, adaHas(30));
    const before = hashesIn(root);
    await expect(graded(root, { ...lab, allowLower: true })).rejects.toThrow('is damaged');
    expect(() => termIn(root, 'results')).toThrow('is damaged');
    expect(hashesIn(root)).toEqual(before);
    recoverRecords(join(root, 'results/00'));
    await expect(graded(root, lab)).rejects.toThrow('from 100 to 30');
  });

  test('that are gone with their spare copy are missed, and giving them up deletes no result', async () => {
    const root = newCourse(100);
    await runAll(root);
    for (const folder of folders.map((it) => join(root, it))) {
      for (const name of [RECORDS, '.kept']) rmSync(join(folder, name), { recursive: true });
      expect(() => readRecords(folder)).toThrow(/is missing.*no intact spare copy/s);
    }
    write(root, adaHas(30));
    const results = Object.entries(hashesIn(root)).flatMap(([path, hash]) => (path.endsWith('.zip') ? [] : hash));
    for (const folder of folders) expect(recoverRecords(join(root, folder))).toBe('lost');
    await runAll(root);
    expect(termIn(root, 'results').lines).toEqual(['Ada: 30 = 30 + 0']);
    expect(Object.values(hashesIn(root))).toEqual(expect.arrayContaining(results));
  });
});

describe('what is gone or out of date is not taken for a fresh start:', () => {
  test.each(['deleted', 'an older copy'])("a lab's folder that is %s", async (fate) => {
    const root = newCourse(30);
    const out = join(root, 'results/00');
    await graded(root, lab);
    const older = snapshotOf(out);
    write(root, adaHas(100));
    await graded(root, lab);
    termIn(root, 'results').save();
    if (fate === 'deleted') rmSync(out, { recursive: true });
    else restore(out, older);
    write(root, adaHas(30));
    const before = hashesIn(root);
    await expect(graded(root, lab)).rejects.toThrow(/are gone.*--allow-lower/);
    expect(hashesIn(root)).toEqual(before);
    await graded(root, { ...lab, allowLower: true });
    await graded(root, lab);
    // `class` could not say whose grades would fall.
    expect(() => termIn(root, 'results').save()).toThrow('from 100 to 30');
  });

  test('records that are older than their spare copy', async () => {
    const root = newCourse(30);
    const older = (await graded(root, lab)).read(RECORDS);
    write(root, adaHas(100));
    await graded(root, lab);
    write(root, { [`results/00/${RECORDS}`]: older });
    expect(() => termIn(root, 'results')).toThrow('older than its spare copy');
    expect(recoverRecords(join(root, 'results/00'))).toBe('restored');
    expect(termIn(root, 'results').lines).toEqual(['Ada: 100 = 100 + 0']);
  });

  test('adjustments with an extension, when another folder is graded', async () => {
    const root = newCourse();
    const file = 'results/adjustments.csv';
    write(root, { [file]: adjustments('0,Ada,extension,7 days,Ill') });
    await graded(root, lab);
    rmSync(join(root, file));
    const other = { ...lab, out: 'other' };
    await expect(graded(root, other)).rejects.toThrow(/without its extensions.*\n {2}lab,student,kind,value,reason$/);
    write(root, { [file]: adjustments() });
    await graded(root, other);
  });
});

describe('what an earlier run made for somebody else', () => {
  const batches = {
    ...uploads('lab', { ada: 1, bob: 2 }),
    ...uploads('late', { cy: 3 }),
    ...uploads('again', { bob: 4 }),
  };
  const course = { 'course.yaml': 'results: results\nlabs: [{ lab: 00, weight: 1 }]' };

  test.each([{}, course])('survives `quiz` on a folder of late uploads, in a course with %j', async (files) => {
    const root = courseWith({ ...batches, ...files });
    await graded(root, lab);
    const out = 'quiz';
    await quizzed(root, { ...lab, out });
    const before = hashesIn(root);
    await expect(quizzed(root, { submissions: 'late', out })).rejects.toThrow(/2 sheets.*ada.*bob.*--add/s);
    await expect(quizzed(root, { ...lab, out }, 'another key')).rejects.toThrow('a different course key');
    expect(hashesIn(root)).toEqual(before);
    expect(await quizzed(root, { submissions: 'late', out, add: true })).toEqual(['ada', 'bob', 'cy']);
    for (const submissions of ['lab', 'late']) expect(await quizzed(root, { submissions, out })).toHaveLength(3);
    expect(hashesIn(root)['quiz/sheets/ada.html']).toBe(before['quiz/sheets/ada.html']);
  });

  test('is never deleted by any sequence of quizzes, and leaves sheets/ only on request', async () => {
    const step = fc.record({
      submissions: fc.constantFrom('lab', 'late', 'again'),
      add: fc.boolean(),
      replace: fc.boolean(),
    });
    const property = fc.asyncProperty(fc.array(step, { minLength: 3, maxLength: 4 }), async (steps) => {
      const root = courseWith({ ...batches, ...course });
      await quizzed(root, lab);
      for (const options of steps) {
        const made = Object.entries(hashesIn(root)).filter(([path]) => /\/(sheets|runs)\//.test(path));
        await quizzed(root, options).catch((error) => expect(error.message).toContain('Nothing was changed'));
        const now = hashesIn(root);
        for (const [path, hash] of made) {
          expect(Object.values(now), path).toContain(hash);
          if (!options.replace) expect(Object.keys(now)).toContain(path);
        }
      }
    });
    await fc.assert(property, { numRuns: 6 });
  });

  test('moves to earlier/ when `class` is allowed to drop a student', async () => {
    const root = courseWith({ ...batches, ...course });
    const feedback = (await graded(root, lab)).read('feedback/ada/feedback.txt');
    const { read } = await graded(root, { submissions: 'late', allowLower: true });
    expect(read('earlier/feedback/ada/feedback.txt')).toBe(feedback);
    expect(() => read('feedback/ada/feedback.txt')).toThrow('ENOENT');
  });
});

// That commit ran `class`, `class` again after an extension for Bob, `gradebook` and `quiz`.
// The largest files are omitted.
describe('results from commit abab82fd', () => {
  const entries = Object.entries(unzipSync(readFileSync(join(import.meta.dirname, 'golden/abab82fd.zip'))));
  const files = Object.fromEntries(entries.map(([path, bytes]) => [path, Buffer.from(bytes)]));
  const oldCourse = () =>
    courseWith({ ...files, ...adaHas('70+20'), ...uploads('lab', { Bob_2_assignsubmission_file: '70+20' }) });

  test('keep their grades, history, exports, extensions and sheets', async () => {
    const root = oldCourse();
    const before = hashesIn(root);
    write(root, { ...adaHas(30), ...uploads('late', { Bob_2_assignsubmission_file: 1 }) });
    await expect(graded(root, lab)).rejects.toThrow('from 70 + 20 to 30');
    await expect(quizzed(root, { submissions: 'late' })).rejects.toThrow('remove 1 sheet');
    write(root, adaHas('70+20'));
    await runAll(root);

    const after = hashesIn(root);
    for (const path of ['00/history.csv', '00/moodle.csv', 'gradebook.csv', 'gradebook-history.csv'])
      expect(after[`results/${path}`], path).toBe(before[`results/${path}`]);
    expect(after['results/quiz-00/earlier-key-1.html']).toBe(before['results/quiz-00/key.html']);
    expect(Object.keys(after).filter((path) => /edited\/|\.kept\/[^/]*\.gz/.test(path))).toEqual([]);
  });

  test('withhold a solution for their extensions, even if the power fails during the upgrade', async () => {
    const root = courseWith(
      Object.fromEntries(Object.entries(files).filter(([path]) => /yaml$|^results\/\.kept/.test(path))),
    );
    const results = join(root, 'results');
    const old = readRecords(results);
    for await (const { where } of losingPowerAtEveryWrite(results, () => writeRecords(results, {})))
      expect(readRecords(results), where).toEqual(old);
    const { withheld } = releasedBy('2026-12-28', loadCourseFile(root) as CourseFile);
    expect([...withheld.values()]).toEqual(['2026-12-30']);
  });

  test.each(Object.entries(damages))('are refused after damage to a record: %s', (kind, damage) => {
    const root = oldCourse();
    // Nothing shows that these two kinds ever existed.
    const isTraceless = (path: string) => kind === 'delete' && /written-|extensions/.test(path);
    for (const [path, bytes] of Object.entries(files)) {
      if (!/\.kept\/(?![\da-f]{32})/.test(path) || isTraceless(path)) continue;
      damage(join(root, path));
      expect(() => readRecords(dirname(dirname(join(root, path)))), path).toThrow(`${join(root, path)} is `);
      write(root, { [path]: bytes });
    }
  });

  test('give up only the record that is damaged', async () => {
    const root = oldCourse();
    damages.truncate(join(root, 'results/00/.kept/work.json.gz'));
    expect(recoverRecords(join(root, 'results/00'))).toBe('lost');
    write(root, adaHas(30));
    await expect(graded(root, lab)).rejects.toThrow('from 70 + 20 to 30');
  });
});
