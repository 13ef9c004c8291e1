import fc from 'fast-check';
import { expect, test } from 'vitest';
import { sampleReport } from '#dev/sample-reports';
import { showCommand } from './commands.ts';

test('the command that shows another failure repeats exactly what was asked for', () => {
  const number = fc.option(fc.integer({ min: 1, max: 999 }));
  const word = fc.option(fc.constantFrom('A', 'B'));
  const requests = fc.record({ part: word, test: word, seed: number, seeds: number, states: number, runs: number });
  fc.assert(
    fc.property(requests, (flags) => {
      const asked = { part: flags.part, test: flags.test };
      const seeds = {
        kind: 'quick',
        only: flags.seed,
        perStorm: flags.seeds,
        perModelCheck: flags.states,
        perStatisticalTest: flags.runs,
      } as const;
      const command = showCommand({ ...sampleReport({}), program: 'handed in', asked, seeds }, 'rule');
      const given = Object.entries(flags).flatMap(([name, value]) => (value === null ? [] : `--${name} ${value}`));
      expect(command.match(/--\w+ \S+/g)?.sort()).toEqual([...given, '--show rule'].sort());
    }),
  );
});
