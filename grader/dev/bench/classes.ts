/** How fast `class` and `quiz` are. Needs `sh`. */
import { rmSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { labFolders } from '../../grading/loader/labs.ts';
import { timed } from '../support/commands.ts';
import { correctClass, writeUploads } from '../support/correct-class.ts';
import { copyCourse } from '../support/course-copy.ts';
import { writeClass } from './sample-class.ts';
import { type Benchmark, cpuRatio, fixed, type Say } from './timing.ts';

const SIZE = 180;

/** Runs in a copy of the course, so that edits made meanwhile cannot disturb it. */
const inCopy = (run: (root: string, say: Say) => Promise<void>) => async (say: Say) => {
  const root = copyCourse();
  await run(root, say).finally(() => rmSync(root, { recursive: true }));
};

export const wholeClass: Benchmark = {
  what: `how well \`class\` uses the cores, for ${SIZE} submissions over all labs`,
  run: inCopy(async (root, say) => {
    const labs = labFolders();
    let wallSeconds = 0;
    let cpuSeconds = 0;
    for (const [place, lab] of labs.entries()) {
      const folder = join(root, `class-${lab}`);
      const names = writeClass(folder, lab, Math.floor((SIZE + place) / labs.length));
      const whole = timed(root, `class ${lab} ${folder}`);
      wallSeconds += whole.wall;
      cpuSeconds += whole.cpu;
      say(`${lab}: ${fixed(whole.wall / names.length, 1)} s each`);
    }
    const ratio = (wallSeconds * availableParallelism()) / cpuSeconds;
    say(`wall time / (CPU time / cores): ${fixed(ratio)} (aim: ≤ 1.1; ${fixed(wallSeconds / 60, 1)} min)`);
  }),
};

/** Each program is a class of its own, so it pays for the whole start of the command. */
export const quiz: Benchmark = {
  what: "CPU time of `quiz` for one program / of that program's full grading",
  run: inCopy(async (root, say) => {
    for (const [place, lab] of labFolders().entries()) {
      timed(root, `grade ${lab}`); // builds the bundles
      for (const [id, program] of correctClass(lab)) {
        const folder = join(root, `${lab}-${id}`);
        writeUploads(folder, [[id, program]]);
        if (place === 0) timed(root, `quiz ${lab} ${folder} --round 2`); // builds the command's bundle
        const quizSeconds = timed(root, `quiz ${lab} ${folder}`).cpu;
        const gradeSeconds = timed(root, `grade ${lab} --path ${folder}/${id} --official`).cpu;
        say(`${lab}, ${id}: ${cpuRatio(quizSeconds, gradeSeconds, 1)}`);
      }
    }
  }),
};
