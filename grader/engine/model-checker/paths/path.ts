/**
 * A path through a model check, starting at the first boots, in a form that does not depend on the search's numbering.
 */
import type { Json, NodeId } from '#contract';
import { type JsonObject, jsonInOriginalOrder } from '../../base/key-order.ts';
import { MESSAGE, REQUEST, START, TIMER } from '../../simulator/effects.ts';
import type { LocalHistory } from '../nodes/node-runner.ts';
import type { Path } from '../search/ancestry.ts';
import { CRASH, WAKE } from '../states/event-numbers.ts';
import { type Machine, NODE, STEP, STEP_ROW } from '../states/machine.ts';
import { EVENT, FACTS, KEEP, NEXT, ROW } from '../states/rows.ts';

type Handled = {
  /** The node crashes inside this handler, after this many effects. */
  readonly keep?: number;
  /** What `random()` returns in it, call by call. */
  readonly outcomes?: readonly number[];
};

export type PathStep =
  | ({
      readonly kind: 'deliver';
      readonly from: NodeId;
      readonly to: NodeId;
      readonly message: Json;
      /** The message as its sender wrote it. Only if an equal one was sent with its keys in another order. */
      readonly json?: string;
    } & Handled)
  | ({ readonly kind: 'timer'; readonly node: NodeId; readonly name: string } & Handled)
  /** The first request waiting for the node. */
  | ({ readonly kind: 'request'; readonly node: NodeId } & Handled)
  | ({ readonly kind: 'restart'; readonly node: NodeId } & Handled)
  /** Not an action. It records what `random()` returned in the node's first boot, which came before all steps. */
  | { readonly kind: 'boot'; readonly node: NodeId; readonly outcomes: readonly number[] }
  | { readonly kind: 'crash'; readonly node: NodeId }
  | { readonly kind: 'wake'; readonly key: string }
  /** Not an action. The last `steps` steps may repeat forever. */
  | { readonly kind: 'again'; readonly steps: number };

/** Checks a value from a file, which may contain anything. */
export function isPathStep(value: Json): value is PathStep {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return false;
  const fields = value as JsonObject; // `Array.isArray` does not narrow a readonly array away
  const { kind, from, to, message, json = '', node, name, key, keep, outcomes, steps } = fields;
  const areStrings = (...some: (Json | undefined)[]) => some.every((field) => typeof field === 'string');
  const isCount = (field: Json | undefined) => Number.isSafeInteger(field) && (field as number) >= 0;
  if (keep !== undefined && !isCount(keep)) return false;
  const isOutcome = (field: Json) => typeof field === 'number' && field >= 0 && field < 1;
  if (outcomes !== undefined && !(Array.isArray(outcomes) && outcomes.every(isOutcome))) return false;
  switch (kind) {
    case 'deliver':
      return areStrings(from, to, json) && message !== undefined;
    case 'timer':
      return areStrings(node, name);
    case 'request':
    case 'restart':
    case 'crash':
      return areStrings(node);
    case 'wake':
      return areStrings(key);
    case 'again':
      return isCount(steps);
    case 'boot':
      return areStrings(node) && outcomes !== undefined;
    default:
      return false;
  }
}

/** A state, how it was reached, and what happened to each of its nodes since its last boot (null: it is down). */
export interface ReachedState {
  readonly state: Int32Array;
  readonly steps: readonly PathStep[];
  readonly histories: readonly (LocalHistory | null)[];
}

/** Follows a path that a search found, from its root. `crashesMax`: as in that search. */
export function follow(machine: Machine, root: ReachedState, path: Path, crashesMax: number): ReachedState {
  const state = root.state.slice(0, machine.stateLength);
  const steps = [...root.steps];
  const histories = [...root.histories];
  for (const place of path.steps) {
    fillSteps(machine, state, (state[machine.crashesAt] as number) < crashesMax); // inside the state
    const at = place * STEP;
    const row = ROW * (machine.steps[at + STEP_ROW] as number); // an index of that list
    const { data } = machine.transitions.rows;
    // Inside the row.
    const event = data[row + EVENT] as number;
    const keep = data[row + KEEP] as number;
    const facts = data[row + FACTS] as number;
    steps.push(stepOf(machine, event, keep));
    let next = state[machine.observersAt] as number; // inside the state
    if (facts !== 0) next = machine.observers.step(next, facts);
    if (next < 0) next = machine.observers.violated(next).after;
    const node = machine.steps[at + NODE] as number; // as above
    const before = node < 0 ? -1 : (state[node] as number); // inside the state
    if (data[row + NEXT] === -1) break; // a step that throws leads to no state
    machine.apply(state, at, next);
    if (node >= 0)
      histories[node] = historyAfter(machine, histories[node] ?? null, event, keep, before, state[node] as number);
  }
  return { state, steps, histories };
}

