/** The promises that only the type checker can test. See `stability.test.ts`. */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { kitRoot } from '../../grading/loader/root.ts';
import { writeFile } from '../../student/hand-in/files.ts';
import { readRecords } from '../../teacher/class/records/store.ts';
import { savedVersions, unpack } from './saved.fixture.ts';

const specifierOf = (path: string) => JSON.stringify(join(kitRoot, 'grader', path));

const contractCheck = `
import type * as Old from './contract/index.ts';
import type * as New from ${specifierOf('contract/index.ts')};

// TypeScript lets a method narrow its parameters, but not a function.
type Strict<T> = { [K in keyof T]: T[K] extends (...args: infer A) => infer R ? (...args: A) => R : T[K] };
type Fits<After extends Before, Before> = After;

export type Checks = [
  Fits<New.Node<1, 2, 3, 4>, Strict<Old.Node<1, 2, 3, 4>>>,
  Fits<New.Storage, Strict<Old.Storage>>,
  Fits<New.Log, Strict<Old.Log>>,
  Fits<New.Disk, Strict<Old.Disk>>,
  Fits<Required<New.WriteOptions>, Required<Old.WriteOptions>>,
  Fits<[New.Json, New.NodeId, New.PageRead], [Old.Json, Old.NodeId, Old.PageRead]>,
  Fits<typeof New.todo, typeof Old.todo>,
];
`;

test.for(savedVersions)("the contract and the records of version %s fit today's types", (version) => {
  const { at } = unpack(version);
  // Records are not validated when they are read, so a field that was renamed would silently be undefined.
  const records = ['.', '00', 'quiz-00', 'exam-04'].map((folder) => readRecords(at(`term/results/${folder}`)));
  const recordsCheck = `
    import type { Records } from ${specifierOf('teacher/class/records/records.ts')};
    // JSON leaves out a field that is undefined.
    type Stored<T> = T extends readonly unknown[] ? { [K in keyof T]: Stored<T[K]> } : T extends object ? Fields<T> : T;
    type Fields<T> = { [K in keyof T]?: Stored<T[K]> } &
      { [K in keyof T as undefined extends T[K] ? never : K]: unknown };
    export const records: Stored<Records>[] = ${JSON.stringify(records, null, 2)};`;
  const settings = {
    extends: join(kitRoot, 'tsconfig.json'),
    compilerOptions: { typeRoots: [join(kitRoot, 'node_modules/@types')] },
    include: ['check.ts'],
  };
  writeFile(at('check.ts'), contractCheck + recordsCheck);
  writeFile(at('tsconfig.json'), JSON.stringify(settings));
  const { status, stdout } = spawnSync('npx', ['tsc', '-p', at('tsconfig.json')], { cwd: kitRoot, encoding: 'utf8' });
  expect({ status, stdout }).toEqual({ status: 0, stdout: '' });
});
