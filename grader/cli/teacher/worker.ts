/** `lockstep worker --queue <url>`: grades the submissions that `class --queue` puts there. */
import { defaultJobs } from '../../grading/judge/workers/open-judge.ts';
import { localGraders } from '../../teacher/class/grading/graders.ts';
import { shortLab } from '../../views/reports/commands.ts';
import { plural } from '../../views/reports/style.ts';
import { scoreWords } from '../../views/reports/text.ts';
import type { Context } from '../context.ts';
import { type ExitCode, exit } from '../exit.ts';
import { paragraph } from '../say.ts';
import { reportOnce } from './class.ts';

export async function worker(
  args: { readonly queue: string; readonly jobs?: number },
  context: Context,
): Promise<ExitCode> {
  const { terminal, signal } = context;
  const say = (text: string) => terminal.out(paragraph(terminal, text));
  const { work } = await import('../../teacher/class/grading/queue.ts');
  const graders = localGraders(context.openJudge, args.jobs ?? defaultJobs());
  await work(args.queue, {
    graders,
    signal,
    onReady: (queue) =>
      say(
        `Waiting on the queue ${queue}, grading up to ${plural(graders.capacity, 'submission')} at a time. ` +
          'Press Ctrl-C to stop; nothing will be lost.',
      ),
    onWaiting: reportOnce(say),
    onOutcome({ lab, id }, outcome) {
      if (outcome.kind !== 'interrupted')
        say(
          `Lab ${shortLab(lab)}, ${id.slice(0, 8)}: ` +
            `${outcome.kind === 'graded' ? `${scoreWords(outcome.report)}.` : outcome.why}`,
        );
    },
  }).finally(() => graders.close());
  return exit.interrupted;
}
