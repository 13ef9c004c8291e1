/** The values of flags: what they may be, and what they mean. */
import { type Command, CommanderError, type CommandOptions, InvalidArgumentError, Option } from 'commander';
import { readCourseKey } from '../course/course-key.ts';
import { isDay } from '../course/day.ts';
import type { ProgramSource } from '../course/read-program.ts';
import { type OfficialKey, officialKeyOf } from '../judge/lab/official.ts';
import type { Context } from './context.ts';
import { type ExitCode, exit } from './exit.ts';

/** What a file that defines commands gets from `main.ts`. */
export interface Commands {
  readonly add: (name: string, description: string, options?: CommandOptions) => Command;
  readonly context: Context;
  /** Takes the exit code. */
  readonly end: (code: ExitCode) => void;
}

export interface GradeFlags {
  readonly full?: boolean;
  readonly part?: string;
  readonly test?: string;
  readonly seed?: number;
  readonly seeds?: number;
  readonly states?: number;
  readonly solution?: boolean;
  readonly variant?: string;
  readonly alternative?: string;
  readonly path?: string;
  readonly format: 'text' | 'json' | 'html' | 'junit';
  readonly out?: string;
  readonly official?: boolean;
  readonly key?: string;
  readonly student?: string;
  readonly inspect?: boolean;
}

export function withProgram(command: Command): Command {
  return command
    .addOption(new Option('--solution', 'grade the reference solution').conflicts(['variant', 'alternative', 'path']))
    .addOption(new Option('--variant <id>', 'grade a known-wrong variant').conflicts(['alternative', 'path']))
    .addOption(new Option('--alternative <id>', 'grade an alternative: another right design').conflicts('path'))
    .addOption(new Option('--path <folder>', 'grade the hand-in files in this folder'));
}

export function sourceOf(flags: GradeFlags): ProgramSource {
  if (flags.solution) return { kind: 'solution' };
  if (flags.variant !== undefined) return { kind: 'variant', id: flags.variant };
  if (flags.alternative !== undefined) return { kind: 'alternative', id: flags.alternative };
  return flags.path === undefined ? { kind: 'handed-in' } : { kind: 'folder', path: flags.path };
}

export async function officialOf(flags: GradeFlags, { env, course }: Context): Promise<OfficialKey | undefined> {
  if (!flags.official) {
    if (flags.key === undefined && flags.student === undefined) return undefined;
    throw usage('--key and --student choose the seeds of an official run. Add --official, or leave them out.');
  }
  const key = flags.key ?? readCourseKey((await course()).root, env);
  if (key === undefined)
    throw usage(
      'An official run draws its seeds from the course key. Pass it with --key KEY or in the variable LOCKSTEP_KEY.',
    );
  if (flags.student === undefined)
    throw usage('In an official run each student has different seeds. Add --student ID.');
  if (flags.seed !== undefined) throw usage('An official run draws its own seeds: leave --seed out.');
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

export function positive(text: string): number {
  if (!/^[1-9]\d{0,6}$/.test(text)) throw new InvalidArgumentError('It must be a whole number from 1 to 9999999.');
  return Number(text);
}

export function portNumber(text: string): number {
  if (!/^\d{1,5}$/.test(text) || Number(text) > 65535)
    throw new InvalidArgumentError('A port is a whole number up to 65535; 0 takes any that is free.');
  return Number(text);
}

export function day(text: string): string {
  if (!isDay(text)) throw new InvalidArgumentError('Write the day as 2027-03-01.');
  return text;
}

/** In ms since 1970. The time zone is required: a deadline must not depend on the machine. */
export function moment(text: string): number {
  const time = /^\d{4}-\d\d-\d\dT\d\d:\d\d(:\d\d)?(Z|[+-]\d\d:\d\d)$/.test(text) ? Date.parse(text) : Number.NaN;
  if (Number.isNaN(time)) throw new InvalidArgumentError('Write it with its time zone: 2027-03-01T23:59:59-08:00.');
  return time;
}
