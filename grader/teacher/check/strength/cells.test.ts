import { expect, test } from 'vitest';
import { outages } from '#dev/swept-lab';
import type { WarmUpTypes } from '#lab/00-warm-up';
import { type CellTable, cellsOf, compared, whether } from '../../../grading/course/cells.ts';
import { correctPrograms } from '../../../grading/judge/runs/correct-programs.ts';
import { loadManifest } from '../../../grading/loader/load-manifest.ts';
import { cellProblems, cellsIn, coverageText, coverCells } from './cells.ts';

const lab = '00-warm-up';
const correct = await correctPrograms(lab);
const table = cellsOf<WarmUpTypes>('client');

async function coverageOf(...tables: CellTable[]) {
  const { signal } = new AbortController();
  const manifest = loadManifest(lab);
  const solution: typeof correct = (test) => correct(test).slice(0, 1);
  return (await coverCells({ manifest, tables, tests: [outages], correct: solution, onProgress() {}, signal }))!;
}

test('a cell counts once for each run, and sees the receiver as it was before the message', async () => {
  const waits = table('answer', { waiting: compared((_, { status }) => [1, status.waiting ?? 0]) });
  const isFirst = table('answer', {
    first: whether((_, { received, sent }) => received.length === 0 && sent.length > 0),
  });
  const { programs } = await coverageOf(waits, isFirst);
  expect(programs[0]?.reached.get('answer to client: waiting equal')?.runs).toBe(8);
  expect(programs[0]?.reached.get('answer to client: first yes')?.runs).toBe(8);
  expect(programs[0]?.reached.has('answer to client: waiting lower')).toBe(false);
});

test('a cell is reached, or impossible, or a problem', async () => {
  const relations = { ticket: compared<{ ticket: number }, WarmUpTypes>(({ ticket }) => [ticket, 0]) };
  const lower = { when: { ticket: 'lower' }, because: 'No ticket is negative.' };
  const coverage = await coverageOf(table('answer', relations, [lower]));
  expect(coverageText(coverage)).toBe('3 in all, 1 reached in at least 7 runs, 1 impossible, 1 to fix');
  const wrong = await coverageOf(table('answer', relations, [{ when: {}, because: 'Nobody answers.' }]));
  expect(wrong.problems[0]).toBe(
    '"answer to client: ticket higher" is listed as impossible, but the solution reaches it in outages with seed 1.',
  );
});

test('every message to a student’s node needs a table, and one to our server does not', async () => {
  expect((await coverageOf()).problems).toEqual(['No table has the cells of answer to client.']);
});

test('only a cell that the solution never reaches is left to the alternatives', () => {
  const problemsWith = (...counts: number[]) =>
    cellProblems(
      [{ name: 'cell', because: undefined }],
      counts.map((runs) => ({ label: '', reached: new Map(runs === 0 ? [] : [['cell', { runs, first: '' }]]) })),
    );
  expect(problemsWith(7, 0)).toEqual([]);
  expect(problemsWith(0, 1, 7)).toEqual([]);
  expect(problemsWith(6, 100)).toEqual(['"cell" is reached in 6 of the 7 runs that are needed.']);
  expect(problemsWith(0, 6, 6)).toHaveLength(1);
});

test('mistakes in a table are explained', async () => {
  const misspelt = table('answer', { known: whether(() => true) }, [{ when: { known: 'ye' }, because: '' }]);
  expect(() => cellsIn(misspelt)).toThrow('No cell of answer to client matches {"known":"ye"}.');
  await expect(coverageOf(table('answer', { role: { values: ['a'], of: () => 'b' } }))).rejects.toThrow(
    'cells.ts fails in outages with seed 1 and the solution:\n  ' +
      'The relation "role" of answer to client has no value "b".',
  );
});
