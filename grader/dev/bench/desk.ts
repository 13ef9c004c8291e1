/** How the time to open the desk grows with the class. Needs Chromium and `sh`. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import type { Page } from 'playwright-core';
import { labFolders } from '../../grading/loader/labs.ts';
import { readProgram } from '../../grading/loader/read-program.ts';
import { writeFile } from '../../student/hand-in/files.ts';
import type { Records } from '../../teacher/class/records/records.ts';
import { readRecords, writeRecords } from '../../teacher/class/records/store.ts';
import { launchChromium } from '../support/chromium.ts';
import { started, timed } from '../support/commands.ts';
import { writeUploads } from '../support/correct-class.ts';
import { copyCourse } from '../support/course-copy.ts';
import { type Benchmark, fixed, medianTimesMs } from './timing.ts';

const SIZES = [50, 500];
const STUDENT = 'student-0';

/** Grades one student's skeleton for real, and returns the lab's records. */
function recordsOf(lab: string, root: string): Records {
  const uploads = join(root, 'uploads', lab);
  writeUploads(uploads, [[STUDENT, readProgram(lab, { kind: 'skeleton' })]]);
  timed(root, `class ${lab} ${uploads} --out ${join(root, 'one', lab)}`);
  return readRecords(join(root, 'one', lab)) ?? {};
}

/** Repeats every entry of a list or an object that is about the one student, with the ids of the others. */
function multiplied(value: unknown, size: number): unknown {
  const copiesOf = (it: unknown) =>
    Array.from({ length: size }, (_, nth) => JSON.parse(JSON.stringify(it).replaceAll(STUDENT, `student-${nth}`)));
  const isAboutStudent = (it: unknown) => JSON.stringify(it)?.includes(STUDENT);
  if (Array.isArray(value)) {
    const isListOfRows = value.some((it) => Array.isArray(it) && Array.isArray(it[0]));
    return value.flatMap((it) => (isAboutStudent(it) && !isListOfRows ? copiesOf(it) : [multiplied(it, size)]));
  }
  if (typeof value !== 'object' || value === null) return value;
  const entries = Object.entries(value).flatMap(([key, it]) =>
    isAboutStudent(key) ? copiesOf([key, it]) : [[key, multiplied(it, size)]],
  );
  return Object.fromEntries(entries);
}

async function startDesk(root: string, results: string) {
  const running = started(root, ['desk', results, '--no-open']);
  while (!running.printed().includes('Ctrl-C')) await setTimeout(5);
  return { address: String(/http\S+/.exec(running.printed())), stop: () => running.kill('SIGINT') };
}

async function show(page: Page, address: string, selector: string): Promise<void> {
  await page.goto('about:blank');
  await page.goto(address);
  await page.waitForSelector(selector);
}

export const desk: Benchmark = {
  what: `time to open the desk for ${SIZES[1]} students / for ${SIZES[0]}, with all labs`,
  async run(say) {
    const root = copyCourse();
    const browser = await launchChromium();
    try {
      const folders = SIZES.map((size) => join(root, `results-${size}`));
      for (const lab of labFolders()) {
        const records = recordsOf(lab, root);
        for (const [nth, size] of SIZES.entries()) {
          const out = join(folders[nth] ?? '', lab);
          writeRecords(out, multiplied(records, size) as Records); // it keeps the shape
          // One student in ten has an adjustment.
          const lines = Array.from({ length: size / 10 }, (_, place) => `${lab},student-${place},points,5,Style`);
          writeFile(join(out, 'adjustments.csv'), ['lab,student,kind,value,reason', ...lines].join('\n'));
        }
      }
      const page = await browser.newPage();
      const report = (what: string, [small = 0, large = 0]: number[]) =>
        say(`${what}: ${fixed(large / small)} (aim: ≤ 3; ${fixed(large, 0)} ms / ${fixed(small, 0)} ms)`);
      const fromCommand = (results: string) => async () => {
        const { address, stop } = await startDesk(root, results);
        await show(page, address, '.gradebook tbody tr');
        await stop();
      };
      report('from the command to the table', await medianTimesMs(5, ...folders.map(fromCommand)));
      const desks = await Promise.all(folders.map((it) => startDesk(root, it)));
      const loading = (view: string, selector: string) =>
        desks.map((it) => () => show(page, it.address + view, selector));
      report('loading the class again', await medianTimesMs(9, ...loading('', '.gradebook tbody tr')));
      report("a student's page", await medianTimesMs(9, ...loading(`#student?id=${STUDENT}`, '.case')));
      await Promise.all(desks.map(({ stop }) => stop()));
    } finally {
      await browser.close();
      rmSync(root, { recursive: true });
    }
  },
};
