import type { GradeRequest } from '../../grading/judge/api.ts';
import { openJudge } from '../../grading/judge/workers/open-judge.ts';
import { readProgram } from '../../grading/loader/read-program.ts';
import { floodingProgram, floods } from '../support/floods.ts';
import { type Benchmark, fixed, wallTimeMs } from './timing.ts';

export const flooding: Benchmark = {
  what: 'the time to grade a program that floods the network, relative to the solution (aims: quick ≤ 1, full ≤ 3)',
  async run(say) {
    for (const flood of floods) {
      const { lab, mistake } = flood;
      const ratioOf = async (quick: boolean) => {
        const request = { lab, quick, failFast: quick };
        const right = await secondsFor({ ...request, program: readProgram(lab, { kind: 'solution' }) });
        const wrong = await secondsFor({ ...request, program: floodingProgram(flood) });
        return `${fixed(wrong / right)} (${fixed(wrong, 1)} s)`;
      };
      say(`lab ${lab.slice(0, 2)} ${mistake}: quick ${await ratioOf(true)}, full ${await ratioOf(false)}`);
    }
  },
};

async function secondsFor(request: GradeRequest): Promise<number> {
  const judge = openJudge();
  await judge.tests(request.lab);
  const ms = await wallTimeMs(() => judge.grade(request));
  await judge.close();
  return ms / 1000;
}
