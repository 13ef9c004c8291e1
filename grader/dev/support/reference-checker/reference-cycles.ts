/**
 * Finds infinite schedules in the simplest way, by computing reachability from every state.
 * `engine/model-checker/search/cycles.ts` says what is fair.
 */

export interface ReferenceStep {
  readonly event: string;
  /** The state it leads to; undefined: one that is not explored. */
  readonly to: string | undefined;
}

/** The states between which a fair schedule can cycle forever without leaving `states`. */
export function fairStates(
  steps: ReadonlyMap<string, readonly ReferenceStep[]>,
  states: ReadonlySet<string>,
): Set<string> {
  const fair = new Set<string>();
  const known = new Set<string>();
  /** The steps whose event leads to one of these states, whatever `random()` returns. */
  const inside = (state: string, targets: ReadonlySet<string>) => {
    const all = steps.get(state) ?? [];
    const leaving = all.filter(({ to }) => to === undefined || !targets.has(to)).map(({ event }) => event);
    return all.filter(({ event }) => !leaving.includes(event));
  };
  const reachable = (start: string): Set<string> => {
    const reached = new Set([start]);
    for (const state of reached) for (const { to = '' } of inside(state, states)) reached.add(to);
    return reached;
  };
  for (const state of states) {
    if (known.has(state)) continue;
    const together = new Set([...reachable(state)].filter((other) => reachable(other).has(state)));
    for (const each of together) known.add(each);
    if (together.size === 1) continue; // at rest, or left forever
    const staying = new Set([...together].flatMap((one) => inside(one, together).map(({ event }) => event)));
    const left = [...together].filter((one) => (steps.get(one) ?? []).every(({ event }) => staying.has(event)));
    for (const each of left.length === states.size ? left : fairStates(steps, new Set(left))) fair.add(each);
  }
  return fair;
}
