/** The applications and operators of a world. Each waits for an answer before it makes its next request. */
import { type NodeId, typed, type WorkloadReaction, type WorkloadRequest } from '#course';
import type { ClientRequest } from '../../messages.ts';
import type { StoreTypes } from '../protocol.ts';
import { DEADLINE } from '../rules/progress.ts';
import { ATTEMPTS_MAX, attemptAt, BACKOFF, isSuccess } from './requests.ts';

export interface Planned {
  readonly node: NodeId;
  readonly request: ClientRequest;
  /** The requests of one thread are made one after another. A node belongs to one thread. Default: its own. */
  readonly thread?: string;
  /** In ms, after the thread's previous answer or the start of the phase. Default 0. */
  readonly after?: number;
  /**
   * Only in a storm's first phase: the request is made at this time, in ms, instead. If its thread is busy then, it is
   * left out, along with those that would have followed its answer.
   */
  readonly at?: number;
}

/** Different threads make their requests concurrently. The next phase starts when all of them have been answered. */
export type Phase = readonly Planned[];

/** For a storm. Its first phase lasts until the faults stop. The later ones have one request each, which is retried. */
export interface Healing {
  /** Both in ms. */
  readonly healAt: number;
  readonly period: number;
  /** The clients that have died by then. */
  readonly dead: readonly NodeId[];
}

type Open = { readonly index: number; readonly attempt: number; readonly id: string };

export interface Progress {
  readonly phase: number;
  readonly open: { readonly [node: NodeId]: Open };
  readonly isHealed: boolean;
  /** All phases are over, or an answer is overdue. */
  readonly isOver: boolean;
}

const HEALED = 'healed';

const threadOf = ({ node, thread = node }: Planned): string => thread;

function without(state: Progress, nodes: readonly NodeId[]): Progress {
  const others = Object.entries(state.open).filter(([node]) => !nodes.includes(node));
  return { ...state, open: Object.fromEntries(others) };
}

export function inPhases(phases: readonly Phase[], healing?: Healing) {
  const { period = 0 } = healing ?? {};
  const plannedAt = ({ phase }: Progress, index: number) => phases[phase]?.[index] as Planned; // it was found there

  const [load = []] = phases;
  const timed = load.flatMap(({ at }, index) =>
    at === undefined ? [] : { key: `request ${index}`, after: at, index },
  );

  const deadlineOf = (id: string, after: number) => ({ key: id, after: after + DEADLINE * period });

  function ask(state: Progress, indices: readonly number[], attempt = 1): WorkloadReaction<Progress> {
    const open = { ...state.open };
    const requests = indices.map((index): WorkloadRequest<ClientRequest> => {
      const { node, request: first, after = 0 } = plannedAt(state, index);
      const request = attemptAt(first, attempt);
      open[node] = { index, attempt, id: request.id };
      return { node, request, after: attempt > 1 ? BACKOFF * period : after, optional: attempt === 1 };
    });
    const wake = state.isHealed ? requests.map(({ request, after }) => deadlineOf(request.id, after)) : [];
    return { state: { ...state, open, isOver: false }, requests, wake };
  }

  function startPhase(state: Progress, phase: number): WorkloadReaction<Progress> {
    const threads = phases[phase]?.map(threadOf);
    if (threads === undefined) return { state: { ...state, isOver: true } };
    const indices = [...new Set(threads)].map((thread) => threads.indexOf(thread));
    const untimed = indices.filter((index) => phases[phase]?.[index]?.at === undefined);
    return ask({ ...state, phase }, untimed);
  }

  function retire(before: Progress, nodes: readonly NodeId[]): WorkloadReaction<Progress> {
    const state = without(before, nodes);
    const isPhaseOver = Object.keys(state.open).length === 0 && (healing === undefined || state.isHealed);
    return isPhaseOver ? startPhase(state, state.phase + 1) : { state };
  }

  function askNext(state: Progress, node: NodeId): WorkloadReaction<Progress> {
    const last = state.open[node]?.index ?? 0;
    const thread = threadOf(plannedAt(state, last));
    const next = phases[state.phase]?.findIndex((it, index) => index > last && threadOf(it) === thread) ?? -1;
    const follows = next >= 0 && !state.isHealed && plannedAt(state, next).at === undefined;
    return follows ? ask(without(state, [node]), [next]) : retire(state, [node]);
  }

  function askUnlessBusy(state: Progress, index: number): WorkloadReaction<Progress> {
    const busy = Object.values(state.open).map((open) => threadOf(plannedAt(state, open.index)));
    return busy.includes(threadOf(plannedAt(state, index))) ? { state } : ask(state, [index]);
  }

  function heal(state: Progress): WorkloadReaction<Progress> {
    const reaction = retire({ ...state, isHealed: true }, healing?.dead ?? []);
    const deadlines = Object.values(state.open).map(({ id, index }) =>
      deadlineOf(id, plannedAt(state, index).after ?? 0),
    );
    return { ...reaction, wake: [...deadlines, ...(reaction.wake ?? [])] };
  }

  return typed<StoreTypes>().workload<Progress>({
    init: () => ({
      ...startPhase({ phase: 0, open: {}, isHealed: false, isOver: false }, 0),
      wake: healing === undefined ? [] : [{ key: HEALED, after: healing.healAt }, ...timed],
    }),
    onOutput(state, node, answer) {
      const open = state.open[node];
      if (open?.id !== answer.id) return { state };
      const isRetried = state.isHealed && state.phase > 0 && !isSuccess(answer) && open.attempt < ATTEMPTS_MAX;
      return isRetried ? ask(state, [open.index], open.attempt + 1) : askNext(state, node);
    },
    onLeftOut: (state, { node }) => askNext(state, node),
    onTime(state, key) {
      if (key === HEALED) return heal(state);
      const due = timed.find((it) => it.key === key);
      if (due !== undefined) return askUnlessBusy(state, due.index);
      const isOverdue = Object.values(state.open).some(({ id }) => id === key);
      return { state: isOverdue ? { ...state, isOver: true } : state };
    },
  });
}
