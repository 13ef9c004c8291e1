/** The results of a class as text for its teacher: the table, what to review, and what changed since the last run. */

import { widthOf } from '../../../engine/trace/text.ts';
import type { Manifest } from '../../../grading/course/manifest.ts';
import { openPoints } from '../../../grading/judge/lab/score.ts';
import { clip, hang, padEnd, padStart } from '../../../views/reports/layout.ts';
import { plural, type Style, sanitised } from '../../../views/reports/style.ts';
import { csvOf } from '../csv.ts';
import { type Grade, rounded } from '../gradebook/grade.ts';
import { medianOfSorted } from './median.ts';
import { concerns, type Result } from './result.ts';
import { enrolledIn, unmatchedWords } from './roll.ts';

const NAME_MAX = 28;

type Parts = Pick<Manifest, 'parts'>;

function concernWords({ concerns: own, work }: Result): string[] {
  const versions = `${concerns.versions[0]}: ${work.versions?.map(({ points }) => points).join(' or ')}`;
  return [...new Set(own.map(({ kind }) => (kind === 'versions' ? versions : concerns[kind][0])))];
}

const pointsIn = ({ score }: Result, part: string) => score?.parts.find(({ id }) => id === part)?.points;

/** For a spreadsheet. `points` and `bonus` are the final grade; the parts have the points from the tests. */
export function gradesCsv({ parts }: Parts, results: readonly Result[]): string {
  const rows = results.map((result) => {
    const { name, id, group, score, grade } = result;
    return [
      name,
      id,
      grade.points,
      grade.points === undefined ? undefined : grade.bonus,
      ...parts.map((part) => pointsIn(result, part.id)),
      score && openPoints(score),
      group,
      grade.late,
      grade.notes.join(' '),
      concernWords(result).join(', '),
    ];
  });
  const head = ['name', 'id', 'points', 'bonus', ...parts.map(({ id }) => `part ${id}`)];
  return csvOf([[...head, 'not established', 'group', 'late', 'notes', 'review'], ...rows], true);
}

/** Adds the id if the name alone is ambiguous. */
export function displayNamesAmong(
  results: readonly Pick<Result, 'name' | 'id'>[],
): (result: Pick<Result, 'name' | 'id'>) => string {
  return ({ name, id }) => (results.some((other) => other.name === name && other.id !== id) ? `${name} (${id})` : name);
}

export function tableLines({ parts }: Parts, results: readonly Result[], style: Style): string[] {
  const displayName = displayNamesAmong(results);
  const names = results.map((it) => clip(sanitised(displayName(it), style.unicode), NAME_MAX, style.ellipsis));
  const width = Math.max(7, ...names.map(widthOf));
  const hasBonus = parts.some(({ bonus }) => bonus);
  const counted = parts.filter(({ bonus }) => !bonus);
  const heads = [...counted.map(({ id }) => ` ${id}`), 'points', ...(hasBonus ? ['bonus'] : [])];
  const line = (name: string, cells: readonly (string | number | undefined)[]) =>
    [padEnd(name, width), ...heads.map((head, i) => padStart(String(cells[i] ?? '-'), head.length + 1))].join(' ');
  const rows = results.map((result, row) => {
    const { points, bonus, status } = result.grade;
    const cells = [...counted.map(({ id }) => pointsIn(result, id)), points, points === undefined ? points : bonus];
    const start = line(names[row] ?? '', cells);
    const words = [...new Set([remarkOn(result.grade) || [], concernWords(result)].flat())].join(', ');
    const ink = status === 'pending' ? style.ink.red : style.ink.yellow;
    return words === '' ? start : `${start}  ${ink(clip(words, style.width - widthOf(start) - 2, style.ellipsis))}`;
  });
  return [style.ink.bold(line('student', heads)), ...rows];
}

/** Why the grade may differ from the tests' points, or ''. */
function remarkOn({ status, isOverridden, late }: Grade): string {
  if (status === 'excused') return status;
  return isOverridden ? 'override' : late;
}

/** The median, and the rules that the most students violated. */
export function overviewLines(all: readonly Result[], style: Style): string[] {
  const results = enrolledIn(all);
  const scores = results.flatMap(({ score }) => score ?? []);
  const points = results.flatMap(({ grade }) => grade.points ?? []).sort((a, b) => a - b);
  const median = rounded(medianOfSorted(points));
  const withFullMarks = points.filter((it) => it === 100).length;
  const violated = new Map<string, number>();
  for (const part of scores.flatMap(({ parts }) => parts.filter(({ bonus }) => !bonus)))
    for (const { id, verdict } of [...part.properties, ...part.charges])
      if (verdict === 'violated') violated.set(`${part.id} ${id}`, (violated.get(`${part.id} ${id}`) ?? 0) + 1);
  const most = [...violated].sort((a, b) => b[1] - a[1]).slice(0, 4);
  const others = (['pending', 'missing', 'excused'] as const).flatMap((status) => {
    const { length } = results.filter(({ grade }) => grade.status === status);
    return length === 0 ? [] : `${length} ${status}`;
  });
  const sentences = [
    `Graded: ${points.length} of ${results.length}${others.length === 0 ? '' : ` (${others.join(', ')})`}.`,
    ...(points.length === 0 ? [] : [`Median: ${median} points. Full marks: ${plural(withFullMarks, 'student')}.`]),
    ...(most.length === 0
      ? []
      : [`Most often violated: ${most.map(([rule, times]) => `${rule} (${times})`).join(', ')}.`]),
  ];
  return hang('', sentences.join(' ') + unmatchedWords(all), style.width);
}

