/** Parses and validates the values of flags. */
import { Argument, type Command, CommanderError, type CommandOptions, InvalidArgumentError, Option } from 'commander';
import { type OfficialKey, officialKeyOf } from '../grading/judge/lab/official.ts';
import { checkedKey, readCourseKey } from '../grading/loader/course-key.ts';
import { isDay } from '../grading/loader/day.ts';
import type { ProgramSource } from '../grading/loader/read-program.ts';
import type { Platform } from '../student/hand-in/hosted.ts';
import type { Context } from './context.ts';
import { type ExitCode, exit } from './exit.ts';

/** What `main.ts` passes to a file that defines commands. */
export interface Commands {
  readonly add: (name: string, description: string, options?: CommandOptions) => Command;
  readonly context: Context;
  /** Sets the exit code. */
  readonly end: (code: ExitCode) => void;
}

export interface ProgramFlags {
  readonly solution?: boolean;
  readonly variant?: string;
  readonly alternative?: string;
  readonly path?: string;
}

export interface GradeFlags extends ProgramFlags {
  readonly full?: boolean;
  readonly show?: string;
  readonly verbose?: boolean;
  readonly part?: string;
  readonly test?: string;
  readonly seed?: number;
  readonly seeds?: number;
  readonly states?: number;
  readonly format: 'text' | 'json' | 'html' | 'junit' | 'problems';
  readonly out?: string;
  readonly official?: boolean;
  readonly key?: string;
  readonly student?: string;
}

export function withProgram(command: Command, verb = 'grade', { hidesPath = false } = {}): Command {
  return command
    .addOption(new Option('--solution', `${verb} the reference solution`).conflicts(['variant', 'alternative', 'path']))
    .addOption(new Option('--variant <id>', `${verb} a known-wrong variant`).conflicts(['alternative', 'path']))
    .addOption(new Option('--alternative <id>', `${verb} an alternative: a different correct design`).conflicts('path'))
    .addOption(new Option('--path <folder>', `${verb} the hand-in files in this folder`).hideHelp(hidesPath));
}

export function sourceFromFlags(flags: ProgramFlags): ProgramSource {
  if (flags.solution) return { kind: 'solution' };
  if (flags.variant !== undefined) return { kind: 'variant', id: flags.variant };
  if (flags.alternative !== undefined) return { kind: 'alternative', id: flags.alternative };
  return flags.path === undefined ? { kind: 'handed-in' } : { kind: 'folder', path: flags.path };
}

export async function officialKeyFromFlags(
  flags: GradeFlags,
  { env, course }: Context,
): Promise<OfficialKey | undefined> {
  if (!flags.official) {
    if (flags.key === undefined && flags.student === undefined) return undefined;
    throw usage('--key and --student choose the seeds of an official run. Add --official, or remove them.');
  }
  const key = flags.key === undefined ? readCourseKey((await course()).root, env) : checkedKey(flags.key, '--key');
  if (key === undefined)
    throw usage('An official run derives its seeds from the course key. Pass --key KEY, or set LOCKSTEP_KEY.');
  if (flags.seed !== undefined) throw usage('An official run chooses its own seeds. Remove --seed.');
  return officialKeyOf(key, flags.student);
}

const usage = (text: string): CommanderError => new CommanderError(exit.usage, 'lockstep.usage', text);

export function partLetter(text: string): string {
  if (!/^[A-Za-z]$/.test(text)) throw new InvalidArgumentError('A part is one letter: A, B, …');
  return text.toUpperCase();
}

export function seedNumber(text: string): number {
  if (!/^\d{1,10}$/.test(text) || Number(text) > 0xffffffff)
    throw new InvalidArgumentError('A seed must be a whole number from 0 to 4294967295.');
  return Number(text);
}

export function eventNumber(text: string): number | 'last' {
  if (text === 'last' || text === '') return 'last';
  if (!/^#?\d{1,9}$/.test(text))
    throw new InvalidArgumentError('Use a number from the # column of the diagram, or "last".');
  return Number(text.replace('#', ''));
}

export function positive(text: string): number {
  if (!/^[1-9]\d{0,6}$/.test(text)) throw new InvalidArgumentError('It must be a whole number from 1 to 9999999.');
  return Number(text);
}

export function portNumber(text: string): number {
  if (!/^\d{1,5}$/.test(text) || Number(text) > 65535)
    throw new InvalidArgumentError('A port is a whole number up to 65535; 0 picks a free one.');
  return Number(text);
}

export function siteUrl(text: string): string {
  if (!/^https?:\/\/[^?#]+$/.test(text) || !URL.canParse(text))
    throw new InvalidArgumentError("Give the full address of the site's folder, such as https://example.org/course/.");
  return new URL(text).href;
}

export function day(text: string): string {
  if (!isDay(text)) throw new InvalidArgumentError('Use the format 2027-03-01.');
  return text;
}

/** A report or a page never has one of these names, so the shell has probably completed the name of an input. */
export function outputFile(text: string): string {
  if (/\.(ts|csv|ya?ml|zip|lockstep|course-key)$|(^|[/\\])(lab|package)\.json$/i.test(text))
    throw new InvalidArgumentError(
      "That could overwrite a program, a saved run or the course's data. Choose another name.",
    );
  return text;
}

export const labHelp = 'a number such as 01, or part of a name';

export const platform = () =>
  new Argument('<platform>').choices(['gradescope', 'prairielearn', 'classroom50'] satisfies Platform[]);
