/** The two errors that reading a course may throw. Their messages are shown to the user verbatim. */

/** A mistake in the course itself: in a manifest, a suite or a variant. Exit code 3. */
export class CourseError extends Error {
  override readonly name: string = 'CourseError';
}

/** A mistake in what the user typed or handed in. Exit code 2. */
export class UsageError extends Error {
  override readonly name: string = 'UsageError';
}

/** JavaScript can throw any value, not only an Error. */
export const errorMessage = (error: unknown): string => (error instanceof Error ? error.message : String(error));

/** For a mistake that shows only when a test runs. `seed`: that of the run, if it is known. */
export function mistakeInTest(
  test: { readonly id: string; readonly kind: string },
  problem: string,
  seed?: number,
): CourseError {
  const hasSeeds = ['storm', 'sweep', 'statistical-test'].includes(test.kind);
  const run = hasSeeds && seed !== undefined ? ` with seed ${seed}` : '';
  return new CourseError(`The test "${test.id}" cannot be run${run}:\n  ${problem}`);
}
