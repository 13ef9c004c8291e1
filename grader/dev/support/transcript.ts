/** For golden files that show what a function says in each of several cases. */
import { UsageError } from '../../grading/course/errors.ts';

/** Each case's title, followed by its lines. Cases without lines are left out. */
export const transcriptOf = (cases: readonly (readonly [title: string, lines: readonly string[]])[]): string =>
  cases
    .filter(([, lines]) => lines.length > 0)
    .map(([title, lines]) => `${[title, ...lines].join('\n').replaceAll('\n', '\n  ')}\n`)
    .join('\n');

/** The message of the UsageError that `act` throws. It is an error if there is none. */
export function refusalOf(act: () => unknown): string {
  try {
    act();
  } catch (error) {
    if (error instanceof UsageError) return error.message;
    throw error;
  }
  throw new Error('Nothing was refused.');
}
