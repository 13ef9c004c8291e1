/** What can go wrong between the teacher and a platform. `term.system.test.ts` runs the autograders. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { devNull, tmpdir } from 'node:os';
import { join } from 'node:path';
import fc from 'fast-check';
import { afterAll, describe, expect, test } from 'vitest';
import { officialKeyOf } from '../../grading/judge/lab/official.ts';
import { KEY_FILE } from '../../grading/loader/course-key.ts';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { courseRoot } from '../../grading/loader/root.ts';
import { builtTests, recordPath } from '../../grading/loader/student-copy.ts';
import { writeFiles } from '../../student/hand-in/files.ts';
import { hostedRequest, type Platform } from '../../student/hand-in/hosted.ts';
import { autograderFiles } from './autograder.ts';

const top = mkdtempSync(join(tmpdir(), 'lockstep-autograder-'));
afterAll(() => rmSync(top, { recursive: true }));
const lab = loadManifest('00-warm-up', courseRoot);
const key = 'f3a91c07be58d264e0b7419c8a6d25f0';

function folderWith(files: Record<string, string>): string {
  const folder = mkdtempSync(join(top, 'case-'));
  writeFiles(folder, new Map(Object.entries(files)));
  return folder;
}

test.each(['prairielearn', 'classroom50'] as const)(
  "Git commits all of an autograder for %s unchanged, whatever the course's repository ignores or filters",
  async (platform) => {
    const repository = folderWith({
      '.gitignore': '.*\nbuild/\nlib/\n*.gz\n*.zip\n*.js\n*.sh\npackage-lock.json\ncourse/\n',
      '.gitattributes': '*.gz filter=large\n*.zip filter=large\n*.sh text eol=crlf\n',
    });
    const files = await autograderFiles(platform, lab, () => key, [key]);
    const folder = join(repository, 'questions/lab00');
    writeFiles(folder, files);
    const env = { PATH: process.env.PATH, GIT_CONFIG_GLOBAL: devNull, GIT_CONFIG_NOSYSTEM: '1' };
    const git = (...args: string[]) => String(execFileSync('git', args, { cwd: folder, env, stdio: 'pipe' }));
    git('init', '-q', repository);
    git('-c', 'filter.large.clean=echo pointer', 'add', '-A');
    expect(git('ls-files', '-z').split('\0').slice(0, -1)).toEqual([...files.keys()].sort());
    git('checkout-index', '-a', '-f');
    const hashes = git('hash-object', '--no-filters', ...[...files.keys()].sort());
    expect(git('ls-files', '-s').match(/\b[0-9a-f]{40,}\b/g)).toEqual(hashes.trim().split('\n'));
  },
);

describe('an autograder gives no grade rather than one from other seeds or tests', () => {
  const ask = (platform: Platform, given: Record<string, string>, course: Record<string, string>) =>
    hostedRequest(platform, lab, folderWith({ 'submission/a': '', 'student/a': '', ...given }), {}, folderWith(course));

  const platforms = ['gradescope', 'prairielearn'] as const;

  test.each(platforms)('%s needs its key', async (platform) => {
    await expect(ask(platform, {}, {})).rejects.toThrow(/lacks its secret key.*lockstep autograder/s);
    await expect(ask(platform, {}, { [KEY_FILE]: '\n' })).rejects.toThrow(/key/);
  });

  test.each(platforms)(
    "%s grades everyone alike, and not with the class's seeds even given its key",
    async (platform) => {
      const anonymous = await ask(platform, {}, { [KEY_FILE]: key });
      expect(anonymous.request.official?.key).toBe(key);
      expect(anonymous.request.official).not.toEqual(officialKeyOf(key));
      const isAlike = fc.asyncProperty(fc.emailAddress(), fc.nat(), async (email, variant) => {
        const given = {
          'submission_metadata.json': JSON.stringify({ users: [{ email }] }),
          'data/data.json': `{"variant_seed":${variant}}`,
        };
        expect(await ask(platform, given, { [KEY_FILE]: key })).toEqual(anonymous);
      });
      await fc.assert(isAlike, { numRuns: 5 });
    },
  );

  test.each(platforms)('%s needs the folder with the submission', async (platform) => {
    await expect(hostedRequest(platform, lab, folderWith({}), {}, folderWith({ [KEY_FILE]: key }))).rejects.toThrow();
  });

  test('Classroom 50 needs no key, but like the others it needs all of its tests', async () => {
    const record = JSON.stringify({ labs: [], solutions: [], suites: {}, files: { [builtTests(lab.id)]: '' } });
    const whole = await ask('classroom50', {}, { [recordPath]: record, [builtTests(lab.id)]: '' });
    expect(whole.request.official).toBeUndefined();
    await expect(ask('classroom50', {}, { [recordPath]: record })).rejects.toThrow(`lacks ${builtTests(lab.id)}.`);
    const withoutOurs = { [recordPath]: record, [builtTests(lab.id)]: '', [KEY_FILE]: key };
    await expect(ask('gradescope', {}, withoutOurs)).rejects.toThrow(`lacks solutions/${lab.id}/`);
  });
});
