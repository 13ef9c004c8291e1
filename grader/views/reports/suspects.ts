/** What `hint --where` says: the functions to read first, or why there are none. */
import { harmless } from '../../engine/trace/text.ts';
import type { Spectrum, Suspect } from '../../grading/judge/lab/suspects.ts';
import type { Failure, GradeReport } from '../../grading/judge/report.ts';
import { failureCommand, gradeCommand, sourceFolder } from './commands.ts';
import { hang } from './layout.ts';
import { plural, type Style } from './style.ts';

const SUSPECTS_MAX = 3;

const paragraph = (text: string, style: Style): string[] => hang('', harmless(text), style.width);

const pathOf = ({ lab, program }: GradeReport, { file, line }: NonNullable<Failure['where']>, style: Style): string =>
  style.ink.cyan(harmless(`${sourceFolder(lab.id, program)}/${file}:${line}`));

interface Ranking {
  readonly runs: Pick<Spectrum, 'failing' | 'passing'>;
  readonly suspects: readonly Suspect[];
}

/** `ranking`: undefined if the failure has no run whose coverage could be measured. */
export function suspectLines(report: GradeReport, failure: Failure, ranking: Ranking | undefined, style: Style) {
  const { id, verdict, because, where } = failure;
  const place = where === null ? [] : [`  ${pathOf(report, where, style)}`];
  if (verdict === 'todo')
    return [...paragraph(`Your program stops at a todo, so start there: ${because}`, style), ...place];
  const heading = [style.ink.bold(`Where to look: ${harmless(id)}`), ...paragraph(because, style), ...place, ''];
  const rerun = `To see the failure: ${style.ink.cyan(failureCommand(report, failure))}`;
  if (ranking === undefined || ranking.suspects.length === 0) {
    const why = whyNoSuspects(failure, ranking);
    return [...heading, ...paragraph(why, style), rerun];
  }
  const { runs, suspects } = ranking;
  const list = suspects.slice(0, SUSPECTS_MAX).flatMap((suspect, place) => {
    const { failing, passing } = suspect;
    const counts = `${failing} of ${runs.failing} failing and ${passing} of ${runs.passing} passing runs`;
    return [
      `  ${place + 1}. ${style.ink.bold(harmless(suspect.function.name))}  ${pathOf(report, suspect, style)}`,
      ...(runs.passing === 0
        ? []
        : hang('     ', `${counts} reach this line.`, style.width).map((line) => style.ink.dim(line))),
    ];
  });
  const caveat =
    'These are places to look, not a verdict. Read each function as a whole, and ask how it came to be called: ' +
    'the mistake may be earlier, or in a line that is missing.';
  return [...heading, ...paragraph(basisOf(ranking), style), '', ...list, '', ...paragraph(caveat, style), rerun];
}

function whyNoSuspects({ counterexample }: Failure, ranking: Ranking | undefined): string {
  if (counterexample?.call) return 'This test calls just that function, so read it, and the functions that it calls.';
  if (ranking === undefined)
    return 'No single, complete run shows this failure, so there is nothing to compare with the runs that pass.';
  return 'None of your code runs before this failure. Is a handler missing, empty or misspelt?';
}

function basisOf({ runs, suspects }: Ranking): string {
  if (runs.passing === 0)
    return 'None of the sampled runs passes, so there is nothing to compare. This code ran before the failure:';
  const tied = suspects.filter(({ score }) => score === suspects[0]?.score).length;
  if (tied > SUSPECTS_MAX)
    return `The runs cannot tell ${plural(tied, 'function')} apart. The failing run reaches these last:`;
  if (suspects[0]?.passing === runs.passing)
    return 'The runs that pass execute the same code, so nothing stands out. This code ran before the failure:';
  return 'This code is most closely associated with the failure:';
}

/** `what`: "part B" or a rule's id; undefined for the whole lab. `other`: the command for another failure, if any. */
export function noFailureLines(report: GradeReport, what: string | undefined, other: string | undefined, style: Style) {
  const kind = report.seeds.kind === 'quick' ? 'quick' : 'full';
  const lines = paragraph(
    `A ${kind} run finds no failure${what ? ` of ${what}` : ''}, so there is nothing to look for.`,
    style,
  );
  if (other !== undefined) lines.push(`Something else needs work: ${style.ink.cyan(other)}`);
  else if (kind === 'quick') lines.push(`A full run may find one: ${style.ink.cyan(gradeCommand(report, '--full'))}`);
  return lines;
}
