/** Whatever commands run at once, the records end up as if they had run one after the other. */
import './fake-commands.fixture.ts';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import fc from 'fast-check';
import { expect, test, vi } from 'vitest';
import { courseWith, graders, uploads } from '../../teacher/class/gradebook/fake-class.fixture.ts';
import { localGraders } from '../../teacher/class/grading/graders.ts';
import { hashesIn } from '../../teacher/class/records/faults.fixture.ts';
import { exclusively } from '../../teacher/class/records/lock.ts';
import { deskAt, openTab } from '../../teacher/desk/desk.fixture.ts';
import { runIn } from './fake-commands.fixture.ts';

/** A grading takes a moment, in which another command can run. */
vi.mocked(localGraders).mockReturnValue({
  ...graders,
  grade: (task, signal) => setTimeout(3).then(() => graders.grade(task, signal)),
});

const ids = ['ada', 'bob', 'cy'];

async function newCourse(): Promise<string> {
  const root = courseWith({
    'course.yaml': `results: results
roster: roster.csv
late: { percentPerDay: 10, days: 3, freeDays: 2 }
labs: [{ lab: 00, weight: 1, due: 2020-10-10 }, { lab: 01, weight: 1, due: 2020-10-20 }]`,
    'roster.csv': `id,submitted 00,submitted 01\n${ids.map((id) => `${id},2020-10-11,2020-10-22`).join('\n')}`,
    ...uploads('first', { ada: 90 }),
    ...uploads('a', { bob: 80 }),
    ...uploads('b', { cy: 70 }),
    ...uploads('next', { ada: 60, bob: 50 }, '01'),
  });
  await runIn(root, 'class 00 first');
  return root;
}

const commands: Record<string, (root: string) => Promise<unknown>> = {
  ...Object.fromEntries(
    ['class 00 a --add', 'class 00 b --add', 'class 01 next', 'gradebook'].map((it) => [
      it,
      (root: string) => runIn(root, it),
    ]),
  ),
  'an extension at the desk': (root) => openTab(deskAt(root), 'ada').add('extension', '1 day'),
  'an override at the desk': (root) => openTab(deskAt(root), 'bob').add('override', '10'),
};

test('two late batches that are added at the same moment both count', async () => {
  const root = await newCourse();
  const printed = await Promise.all(['a', 'b'].map((it) => runIn(root, `class 00 ${it} --add`)));
  expect(printed.map((it) => it[0])).toEqual(['0', '0']);
  expect(printed.filter((it) => it.includes('Waiting for another command that is using results'))).toHaveLength(1);
  expect(readFileSync(join(root, 'results/00/grades.csv'), 'utf8')).toMatch(/ada,90.*bob,80.*cy,70/s);
});

test('any commands that overlap leave the same files as they would one after the other', async () => {
  const chosen = fc.shuffledSubarray(Object.keys(commands), { minLength: 3, maxLength: 4 });
  const property = fc.asyncProperty(chosen, fc.array(fc.nat(30), { minLength: 4 }), async (names, delays) => {
    const together = await newCourse();
    const finished: string[] = [];
    const start = async (name: string, nth: number) => {
      await setTimeout(delays[nth]);
      await commands[name]?.(together);
      finished.push(name);
    };
    await Promise.all(names.map(start));
    const inTurn = await newCourse();
    for (const name of finished) await commands[name]?.(inTurn);
    expect(hashesIn(together)).toEqual(hashesIn(inTurn));
  });
  await fc.assert(property, { numRuns: 5 });
});

test('a command that is interrupted while it waits changes nothing', async () => {
  const root = await newCourse();
  const before = hashesIn(root);
  const signal = AbortSignal.timeout(200);
  const waiter = () => runIn(root, 'class 00 b --add', { signal });
  expect(await exclusively(() => [join(root, 'results')], { signal }, waiter)).toMatch(/^130 /);
  expect(hashesIn(root)).toEqual(before);
});
