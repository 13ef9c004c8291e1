import { join } from 'node:path';
import { expect, test } from 'vitest';
import { contentsOf } from '#dev/commands';
import { failingEveryWrite } from '#dev/failing-writes';
import { courseWith, graded, uploads, worksheet } from './fake-class.fixture.ts';

test('the first run of a class finishes when it is run again, wherever a write failed', async () => {
  const lab = { submissions: 'lab' };
  const handedIn = uploads('lab', { Ada_1_assignsubmission_file: 100 });
  const prepare = () => courseWith({ ...handedIn, 'Grades.csv': worksheet([{ id: 1, name: 'Ada' }]) });
  const finished = async (root: string) => graded(root, lab).then(() => contentsOf(join(root, 'lab-results/00')));
  const whole = await finished(prepare());
  for await (const { root, where } of failingEveryWrite(prepare, (it) => graded(it, lab)))
    expect(await finished(root), where).toEqual(whole);
});
