/** How fast `class` and `quiz` are. Needs `sh`. */
import { rmSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { labFolders } from '../../grading/loader/labs.ts';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { writeFile } from '../../student/hand-in/files.ts';
import { hasExam, loadFlaws } from '../../teacher/check/flaws.ts';
import { readRecords } from '../../teacher/class/records/store.ts';
import { timed } from '../support/commands.ts';
import { correctClass, writeUploads } from '../support/correct-class.ts';
import { copyCourse } from '../support/course-copy.ts';
import { winningHandIn } from '../support/hand-in.ts';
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

const EXAMINEES = 100;
/** How many programs are graded. The time for the whole class is extrapolated from them. */
const SAMPLE = 12;

export const exam: Benchmark = {
  what: `CPU time of setting and marking ${EXAMINEES} exams, from a cold cache / of grading as many programs`,
  run: inCopy(async (root, say) => {
    const ids = Array.from({ length: EXAMINEES }, (_, nth) => `student${nth}`);
    writeFile(join(root, 'roster.csv'), ['id', ...ids].join('\n'));
    for (const lab of labFolders().filter(hasExam)) {
      const seconds = await examSeconds(root, lab);
      say(`${lab}: ${cpuRatio(seconds, gradingSeconds(root, lab), 0.1)}`);
    }
  }),
};

async function examSeconds(root: string, lab: string): Promise<number> {
  rmSync(join(root, 'node_modules/.cache'), { recursive: true, force: true });
  const setting = timed(root, `quiz ${lab} --exam --roster roster.csv --out exam-${lab}`);
  const record = readRecords(join(root, `exam-${lab}`))?.exam;
  if (record === undefined) throw new Error(`No exam was set for lab ${lab}.`);
  const flaws = await loadFlaws(loadManifest(lab));
  for (const it of record.exams)
    writeFile(join(root, `hand-ins-${lab}/${it.file}.json`), JSON.stringify(winningHandIn(it, record, flaws)));
  return setting.cpu + timed(root, `quiz ${lab} --exam hand-ins-${lab} --out exam-${lab}`).cpu;
}

/** A class of one pays for the command's start, which must not be multiplied. The sample then reuses its result. */
function gradingSeconds(root: string, lab: string): number {
  const folder = join(root, `class-${lab}`);
  const secondsFor = (size: number) => {
    writeClass(folder, lab, size);
    return timed(root, `class ${lab} ${folder}`).cpu;
  };
  const first = secondsFor(1);
  const withNothingToGrade = secondsFor(1);
  const each = (secondsFor(1 + SAMPLE) - withNothingToGrade) / SAMPLE;
  return first + (EXAMINEES - 1) * each;
}
