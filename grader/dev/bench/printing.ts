/** What printing costs a program that is graded. */
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { GradeReport } from '../../grading/judge/report.ts';
import { labFolders } from '../../grading/loader/labs.ts';
import type { Program } from '../../grading/loader/program.ts';
import { readProgram } from '../../grading/loader/read-program.ts';
import { courseRoot } from '../../grading/loader/root.ts';
import { makeTempFolder } from '../../grading/sandbox/process/temp-folder.ts';
import { timed } from '../support/commands.ts';
import { inEveryHandler, WHOLE_STATE } from '../support/printing.ts';
import { type Benchmark, fixed } from './timing.ts';

function graded(lab: string, { files, given }: Program) {
  const folder = makeTempFolder();
  const source = join(folder, 'program');
  const out = join(folder, 'report.json');
  try {
    mkdirSync(source);
    for (const [name, text] of files) if (!given?.includes(name)) writeFileSync(join(source, name), text);
    const { cpu } = timed(courseRoot, `grade ${lab} --path "${source}" --format json --out "${out}"`);
    const report: GradeReport = JSON.parse(readFileSync(out, 'utf8'));
    return { cpu, report };
  } finally {
    rmSync(folder, { recursive: true });
  }
}

export const printing: Benchmark = {
  what: 'a full grading of each solution, CPU time when every handler prints its whole state / as it is',
  async run(say) {
    for (const lab of labFolders()) {
      const solution = readProgram(lab, { kind: 'solution' });
      timed(courseRoot, `grade ${lab} --part A`); // builds the bundles
      const plain = graded(lab, solution);
      const { cpu, report } = graded(lab, inEveryHandler(solution, WHOLE_STATE));
      const isSame = JSON.stringify(report.tests) === JSON.stringify(plain.report.tests);
      const result = `${report.points} + ${report.bonus} points, ${isSame ? 'the same' : 'DIFFERENT'} results`;
      say(`${lab}: ${fixed(cpu / plain.cpu)}; ${result}`);
    }
  },
};
