/** Which cluster the home page has, and the link previews of all pages. */
import { expect, test } from 'vitest';
import { clusterFile, courseWithCluster, given, notes, smallCourse } from './course.fixture.ts';
import { CLUSTER_SCRIPT } from './home-cluster.ts';
import { PREVIEW_IMAGE } from './link-preview.ts';
import { Publisher } from './publisher.ts';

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
  const loaded = ['index.html', 'assets/home.css', 'assets/home.js', CLUSTER_SCRIPT];
  expect(loaded.reduce((sum, path) => sum + (files.get(path)?.length ?? 0), 0)).toBeLessThanOrEqual(300_000);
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