/**
 * Steps that can still happen at rest, although they change nothing: messages that have not arrived yet, then armed
 * timers, then the steps that repeat forever. After these, `PathDirector` must regard the run as finished, or the
 * replay would lose a violation that the search found at rest.
 */
export function idleAt(machine: Machine, { state, steps }: ReachedState): readonly PathStep[] {
  const { size, transitions } = machine;
  const nodes = [...state.subarray(0, size).keys()];
  const taken = new Set(steps.map((step) => JSON.stringify({ ...step, keep: undefined })));
  const messages = nodes.flatMap(
    // Inside the state.
    (from) => nodes.flatMap((to) => transitions.outboxes.deliverable(state[size + from] as number, to)),
  );
  const timers = nodes.flatMap((node) =>
    transitions.locals
      .at(state[node] as number) // inside the state
      .timers.map(({ name }) => machine.events.timer(node, name)),
  );
  const late = messages.map((event) => stepOf(machine, event, -1)).filter((step) => !taken.has(JSON.stringify(step)));
  const idle = [...late.filter((step) => !isUsedUp(step)), ...timers.map((event) => stepOf(machine, event, -1))];
  // A step that uses up its cause and yet changes nothing must have produced that cause again.
  const repeating = stepsFrom(machine, state).filter(isUsedUp);
  return repeating.length === 0 ? idle : [...idle, ...repeating, { kind: 'again', steps: repeating.length }];
}

/** Whether the step handles something that can be handled only once, on any network. */
const isUsedUp = (step: PathStep): boolean =>
  step.kind === 'request' || step.kind === 'wake' || (step.kind === 'deliver' && step.from === step.to);

/** The steps that are possible in a state, except crashes. */
function stepsFrom(machine: Machine, state: Int32Array): PathStep[] {
  return Array.from({ length: fillSteps(machine, state, false) }, (_, place) => {
    const row = ROW * (machine.steps[place * STEP + STEP_ROW] as number); // an index of that list
    return stepOf(machine, machine.transitions.rows.data[row + EVENT] as number, -1); // inside the row
  });
}

/** Fills `machine.steps`, asking the nodes about any step that is not known yet. Returns the number of steps. */
export function fillSteps(machine: Machine, state: Int32Array, mayCrash: boolean): number {
  for (;;) {
    const count = machine.fill(state, mayCrash);
    if (count >= 0) return count;
    machine.ask();
  }
}

/** `keep`: see `Handled`; −1 if the handler runs to its end. */
export function stepOf(machine: Machine, event: number, keep: number): PathStep {
  const { kind, node, subject, from, outcomes } = machine.events.at(event);
  const id = (place: number): NodeId => machine.transitions.ids[place] as NodeId; // indices into `nodes`
  const cut = { ...(keep >= 0 && { keep }), ...(outcomes.length > 0 && { outcomes }) };
  switch (kind) {
    case MESSAGE: {
      const order = machine.events.hasOtherOrder(event) && { json: jsonInOriginalOrder(subject) };
      return { kind: 'deliver', from: id(from), to: id(node), message: subject, ...order, ...cut };
    }
    case TIMER:
      return { kind: 'timer', node: id(node), name: String(subject), ...cut };
    case REQUEST:
      return { kind: 'request', node: id(node), ...cut };
    case START:
      return { kind: 'restart', node: id(node), ...cut };
    case CRASH:
      return { kind: 'crash', node: id(node) };
    case WAKE:
      return { kind: 'wake', key: String(subject) };
    default:
      return kind satisfies never;
  }
}

/** What happened to the node since its last boot, including this event; null while it is down. */
export function historyAfter(
  machine: Machine,
  before: LocalHistory | null,
  event: number,
  keep: number,
  from: number,
  local: number,
): LocalHistory | null {
  const what = machine.events.at(event);
  const { kind, node, subject } = what;
  const outcomes = what.outcomes.length === 0 ? undefined : what.outcomes;
  const { state } = machine.transitions.locals.at(local);
  if (state < 0 || keep >= 0) return null;
  // A START's subject is a number.
  if (kind === START) return { node, left: subject as number, outcomes, events: [], states: [state] };
  if (before === null || kind === CRASH || kind === WAKE) return before;
  const clock = machine.transitions.answers.clockIn(machine.transitions.locals.at(from), what);
  return {
    ...before,
    events: [...before.events, { kind, subject, from: what.from, clock, outcomes }],
    states: [...before.states, state],
  };
}
