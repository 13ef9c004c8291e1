/** Makes a program of node classes that belong to Lockstep: models with published counts, for benchmarks and tests. */
import type { NodeConstructor } from '#contract';
import { SharedNode } from '../../../engine/simulator/current-node.ts';
import type { LiveProgram } from '../../../engine/simulator/live-backend.ts';

/** `classes` must keep no state outside its nodes. `roles`: role → name of its class. */
export function modelProgram(
  classes: (Node: NodeConstructor) => { readonly [name: string]: unknown },
  roles: { readonly [role: string]: string },
): LiveProgram {
  const exports = { 'model.ts': classes(SharedNode) };
  const start: LiveProgram['start'] = () => ({ exports, reset: () => {}, position: () => -1 });
  return {
    start,
    fresh: start,
    classes: Object.fromEntries(
      Object.entries(roles).map(([role, name]) => [role, { file: 'model.ts', export: name }]),
    ),
    where: () => undefined,
  };
}
