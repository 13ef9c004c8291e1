/** The entry of a worker thread that makes quizzes. */
import type { Suite } from '../../../grading/course/suite.ts';
import { serveJudge as serve } from '../../../grading/judge/workers/worker-main.ts';
import type { QuizTask } from './jobs.ts';
import { surveyOf } from './survey.ts';
import { tryMutant } from './try-mutant.ts';

export function serveJudge(suite: Suite): void {
  serve(suite, (task, runner) => {
    const job = task as QuizTask; // `make-quiz.ts` sends nothing else
    return job.kind === 'survey' ? surveyOf(job, suite, runner) : tryMutant(job, suite, runner);
  });
}
