/** How fast `class` and `quiz` are, compared with grading the submissions one by one. Needs Git and `sh`. */
import { existsSync, rmSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { labFolders } from '../../grading/loader/labs.ts';
import { makeTempFolder } from '../../grading/sandbox/process/temp-folder.ts';
import { BEFORE, checkOut, timed } from '../support/commands.ts';
import { correctClass, writeUploads } from '../support/correct-class.ts';
import { copyCourse } from '../support/course-copy.ts';
import { writeClass } from './sample-class.ts';
import { type Benchmark, cpuRatio, fixed, type Say } from './timing.ts';

const SIZE = 180;
type Timed = Readonly<Record<'wall' | 'cpu', number>>;
const sum = (all: readonly Timed[], of: keyof Timed) => all.reduce((total, it) => total + it[of], 0);

/** Runs in a copy of the course, so that edits made meanwhile cannot disturb it. */
const inCopy =
  (run: (root: string, say: Say, baseline: string) => Promise<void>) => async (say: Say, baseline: string) => {
    const root = copyCourse();
    await run(root, say, baseline).finally(() => rmSync(root, { recursive: true }));
  };

/** Some wrong programs take five times as long as others, so both sides grade the very same submissions. */
export const wholeClass: Benchmark = {
  what:
    `${SIZE} submissions over all labs; submissions per hour with \`class\` / one by one at the baseline (the ` +
    'ratio to beat is 1.88)',
  baseline: BEFORE,
  run: inCopy(async (root, say, baseline) => {
    const old = makeTempFolder();
    checkOut(old, baseline);
    const labs = labFolders();
    const all: Timed[] = [];
    const inClass: Timed[] = [];
    const oneByOne: Timed[] = [];
    for (const [place, lab] of labs.entries()) {
      const folder = join(root, `class-${lab}`);
      const names = writeClass(folder, lab, Math.floor((SIZE + place) / labs.length), false);
      const each = (seconds: number) => `${fixed(seconds / names.length, 1)} s each`;
      const whole = timed(root, `class ${lab} ${folder}`);
      all.push(whole);
      say(`${lab}: ${each(whole.wall)}`);
      if (!existsSync(join(old, 'labs', lab))) continue;
      const before = names.map((it) => timed(old, `grade ${lab} --path ${folder}/${it} --official --student ${it}`));
      inClass.push(whole);
      oneByOne.push(...before);
      say(`  ${fixed(sum(before, 'wall') / whole.wall)} × one by one (${each(sum(before, 'wall'))})`);
    }
    const ratio = (of: keyof Timed) => fixed(sum(oneByOne, of) / sum(inClass, of));
    say(`all labs of that commit: ${ratio('wall')} × one by one, which takes ${ratio('cpu')} × the CPU time`);
    const time = sum(all, 'wall');
    say(
      `wall time / (CPU time / cores): ${fixed((time * availableParallelism()) / sum(all, 'cpu'))} (aim: ≤ 1.1; ` +
        `${fixed(time / 60, 1)} min)`,
    );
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
        const now = timed(root, `quiz ${lab} ${folder}`).cpu;
        const before = timed(root, `grade ${lab} --path ${folder}/${id} --official --student ${id}`).cpu;
        say(`${lab}, ${id}: ${cpuRatio({ now, before }, 1)}`);
      }
    }
  }),
};
