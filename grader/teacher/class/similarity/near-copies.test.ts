import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { courseOf } from '#dev/tiny-course';
import { gradeLocally } from '../../../grading/judge/workers/grade-locally.ts';
import { loadManifest } from '../../../grading/loader/load-manifest.ts';
import { readProgram } from '../../../grading/loader/read-program.ts';
import { underFolder } from '../../../student/hand-in/files.ts';
import { runClass } from '../class.ts';
import { openClass } from '../open-class.ts';
import { claimFolder } from '../results/folder.ts';

test("near-copies are in review.txt, and in nobody's feedback", async () => {
  const lab = loadManifest('00-warm-up');
  const program = readProgram(lab.id, { kind: 'alternative', id: 'one-timer' });
  const outcome = await gradeLocally({ lab: lab.id, program, tests: ['hello'] });
  if (outcome.kind !== 'graded') throw new Error(outcome.kind);
  const root = courseOf(
    Object.fromEntries(['lovelace', 'hopper'].flatMap((it) => [...underFolder(`class/${it}`, program.files)])),
  );
  const opened = await openClass(lab, { submissions: 'class' }, { root, cwd: root });
  await runClass({
    ...opened,
    ...claimFolder(opened.out, 'out', opened.assignment, 'key', () => ''),
    now: new Date('2100-01-01'),
    graders: { capacity: 1, grade: async () => ({ ...outcome, results: [] }), close: async () => {} },
    signal: new AbortController().signal,
    onProgress: () => {},
    onUnwritten: (error) => expect.unreachable(error.message),
  });
  const read = (path: string) => readFileSync(join(opened.out, path), 'utf8');
  expect(read('review.txt')).toMatch(/ lovelace\n +Contains 100 % of the alternative one-timer of lab 00\.\n.*hopper/);
  const feedback = readdirSync(join(opened.out, 'feedback/lovelace')).map((name) => read(`feedback/lovelace/${name}`));
  expect(feedback).toContain(read('feedback/lovelace/report.json'));
  expect(feedback.filter((text) => /hopper|near-cop|one-timer of/i.test(text))).toEqual([]);
});
