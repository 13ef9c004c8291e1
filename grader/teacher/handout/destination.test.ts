import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { contentsOf } from '#dev/commands';
import { failingEveryWrite } from '#dev/failing-writes';
import { courseOf } from '#dev/tiny-course';
import { underFolder, writeFile, writeFiles } from '../../student/hand-in/files.ts';
import { withRecord } from '../../student/update/record.ts';
import { assertUntouched, attemptsAt, writeCopy } from './destination.ts';
import { earlierCopy } from './make.ts';
import { writeZip } from './zip.ts';

const selection = { labs: [], solutions: [] };
const versionOf = (tree: Record<string, string>) => withRecord(new Map(Object.entries(tree)), selection, '');
const versions = {
  first: versionOf({ same: '1', changed: '1', 'gone/file': '1' }),
  second: versionOf({ same: '1', changed: '2', 'solutions/secret': '2' }),
  third: versionOf({ same: '1', changed: '3' }),
};
type Version = keyof typeof versions;

describe.each(['students', 'students.zip'])('%s', (name) => {
  async function handout(root: string, version: Version | undefined): Promise<string> {
    if (version === undefined) return root;
    const path = join(root, name);
    const destination = { path, shown: name, earlier: await earlierCopy(path, name), selection };
    assertUntouched(destination, versions[version]);
    await writeCopy(destination, versions[version]);
    return root;
  }
  const stateOf = (root: string) => [contentsOf(root), readdirSync(root, { recursive: true }).sort()];

  test.each<[Version | undefined, Version]>([
    [undefined, 'second'],
    [undefined, 'third'],
    ['first', 'second'],
    ['first', 'first'],
    ['first', 'third'],
  ])('after %s, whichever write of the second version fails, %s is written exactly', async (earlier, again) => {
    const whole = stateOf(await handout(courseOf({}), again));
    const prepare = () => handout(courseOf({}), earlier);
    for await (const { root, where } of failingEveryWrite(prepare, (root) => handout(root, 'second')))
      expect(stateOf(await handout(root, again)), where).toEqual(whole);
  });

  if (name.endsWith('.zip')) return; // an archive is written in one step
  test('an interruption forgets neither the options nor a manual edit', async () => {
    const root = courseOf({ 'students/.git/HEAD': '' });
    const path = join(root, name);
    writeFile(join(path, 'solutions'), 'in the way');
    await expect(writeCopy({ path, shown: name, earlier: undefined, selection }, versions.second)).rejects.toThrow();
    expect(attemptsAt(path)?.selection).toEqual(selection);
    writeFile(join(path, 'changed'), 'by hand');
    await expect(handout(root, 'second')).rejects.toThrow('have been edited, so nothing was written:\n  changed\n');
  });
});

test("neither an autograder nor the folder around another class's copy is taken for an earlier copy", async () => {
  const root = courseOf({});
  await writeZip(join(root, 'gradescope.zip'), underFolder('course', versions.first));
  writeFiles(root, underFolder('classes/monday', versions.first));
  for (const name of ['gradescope.zip', 'classes'])
    await expect(earlierCopy(join(root, name), name)).rejects.toThrow('is not a student copy');
});
