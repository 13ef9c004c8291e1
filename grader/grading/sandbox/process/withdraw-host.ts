/**
 * A barrier between SES and the permission flags. It removes Node's globals from the realm before student code runs.
 *
 * With the host's `Function`, a program could reach `globalThis.process` and use it to send signals, which no flag
 * denies, or (before Node 25) to open sockets. After `withdrawHost` it finds only the language and `import()`, whose
 * promise never settles: a guest blocks in reads and writes, and never returns to its event loop.
 */
import { runInNewContext } from 'node:vm';

/** Globals made by SES that the loader needs. */
const ofSes = ['Compartment', 'ModuleSource', 'assert', 'harden', 'hardenIntrinsics', 'lockdown', 'repairIntrinsics'];

/**
 * Call it after `openGuestChannel` and before student code runs. The grader's modules must have captured the globals
 * they need.
 */
export function withdrawHost(): void {
  const language: readonly PropertyKey[] = runInNewContext('Reflect.ownKeys(globalThis)');
  const allowed = new Set<PropertyKey>([...language, ...ofSes]);
  for (const key of Reflect.ownKeys(globalThis)) if (!allowed.has(key)) Reflect.deleteProperty(globalThis, key);
}
