/** What the desk shows of the class and of one student. It only reads. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { harmless } from '../../engine/trace/text.ts';
import type { GradeReport, PartResult, PropertyResult } from '../../grading/judge/report.ts';
import { shownFrom } from '../../student/hand-in/files.ts';
import { cappedPoints, capWords, chargeSentence, refundWords } from '../../views/reports/deductions.ts';
import { verdictWords } from '../../views/reports/style.ts';
import type {
  Download,
  LabSummary,
  LabWork,
  Line,
  OverviewRow,
  PartCalculation,
  StudentColumn,
} from '../../web/desk/api.ts';
import { reportFor } from '../class/appeal.ts';
import { cellsOf } from '../class/csv.ts';
import { dismissalLines, linesFor } from '../class/gradebook/edit-adjustments.ts';
import { ADD_THIS, type Grade, gradeCell } from '../class/gradebook/grade.ts';
import { describeWhen, timesOf } from '../class/gradebook/lateness.ts';
import { historyAt, recordPlaceIn } from '../class/gradebook/record.ts';
import type { SavedClass } from '../class/gradebook/saved.ts';
import { awaitsRegrade, columnTitle, type Term, type TermRow } from '../class/gradebook/term.ts';
import { historyPlaceOf } from '../class/gradebook/term-table.ts';
import { namesIn } from '../class/records/traces.ts';
import { unreturnedWords } from '../class/results/feedback.ts';
import { type Concern, concerns, type Score } from '../class/results/result.ts';
import { programIn, reviewIn } from '../class/results/review.ts';
import { formatTime } from '../course/time.ts';

/** The name of a file → what to do with it. These are the only files that the desk offers. */
const purposes: readonly (readonly [name: RegExp, purpose: string])[] = [
  [/^gradebook\.csv$/, 'the whole table, for a spreadsheet'],
  [/^grades\.csv$/, 'the grades, for a spreadsheet'],
  [/^marks\.csv$/, 'the marks, for a spreadsheet'],
  [/^moodle-all\.csv$/, 'the first time: "Upload grading worksheet"'],
  [/^canvas-all\.csv$/, 'the first time: Grades, "Import"'],
  [/^(moodle|canvas)\.csv$/, 'after a regrade: only the rows that have changed'],
  [/^moodle-feedback\.zip$/, '"Upload multiple feedback files in a zip"'],
  [/^canvas-feedback\.zip$/, '"Re-upload submissions"'],
  [/^(moodle|canvas)-.+\.csv$/, 'Grades, "Import"'],
];

/** Turns the absolute path of a file into an address at which the desk then serves it. */
export type Offer = (path: string) => string;

export const downloadsIn = (folder: string, offer: Offer): Download[] =>
  namesIn(folder).flatMap((name) => {
    const [, purpose] = purposes.find(([pattern]) => pattern.test(name)) ?? [];
    return purpose === undefined ? [] : { name, purpose, href: offer(join(folder, name)) };
  });

/** They say why there is no grade, so an override or an excuse settles them. */
const reasonsForNoGrade: readonly Concern['kind'][] = ['refused', 'failed', 'slow'];

const isOpen = (kind: Concern['kind'], grade: Grade | undefined): boolean =>
  grade?.status === 'pending' || !reasonsForNoGrade.includes(kind);

function labelOf(kind: Concern['kind']): string {
  // In the terminal, this label is followed by their points.
  if (kind === 'versions') return 'several versions';
  // Many programs with a mistake have this flag, so it must not look like the rare one for a program without any.
  if (kind === 'hidden') return 'not established, after a mistake';
  return concerns[kind][0];
}

export function overviewRows({ rows, labs, columns }: Term): OverviewRow[] {
  return rows.map((row) => {
    const { id, name, aliases, grades, total, bonus, saved } = row;
    const flags = labs.flatMap((lab, nth) => {
      const { assignment } = lab;
      const grade = grades[nth];
      const column = columns[nth]?.title ?? '';
      if (grade === undefined)
        return assignment.weight === 0 ? [] : { column, label: 'not on its roster', isUrgent: true };
      if (awaitsRegrade(row, lab)) return { column, label: 'waits for the update', isUrgent: false };
      const kinds = [...grade.doubts.map(({ kind }) => kind), ...(saved.get(assignment.name)?.concerns ?? [])];
      const labels = new Set(kinds.filter((it) => isOpen(it, grade)).map(labelOf));
      const isUrgent = grade.status === 'pending';
      if (isUrgent) return { column, label: [...labels][0] ?? 'no grade', isUrgent };
      return [...labels, ...(grade.late && !grade.isOverridden ? [grade.late] : [])].map((label) => ({
        column,
        label,
        isUrgent,
      }));
    });
    return { id, name, aliases, cells: grades.map(gradeCell), total, bonus, flags };
  });
}

const isLabStale = (saved: SavedClass, { stale }: Term): boolean => stale.includes(columnTitle(saved));