/** `kinds`: only these concerns. */
export function reviewLines(results: readonly Result[], style: Style, kinds = Object.keys(concerns)): string[] {
  const displayName = displayNamesAmong(results);
  return Object.entries(concerns).flatMap(([kind, [, heading]]) => {
    const lines = results.flatMap((result) => {
      const own = result.concerns.filter((it) => it.kind === kind && kinds.includes(kind));
      const texts = own.flatMap(({ text, line }) => [
        ...hang('    ', sanitised(text, style.unicode), style.width),
        ...(line === undefined ? [] : [`      ${sanitised(line, style.unicode)}`]),
      ]);
      return own.length === 0 ? [] : [`  ${sanitised(displayName(result), style.unicode)}`, ...texts];
    });
    return lines.length === 0 ? [] : [...hang('', `${heading}:`, style.width).map(style.ink.bold), ...lines, ''];
  });
}

interface StudentPoints extends Pick<Result, 'name' | 'id'> {
  /** "B one-holder" → its points, adding up to the grade; null without a grade. */
  readonly rules: Record<string, number> | null;
  /** Set for an upload that is not matched to anyone on the roster. Older records do not say. */
  readonly isUnmatched?: true;
}

/** What `diffLines` compares. */
export type Points = readonly StudentPoints[];

export const pointsOf = (results: readonly Result[]): Points =>
  results.map(({ name, id, isEnrolled, score, grade }): StudentPoints => {
    const student = isEnrolled ? { name, id } : { name, id, isUnmatched: true as const };
    if (grade.points === undefined) return { ...student, rules: null };
    const rules = (score?.parts ?? []).flatMap((part) => [
      ...part.properties.map((it) => [`${part.id} ${it.id}`, it.points]),
      [`${part.id} deductions`, part.properties.reduce((left, it) => left - it.points, part.points)],
    ]);
    const rest = rounded(grade.points + grade.bonus - (score?.points ?? 0) - (score?.bonus ?? 0));
    return { ...student, rules: Object.fromEntries([...rules, ['scaling and adjustments', rest]]) };
  });

/** Undefined if the student was not in that run. */
type PointsByRule = Points[number]['rules'] | undefined;

const totalPoints = (rules: PointsByRule): number => rounded(Object.values(rules ?? {}).reduce((a, b) => a + b, 0));

function totalText(rules: PointsByRule): string {
  if (rules === undefined) return 'no upload';
  return rules === null ? 'no grade' : String(totalPoints(rules));
}

/** Who on the roster gains and who loses points, including the bonus. The biggest loss comes first. */
export function diffLines({ parts }: Parts, before: Points, now: Points, style: Style): string[] {
  const gone = before.filter(({ id }) => !now.some((it) => it.id === id));
  const everybody = [...now, ...gone].filter(({ isUnmatched }) => !isUnmatched);
  const displayName = displayNamesAmong(everybody);
  const signed = (n: number) => `${n > 0 ? '+' : ''}${n}`;
  const changes = everybody.flatMap((student) => {
    const old = before.find(({ id }) => id === student.id)?.rules;
    const fresh = now.find(({ id }) => id === student.id)?.rules;
    const rules = Object.keys({ ...old, ...fresh }).flatMap((rule) => {
      const change = rounded((fresh?.[rule] ?? 0) - (old?.[rule] ?? 0));
      return change === 0 || !old || !fresh ? [] : `${rule} ${signed(change)}`;
    });
    if (rules.length === 0 && totalText(old) === totalText(fresh)) return [];
    const text =
      `${displayName(student)}: ${totalText(old)} ${style.arrow} ` +
      `${totalText(fresh)}${rules.length === 0 ? '' : ` (${rules.join(', ')})`}`;
    return [
      { change: fresh === null ? 0 : rounded(totalPoints(fresh) - totalPoints(old)), isNew: !old || !fresh, text },
    ];
  });
  const gained = changes.filter(({ change }) => change > 0).length;
  const lost = changes.filter(({ change }) => change < 0).length;
  const lines = changes
    .filter(({ change, isNew }) => change !== 0 || isNew)
    .sort((a, b) => a.change - b.change)
    .flatMap(({ change, text }) =>
      hang(`${padStart(change === 0 ? '' : signed(change), 7)}  `, sanitised(text, style.unicode), style.width),
    );
  const others = changes.filter(({ change, isNew }) => change === 0 && isNew).length;
  const unchanged = everybody.length - gained - lost - others;
  const rest = others === 0 ? '' : ` Other changes: ${others}.`;
  if (lines.length > 0 && parts.some(({ bonus }) => bonus)) lines.push('These totals include bonus points.');
  return [style.ink.bold(`Gained: ${gained}. Lost: ${lost}. Unchanged: ${unchanged}.${rest}`), ...lines];
}
