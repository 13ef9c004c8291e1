/** The commands that build or serve a whole site. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { testKey } from '#dev/commands';
import { given, notes, smallCourse } from '../../teacher/site/course.fixture.ts';
import { fakeContext } from '../fakes.fixture.ts';
import { thisCourse } from '../this-course.ts';
import { run, says } from './lectures.fixture.ts';
import { builtSite, type EditionFlags, serveLectures } from './lectures.ts';
import { assertSiteFolder } from './site-folder.ts';

const later = { [notes]: given[notes].replace('summary:', 'release: 2999-01-01\nsummary:') };

test("a build leaves nothing of the instructors' edition behind, and keeps the files of others", async () => {
  const { root, write } = smallCourse({ ...later, 'www/.htaccess': '' });
  expect(await run(root, 'lectures build --edition instructors --out www')).toEqual([0, says('1 of 1 chapter')]);
  expect(existsSync(join(root, 'www/11-heartbeats/slides.html'))).toBe(true);
  expect(() => assertSiteFolder(join(root, 'www'), 'www', 'instructors')).not.toThrow();
  write('www/exams/a.pdf', '');
  expect(await run(root, 'lectures build --out www')).toEqual([0, says('0 of 1 chapter')]);
  expect(readdirSync(join(root, 'www')).sort().join(' ')).toBe(
    '.htaccess .lockstep-site assets exams glossary.html index.html references.html',
  );
  expect(await run(root, 'lectures build --out www --date 2999-01-01')).toEqual([0, says('1 of 1 chapter')]);
  expect(await run(root, 'lectures build --edition instructors --out www')).toEqual([2, says("the students' edition")]);
});

test('a note with an error leaves the last site as it was', async () => {
  const { root, write } = smallCourse();
  await run(root, 'lectures build');
  write(notes, `${given[notes]}\n[NEW](gone.md)\n`);
  expect(await run(root, 'lectures build')).toEqual([3, says(`${notes}:17: The link`)]);
  expect(await run(root, 'lectures check 11')).toEqual([3, says(`${notes}:17: The link`)]);
  expect(readFileSync(join(root, '.lockstep/site/11-heartbeats/index.html'), 'utf8')).toContain('A false alarm');
});

test('check finds a link that only the students cannot follow', async () => {
  const hidden = `${given[notes]}\n:::instructor\n## Hints\n\n[up](#hints)\n:::\n`;
  const { root, write } = smallCourse({ [notes]: hidden });
  expect(await run(root, 'lectures check')).toEqual([0, says('no problems found')]);
  write(notes, `${hidden}\n[up](#hints)\n`);
  expect(await run(root, 'lectures check')).toEqual([3, says('has no anchor #hints')]);
});

function serving(root: string, edition: EditionFlags['edition']) {
  const interrupt = new AbortController();
  const context = fakeContext({
    course: async () => ({ ...thisCourse(root), root }),
    env: { LOCKSTEP_KEY: testKey },
    signal: interrupt.signal,
  });
  const { terminal } = context;
  const ended = serveLectures({ edition, port: 0 }, context);
  const stop = () => interrupt.abort();
  onTestFinished(stop);
  return {
    terminal,
    ended,
    stop,
    prints: (words: string) => vi.waitFor(() => expect(terminal.printed).toContain(words), { timeout: 100_000 }),
    home: () => fetch(/http\S+/.exec(terminal.printed)?.[0] ?? ''),
  };
}

test('the server prints its address first, and says when the site is built', async () => {
  const { terminal, prints, home, stop, ended } = serving(smallCourse().root, 'instructors');
  await prints('The whole site is built, with no problems.');
  expect(terminal.printed).toMatch(/^The instructors' edition is at \S+\nYou can open it now/);
  expect((await home()).status).toBe(200);
  stop();
  expect(await ended).toBe(0);
});

test("the server withholds a students' edition until the course key is removed from it", async () => {
  const { root, write } = smallCourse({ [notes]: `${given[notes]}\n${testKey}\n` });
  const { prints, home } = serving(root, 'students');
  await prints('contains the course key');
  expect((await home()).status).toBe(503);
  write(notes, given[notes]);
  await prints('All problems in the notes are fixed.');
  expect((await home()).status).toBe(200);
});

test('Ctrl-C stops the server in the middle of its build', async () => {
  const { terminal, home, stop, ended } = serving(smallCourse().root, 'students');
  vi.spyOn(terminal, 'status').mockImplementation((text) => {
    if (String(text).includes('step 2 of')) stop();
  });
  expect(await ended).toBe(0);
  await expect(home()).rejects.toThrow('fetch failed');
  expect(terminal.status).toHaveBeenLastCalledWith(says('step 2 of'));
  expect(terminal.printed).toMatch(/Press Ctrl-C to stop\.\n$/);
});

test('--url takes a full address, and puts it in the link previews', async () => {
  const { root } = smallCourse();
  const command = 'lectures build --editor none --out site --url';
  expect(await run(root, `${command} example.org`)).toEqual([2, says('full address')]);
  await run(root, `${command} https://example.org/a`);
  expect(readFileSync(join(root, 'site/index.html'), 'utf8')).toContain('https://example.org/a/assets/preview.png');
});

test.each<[string, Record<string, string>, Record<string, string>]>([
  ['its file', { '.course-key': testKey }, {}],
  ['the environment', {}, { LOCKSTEP_KEY: testKey }],
  ['a file that the environment overrides', { '.course-key': testKey }, { LOCKSTEP_KEY: `another-${testKey}` }],
  ['an environment that overrides the file', { '.course-key': `another-${testKey}` }, { LOCKSTEP_KEY: testKey }],
])("a students' edition that contains the course key from %s is not written", async (_, files, env) => {
  const { root } = smallCourse({ ...files, [notes]: `${given[notes]}\n${testKey}\n` });
  expect(await run(root, 'lectures build --editor none --out site', env)).toEqual([3, says('contains the course key')]);
  expect(existsSync(join(root, 'site'))).toBe(false);
});

test("the instructors' edition has a folder of its own by default", async () => {
  const { root } = smallCourse();
  await run(root, 'lectures build --editor none --edition instructors');
  expect(['site', 'site-for-instructors'].map((it) => existsSync(join(root, '.lockstep', it)))).toEqual([false, true]);
});

test('the site for a student copy has only the labs that are in the copy', async () => {
  const { root } = smallCourse();
  const context = fakeContext({ course: async () => ({ ...thisCourse(root), root }) });
  const { files } =
    (await builtSite({ edition: 'students', editor: 'none', labs: [] }, context)) ?? expect.unreachable();
  expect([...files.keys()].filter((path) => path.startsWith('labs/04'))).toEqual([]);
});
