import { describe, expect, test } from 'vitest';
import { courseOf } from '#dev/tiny-course';
import type { Manifest } from '../../../grading/course/manifest.ts';
import { loadManifest } from '../../../grading/loader/load-manifest.ts';
import { carryOver } from '../../../grading/start/carry-over.ts';
import { parseTime } from '../../course/time.ts';
import { zipOf } from '../../handout/zip.ts';
import type { Match } from './compare.ts';
import { openComparison } from './compare-class.ts';
import { codeBlocksIn, handedOut, handInFilesOf, publicPrograms } from './course-code.ts';
import { noteReleases } from './released.ts';
import { nearCopies, similarityText } from './report.ts';
import { bundled, compare, design, type Files, minified, solutionOf } from './similarity.fixture.ts';

const warmUp = loadManifest('00-warm-up');
const election = loadManifest('05-raft-election');
const replication = loadManifest('06-raft-replication');
const membership = loadManifest('07-raft-membership');
const only = (name: string, files: Files) => files.filter(([it]) => it === name);

const near = (matches: readonly Match[]) =>
  matches
    .filter((it) => it.isNearCopy)
    .map(({ author, source, file = 'all' }) => `${author.name}: ${source.name}, ${file}`);

test('disguised copies of public programs are near-copies, even in the smallest lab', async () => {
  const found = await compare(
    warmUp,
    {
      ada: minified(solutionOf(warmUp)),
      bob: bundled(warmUp),
      cy: minified(only('client.ts', design(warmUp, 'answered-set'))),
      idle: handInFilesOf(warmUp, { kind: 'skeleton' }),
      broken: [['server.ts', 'export class {']],
    },
    { published: publicPrograms(warmUp) },
  );
  expect(near(found.published).sort()).toEqual([
    'ada: the solution to lab 00, all',
    'bob: the solution to lab 00, all',
    'cy: the alternative answered-set of lab 00, client.ts',
  ]);
  expect(found.published).toHaveLength(3);
});

test('a padded copy is a near-copy; independent designs and the members of a group are not listed', async () => {
  const deadlines = design(election, 'deadlines');
  const classes = design(election, 'role-classes');
  const found = await compare(election, {
    ada: deadlines,
    copy: [...minified(deadlines), ...solutionOf(warmUp), ...solutionOf(election)],
    bob1: classes,
    bob2: classes,
    cy: design(election, 'pure-transitions'),
  });
  expect([found.pairs.length, ...near(found.pairs)]).toEqual([1, 'copy: ada, all']);
  expect([...nearCopies(found)].map(([{ name }, sentences]) => [name, ...sentences])).toEqual([
    ['copy', 'Contains 100 % of the program by ada.'],
    ['ada', '100 % of it is in the program by copy.'],
  ]);
  expect(similarityText(found, { released: [], earlier: 0, unread: [] })).toMatch(
    /\n {2}100 % {2}copy and ada: near-copy\n +server\.ts:1 and server\.ts:\d{2,}\n/,
  );
});

test('a few lines that many students have in common are a lead, but not a near-copy', async () => {
  const client = only('client.ts', solutionOf(warmUp));
  const students = Object.fromEntries([...'abcdefgh'].map((name) => [name, client]));
  // The warm-up's hints spell out this code, so it would not count at all.
  const withoutHints = [...handedOut(warmUp, [])].filter(([name]) => name !== 'lesson.ts');
  const found = await compare(warmUp, students, { handedOut: withoutHints });
  expect([found.pairs.length, near(found.pairs)]).toEqual([28, []]);
});

test('the labs that continue a lab count as its public programs, and the other way round', () => {
  const namesIn = (lab: Manifest) => publicPrograms(lab).map(({ name }) => name);
  expect(namesIn(election)).toEqual(namesIn(membership));
  expect(namesIn(election)).toEqual(
    expect.arrayContaining(['05', '06', '07'].map((it) => `the solution to lab ${it}`)),
  );
});

