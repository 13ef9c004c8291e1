/** What each student gets back. It mentions no other student and no path on the teacher's machine. */
import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { Manifest } from '../../../grading/course/manifest.ts';
import type { GradeReport } from '../../../grading/judge/report.ts';
import { listFolder } from '../../../grading/loader/clutter.ts';
import { ownFilesOf, type Program } from '../../../grading/loader/program.ts';
import { type Content, type Files, underFolder } from '../../../student/hand-in/files.ts';
import { escaped } from '../../../views/picture/svg-text.ts';
import { shortLab } from '../../../views/reports/commands.ts';
import { savedRunsOf } from '../../../views/reports/harm.ts';
import { renderJson } from '../../../views/reports/json.ts';
import { hang } from '../../../views/reports/layout.ts';
import { plainPage } from '../../../views/reports/style.ts';
import { renderText } from '../../../views/reports/text.ts';
import { isUnstarted } from '../../../views/reports/unstarted.ts';
import { withoutFont } from '../../../web/page/font.ts';
import { staticPage } from '../../../web/page/pages.ts';
import { renderHtml } from '../../../web/report/html.ts';
import { type ZipEntry, zipOf } from '../../handout/zip.ts';
import type { Grade } from '../gradebook/grade.ts';
import type { Platform } from '../submissions/layouts.ts';
import { replaceFiles } from './own-files.ts';
import type { Result } from './result.ts';

export const FEEDBACK = 'feedback';
const RUNS = 'runs';

type Source = Pick<Program, 'files' | 'given'>;

/** A student, or without `grade` a group. */
type Addressee = Pick<Result, 'name' | 'concerns'> & Partial<Pick<Result, 'grade' | 'score' | 'unconfirmed'>>;

const gradeSentence = ({ points, bonus }: Grade): string =>
  `Your grade is ${points} out of 100${bonus === 0 ? '' : `, with a bonus of ${bonus}`}.`;

/** Nothing, if the report says it all. */
function gradeWords(grade: Grade | undefined, report: GradeReport | undefined): string[] {
  if (grade === undefined && report === undefined) return ["This is your group's feedback."];
  if (grade === undefined)
    return ["This is your group's report. Your own grade may differ, because of an extension, for example."];
  const { status, notes } = grade;
  if (status === 'missing') return ['We received no upload from you.', ...notes];
  if (status === 'pending') return ['Your work has not received a grade yet. Please talk to your teacher.', ...notes];
  if (status === 'excused' || (notes.length === 0 && report !== undefined)) return [...notes];
  const tests = report === undefined ? [] : ['The report below has the points from the tests alone.'];
  return [gradeSentence(grade), ...notes, ...tests];
}

/** In a split lab, the report also has the earlier parts that this assignment builds on. */
function uncountedWords(score: Result['score'], report: GradeReport | undefined): string[] {
  if (score === undefined || report === undefined || score.of === report.of) return [];
  const parts = `${score.parts.length === 1 ? 'part' : 'parts'} ${score.parts.map(({ id }) => id).join(', ')}`;
  return [
    `This grade is only for ${parts}, where you have ${score.points} of ${score.of} points. ` +
      'The report also covers earlier work, because a mistake there can cap these points.',
  ];
}

/** It gives no date, which could be that of another student's extension. */
const withheldWords = (lab: Manifest): string =>
  'You will get the report once all deadlines and extensions have passed, because it reveals secret seeds. ' +
  `Until then, \`npx lockstep grade ${shortLab(lab.id)} --full\` runs the tests with the public seeds.`;

export const plainText = (paragraphs: readonly string[]): string =>
  paragraphs.map((it) => `${hang('', it, plainPage.width).join('\n')}\n\n`).join('');

/** Feedback that has no report. All arguments are plain text. */
export async function plainFeedback(title: string, paragraphs: readonly string[]): Promise<Files> {
  const body = `<main><h1>${escaped(title)}</h1>${paragraphs.map((it) => `<p>${escaped(it)}</p>`).join('')}</main>`;
  return new Map([
    ['feedback.txt', plainText([title, ...paragraphs])],
    ['feedback.html', withoutFont(await staticPage(title, body))],
  ]);
}

/** `report`: undefined if the tests did not run, or if it is withheld. `program`: the one that was graded. */
export async function feedbackOf(
  lab: Manifest,
  result: Addressee,
  report: GradeReport | undefined,
  program?: Source,
): Promise<Files> {
  // Its folder would be named much like that of a student who may not be the author.
  if (result.unconfirmed !== undefined) return new Map();
  const title = `Feedback on lab ${shortLab(lab.id)} for ${result.name}`;
  const grade = [...gradeWords(result.grade, report), ...uncountedWords(result.score, report)];
  const remarks = result.concerns.flatMap(({ kind, text }) => {
    // The grader's own error message may contain paths.
    if (kind === 'failed') return 'The grader failed on your program. This is not your fault.';
    if (kind === 'slow') return 'Your program took too long to grade. Look for work that it repeats in every handler.';
    return kind === 'refused' || kind === 'choice' || kind === 'ignored' ? text : [];
  });
  if (report === undefined)
    return plainFeedback(title, [...grade, ...remarks, ...(result.score === undefined ? [] : [withheldWords(lab)])]);
  // The report shows no failure of a bonus part that has not been started.
  const leftAlone = report.parts.filter((it) => it.bonus && isUnstarted(report, it)).map(({ id }) => id);
  const failures = report.failures.filter(({ part }) => !leftAlone.includes(part));
  const transcripts = savedRunsOf({ failures }).flatMap(({ transcript }) => transcript ?? []);
  if (transcripts.length > 0)
    remarks.push(
      'feedback.html has a counterexample for each failure, or the command that opens it. ' +
        `To replay one, copy the folder ${RUNS}/ into your copy of the course. ` +
        'With --live, the replay uses your current program.',
    );
  const replaying = ' feedback.txt explains how to replay the counterexamples with your own program.';
  const files = program && ownFilesOf(program);
  const headline = result.grade?.status === 'graded' ? gradeSentence(result.grade) : undefined;
  const page = await renderHtml(report, {
    files,
    runsFolder: RUNS,
    textFile: 'feedback.txt',
    headline: grade.find((it) => it === headline),
    lead: [
      `${title}.${transcripts.length === 0 ? '' : replaying}`,
      ...grade.filter((it) => it !== headline),
      ...result.concerns.filter(({ kind }) => kind === 'choice' || kind === 'ignored').map(({ text }) => text),
    ],
  });
  const lead = plainText([`${title}.`, ...grade, ...remarks]);
  const text = renderText(report, { ...plainPage, files, runsFolder: RUNS, linesAdded: lead.split('\n').length });
  return new Map<string, Content>([
    ['feedback.txt', lead + text],
    // Platforms limit the size of a class's feedback, which would have a copy of the font for each student.
    ['feedback.html', withoutFont(page)],
    ['report.json', renderJson(report)],
    ...transcripts.map(({ name, base64 }) => [`${RUNS}/${name}`, Buffer.from(base64, 'base64')] as const),
  ]);
}