export function labSummaries(term: Term, cwd: string, offer: Offer): LabSummary[] {
  return term.labs.map((saved) => {
    const { assignment, students, out } = saved;
    const classPage = join(out, 'class.html');
    const { lines, version } = dismissalLines(saved, cwd);
    return {
      name: assignment.name,
      title: assignment.lab.title,
      isStale: isLabStale(saved, term),
      advice: saved.unreturned?.length ? `${unreturnedWords(saved.unreturned)}.` : undefined,
      strays: [
        ...students.flatMap(({ work }) => (work.isEnrolled ? [] : (work.upload ?? work.name))),
        ...(saved.skipped ?? []),
      ],
      dismissals: { lines, version },
      classPage: existsSync(classPage) ? offer(classPage) : undefined,
      folder: shownFrom(cwd, out),
      downloads: downloadsIn(out, offer),
    };
  });
}

/** `table`: the path of the term's table. */
export function studentColumns(
  term: Term,
  row: TermRow,
  table: string,
  cwd: string,
): Omit<StudentColumn, 'assessment'>[] {
  return term.columns.map(({ title, percent }, nth) => {
    const grade = row.grades[nth];
    const saved = term.labs[nth];
    const history = saved
      ? historyAt(recordPlaceIn(saved.out), row)
      : historyAt(historyPlaceOf(table), row).filter(({ column }) => column === title);
    const lab = saved && labWork(saved, row, grade, isLabStale(saved, term), cwd);
    return {
      title,
      percent,
      cell: gradeCell(grade),
      bonus: grade?.bonus ?? 0,
      notes: grade?.notes ?? [],
      history,
      lab,
    };
  });
}

function labWork(saved: SavedClass, row: TermRow, grade: Grade | undefined, isStale: boolean, cwd: string): LabWork {
  const { assignment, out, terms } = saved;
  const student = row.saved.get(assignment.name);
  const work = student?.work;
  const review = reviewIn(out, saved);
  const own = review?.students.find(({ id }) => id === work?.id);
  const program = programIn(out, student);
  const score = program?.score;
  const report = student && program && reportFor(saved, student, program);
  const all: Concern[] = [...(grade?.doubts ?? []), ...(own?.concerns ?? [])];
  const { lines, version } = linesFor(row, saved, cwd);
  const { when, deadline } = timesOf(work ?? {}, terms, row.adjustments.get(assignment.name) ?? []);
  return {
    name: assignment.name,
    title: assignment.lab.title,
    isStale,
    id: work?.id,
    group: work?.group,
    upload: work?.upload,
    submitted: when && describeWhen(when, terms),
    due: terms.due === undefined ? undefined : formatTime(deadline),
    awaitsRegrade: awaitsRegrade(row, saved),
    isLate: Boolean(grade?.late),
    concerns: all
      .filter(({ kind }) => isOpen(kind, grade) && kind !== 'copy') // `similar` has those
      .map(({ kind, text, line }) => ({
        heading: concerns[kind][1],
        text: harmless(text.replace(ADD_THIS, '')),
        line: line ? lineOf(line) : undefined,
      })),
    tests: typeof work?.score === 'object' ? work.score : undefined,
    parts: score?.parts.map((it) => calculationOf(it, score, report)) ?? [],
    report: report
      ? `report?${new URLSearchParams({ lab: assignment.name, id: student.work.id, v: program.task })}`
      : undefined,
    specification: `site/labs/${assignment.lab.id}-spec.html`,
    similar: own?.similar ?? [],
    lines,
    version,
    uploads: review?.uploads ?? [],
  };
}

/** A suggested line has capitals where the teacher must fill something in. */
function lineOf(text: string): Line {
  const [, student = '', kind = '', value = ''] = cellsOf(text);
  return { student, kind, value: value.replace(/^(POINTS|TIME|PATH)$|(?<=\+ )BONUS$/, ''), reason: '' };
}

/** A counterexample is shrunk, so its nodes and ids may differ from those of the run that first violated the rule. */
function reasonInFeedback({ id, verdict, because }: PropertyResult, report: GradeReport | undefined): string {
  const failure = report?.failures.find((it) => it.id === id && it.verdict === verdict);
  return failure?.because ?? because ?? '';
}

function calculationOf(
  part: PartResult,
  { unattempted = [] }: Score,
  report: GradeReport | undefined,
): PartCalculation {
  const { id, title, bonus, points, of, properties, charges, refund, cap } = part;
  const name = `Part ${id}${bonus ? ' (bonus)' : ''} · ${title}`;
  if (unattempted.includes(id)) return { title: `${name}: not attempted`, points, of, losses: [] };
  const rules = properties.filter((it) => it.points < it.of || it.verdict === 'violated');
  const losses = [
    ...rules.map((it) => ({
      points: it.of - it.points,
      rule: it.id,
      text: `${verdictWords[it.verdict]}. ${reasonInFeedback(it, report)}`,
    })),
    ...charges.map((it) => ({ points: it.of, rule: it.id, text: chargeSentence(it, part) })),
    ...(refund === undefined ? [] : [{ points: -refund, text: `Refunded, because ${refundWords}.` }]),
    ...(cap === null || cappedPoints(part) === 0
      ? []
      : [{ points: cappedPoints(part), text: `Capped: ${capWords(cap, id)}.` }]),
  ];
  return { title: name, points, of, losses };
}
