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
