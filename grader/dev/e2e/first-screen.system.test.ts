/** A solution with one beginner's slip: the first screen of its report leads to that slip. */
import { expect, test } from 'vitest';
import { gradingOf } from '#dev/edited-solution';
import { diagnose } from '../../grading/diagnostics/type-checker.ts';
import type { Asked } from '../../grading/judge/api.ts';
import { courseRoot } from '../../grading/loader/root.ts';
import { withWarnings } from '../../views/reports/diagnostics.ts';
import { renderText } from '../../views/reports/text.ts';

/** A terminal of 100×32, without the rows that `watch` takes for its board and its keys. */
const SCREEN = { width: 100, rows: 28 };

/** `place`: the file and line of the first edit. */
async function gradeWith(lab: string, file: string, edits: [string, string][], asked: Asked = { part: 'A' }) {
  const { programOf, reportOf } = gradingOf(lab);
  const program = programOf({ kind: 'solution' }, { [file]: edits });
  const { typeErrors, warnings } = await diagnose(lab, program, courseRoot, new AbortController().signal);
  const report = withWarnings(await reportOf({ program, quick: true, failFast: true, ...asked }), warnings);
  const files = Object.fromEntries(program.files);
  const text = renderText(report, { width: SCREEN.width, color: false, unicode: true, typeErrors, files });
  const line = program.files.get(file)!.split(edits[0]![1])[0]!.split('\n').length;
  const screen = text.split('\n').slice(0, SCREEN.rows).join(' ').replace(/ +/g, ' ');
  return { first: report.failures[0]!, typeErrors, screen, text, place: `solutions/${lab}/${file}:${line}:` };
}

test('`in` on a Set: the simplest test comes before the safety violation in a storm', async () => {
  const edit: [string, string] = [
    '!this.waiting.delete(id)) return;',
    '!(id in this.waiting)) return; this.waiting.delete(id);',
  ];
  const { first, screen, place } = await gradeWith('00-warm-up', 'client.ts', [edit], {});
  expect(first.test).toBe('hello');
  expect(screen).toContain(`Warning ${place}`);
});

test('`for … in`: an unrelated type error is left out, and storage needs no cast', async () => {
  const { screen, text, place, typeErrors } = await gradeWith('05-raft-election', 'server.ts', [
    ["this.broadcast({ type: 'requestVote'", "for (const peer in this.peers) this.send(peer, { type: 'requestVote'"],
    [' as HardState | undefined;', "; this.storage.get('other')?.term;"],
  ]);
  expect(typeErrors).toMatchObject([{ text: expect.stringContaining("Property 'term'") }]);
  expect(screen).toMatch(RegExp(`Refused.*Warning ${place}`));
  expect(text).not.toContain("Property 'term'");
});

test('a Set of a string', async () => {
  const { screen, place } = await gradeWith('05-raft-election', 'server.ts', [
    ['this.backers.clear();', 'this.backers = new Set(this.self);'],
    ['readonly backers', 'backers'],
    ['this.backers.size + 1', 'this.backers.size'],
  ]);
  expect(screen).toMatch(RegExp(`Violation.*Warning ${place}`));
});

const MAP_REDUCE = '09-mapreduce-gfs-bigtable';

test('tasks compared with ==', async () => {
  const { first, screen, place } = await gradeWith(MAP_REDUCE, 'coordinator.ts', [
    ['a?.phase === b.phase && a.index === b.index', 'a == b'],
  ]);
  // The tasks that run twice in the first test are only a cost.
  expect(first).toMatchObject({ id: 'tasks-in-parallel' });
  expect(screen).toContain(`Warning ${place}`);
});

test('a job that hangs: a failed rename is its likely cause, and no worker is blamed for a missing output', async () => {
  const noFile = await gradeWith(MAP_REDUCE, 'worker.ts', [['from === 0 || from <', 'from <']], {
    test: 'jobs',
    seed: 5,
  });
  expect(noFile.screen).toMatch(/Likely cause w\d's `rename` of \S+ fails with `missing`/);
  const noEnd = await gradeWith(MAP_REDUCE, 'coordinator.ts', [["this.output({ type: 'finished' })", 'void 0']], {
    test: 'output-lost',
  });
  expect(noEnd.first.counterexample?.cause).toBeNull();
});
