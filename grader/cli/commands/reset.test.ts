import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { contentsOf } from '#dev/commands';
import { failingEveryWrite } from '#dev/failing-writes';
import { courseOf, tiny } from '#dev/tiny-course';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { skeletonPath } from '../../grading/loader/skeletons.ts';
import { FakeTerminal, fakeContext, sampleCourse } from '../fakes.fixture.ts';
import { main } from '../main.ts';

const LAB = '03-tiny';
const ONE = `labs/${LAB}/one.ts`;
const TWO = `labs/${LAB}/two.ts`;

function course(changes: Parameters<typeof tiny>[0] = {}) {
  const skeletons = { [skeletonPath(LAB, 'one.ts')]: 'todo 1\n', [skeletonPath(LAB, 'two.ts')]: 'todo 2\n' };
  const work = { [ONE]: 'mine 1\r\n', [TWO]: 'mine 2\n', 'labs/logbook.txt': `done ${LAB} A\nhints ${LAB} A 1\n` };
  const root = courseOf(tiny({ ...skeletons, ...work, ...changes }));
  /** `answer`: undefined if there is no terminal. */
  const reset = async (flags: string[], answer?: string) => {
    const terminal = Object.assign(new FakeTerminal(), { interactive: answer !== undefined, ask: async () => answer });
    const known = { ...sampleCourse, root, lab: async () => loadManifest(LAB, root) };
    const code = await main(['reset', '03', ...flags], fakeContext({ terminal, course: async () => known }));
    return `${code} ${terminal.printed.replace(/\s+/g, ' ')}`;
  };
  return { root, reset, read: (path: string) => readFileSync(join(root, path), 'utf8') };
}

test('asks, backs up the work byte for byte, and never overwrites an earlier copy', async () => {
  const { root, reset, read } = course();
  expect(await reset([], 'y')).toContain('Reset one.ts, two.ts. Your work is in .lockstep/before-reset/03-1/.');
  expect([read(ONE), read(TWO), read('labs/logbook.txt')]).toEqual(['todo 1\n', 'todo 2\n', `hints ${LAB} A 1\n`]);
  expect(await reset([])).toContain('0 Nothing to reset');
  writeFileSync(join(root, ONE), 'again');
  await reset(['--yes']);
  expect(['03-1', '03-2'].map((copy) => read(`.lockstep/before-reset/${copy}/one.ts`))).toEqual([
    'mine 1\r\n',
    'again',
  ]);
});

test('whichever write fails, the same command finishes it, with all the work in one backup', async () => {
  let one = course();
  await one.reset(['--yes']);
  const whole = contentsOf(one.root);
  const prepare = () => {
    one = course();
    return one.root;
  };
  for await (const { root, where } of failingEveryWrite(prepare, () => one.reset(['--yes']))) {
    expect(await one.reset(['--yes']), where).toMatch(/^0 /);
    expect(contentsOf(root), where).toEqual(whole);
  }
});

test('one file, named as the shell completes it', async () => {
  const { reset, read } = course();
  await reset(['--file', TWO, '--yes']);
  expect([read(ONE), read(TWO)]).toEqual(['mine 1\r\n', 'todo 2\n']);
});

test.each([
  [[], '', /^0 .*Nothing was changed/],
  [[], undefined, /^2 .*Add --yes/],
  [['--file', 'three.ts', '--yes'], undefined, /^2 .*It has: one.ts, two.ts/],
])('%j, answer %j: nothing changes', async (flags, answer, said) => {
  const { root, reset, read } = course();
  expect(await reset(flags, answer)).toMatch(said);
  expect([read(ONE), existsSync(join(root, '.lockstep'))]).toEqual(['mine 1\r\n', false]);
});

test('without a place for the copy nothing is replaced', async () => {
  const { reset, read } = course({ '.lockstep': 'in the way' });
  expect(await reset(['--yes'])).toMatch(/^2 .*None of your work is lost/);
  expect(read(ONE)).toBe('mine 1\r\n');
});
