/** The exit codes of all commands. */
export const exit = {
  /** The program has full points, or the command succeeded. */
  ok: 0,
  /** Points are missing. */
  missing: 1,
  /** The command cannot run: something is wrong with its arguments or with a file they name. */
  usage: 2,
  /** The mistake is in the course or in Lockstep, not in the student's program. */
  course: 3,
  /** Points are missing, but no mistake was found either: some tests could not be judged. */
  notEstablished: 4,
  interrupted: 130,
} as const;
export type ExitCode = (typeof exit)[keyof typeof exit];
