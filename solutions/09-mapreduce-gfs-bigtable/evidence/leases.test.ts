import { expect, test } from 'vitest';
import { gradingOf } from '#dev/edited-solution';

const { programOf, reportOf } = gradingOf('09-mapreduce-gfs-bigtable');

test('when a restarted master forgets its lease, the overlap is reported in milliseconds', async () => {
  const program = programOf({ kind: 'solution' }, { 'master.ts': [['this.reserveLease(this.self);', '']] });
  const report = await reportOf({ program, test: 'repairs', quick: true });
  const overlap = Number(/is granted a lease ([\d.]+) ms before/.exec(JSON.stringify(report))?.[1]);
  expect(overlap).toBeGreaterThan(0);
  expect(overlap).toBeLessThan(10_000);
});
