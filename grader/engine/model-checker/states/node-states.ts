/**
 * The part of a global state that belongs to one node: its local state, its armed timers, its boot. What it has sent is
 * in `outboxes.ts`.
 */
import type { Json } from '#contract';
import { toMicros } from '../../base/time.ts';
import type { Effect } from '../../simulator/effects.ts';
import { Hashes } from './hashes.ts';
import { Interner } from './tables.ts';

export interface ArmedTimer {
  readonly name: string;
  /** Only with `ordered` timers: its duration, and which handler set it, counted as `recounted` does. Otherwise 0. */
  readonly ms: number;
  readonly set: number;
  /** Only if a program reads clocks: when it is due, in microseconds of the node's clock. Otherwise 0. */
  readonly due: number;
}

export interface Local {
  readonly node: number;
  /** The node runner's number for the local state, or −1 if the node is down. */
  readonly state: number;
  /** The number of the storage content that would survive a crash. */
  readonly left: number;
  /** Only if an observer watches boots: the boot count. Otherwise 0. */
  readonly boot: number;
  /**
   * Only if a program reads clocks: how far the node's clock has moved since it booted, in microseconds.
   * Otherwise 0.
   */
  readonly clock: number;
  readonly timers: readonly ArmedTimer[];
}

export class Locals {
  readonly hashes = new Hashes(1);
  private readonly numbers = new Interner();
  private readonly all: Local[] = [];

  at(number: number): Local {
    return this.all[number] as Local; // numbers come from `of`
  }

  of(local: Local): number {
    const { node, state, left, boot, clock, timers } = local;
    const armed = timers.map(({ name, ms, set, due }) => JSON.stringify([name, ms, set, due])).join();
    return this.numbers.of(`${node} ${state} ${left} ${boot} ${clock} ${armed}`, () => {
      this.all.push(local);
      this.hashes.add();
    });
  }
}

/**
 * The timers after a handler. `fired`: the name of the timer that started it, or null. `clock`: what the node's clock
 * shows; undefined if no program reads clocks.
 */
export function timersAfter(
  armed: readonly ArmedTimer[],
  fired: Json,
  effects: readonly Effect[],
  durations: 'any' | 'ordered',
  clock: number | undefined,
): readonly ArmedTimer[] {
  let timers = fired === null ? armed : armed.filter(({ name }) => name !== fired);
  const latest = timers.length + 1; // later than every counted handler
  for (const effect of effects) {
    if (effect.kind !== 'set-timer' && effect.kind !== 'cancel-timer') continue;
    const { name } = effect;
    const others = timers.filter((timer) => timer.name !== name);
    if (effect.kind === 'cancel-timer') timers = others;
    else {
      const due = clock === undefined ? 0 : clock + toMicros(effect.ms);
      const order = durations === 'ordered' ? { ms: effect.ms, set: latest } : { ms: 0, set: 0 };
      timers = [...others, { name, ...order, due }];
    }
  }
  return recounted(timers);
}

/**
 * Renumbers, from 0, the handlers whose timers are still armed, so that states do not differ by their history alone.
 */
function recounted(timers: readonly ArmedTimer[]): readonly ArmedTimer[] {
  const handlers = [...new Set(timers.map((timer) => timer.set))].sort((a, b) => a - b);
  return timers
    .map((timer) => ({ ...timer, set: handlers.indexOf(timer.set) }))
    .sort((a, b) => a.set - b.set || a.ms - b.ms || (a.name < b.name ? -1 : 1));
}

/**
 * Whether this timer can fire next at its node: no shorter one was set earlier, or by the same handler. Timers of equal
 * length fire in either order, because two handlers can run at the same instant.
 */
export const mayFire = (timers: readonly ArmedTimer[], timer: ArmedTimer): boolean =>
  timers.every((other) => other.set > timer.set || other.ms >= timer.ms);
