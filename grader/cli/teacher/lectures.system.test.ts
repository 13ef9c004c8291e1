import { once } from 'node:events';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { testKey } from '#dev/commands';
import { halfWay } from '#dev/sample-endings';
import { sampleReport } from '#dev/sample-reports';
import { given, notes, smallCourse } from '../../teacher/site/course.fixture.ts';
import { fakeContext, fakeJudge, graded } from '../fakes.fixture.ts';
import { main } from '../main.ts';
import { thisCourse } from '../this-course.ts';
import { builtSite, type EditionFlags, serveLectures } from './lectures.ts';
import { assertSiteFolder } from './site-folder.ts';

async function run(root: string, line: string, env = {}) {
  const context = fakeContext({
    env,
    cwd: root,
    course: async () => ({ ...thisCourse(root), root }),
  });
  return [await main(line.split(' '), context), context.terminal.printed];
}
const says = (words: string) => expect.stringContaining(words);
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

test.each([
  ['lectures build --out lectures', 2, 'contains files that are not part of'],
  [`lectures build --out ${notes}/site`, 2, 'part of the path is a file'],
  ['lectures build --date tomorrow', 2, 'Use the format'],
  ['lectures biuld', 2, 'Did you mean "build"?'],
  ['lectures check 12', 2, 'Available: 11-heartbeats'],
  ['lectures run 11 falseAlam', 2, 'Did you mean "falseAlarm"?'],
  ['lectures run heart falseAlarm', 0, '1 #5 26.942 ms monitor: timer silence fires'],
  ['show 05 --until role=leader', 0, 'Lab 05, the solution, 6 events, until: s1 has role=leader.'],
  ['show 05 --until role=leader --format svg', 0, '<svg xmlns='],
  ['show 05 --until role=leader --out gone/run.svg', 2, 'no such file or folder'],
])('%s', async (line, code, words) => {
  expect(await run(smallCourse().root, line)).toEqual([code, says(words)]);
});

test('a port that is taken is reported before anything is built', async () => {
  const other = createServer().listen(0, '127.0.0.1');
  await once(other, 'listening');
  const { port } = other.address() as AddressInfo;
  expect(await run(smallCourse().root, `lectures --port ${port}`)).toEqual([2, says(`Port ${port} is in use`)]);
  other.close();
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

test('grade --format html writes one file with every counterexample, and with the source', async () => {
  const { root } = smallCourse();
  const report = sampleReport(halfWay);
  for (const it of report.failures.flatMap((failure) => [failure, failure.counterexample ?? failure]))
    it.because = '</script><i>';
  const grade = (out: string) =>
    main(
      ['grade', '01', '--solution', '--format', 'html', '--out', out],
      fakeContext({ cwd: root, judge: fakeJudge(() => graded(report)) }),
    );
  expect([await grade('ada.json'), await grade('back/ada #1.html')]).toEqual([2, 1]);
  const page = readFileSync(join(root, 'back/ada #1.html'), 'utf8');
  expect(readdirSync(join(root, 'back'))).toEqual(['ada #1.html']);
  expect(page).not.toContain('</script><i>');
  const { shown } = JSON.parse(/id="data">(.*?)<\/script>/.exec(page)?.[1] ?? '');
  const eventsIn = ({ failures }: typeof report) => failures.map((it) => it.counterexample?.events);
  expect(eventsIn(shown.report)).toEqual(eventsIn(report));
  expect(shown.files).toBeDefined();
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

test('a date in the wrong year releases nothing', async () => {
  const { root } = smallCourse({ 'course.yaml': 'results: out\nlabs: [{ lab: 4, weight: 1, release: 2027-03-01 }]' });
  expect(await run(root, 'lectures build --date 2028-03-01')).toEqual([2, says('2028-03-01 is far from')]);
});

test('the site for a student copy has only the labs that are in the copy', async () => {
  const { root } = smallCourse();
  const context = fakeContext({ course: async () => ({ ...thisCourse(root), root }) });
  const { files } =
    (await builtSite({ edition: 'students', editor: 'none', labs: [] }, context)) ?? expect.unreachable();
  expect([...files.keys()].filter((path) => path.startsWith('labs/04'))).toEqual([]);
});
