/**
 * Saves what this version accepts and produces, for the tests in this folder. It is not a snapshot test, because `-u`
 * must never be able to make a broken promise pass.
 */
import { cpSync, existsSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { linkKit } from '#dev/course-folder';
import { GradeReport } from '../../grading/judge/report.ts';
import { kitVersion } from '../../grading/loader/kit.ts';
import { labFolders } from '../../grading/loader/labs.ts';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { type ProgramSource, readProgram } from '../../grading/loader/read-program.ts';
import { kitRoot } from '../../grading/loader/root.ts';
import { makeTempFolder } from '../../grading/sandbox/process/temp-folder.ts';
import { writeFile } from '../../student/hand-in/files.ts';
import { readRecords } from '../../teacher/class/records/store.ts';
import { writeZip } from '../../teacher/handout/zip.ts';
import {
  FIRST_LAB,
  meaningOfCourse,
  meaningOfPlan,
  pointsOfLab,
  quickReportOf,
  runOrThrow,
  savedFolder,
  someSecretSeeds,
  termCommands,
} from './observe.ts';

/** One loses a cost, one is capped as unsafe, and one gives up. */
const VARIANTS = ['asks-every-two-seconds', 'ticket-in-31-bits', 'no-retry'];

const top = makeTempFolder();
const at = (path: string) => join(top, path);
const input = (name: string) => join(import.meta.dirname, 'inputs', name);
const saveJson = (path: string, value: unknown) => writeFile(at(path), JSON.stringify(value, null, 2));

function saveProgram(folder: string, lab: string, source: ProgramSource): void {
  const { files } = readProgram(lab, source);
  for (const name of loadManifest(lab).handIn) writeFile(at(`${folder}/${name}`), files.get(name) ?? '');
}

function saveContract(): void {
  cpSync(join(kitRoot, 'grader/contract/index.ts'), at('contract/index.ts'));
  saveProgram('contract/program', FIRST_LAB, { kind: 'solution' });
  cpSync(input('client.ts.txt'), at('contract/program/client.ts'));
}

async function savePointsAndReports(): Promise<void> {
  saveJson('report.schema.json', GradeReport); // without the published schema's `$ref`s, which we would have to follow
  saveJson('seeds.json', someSecretSeeds());
  for (const lab of labFolders()) {
    saveJson(`labs/${lab}/points.json`, await pointsOfLab(lab));
    saveProgram(`labs/${lab}`, lab, { kind: 'solution' });
  }
  for (const id of VARIANTS) {
    saveProgram(`variants/${id}`, FIRST_LAB, { kind: 'variant', id });
    saveJson(`variants/${id}/report.json`, await quickReportOf(FIRST_LAB, at(`variants/${id}`), { part: 'B' }));
  }
}

function savePlans(): void {
  cpSync(join(kitRoot, 'grader/docs/plans'), at('plans'), { recursive: true });
  for (const name of readdirSync(at('plans'))) saveJson(`meanings/${name}.json`, meaningOfPlan(at(`plans/${name}`)));
}

async function saveTerm(): Promise<void> {
  const course = at('term');
  await runOrThrow(top, 'init term');
  linkKit(course);
  cpSync(input('term'), course, { recursive: true });
  saveProgram('term/uploads/Ada_1_assignsubmission_file', FIRST_LAB, { kind: 'solution' });
  saveProgram('term/uploads/Bob_2_assignsubmission_file', FIRST_LAB, { kind: 'solution' });
  saveProgram('term/uploads/Cy_3_assignsubmission_file', FIRST_LAB, { kind: 'variant', id: 'no-retry' });
  saveProgram('term/last-year/eve', FIRST_LAB, { kind: 'solution' });

  const [gradeClass, gradebook, quiz, setExam, markExam] = termCommands;
  await runOrThrow(course, gradeClass);
  // The second run changes grades, so that they have a history.
  cpSync(input('adjustments.csv'), at('term/results/adjustments.csv'));
  for (const command of [gradeClass, gradebook, quiz, setExam]) await runOrThrow(course, command);
  const [exam] = readRecords(at('term/results/exam-04'))?.exam?.exams ?? [];
  const answer = { moves: [], cause: 'An acceptor forgets its promise.' };
  saveJson('term/hand-ins/exam.json', {
    exam: 'exam 04',
    student: exam?.id,
    code: exam?.code,
    answers: [answer, answer],
  });
  await runOrThrow(course, markExam);
  saveJson('meanings/term.json', meaningOfCourse(course));

  // A later version installs its own labs, and package.json has a path of this machine.
  for (const name of ['node_modules', 'labs', 'solutions', 'lectures']) rmSync(join(course, name), { recursive: true });
  const packageJson = JSON.parse(readFileSync(at('term/package.json'), 'utf8'));
  saveJson('term/package.json', { ...packageJson, dependencies: { lockstep: `file:lockstep-${kitVersion()}.tgz` } });
}

/** Leaves out caches and large files that the next run writes again. */
const isWorthSaving = (path: string): boolean => statSync(at(path)).isFile() && !/\.(lockstep|html|zip)\b/.test(path);

const archive = join(savedFolder, `${kitVersion()}.zip`);
if (existsSync(archive)) {
  console.error(`${archive} exists. Delete it only if that version has not been released.`);
  process.exitCode = 2;
} else {
  await saveTerm();
  saveContract();
  savePlans();
  await savePointsAndReports();
  const paths = readdirSync(top, { recursive: true, encoding: 'utf8' }).filter(isWorthSaving).sort();
  await writeZip(
    archive,
    paths.map((path) => [path.replaceAll('\\', '/'), readFileSync(at(path))]),
  );
  console.log(`Saved ${archive}.`);
}
