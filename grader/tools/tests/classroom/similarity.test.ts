import { transformSync } from 'esbuild';
import { expect, test } from 'vitest';
import { loadManifest, type ProgramSource, readProgram } from '#grading';
import { similarityOf, similarityText } from '../../classroom/similarity.ts';

const lab = loadManifest('07-raft-membership');
const filesOf = (source: ProgramSource) =>
  [...readProgram(lab.id, source).files].filter(([name]) => lab.handIn.includes(name));
const [skeleton, solution] = [filesOf({ kind: 'skeleton' }), filesOf({ kind: 'solution' })];
const design = (id: string) => filesOf({ kind: 'alternative', id });

/** Different names for variables and methods, no types, no comments, no layout, and the files in another order. */
const disguised = (files: typeof solution) =>
  files
    .map(([name, text]) => {
      const options = {
        loader: 'ts',
        format: 'esm',
        minifyIdentifiers: true,
        minifyWhitespace: true,
        mangleProps: /./,
      } as const;
      return [name, transformSync(text, options).code] as const;
    })
    .reverse();

const compare = (all: Record<string, Iterable<readonly [string, string]>>, teamOf = (name: string) => name) =>
  similarityOf(
    Object.entries(all).map(([name, files]) => ({ name, team: teamOf(name), files })),
    skeleton,
    solution,
  );

test('a disguised copy is listed; programs by other authors are not, and neither are skeletons', async () => {
  const found = await compare({
    ada: design('late-ticks'),
    bob: design('rounds'),
    cy: design('by-distance'),
    copy: disguised(design('late-ticks')),
    lazy: skeleton,
    idle: skeleton,
    broken: [['server.ts', 'export class {']],
  });
  expect(found.pairs.map(({ names }) => names)).toEqual([['ada', 'copy']]);
  expect(found.solution).toEqual([]);
  expect(similarityText(found)).toMatch(
    /\n +(9\d|100) % {2}ada and copy\n +replica\.ts:\d+–end and \w+\.ts:1–end\n +server\.ts:\d+–\d+ and server\.ts:1–1\n/,
  );
});

test('one file of the solution is found in a program of another design', async () => {
  const leader = solution.filter(([name]) => name === 'leader.ts');
  const found = await compare({ ada: [...design('rounds'), ...disguised(leader)] });
  expect(found.solution.map(({ names }) => names)).toEqual([['ada', "the solution's leader.ts"]]);
});

test('code that two programs share with the skeleton is ignored', async () => {
  const authors = ['ada', 'bob'].map((name, place) => ({
    name,
    team: name,
    files: [...solution, ...design(place ? 'rounds' : 'late-ticks').filter(([file]) => file === 'leader.ts')],
  }));
  const pairsBeside = async (given: typeof solution) => (await similarityOf(authors, given, [])).pairs.length;
  expect([await pairsBeside([]), await pairsBeside(solution)]).toEqual([1, 0]);
});

test('the members of a group are not compared', async () => {
  expect((await compare({ ada: design('rounds'), bob: design('rounds') }, () => 'team')).pairs).toEqual([]);
});
