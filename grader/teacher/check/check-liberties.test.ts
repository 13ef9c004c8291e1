import { expect, test } from 'vitest';
import type { Test } from '../../grading/course/suite.ts';
import type { GradeReport } from '../../grading/judge/report.ts';
import type { Variant } from '../../grading/loader/variants.ts';
import { libertyProblem } from './check-liberties.ts';
import type { LabCheck } from './lab-check.ts';

const liberties = ['a', 'b'].map((id) => ({ id, convention: { id: 'copes' } }));
const protocol = { roles: { peer: { isPlayed: true } }, liberties };
const nodes = [{ id: 'p1', role: 'peer' }];
const properties = [{ id: 'safe', class: 'safety' }];
const tests = [{ kind: 'model-check', id: 'all', protocol, nodes, properties }] as unknown as Test[];

test.each<[needs: string | undefined, saysThatItNeeds: string | undefined, problem: string | undefined]>([
  [undefined, undefined, undefined],
  ['a', 'a', undefined],
  ['a', undefined, 'NOT caught'],
  ['a', 'b', 'NOT caught'],
  [undefined, 'a', 'does not need'],
  [undefined, 'unknown', 'does not need'],
])('a variant that needs the liberty %s, and names %s', async (needs, needsLiberty, problem) => {
  const grade: LabCheck['grade'] = async (_, { choices = [] }) => {
    const isCured = choices.some(({ identity }) => identity === `liberty ${needs}`);
    return { failures: isCured ? [] : [{ id: 'safe' }] } as GradeReport;
  };
  const variant = { id: 'wrong', caughtBy: 'all', breaks: 'safe', needsLiberty } as Variant;
  expect(await libertyProblem({ tests, grade }, variant)).toEqual(problem && expect.stringContaining(problem));
});
