/** Checks what the functions of a lab's tests return, so that their slips do not count against a program. */

/** `wanted` follows "must return". */
export function wrongResult(name: string, result: unknown, wanted: string): Error {
  const advice = result === undefined ? ' Is a `return` missing?' : '';
  return new Error(`${name} must return ${wanted}, but it returned ${shown(result)}.${advice}`);
}

function shown(result: unknown): string {
  if (typeof result === 'function') return 'a function';
  if (typeof result === 'object' && result !== null) return Array.isArray(result) ? 'a list' : 'another object';
  return typeof result === 'string' ? JSON.stringify(result) : String(result);
}

/** The result of a predicate. Throws unless it is a boolean. */
export function checkedBoolean(name: string, result: unknown): boolean {
  if (typeof result !== 'boolean') throw wrongResult(name, result, 'true or false');
  return result;
}

/** What a fold has returned for `state`. Throws if it has returned nothing. */
export function checkedState(state: unknown, next: unknown): unknown {
  if (next === undefined && state !== undefined) throw wrongResult('It', next, 'the next state or a Violation');
  return next;
}

/** Names the part of a test that has thrown or returned nonsense. `where` follows "failed at". */
export const thrownBy = (name: string, where: string, error: unknown): Error =>
  new Error(`${name} failed at ${where}: ${error instanceof Error ? error.message : String(error)}`);

/** Runs the suite's code. If it throws, the error says which part of the suite is wrong. */
export function guarded<T>(name: string, where: string, run: () => T): T {
  try {
    return run();
  } catch (error) {
    throw thrownBy(name, where, error);
  }
}
