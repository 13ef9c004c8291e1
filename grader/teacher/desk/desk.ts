/**
 * Answers the desk's page. It keeps no grade in memory: each request reads the results as they are then, and each
 * change takes the same locks as a command. `serve.ts` connects it to HTTP.
 */
import { dirname, join, resolve } from 'node:path';
import { UsageError } from '../../grading/course/errors.ts';
import { shownFrom } from '../../student/hand-in/files.ts';
import { plural } from '../../views/reports/style.ts';
import type * as Api from '../../web/desk/api.ts';
import { reportFor, reportPageOf } from '../class/appeal.ts';
import { editAdjustments, foldersToAdjust } from '../class/gradebook/edit-adjustments.ts';
import {
  assessmentsOfTerm,
  foldersOfTerm,
  labNamed,
  labsSoFar,
  studentNamed,
  type TermSource,
  termSoFar,
} from '../class/gradebook/term.ts';
import { exportsFolderOf } from '../class/gradebook/term-exports.ts';
import { isTableStale, tablePathOf } from '../class/gradebook/term-table.ts';
import {
  type Assessment,
  HOW_TO_COUNT,
  missingEntryFor,
  movesIn,
  readAssessment,
} from '../class/marking/assessment.ts';
import { editRow, editRubric, markAnswers, questionIn } from '../class/marking/edit-marks.ts';
import { MarksSheet } from '../class/marking/marks-sheet.ts';
import { Replayer } from '../class/marking/replay.ts';
import { isFeedbackStale, returnMarks } from '../class/marking/return-marks.ts';
import { questionKeyPage } from '../class/quiz/pages.ts';
import { readEvidence } from '../class/records/evidence.ts';
import { exclusively } from '../class/records/lock.ts';
import { readRecords, withSnapshot } from '../class/records/store.ts';
import { FEEDBACK } from '../class/results/feedback.ts';
import { programIn } from '../class/results/review.ts';
import { appealWords, classWords, gradebookWords } from './commands.ts';
import { assessmentRow, attemptsOf, questionPage, questionSummaries } from './marking-pages.ts';
import { downloadsIn, labSummaries, type Offer, overviewRows, studentColumns } from './pages.ts';

export interface DeskOptions {
  /** The course's folder. */
  readonly root: string;
  /** Called for each request, since the course file may be edited. Throws a UsageError. */
  readonly source: () => TermSource;
  readonly title: (source: TermSource) => string;
  /** Runs Lockstep with these arguments. */
  readonly runCommand: (words: readonly string[]) => Promise<Api.JobResult>;
  /** How long a change waits for a lock, in ms. Default: long enough for another tab, but not for `class`. */
  readonly patience?: number;
}

type Handlers = {
  readonly [Name in keyof Api.DeskApi]: (
    request: Parameters<Api.DeskApi[Name]>[0],
  ) => ReturnType<Api.DeskApi[Name]> | Promise<ReturnType<Api.DeskApi[Name]>>;
};

/** Every method throws a UsageError that the page can show. */
export class Desk implements Handlers {
  private readonly options: DeskOptions;
  private readonly replayer = new Replayer();
  /** The files that a page has linked to. No other is served, so no address can reach the rest of the disk. */
  private readonly offered = new Set<string>();
  /** The folders of quizzes and exams. Finding them reads every lab's records: too slow for each key press. */
  private readonly knownAssessments = new Set<string>();

  constructor(options: DeskOptions) {
    this.options = options;
  }

  overview(): Api.Overview {
    return withSnapshot(() => this.readOverview());
  }

  private readOverview(): Api.Overview {
    const source = this.options.source();
    const { cwd } = source;
    const assessments = assessmentsOfTerm(source).map((it) => this.summaryOf(it, source));
    const empty = { title: this.options.title(source), assessments, isStale: false };
    const term = orProblem(() => termSoFar(source));
    if (typeof term === 'string')
      return { ...empty, problem: term, columns: [], rows: [], notes: [], labs: [], downloads: [] };
    const table = tablePathOf(source);
    const folders = [dirname(table), join(dirname(table), exportsFolderOf(table))];
    return {
      ...empty,
      problem: undefined,
      columns: term.columns.map(({ title, percent }) => ({ title, percent })),
      rows: overviewRows(term),
      notes:
        term.ungraded.length === 0
          ? []
          : [`The totals are not final: there are no results for ${term.ungraded.join(', ')} yet.`],
      labs: labSummaries(term, cwd, this.offer),
      downloads: folders.flatMap((it) => downloadsIn(it, this.offer)),
      isStale: isTableStale(table, term),
    };
  }