test.each([
  [undefined, 'C2', 'C'],
  [['A', 'B', 'D'], 'B2', 'B'],
])('a copy of the solution is found without its optional parts, if %s are assigned', async (assigned, step, part) => {
  const published = publicPrograms(election, assigned).filter(({ name }) => name.startsWith('the solution to lab 05'));
  const ada = handInFilesOf(election, { kind: 'after-step', id: step });
  expect(near((await compare(election, { ada }, { published })).published)).toEqual([
    `ada: the solution to lab 05 up to part ${part}, all`,
  ]);
});

test('a released solution counts as little as the skeleton', async () => {
  const started = carryOver(membership, 'solution').map(({ name, text }) => [name, text] as const);
  const published = [replication, membership].map((lab) => ({ name: lab.id, files: solutionOf(lab) }));
  const all = { ada: started, bob: started, cy: solutionOf(membership) };
  const found = await compare(membership, all, { published, handedOut: handedOut(membership, [replication.id]) });
  expect([found.pairs, found.published.length, near(found.published)]).toEqual([[], 1, [`cy: ${membership.id}, all`]]);
});

test('so does a fragment of code in a lesson', async () => {
  const server = only('server.ts', solutionOf(warmUp));
  const members = /^export class .*\n([\s\S]*)^\}/m.exec(server[0]?.[1] ?? '')?.[1];
  const lesson = codeBlocksIn(`Like this:\n\n\`\`\`ts\n${members}\`\`\`\n`).map((code) => ['lesson.ts', code] as const);
  const pairsBeside = async (handedOut: Files) =>
    (await compare(warmUp, { ada: server, bob: server }, { handedOut })).pairs.length;
  expect([await pairsBeside([]), await pairsBeside(lesson)]).toEqual([1, 0]);
});

describe('what a class is compared with', () => {
  const open = (lab: Manifest, root: string, options: object, due?: string) =>
    openComparison(
      lab,
      { submissions: 'now', ...options },
      { root, cwd: root, course: undefined, due: due === undefined ? undefined : parseTime(due)?.clock },
    );

  test("only solutions to earlier labs are ignored, and only if they were out by this lab's deadline", async () => {
    const root = courseOf({});
    noteReleases(root, [election.id], '2027-03-01');
    noteReleases(root, [election.id, replication.id, membership.id], '2027-04-01');
    const released = async (lab: Manifest, options = {}, due?: string) =>
      (await open(lab, root, options, due)).released;
    expect(await released(election, { released: ['05'] })).toEqual([]);
    expect(await released(replication)).toEqual([election.id]);
    expect(await released(membership)).toEqual([election.id, replication.id]);
    expect(await released(membership, {}, '2027-03-31')).toEqual([election.id]);
    expect(await released(membership, { released: ['none', '06'] })).toEqual([replication.id]);
  });

  test('earlier terms may be folders and exports at any depth', async () => {
    const [[, copied = ''] = []] = design(election, 'deadlines');
    const root = courseOf({
      'old/2025/ada/src/server.ts': copied,
      'old/2025/bob.zip': '',
      'old/2026.zip': await zipOf([
        ['hopper_9_50_server-1.ts', 'a'],
        ['lamport_8_51_server.ts', 'b'],
      ]),
      'other/notes.txt': '',
    });
    const { programs, unread } = await open(election, root, { earlier: ['old'] });
    expect(programs.map(({ name }) => name)).toEqual([
      'old/2025/ada/src',
      'old/2026.zip/hopper_9',
      'old/2026.zip/lamport_8',
    ]);
    expect(unread).toEqual(['old/2025/bob.zip is damaged, or is not a zip or tar archive.']);
    const found = await compare(election, { eve: minified([['server.ts', copied]]) }, { earlier: programs });
    expect(near(found.earlier)).toEqual(['eve: old/2025/ada/src, all']);
    await expect(open(election, root, { earlier: ['other'] })).rejects.toThrow('other contains none of the files');
    await expect(open(election, root, { earlier: ['.'] })).rejects.toThrow("contains this term's submissions");
  });
});
