/**
 * Loads a built program and returns a function that is called once per boot. Student code is graded only through
 * `loadSealed`: under SES, in one compartment whose language is the same on every Node. `loadUnsandboxed` evaluates the
 * same code without the seal, for benchmarks and for the test that both loaders produce the same bytes (to avoid
 * loading SES, import `load-unsandboxed.ts`).
 *
 * Everything that a boot can reach is either created for that boot or frozen. That includes what the hooks hand out:
 * make a new `Node` for each boot, and freeze what a port exposes, such as its storage and its errors (see `guard`).
 */

export { loadSealed, sealRealm } from './load-sealed.ts';
export { loadUnsandboxed } from './load-unsandboxed.ts';