/** Each batch is held in memory, and costs two writes of the records. */
const STUDENTS_PER_BATCH = 50;

/**
 * Also moves the feedback for students who are no longer in the class to earlier/. `out`: the folder of results.
 * `gradedFor` is called once for each result, in order. Throws an `Unwritten`.
 */
export async function writeFeedback(
  out: string,
  lab: Manifest,
  results: readonly Result[],
  gradedFor: (result: Result, nth: number) => { report: GradeReport | undefined; program: Source | undefined },
): Promise<void> {
  // This comes first, because feedback/ada and feedback/Ada are one folder on a disk that ignores case.
  const isCurrent = isFeedbackFor(results);
  const isForAbsent = (path: string) => path.startsWith(`${FEEDBACK}/`) && !isCurrent(path);
  replaceFiles(out, new Map(), { removes: isForAbsent, keeps: isForAbsent });

  for (let from = 0; from < results.length; from += STUDENTS_PER_BATCH) {
    const batch = results.slice(from, from + STUDENTS_PER_BATCH);
    const files: [string, Content][] = [];
    for (const [nth, result] of batch.entries()) {
      const { report, program } = gradedFor(result, from + nth);
      for (const [folder, addressee] of addresseesOf(result))
        files.push(...underFolder(`${FEEDBACK}/${folder}`, await feedbackOf(lab, addressee, report, program)));
    }
    replaceFiles(out, new Map(files), { removes: isFeedbackFor(batch) });
  }
}

/** By the name of their folder: the student, and perhaps their group. */
function addresseesOf(result: Result): Map<string, Addressee> {
  const { folder, returned, group = '', concerns, score } = result;
  const addressees = new Map<string, Addressee>([[folder, result]]);
  if (returned !== undefined && returned.folder !== folder)
    addressees.set(returned.folder, { name: group, concerns, score });
  return addressees;
}

function isFeedbackFor(results: readonly Result[]): (path: string) => boolean {
  const folders = new Set(results.flatMap((it) => [...addresseesOf(it).keys()]));
  return (path) => {
    const [top, folder = ''] = path.split('/');
    return top === FEEDBACK && folders.has(folder);
  };
}

/**
 * The entries that Moodle's "Upload multiple feedback files in a zip" and Canvas's "Re-upload submissions" expect,
 * built from the feedback folders.
 */
export function uploadEntries(out: string, platform: Platform, results: readonly Result[]): ZipEntry[] {
  // Someone who has a grade by hand must not be told that they have none.
  const isByHand = ({ group, concerns }: Result) =>
    group === undefined && concerns.some(({ kind }) => kind === 'byHand');
  const returned = results.flatMap((result) => (isByHand(result) ? [] : (result.returned ?? [])));
  return returnedEntries(out, platform, returned);
}

/** The names of the students with an upload whom that archive cannot reach, as when they sent their work by email. */
export function unreturnedAmong(results: readonly Result[]): string[] {
  const teams = new Set(results.flatMap(({ team, returned }) => (returned ? team : [])));
  const others = results.filter(
    ({ team, isEnrolled, upload }) => isEnrolled && upload !== undefined && !teams.has(team),
  );
  return teams.size === 0 ? [] : others.map(({ name }) => name);
}

export const unreturnedWords = (names: readonly string[]): string =>
  `The archive lacks the feedback for ${names.join('; ')}. Send that from feedback/ yourself`;

/** The same for these folders of feedback. See `Submission.returned`. */
export function returnedEntries(
  out: string,
  platform: Platform,
  returned: readonly NonNullable<Result['returned']>[],
): ZipEntry[] {
  return returned.flatMap(({ folder, name }): ZipEntry[] => {
    const read = (path: string) => readFileSync(join(out, FEEDBACK, folder, path));
    const text = async () => read('feedback.txt');
    const all = () => {
      const paths = listFolder(join(out, FEEDBACK, folder), { recursive: true });
      const files = paths.filter((path) => statSync(join(out, FEEDBACK, folder, path)).isFile());
      return zipOf(files.map((path) => [path, read(path)]));
    };
    // Canvas names the attachment after the student's file, so it must be of the same type.
    if (platform === 'canvas') return [[name, /\.zip$/i.test(name) ? all : text]];
    return [
      [`${name}feedback.txt`, text],
      [`${name}feedback.zip`, all],
    ];
  });
}
