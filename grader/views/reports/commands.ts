/** The commands that a report suggests. They are always complete, so they can be pasted. */
import type { Failure, GradeReport, OpenedRun } from '../../grading/judge/report.ts';

/** "01-lamport-clock" → "01": the short form that the command line accepts. */
export const shortLab = (id: string): string => /^\d+/.exec(id)?.[0] ?? id;

/** For a heading. The files in the lab's folder are the ones to hand in, but grading them submits nothing. */
export const programName = (label: string): string => (label === 'handed in' ? 'your program' : label);

/** The flags that name the graded program; none for the files in the lab's folder. */
export function programFlags(label: string): string {
  if (label === 'handed in') return '';
  if (label === 'solution') return ' --solution';
  const named = /^(variant|alternative) (\S+)$/.exec(label);
  return named ? ` --${named[1]} ${named[2]}` : ` --path ${quoted(label)}`;
}

/** The folder that contains the graded program. */
export function sourceFolder(lab: string, program: string): string {
  if (program === 'handed in') return `labs/${lab}`;
  return /^(solution|variant .*|alternative .*)$/.test(program) ? `solutions/${lab}` : program.replace(/[/\\]+$/, '');
}

/** The prefix for a line of the program. A variant or an alternative is made from edits, and is in no folder. */
export const folderOfLines = (lab: string, program: string): string =>
  /^(variant|alternative) \S+$/.test(program) ? '' : sourceFolder(lab, program);

/** A quick run may miss what a full run found, so the command requests the same kind of run. */
export function gradeCommand({ lab, program, seeds }: GradeReport, flags: string): string {
  const which = programFlags(program);
  const isFullAnyway = which.startsWith(' --path') || flags.includes('--seed ');
  const full = seeds.kind === 'quick' || isFullAnyway ? '' : ' --full';
  return `npx lockstep grade ${shortLab(lab.id)}${which}${flags === '' ? '' : ` ${flags}`}${full}`;
}

/** Repeats the report's own request, but shows this failure. */
export const showCommand = (report: GradeReport, id: string): string => repeatCommand(report, `--show ${id}`);

/** Repeats the report's own request, with more flags. */
export function repeatCommand(report: GradeReport, more: string): string {
  const { asked, seeds } = report;
  const limits = {
    seed: seeds.only,
    seeds: seeds.perStorm,
    states: seeds.perModelCheck,
    runs: seeds.perStatisticalTest,
  };
  const flags = Object.entries({ ...asked, ...limits }).filter(([, value]) => value !== null);
  return gradeCommand(report, [...flags.map(([name, value]) => `--${name} ${value}`), more].join(' '));
}

/**
 * Shows a failure by running only its test and its seed, or for a walk the search that found it. It needs no course
 * key, even after an official run.
 */
export function failureCommand(report: GradeReport, { id, test, seed, isWalk }: Failure): string {
  if (isWalk) return showCommand(report, id);
  return gradeCommand(report, `--test ${test}${seed === undefined ? '' : ` --seed ${seed}`} --show ${id}`);
}

/**
 * Quotes a path, if necessary, so that both a POSIX shell and PowerShell read it as one word. The two have no escape
 * character in common, so each character goes between the kind of quote that needs none.
 */
export function quoted(path: string): string {
  // PowerShell's completion ends a folder with a backslash, which would escape the closing quote on its way to Node.
  const word = path.replace(/\\+$/, '/');
  if (/^[\w./][\w@%+=:./-]*$/.test(word)) return word;
  if (!/["“”„$`!]|\\\\/.test(word)) return `"${word}"`;
  if (!/['‘’‚‛]/.test(word)) return `'${word}'`;
  // PowerShell joins quoted pieces only if the word does not start with one.
  const [, start = './', rest = ''] = /^([\w./]+)?(.*)$/s.exec(word) ?? [];
  return start + rest.replace(/(['‘’‚‛]+)|[^'‘’‚‛]+/g, (piece, quotes) => (quotes ? `"${piece}"` : `'${piece}'`));
}

export const lessonPath = (lab: string): string => `labs/${lab}/README.md`;
export const playCommand = (lab: string): string => `npx lockstep play ${shortLab(lab)}`;
/** `about`: a part or a rule. */
export const hintCommand = (lab: string, about: string): string => `npx lockstep hint ${shortLab(lab)} ${about}`;
/** Where a counterexample is saved, relative to the current folder. */
export const transcriptPath = (name: string, folder = '.lockstep'): string =>
  `${folder}/${name.endsWith('.lockstep') ? name : `${name}.lockstep`}`;

export interface Saving {
  /** Whether the counterexamples were saved. Default: true. */
  readonly saved?: boolean;
  /** Where they were saved. Default: .lockstep/. */
  readonly runsFolder?: string | undefined;
}

/** Undefined if the run was not saved. */
export function replayCommand({ transcript }: Pick<OpenedRun, 'transcript'>, { saved = true, runsFolder }: Saving) {
  if (!transcript || !saved) return undefined;
  return `npx lockstep replay ${quoted(transcriptPath(transcript.name, runsFolder))}`;
}
