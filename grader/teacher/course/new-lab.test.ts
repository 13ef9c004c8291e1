import { expect, test } from 'vitest';
import { contentsOf } from '#dev/commands';
import { failingEveryWrite } from '#dev/failing-writes';
import { courseOf } from '#dev/tiny-course';
import { labFolders } from '../../grading/loader/labs.ts';
import { newLab } from './new-lab.ts';

const prepare = () => courseOf({ 'labs/README.md': '' });
const command = (root: string) => newLab('08-ring', root);

test('whichever write fails, there is no half lab, and the same command finishes it', async () => {
  const whole = prepare();
  command(whole);
  for await (const { root, where } of failingEveryWrite(prepare, command)) {
    expect(labFolders(root), where).toEqual([]);
    command(root);
    expect(contentsOf(root), where).toEqual(contentsOf(whole));
  }
});

test('a file of the teacher is not taken for an interrupted attempt', () => {
  expect(() => command(courseOf({ 'labs/08-ring/README.md': 'mine' }))).toThrow('labs/08-ring already exists');
});

test("a course folder's new lab cannot have the name of one of the kit's", () => {
  const root = courseOf({ 'labs/README.md': '', 'node_modules/lockstep/labs/08-ring/lab.json': '' });
  expect(() => command(root)).toThrow('Lockstep already has a lab called 08-ring');
});
