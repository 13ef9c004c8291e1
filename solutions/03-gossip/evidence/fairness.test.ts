/** Rare runs that must not blame a correct program: runs shrunk to one or two sites, and seeds that once did so. */
import { expect, test } from 'vitest';
import { gradingOf } from '#dev/edited-solution';
import { accused, allTests, correctPrograms, gradeLocally, loadSuite, readProgram, worldOf } from '#grading';

const lab = '03-gossip';
const storms = allTests(await loadSuite(lab)).flatMap((it) => (it.kind === 'storm' ? [it] : []));
const cases = storms.flatMap((storm) => [1, 2].map((left) => ({ id: storm.id, storm, left })));

const correct = await correctPrograms(lab);

test.each(cases)('$id, with $left of its sites', async ({ id, storm, left }) => {
  const program = readProgram(lab, { kind: 'solution' });
  for (const seed of [1, 2, 3]) {
    const out = worldOf(storm, seed).plan.nodes.slice(left);
    const choices = out.map((node) => ({ identity: `node ${node.id}`, deviation: 'out' }));
    const outcome = await gradeLocally({ lab, program, test: id, seed, choices });
    if (outcome.kind !== 'graded') throw new Error(outcome.kind);
    expect([outcome.report.tests.length, outcome.report.failures]).toEqual([1, []]);
    expect(accused(correct, storm, { seed, choices })).toEqual([]);
  }
});

test('a site without partners may lose interest in its rumours', async () => {
  const program = readProgram(lab, { kind: 'alternative', id: 'as-in-the-paper' });
  const outcome = await gradeLocally({ lab, program, test: 'rounds-pull', seed: 46 });
  expect(outcome).toMatchObject({ report: { tests: [{ runs: { tried: 1, failed: 0 } }] } });
});

test.each([1737, 2556, 4372])('a site with long cycles is not observed with a stale status: seed %i', async (seed) => {
  const program = readProgram(lab, { kind: 'solution' });
  const outcome = await gradeLocally({ lab, program, test: 'gentle-certificates', seed });
  expect(outcome).toMatchObject({ report: { tests: [{ runs: { tried: 1, failed: 0 } }] } });
});

test('of two changes that have not seen each other, the earlier may have the later stamp', async () => {
  const { programOf, reportOf } = gradingOf(lab);
  const firstSiteWins = 'this.latest + this.nodes.length - this.nodes.indexOf(this.self)';
  const program = programOf(
    { kind: 'alternative', id: 'counted-stamps' },
    { 'replica.ts': [['time: this.latest + 1', `time: ${firstSiteWins}`]] },
  );
  expect((await reportOf({ program, test: 'nothing-to-delete' })).tests).toMatchObject([{ verdict: 'passed' }]);
});
