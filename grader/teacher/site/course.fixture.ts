/** A small course in a temporary folder: the chapter that `lectures/README.md` teaches, and one lab. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { onTestFinished } from 'vitest';
import { linkKit } from '#dev/course-folder';
import { courseRoot } from '../../grading/loader/root.ts';

const real = (file: string) => readFileSync(join(courseRoot, file), 'utf8');
const example = (language: string) =>
  new RegExp(`\`\`\`${language}\\n([^]*?)\`\`\``).exec(real('lectures/README.md'))?.[1] ?? '';

export const notes = 'lectures/11-heartbeats/notes.md';
export const figures = 'lectures/11-heartbeats/figures.ts';
export const given = { [notes]: example('md'), [figures]: example('ts') };
export const slides = 'lectures/11-heartbeats/slides.md';
/** Not among the `given` files, so by default the slides are derived from the notes. */
export const writtenDeck = example('markdown');

/** `files` are added, or take the place of the example's. The folder is removed when the test ends. */
export function smallCourse(files: { readonly [file: string]: string } = {}) {
  const root = mkdtempSync(join(tmpdir(), 'lockstep-lectures-'));
  onTestFinished(() => rmSync(root, { recursive: true, force: true }));
  const write = (file: string, text: string) => {
    mkdirSync(dirname(join(root, file)), { recursive: true });
    writeFileSync(join(root, file), text);
  };
  const lab = 'labs/04-single-decree-paxos';
  const all = {
    ...given,
    'lectures/references.yaml': 'raft:\n  label: Raft 2014\n  authors: O. and O.\n  title: In Search\n  in: ATC\n',
    [`${lab}/lab.json`]: JSON.stringify({ ...JSON.parse(real(`${lab}/lab.json`)), lecture: '11-heartbeats' }),
    [`${lab}/README.md`]: '# Paxos\n\n## Part A · Acceptor\n',
    [`${lab}/spec.md`]: '# Specification\n\n### `kept`\n\nSee [the lesson](README.md#part-a--acceptor).\n',
    ...files,
  };
  for (const [file, text] of Object.entries(all)) write(file, text);
  return { root, write };
}

const playground = 'labs/04-single-decree-paxos/tests/playground.ts';

/** For `smallCourse`: the lab has its playground, and the chapter, released on 2027-03-01, ends with this line. */
export const withChallenge = (line = '::challenge 04 two-values') => ({
  [playground]: real(playground),
  [notes]: `${given[notes].replace('summary:', 'release: 2027-03-01\nsummary:')}\n${line}\n`,
});

export const challenges = 'lectures/11-heartbeats/challenges.ts';
export const givenChallenges = /## Challenges\n.*?```ts\n(.*?)```/s.exec(real('lectures/README.md'))?.[1] ?? '';

export const clusterFile = 'lectures/11-heartbeats/cluster.ts';

/** The chapter has chapter 05's cluster. */
export function courseWithCluster(files: { readonly [file: string]: string } = {}) {
  const course = smallCourse({
    [clusterFile]: real('lectures/05-raft-election/cluster.ts'),
    'lectures/11-heartbeats/server.ts': real('lectures/05-raft-election/server.ts'),
    'package.json': JSON.stringify({ imports: { '#figure': 'lockstep/figure' } }),
    ...files,
  });
  linkKit(course.root);
  return course;
}

/** The chapter also has the guide's challenge. Its worker's bundle finds the kit as it does in a course folder. */
export function courseWithOwnChallenge(files: { readonly [file: string]: string } = {}) {
  const course = smallCourse({
    ...withChallenge('::challenge 11 double-payment'),
    [challenges]: givenChallenges,
    'package.json': JSON.stringify({ imports: { '#course': 'lockstep/course', '#figure': 'lockstep/figure' } }),
    ...files,
  });
  linkKit(course.root);
  return course;
}
