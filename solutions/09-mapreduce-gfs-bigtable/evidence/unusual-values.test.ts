/** A counterexample has unusual values only if the mistake needs them, and then the report names them. */
import { expect, test } from 'vitest';
import { gradingOf } from '#dev/edited-solution';
import { decodeTranscript } from '#engine';
import { replayTranscript } from '#grading';
import { plainPage } from '../../../grader/views/reports/style.ts';
import { renderText } from '../../../grader/views/reports/text.ts';
import { renderCounterexamplePage } from '../../../grader/web/report/html.ts';

const lab = '09-mapreduce-gfs-bigtable';
const { programOf, reportOf } = gradingOf(lab);

/** Grades a server whose `get` returns this for each cell, and checks that its counterexample replays. */
async function graded(cell: string, id: string) {
  const program = programOf({ kind: 'solution' }, { 'tablet-server.ts': [['[it.column, it.value]', cell]] });
  const report = await reportOf({ program, tests: [id] });
  const shown = report.failures[0]?.counterexample;
  const saved = decodeTranscript(Buffer.from(shown?.transcript?.base64 ?? '', 'base64'));
  if (!shown || saved.kind !== 'transcript') throw new Error(`${id} saves no run`);
  expect(await replayTranscript(saved.transcript, [lab])).toMatchObject({
    counterexample: { ...shown, shrunk: null, transcript: null },
  });
  return { report, shown, choices: saved.transcript.choices };
}

test('a server that joins row and column with a colon is told about the name with a colon', async () => {
  const { report, shown } = await graded(
    "[[it.row, it.column].join(':').split(':')[1] ?? '', it.value]",
    'lookalike-cells',
  );
  expect(shown.diagnosis).toBe('This failure goes away with an ordinary value in place of the column "b:c".');
  expect(renderText(report, plainPage)).toContain('This failure goes away');
  expect(await renderCounterexamplePage(shown, { title: '', again: '' })).toContain('This failure goes away');
});

test('a pinned world shows any other mistake with ordinary names and two servers', async () => {
  const { shown, choices } = await graded('[it.value, it.column]', 'more-takeovers-197');
  expect(shown.diagnosis).toBeUndefined();
  expect(JSON.stringify(shown.events)).not.toMatch(/constructor|__proto__|a\/b/);
  expect(choices).toContainEqual({ identity: 'size servers', deviation: 2 });
});