  student({ id }: { readonly id: string }): Api.StudentPage {
    return withSnapshot(() => this.readStudent(id));
  }

  private readStudent(id: string): Api.StudentPage {
    const source = this.options.source();
    const term = termSoFar(source);
    const row = studentNamed(id, term);
    const folders = assessmentsOfTerm(source);
    const columns = studentColumns(term, row, tablePathOf(source), source.cwd).map((column, nth) => {
      const folder = dirname(term.columns[nth]?.file ?? '');
      const sheet = folders.includes(folder) ? orProblem(() => new MarksSheet(readAssessment(folder, source.cwd))) : '';
      const own = typeof sheet === 'string' ? undefined : sheet.rowFor(row);
      const assessment =
        typeof sheet === 'object' && own ? { ...assessmentRow(sheet, own), key: keyOf(folder, source) } : undefined;
      return { ...column, assessment };
    });
    return {
      id: row.id,
      name: row.name,
      total: row.total,
      freeDays: term.hasFreeDays ? row.freeDays : undefined,
      columns,
    };
  }

  program({ lab, id }: { readonly lab: string; readonly id: string }): Api.Files {
    return this.gradedProgram(lab, id).program.handIn.files;
  }

  async adjust(edit: Api.AdjustmentEdit): Promise<Api.StudentPage> {
    await this.changeAdjustments(edit);
    return this.student(edit);
  }

  async undoDismissal(edit: Api.DismissalEdit): Promise<Api.Overview> {
    await this.changeAdjustments(edit);
    return this.overview();
  }

  assessment({ assessment: key }: { readonly assessment: string }): Api.AssessmentPage {
    const source = this.options.source();
    const assessment = this.assessmentAt(key);
    const { folder, rejected } = assessment;
    const sheet = new MarksSheet(assessment);
    const entry = missingEntryFor(assessment, source.course, this.options.root);
    return {
      ...this.summaryOf(folder, source),
      questions: questionSummaries(sheet),
      rows: sheet.rows.map((it) => assessmentRow(sheet, it)),
      rejected: rejected.map(({ label, why, text }) => {
        return { label, why, href: text && `rejected?${new URLSearchParams({ assessment: key, text })}` };
      }),
      uncounted: entry && `${HOW_TO_COUNT}\n${entry}`,
      folder: shownFrom(source.cwd, join(folder, FEEDBACK)),
      isStale: isFeedbackStale(assessment, sheet),
      downloads: downloadsIn(folder, this.offer),
    };
  }

  question({ assessment: key, question }: Api.QuestionAddress): Api.QuestionPage {
    const assessment = this.assessmentAt(key);
    return questionPage(new MarksSheet(assessment), questionIn(assessment, question), key);
  }

  async mark(edit: Api.MarkEdit): Promise<null> {
    await this.changingAssessment(edit.assessment, (it) => markAnswers(it, edit));
    return null;
  }

  async editRubric(edit: Api.RubricEdit): Promise<Api.QuestionPage> {
    await this.changingAssessment(edit.assessment, (it) => editRubric(it, edit));
    return this.question(edit);
  }

  async editRow(edit: Api.RowEdit): Promise<Api.AssessmentPage> {
    await this.changingAssessment(edit.assessment, (it) => editRow(it, edit));
    return this.assessment(edit);
  }

  attempts(address: Api.AnswerAddress): Api.Attempt[] {
    const { assessment, answer } = this.answerAt(address);
    return attemptsOf(movesIn(assessment, answer));
  }

  position(request: Parameters<Api.DeskApi['position']>[0]) {
    const { assessment, answer } = this.answerAt(request);
    return this.replayer.positionAfter(request.moves, answer, assessment);
  }

  async run(job: Api.Job): Promise<Api.JobResult> {
    const source = this.options.source();
    const { runCommand } = this.options;
    switch (job.kind) {
      case 'class': {
        // A command that is still running may be about to replace the uploads that this one would repeat.
        const words = () => classWords(labNamed(job.lab, labsSoFar(source)), source, job.allowLower);
        return runCommand(await this.changing(() => foldersOfTerm(source), words));
      }
      case 'appeal':
        return runCommand(appealWords(job.id, job.lab, source));
      case 'gradebook':
        return runCommand(gradebookWords(source, job.allowLower));
      case 'feedback': {
        const assessment = this.assessmentAt(job.assessment);
        const isCounted = missingEntryFor(assessment, source.course, this.options.root) === undefined;
        if (isCounted) return runCommand(gradebookWords(source, job.allowLower));
        const count = await this.changingAssessment(job.assessment, returnMarks);
        return { command: '', output: `Wrote the feedback for ${plural(count, 'student')}.`, isOk: true };
      }
      default:
        return job satisfies never;
    }
  }

