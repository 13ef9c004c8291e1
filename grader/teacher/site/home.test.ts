/** The home page's cluster, buttons and map, and the link previews of all pages. */
import { expect, test } from 'vitest';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { shortestWin } from '../../web/playground/challenge/play.fixture.ts';
import { graphFile, loadLab } from '../../web/playground/load-lab.ts';
import { clusterFile, courseWithCluster, given, notes, smallCourse, withChallenge } from './course.fixture.ts';
import { CLUSTER_SCRIPT } from './home-cluster.ts';
import { PREVIEW_IMAGE } from './link-preview.ts';
import { Publisher } from './publisher.ts';
import { stripTags } from './rendering.ts';

const edition = { readers: 'students', day: '2027-03-01' } as const;

test.each([
  ['2027-03-01', true],
  ['2027-03-02', false],
])('a cluster is published only with its chapter (released on %s)', async (day, isShown) => {
  const { root } = courseWithCluster({ [notes]: given[notes].replace('summary:', `release: ${day}\nsummary:`) });
  const { files, problems } = await new Publisher(root).build(edition);
  expect(problems).toEqual([]);
  expect(files.has(CLUSTER_SCRIPT)).toBe(isShown);
  expect(String(files.get('index.html')).includes('live-cluster')).toBe(isShown);
});

test.each([
  ['export const other = 1;', 'must export'],
  ["export { cluster } from '../../solutions/secret.ts';", 'must not import solutions/secret.ts'],
])('a cluster.ts with `%s` is a problem', async (code, words) => {
  const { root } = smallCourse({ [clusterFile]: code, 'solutions/secret.ts': 'export const cluster = {};' });
  const { problems } = await new Publisher(root).build(edition);
  expect(problems).toEqual([{ file: clusterFile, line: 1, text: expect.stringContaining(words) }]);
});

test("a course's home page cannot name a challenge of a lab that only the kit has", async () => {
  const { root } = courseWithCluster({ 'lectures/index.md': '# CS 1\n\n::challenge 05 two-leaders\n' });
  const build = new Publisher(root).open({ ...edition, readers: 'instructors' });
  await build.file('index.html');
  expect(build.problems).toMatchObject([{ line: 3, text: expect.stringContaining('There is no lab "05"') }]);
});

test.each([
  [{ editor: 'none' }, 'Break Paxos in MOVES moves'],
  [{ editor: 'none', labs: [] }, undefined],
  [{}, undefined],
] as const)('in the edition %j, the first button is %s', async (options, expected) => {
  const { root } = smallCourse({
    ...withChallenge(),
    'lectures/index.md': '# CS 1\n\n::challenge 04 two-values Break Paxos\n',
  });
  const build = new Publisher(root).open({ ...edition, readers: 'instructors', ...options });
  const page = String(await build.file('index.html'));
  const lab = await loadLab(loadManifest('04-single-decree-paxos'));
  const win = shortestWin(lab.playground, 'two-values', (await graphFile(lab, 'two-values')).toString('base64'));
  const button = /<a class="play" href="challenges\/two-values.html">(.*?)</.exec(page)?.[1];
  expect([button, build.problems]).toEqual([expected?.replace('MOVES', String(win.length)), []]);
});

test('the map links to what is released, and gives a lab without a chapter its own station', async () => {
  const { root } = smallCourse({
    'lectures/12-later/notes.md': '---\nsummary: A.\nrelease: 2027-04-01\nlabel: A & B\n---\n\n# Later\n',
    'course.yaml': 'results: r\nlabs: [{ lab: 04, weight: 1 }]\ncontents: [12]\n',
  });
  const { files, problems } = await new Publisher(root).build(edition);
  const [map = ''] = /<div class="map.*?<\/ol>/s.exec(String(files.get('index.html'))) ?? [];
  expect(problems).toEqual([]);
  expect(stripTags(map)).toMatch(/^A &\S+; B From 2027-04-01 04 Paxos$/);
  expect(map.match(/(?<=href=")[^"]+/g)).toEqual(['labs/04-single-decree-paxos.html']);
});

test('the page does not mention labs until one is released', async () => {
  const { root } = smallCourse({
    'course.yaml': 'results: r\nlabs: [{ lab: 04, weight: 1, release: 2027-03-02 }]\n',
  });
  const wordsOn = async (day: string) => {
    const { files } = await new Publisher(root).build({ ...edition, day });
    return String(files.get('index.html')).match(/>Labs?</g);
  };
  expect([await wordsOn('2027-03-01'), await wordsOn('2027-03-02')]).toEqual([null, ['>Labs<', '>Lab<']]);
});

const propertyOf = (page: unknown, name: string) =>
  new RegExp(`<meta property="og:${name}" content="([^"]*)">`).exec(String(page))?.[1];

test("every page has a preview in the course's own words, with an image if the site's URL is known", async () => {
  const { root } = smallCourse({
    'lectures/index.md': '# CS 1\n\nOur *own* `"$\'"` words.\n',
    [notes]: given[notes].replace(/summary:.*/, `summary: ${'beating '.repeat(50)}`),
  });
  const publisher = new Publisher(root);
  const { files } = await publisher.build({ ...edition, url: 'https://example.org/cs1' });
  for (const [path, page] of files) {
    if (!path.endsWith('.html')) continue;
    const description = path.startsWith('11-') ? /^(beating ){36}beating…$/ : /^Our own &\S+;\$\S+; words\.$/;
    expect(propertyOf(page, 'description'), path).toMatch(description);
    expect(propertyOf(page, 'url')).toBe(`https://example.org/cs1/${path}`);
    expect(propertyOf(page, 'image')).toBe(`https://example.org/cs1/${PREVIEW_IMAGE}`);
  }
  const png = Buffer.from(files.get(PREVIEW_IMAGE) ?? '');
  expect([png.readUInt32BE(16), png.readUInt32BE(20)]).toEqual([1200, 630]);

  const home = (await publisher.build(edition)).files.get('index.html');
  expect([propertyOf(home, 'title'), propertyOf(home, 'image')]).toEqual(['CS 1', undefined]);
});
