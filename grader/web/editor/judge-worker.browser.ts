/** Runs the judge and the visitor's own program in one worker. No guest is needed, because no grade depends on it. */

import { stepTodosIn } from '../../grading/course/lesson-steps.ts';
import type { Suite } from '../../grading/course/suite.ts';
import { onFloodOf } from '../../grading/judge/kinds/message-budget.ts';
import { judgeTests } from '../../grading/judge/lab/judge-tests.ts';
import type { LabJob } from '../../grading/judge/lab/lab-job.ts';
import { reportOf } from '../../grading/judge/lab/lab-report.ts';
import { localRunner } from '../../grading/judge/workers/guest-runner.ts';
import { loadSealed, sealRealm } from '../../grading/sandbox/guest/load-sealed.ts';
import { answerCommands, tell } from '../page/answer.browser.ts';
import type { JudgeCommand } from './lab-data.ts';

/** The least time between two heartbeats, in ms. */
const QUIET_MS = 100;

export function serveJudge(suite: Suite): void {
  /** The last results. Showing another run of the same tests needs no second grading. */
  let last: { key: string; judged: ReturnType<typeof judgeTests> } | undefined;
  sealRealm();
  answerCommands(({ manifest, suiteHash, asked, program, edited, built }: JudgeCommand) => {
    const job: LabJob = {
      ...asked,
      manifest,
      program: program.label,
      sourceHash: built.sourceHash,
      suiteHash,
      edited,
      todos: stepTodosIn(program.files),
      standIns: program.standIns,
      problems: built.problems,
      unusable: new Map(built.unusable),
      printing: Object.keys(built.program.prints),
      imports: built.program.imports,
    };
    const runner = localRunner(built.program, manifest, loadSealed);
    const working = { kind: 'working' as const, done: 0, of: 1, test: '' };
    let toldAt = 0;
    const session: Parameters<typeof judgeTests>[2] = {
      runner: () => runner,
      progress({ tests, test, ended }) {
        if (ended) working.done++;
        working.of = tests;
        working.test = ended ? '' : test;
        tell(working);
      },
      // The judge asks this before every run, also while it shrinks. The page cancels a job by ending the worker.
      cancelled() {
        if (performance.now() - toldAt < QUIET_MS) return false;
        toldAt = performance.now();
        tell(working);
        return false;
      },
    };
    const key = JSON.stringify([built.sourceHash, { ...asked, show: undefined }, onFloodOf(job)]);
    if (last?.key !== key) last = { key, judged: judgeTests(job, suite, session) };
    const { report, engineNotes, added } = reportOf(job, suite, last.judged, session);
    last.judged.push(...added.filter(({ batch }) => batch !== undefined));
    return { report, engineNotes };
  });
}