  /** The report on a student's program, as a page. */
  reportPage(lab: string, id: string): Promise<string> {
    const { saved, student, program } = this.gradedProgram(lab, id);
    const report = reportFor(saved, student, program);
    if (report === undefined) throw new UsageError('This report is no longer in the cache. Grade the program again.');
    return reportPageOf(report, program);
  }

  /** The key for one question of a quiz sheet, as a page. */
  keyPage(address: Api.AnswerAddress): Promise<string> {
    const { sheet, nth = 0 } = this.answerAt(address).answer.quiz ?? {};
    const question = sheet?.questions[nth];
    if (sheet === undefined || question === undefined) throw new UsageError('This answer is not from a quiz.');
    return questionKeyPage(question, nth, { files: new Map(sheet.files) });
  }

  /** The content of a file that does not count. */
  rejectedText(key: string, hash: string): string {
    const { folder, rejected } = this.assessmentAt(key);
    const text = readEvidence<string>(folder, rejected.find((it) => it.text === hash)?.text);
    if (text === undefined) throw new UsageError('That file is not among the hand-ins any more.');
    return text;
  }

  isOffered(path: string): boolean {
    return this.offered.has(path);
  }

  private readonly offer: Offer = (path) => {
    this.offered.add(path);
    return `file?${new URLSearchParams({ path })}`;
  };

  private gradedProgram(lab: string, id: string) {
    const saved = labNamed(lab, labsSoFar(this.options.source()));
    const student = saved.students.find(({ work }) => work.id === id);
    const program = programIn(saved.out, student);
    if (student === undefined || program === undefined)
      throw new UsageError(`The results have no program from this student. If there should be one, update lab ${lab}.`);
    return { saved, student, program };
  }

  private folderAt(key: string): string {
    const source = this.options.source();
    const folder = resolve(source.cwd, key);
    if (this.knownAssessments.has(folder) || assessmentsOfTerm(source).includes(folder)) {
      this.knownAssessments.add(folder);
      return folder;
    }
    throw new UsageError(`These results have no quiz or exam in ${key}.`);
  }

  private assessmentAt(key: string): Assessment {
    return readAssessment(this.folderAt(key), this.options.source().cwd);
  }

  private answerAt(address: Api.AnswerAddress) {
    const assessment = this.assessmentAt(address.assessment);
    const answer = questionIn(assessment, address.question).answers.find(({ key }) => key === address.answer);
    if (answer === undefined) throw new UsageError('This answer has been replaced. Reload the page.');
    return { assessment, answer };
  }

  private summaryOf(folder: string, source: TermSource): Api.AssessmentSummary {
    const { exam, quiz } = readRecords(folder) ?? {};
    const about = { key: keyOf(folder, source), name: (exam ?? quiz)?.name ?? '' };
    const results = orProblem(() => resultsIn(new MarksSheet(readAssessment(folder, source.cwd))));
    if (typeof results === 'string') return { ...about, students: 0, incomplete: 0, problem: results };
    return {
      ...about,
      students: results.length,
      incomplete: results.filter((it) => it === '').length,
      problem: undefined,
    };
  }

  private changing<T>(folders: () => readonly string[], change: () => T | Promise<T>): Promise<T> {
    return exclusively(folders, { signal: AbortSignal.timeout(this.options.patience ?? 3000) }, change);
  }

  private changeAdjustments(edit: Api.AdjustmentEdit | Api.DismissalEdit): Promise<void> {
    const { source } = this.options;
    return this.changing(
      () => foldersToAdjust(source()),
      () => editAdjustments(source(), edit),
    );
  }

  private changingAssessment<T>(key: string, change: (assessment: Assessment) => T | Promise<T>): Promise<T> {
    return this.changing(
      () => [this.folderAt(key)],
      () => change(this.assessmentAt(key)),
    );
  }
}

const resultsIn = (sheet: MarksSheet): string[] => sheet.rows.map((row) => sheet.resultOf(row));

const keyOf = (folder: string, { cwd }: TermSource): string => shownFrom(cwd, folder);

/** One mistake in the results must not hide everything else. */
function orProblem<T extends object>(read: () => T): T | string {
  try {
    return read();
  } catch (error) {
    if (error instanceof UsageError) return error.message;
    throw error;
  }
}
