/** What students need to know from the course file. */
import { withParts } from '../../grading/loader/student-copy.ts';
import { shortLab } from '../../views/reports/commands.ts';
import { plural } from '../../views/reports/style.ts';
import type { CourseFile } from './course-file.ts';
import { formatTime } from './time.ts';

/** A section of Markdown. */
export function scheduleOf({ assignments, marks, late, timeZone }: CourseFile): string {
  const total = [...assignments, ...marks].reduce((sum, { weight }) => sum + weight, 0) || 1;
  const percentOf = (weight: number) => `${Math.round((1000 * weight) / total) / 10} %`;
  const rows = assignments.map(({ lab, parts, weight, release = '', due }) => {
    const counted = withParts(lab, parts).parts;
    const cells = [
      `${shortLab(lab.id)} ${lab.title}`,
      counted.map(({ id, bonus }) => (bonus ? `${id} (bonus)` : id)).join(', '),
      percentOf(weight),
      release,
      due === undefined ? '' : formatTime(due),
    ];
    return `| ${cells.join(' | ')} |\n`;
  });
  const sentences: string[] = [];
  if (assignments.length === 1 && assignments[0]?.parts?.length === 1)
    sentences.push('Only the part listed here counts, and its points are scaled to 100.');
  else if (assignments.some(({ parts }) => parts))
    sentences.push('Only the parts listed here count, and their points are scaled to 100.');
  if (late?.days === 0) sentences.push('Late work earns no points.');
  else if (late !== undefined)
    sentences.push(
      `Late work loses ${late.percentPerDay} % of its points for each day or part of a day, and earns none after ` +
        `${plural(late.days, 'day')}.`,
    );
  if (late?.freeDays === 1)
    sentences.push(
      'You have 1 free late day for the term. It is used automatically, at the first deadline where it applies, ' +
        'and does not extend that limit.',
    );
  else if (late?.freeDays)
    sentences.push(
      `You have ${plural(late.freeDays, 'free late day')} for the term. They are used automatically, in the order ` +
        'of the deadlines, and do not extend that limit.',
    );
  if (timeZone !== undefined) sentences.push(`Times are in ${timeZone} time.`);
  const head = '## Schedule\n\n| lab | parts | weight | released | due |\n| --- | --- | --- | --- | --- |\n';
  const labs = `${head}${rows.join('')}\n${sentences.join('\n')}\n`;
  if (marks.length === 0) return labs;
  // These have no dates here, and the late policy does not apply to them.
  const others = marks.map(({ name, weight }) => `| ${name} | ${percentOf(weight)} |\n`);
  return `${labs}\n| other work | weight |\n| --- | --- |\n${others.join('')}`;
}
