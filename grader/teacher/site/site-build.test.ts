/** A file that is built on demand is the file of a whole build, whatever was requested before it. */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { figures, given, notes, smallCourse, withChallenge } from './course.fixture.ts';
import type { Edition } from './edition.ts';
import { Publisher } from './publisher.ts';

const instructors: Edition = { readers: 'instructors', day: '2027-01-01' };

/** Each is a way in which one file depends on another. */
const blocks = [
  '## Accepting\n\n:lab[04 A]',
  '> :lab[ 04\n> A]',
  ':::instructor\n## Hints\n\n:lab[04 A]\n:::',
  ':::definition Timeout\nA guess, as in :figure[falseAlarm].\n:::',
  '[@raft]',
  '![a cat](../a%20cat.svg)',
  '::challenge 04 two-values',
  '> :: challenge  04 duel',
  '[back](../11-heartbeats/notes.md#a-false-alarm)',
];
/** As written, and as shown. */
const titles = [
  ['# Plain', 'Plain'],
  ['# `A` & *b* #', 'A &amp; b'],
  ['Underlined\n===', 'Underlined'],
  ['<!--\n# Old\n-->\n\n# New', 'New'],
  ['# [Linked][far]\n\n[far]: https://example.org', 'Linked'],
] as const;

const chapterWith = (title: string, parts: readonly string[]) =>
  `${given[notes].replace(/^# .*/m, title)}\n${parts.join('\n\n')}\n`;
const chapter = fc
  .tuple(fc.constantFrom(...titles), fc.shuffledSubarray(blocks))
  .map(([[title], parts]) => chapterWith(title, parts));
const twoChapters = { 'lectures/appendix/notes.md': given[notes], 'lectures/appendix/figures.ts': given[figures] };

test('each file matches the whole build, both alone and after others', async () => {
  const { root, write } = smallCourse({ ...withChallenge(), ...twoChapters, 'lectures/a cat.svg': '<svg/>' });
  const property = fc.asyncProperty(chapter, chapter, fc.gen(), async (first, second, draw) => {
    write(notes, first);
    write('lectures/appendix/notes.md', second);
    const { files, problems } = await new Publisher(root).build(instructors);
    expect(problems).toEqual([]);
    const paths = [...files.keys()].filter((path) => !path.endsWith('.woff2'));
    const publisher = new Publisher(root);
    const build = new Publisher(root).open(instructors);
    for (const path of draw(fc.shuffledSubarray<string>, paths, { minLength: paths.length })) {
      expect(await publisher.open(instructors).file(path), path).toEqual(files.get(path));
      expect(await build.file(path), path).toEqual(files.get(path));
    }
    expect((await build.whole()).problems).toEqual([]);
  });
  await fc.assert(property, { numRuns: 6 });
});

test.each(titles)('other pages know the title %j', async (title, shown) => {
  const build = new Publisher(smallCourse({ [notes]: chapterWith(title, []) }).root).open(instructors);
  expect(await build.file('index.html')).toContain(`<a href="11-heartbeats/index.html">${shown}</a>`);
});

test("a chapter's figures are loaded only for a file that shows them", async () => {
  const { root } = smallCourse({ ...twoChapters, [notes]: chapterWith('# A', [':lab[04 A]']), [figures]: 'throw 1;' });
  const build = new Publisher(root).open(instructors);
  for (const path of ['index.html', 'appendix/index.html', 'assets/page.css', 'no/such.html']) await build.file(path);
  expect(await build.file('labs/04-single-decree-paxos.html')).toContain('In the notes:');
  expect(build.problems).toEqual([]);
  await build.file('11-heartbeats/slides.html');
  expect(build.problems).toMatchObject([{ file: figures }]);
});

test("no file of the students' edition is built on its own", async () => {
  const build = new Publisher(smallCourse().root).open({ ...instructors, readers: 'students' });
  await expect(build.file('index.html')).rejects.toThrow('as a whole');
});

test("a mistake in a note ends the students' build before the last step, which bundles a lab", async () => {
  const { root } = smallCourse({ [notes]: chapterWith('# A', ['[a](#gone)']) });
  const build = new Publisher(root).open({ ...instructors, readers: 'students', editor: 'all-tests' });
  const { files, problems } = await build.whole(({ done, of }) => expect(done).toBeLessThan(of - 1));
  expect([files.size, problems]).toMatchObject([0, [{ file: notes }]]);
});

test('a site without an editor has the lesson for a terminal, but passages for the page are checked too', async () => {
  const lab = 'labs/04-single-decree-paxos';
  const passages = '<!-- terminal -->\nSee [the rules][rules].\n<!-- /terminal -->\n<!-- page: [Click](gone.md). -->';
  const { root } = smallCourse({ [`${lab}/README.md`]: `# Paxos\n\n${passages}\n\n## Part A\n\n[rules]: spec.md\n` });
  const build = new Publisher(root).open(instructors);
  const { introduction } = JSON.parse(String(await build.file(`${lab}-lesson.json`)));
  expect(introduction).toContain('<p>See <a href="04-single-decree-paxos-spec.html">the rules</a>.</p>');
  expect(await build.file(`${lab}.html`)).not.toContain('Click');
  expect(build.problems).toMatchObject([{ line: 6, text: expect.stringContaining('gone.md') }]);
});
