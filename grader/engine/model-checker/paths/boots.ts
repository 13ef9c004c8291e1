/** The first boots: all nodes boot, in the order of `nodes`, before anything else happens. */
import type { NodeId } from '#contract';
import type { Machine } from '../states/machine.ts';
import type { FoldViolation } from '../states/numbered-fold.ts';
import { EVENT, FACTS, FAILURE, KEEP, NEXT, POSTING, ROW } from '../states/rows.ts';
import { historyAfter, type PathStep, type ReachedState } from './path.ts';

interface ViolatedAtBoot extends Omit<FoldViolation, 'at'> {
  readonly steps: readonly PathStep[];
  readonly idle: readonly [];
}

/** `booted`: one state for each outcome of `random()`. `failure`: the program could not continue. */
type Boots = { readonly violated: readonly ViolatedAtBoot[] } & (
  | { readonly booted: readonly ReachedState[] }
  | { readonly failure: number; readonly steps: readonly PathStep[] }
);

export function boot(machine: Machine): Boots {
  const violated: ViolatedAtBoot[] = [];
  let booted: readonly ReachedState[] = [{ state: machine.unbooted(), steps: [], histories: [] }];
  for (let node = 0; node < machine.size; node++) {
    const next: ReachedState[] = [];
    for (const before of booted)
      for (const row of machine.bootRows(before.state, node)) {
        const after = bootedBy(machine, before, node, ROW * row);
        for (const violation of after.violated)
          if (!violated.some(({ property }) => property === violation.property)) violated.push(violation);
        if ('failure' in after) return { ...after, violated };
        if (after.reached !== undefined) next.push(after.reached);
      }
    booted = next;
  }
  return { violated, booted };
}

/** `reached` is undefined where the program could not continue after a violation. */
type Booted = { readonly violated: readonly ViolatedAtBoot[] } & (
  | { readonly reached: ReachedState | undefined }
  | { readonly failure: number; readonly steps: readonly PathStep[] }
);

function bootedBy(machine: Machine, before: ReachedState, node: number, row: number): Booted {
  const { data } = machine.transitions.rows;
  const state = before.state.slice();
  const event = data[row + EVENT] as number; // in bounds, here and below
  const { outcomes } = machine.events.at(event);
  const id = machine.transitions.ids[node] as NodeId; // an index of `nodes`
  const steps: readonly PathStep[] =
    outcomes.length === 0 ? before.steps : [...before.steps, { kind: 'boot', node: id, outcomes }];
  const seen = machine.observers.step(state[machine.observersAt] as number, data[row + FACTS] as number);
  const { violations, after } = seen < 0 ? machine.observers.violated(seen) : { violations: [], after: seen };
  const violated = violations.map(({ property, because }) => ({ property, because, steps, idle: [] as const }));
  if (data[row + NEXT] === -1)
    return machine.observers.isAfterViolation(after)
      ? { violated, reached: undefined }
      : { violated, failure: data[row + FAILURE] as number, steps };
  const down = state[node] as number;
  const local = data[row + NEXT] as number; // inside the state
  state[node] = local;
  state[machine.size + node] = machine.transitions.outboxes.after(
    state[machine.size + node] as number, // inside the state
    data[row + POSTING] as number,
  );
  state[machine.observersAt] = after;
  const history = historyAfter(machine, null, event, data[row + KEEP] as number, down, local);
  return { violated, reached: { state, steps, histories: [...before.histories, history] } };
}
