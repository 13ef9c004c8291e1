/** The entry of a worker thread that makes quizzes. */
import type { Suite } from '../../../grading/course/suite.ts';
import { serveJudge as serve } from '../../../grading/judge/workers/worker-main.ts';
import type { QuizTask } from './jobs.ts';
import { probesReachedIn, surveyOf } from './survey.ts';
import { tryMutant } from './try-mutant.ts';

export function serveJudge(suite: Suite): void {
  serve(suite, (task, runner) => {
    const job = task as QuizTask; // `make-quiz.ts` sends nothing else
    switch (job.kind) {
      case 'survey':
        return surveyOf(job, suite, runner);
      case 'mutant':
        return tryMutant(job, suite, runner);
      case 'cover':
        return probesReachedIn(job, suite, runner);
      default:
        return job satisfies never;
    }
  });
}
