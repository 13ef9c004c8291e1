import { posix } from 'node:path';
import { expect, test } from 'vitest';
import { CHALLENGE_LIST } from './challenge-paths.ts';
import { challenges, courseWithOwnChallenge, givenChallenges, smallCourse, withChallenge } from './course.fixture.ts';
import type { Edition } from './edition.ts';
import { Publisher } from './publisher.ts';

const instructors: Edition = { readers: 'instructors', day: '2027-01-01' };
const students: Edition = { readers: 'students', day: '2027-03-01' };

const withContents = (list: string) => ({
  'course.yaml': `results: r\nlabs: [{ lab: 04, weight: 1 }]\ncontents: [${list}]\n`,
});

/** A chapter with a copy of the guide's challenge for each of `changes`. They have no program, so a search fails. */
const chapterWith = (folder: string, changes: readonly object[], release = '2027-01-01') => ({
  [`lectures/${folder}/notes.md`]: `---\nsummary: More.\nrelease: ${release}\n---\n\n# About ${folder}\n`,
  [`lectures/${folder}/challenges.ts`]: `${givenChallenges.replace('export const challenges', 'const [given]')}
export const challenges = ${JSON.stringify(changes)}.map((it) => ({ ...given, roles: {}, ...it }));`,
});

const idsIn = (list: unknown): string[] => String(list).match(/(?<=<h3><a href=")[\w-]+/g) ?? [];

test('the list has the tutorial first, then goes by difficulty and `contents`, and Next follows it', async () => {
  const shipped = { system: 'A & B', version: '1.2' };
  const { root } = smallCourse({
    ...chapterWith('12-a', [{ id: 'easy-a' }, { id: 'guided', difficulty: 2, tutorial: [] }]),
    ...chapterWith('13-b', [{ id: 'hard', difficulty: 4, shipped, twist: 'Its own flaw.' }, { id: 'easy-b' }]),
    ...chapterWith('14-c', [{ id: 'left-out' }]),
    ...withContents('11, 13, 12'),
  });
  const build = new Publisher(root).open(instructors);
  const list = await build.file(CHALLENGE_LIST);
  const ids = idsIn(list);
  expect(ids).toEqual(['guided', 'easy-b', 'easy-a', 'hard']);
  expect(list).toMatch(/About 13-b.*Shipped in A &\S+; B 1\.2/);
  expect(list).toMatch(/Bugs that shipped.*A &\S+; B.*Its own flaw\..*\n.*hard\.html/);
  for (const [place, id] of ids.entries()) {
    const page = String(await build.file(`challenges/${id}.html`));
    expect(/id="next" href="([\w-]+)\.html"/.exec(page)?.[1]).toBe(ids[place + 1]);
  }
  const search = await build.file('assets/search.js');
  expect(search).toContain('"id":"challenges/hard.html"');
  expect(search).not.toContain('A timeout does not prove');
  expect(build.problems).toEqual([]);
});

test.each([
  ['everything', students, ['double-payment', 'duel', 'two-values']],
  ['only the chapter', { ...students, labs: [] }, ['double-payment']],
  ['only the lab', { ...students, day: '2027-02-28', labs: ['04-single-decree-paxos'] }, ['duel', 'two-values']],
  ['nothing', { ...students, day: '2027-02-28' }, []],
])('with %s released, the site has only those challenges, and no broken link', async (_, edition, released) => {
  const { root } = courseWithOwnChallenge({
    ...withChallenge('::challenge 11 double-payment\n\n::challenge 04 duel'),
    'lectures/index.md': '# Course\n\n::challenge 04 two-values\n',
  });
  const { files, problems } = await new Publisher(root).build(edition);
  expect(problems).toEqual([]);
  expect(idsIn(files.get(CHALLENGE_LIST)).sort()).toEqual(released);
  const everything = [...files].join();
  expect(['double-payment', 'duel', 'two-values'].filter((id) => everything.includes(id))).toEqual(released);
  expect(String(files.get('glossary.html')).includes(CHALLENGE_LIST)).toBe(released.length > 0);
  for (const [path, html] of [...files].filter(([it]) => it.endsWith('.html'))) {
    const links = String(html).matchAll(/ (?:href|data-worker|data-graph)="([\w./-]+)(?:#(.*?))?"/g);
    for (const [link, to = '', anchor] of links) {
      const target = files.get(posix.join(posix.dirname(path), to));
      expect(target, path + link).toBeDefined();
      if (anchor !== undefined) expect(target, path + link).toContain(` id="${anchor}"`);
    }
  }
});

test('a chapter links to its challenges before its first section, except those that it withholds', async () => {
  const { root } = smallCourse(withChallenge('::challenge 04 duel\n\n:::instructor\n::challenge 04 two-values\n:::'));
  const { files } = await new Publisher(root).build(students);
  const [top = ''] = String(files.get('11-heartbeats/index.html')).split('<h2');
  expect(top.match(/(?<=challenges\/)[\w-]+/g)).toEqual(['index', 'duel']);
});

test('a clash with a challenge that is not yet released is reported for both files', async () => {
  const { root } = courseWithOwnChallenge(chapterWith('12-a', [{ id: 'double-payment' }], '2027-04-01'));
  const other = 'lectures/12-a/challenges.ts';
  expect((await new Publisher(root).build(students)).problems).toMatchObject([
    { file: challenges, text: expect.stringContaining(`${other} also has a challenge "double-payment"`) },
    { file: other, text: expect.stringContaining(`${challenges} also has`) },
  ]);
});

test('an id that cannot name a page is reported', async () => {
  const { root } = smallCourse(chapterWith('12-a', [{ id: 'index' }, { id: '../glossary' }, { id: 'fine' }]));
  const build = new Publisher(root).open(instructors);
  expect(idsIn(await build.file(CHALLENGE_LIST))).toEqual(['fine']);
  expect(build.problems.map(({ text }) => /"(.*)" needs another id/.exec(text)?.[1])).toEqual(['index', '../glossary']);
});

test("the scan for leaks covers a challenge's page", async () => {
  const task = 'Only the second heartbeat can end the suspicion of the monitor.';
  const files = { ...withChallenge(`:::instructor\n${task}\n:::`), ...chapterWith('12-a', [{ id: 'leak', task }]) };
  const { problems } = await new Publisher(smallCourse(files).root).build(students);
  expect(problems).toMatchObject([{ text: expect.stringContaining('challenges/leak.html') }]);
});
