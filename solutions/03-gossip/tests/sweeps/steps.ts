/** What can happen in the sweeps' small worlds of two sites. Times are in ms. */

import { conditions, crashOf, type Disturbance, disturbed, type NodeId, type PlannedWorld } from '#course';
import * as gossip from '#lab/03-gossip';

export interface Step {
  /** For a report. */
  readonly name: string;
  readonly at: Disturbance;
  /** Extra time before the next step. */
  readonly lasts?: number;
}

/** The value is always the same, so that only their stamps tell two updates apart. */
export const updates = (site: NodeId, key: string): Step => ({
  name: `${site} updates ${key}`,
  at: (at) => ({ requests: [gossip.update(at, site, key, 'v', `u-${at}`)] }),
});

export const deletes = (site: NodeId, key: string): Step => ({
  name: `${site} deletes ${key}`,
  at: (at) => ({ requests: [gossip.deletion(at, site, key)] }),
});

export const restarts = (site: NodeId): Step => ({ name: `${site} restarts`, at: crashOf([site], 0.1) });

export const exchanges = (site: NodeId): Step => ({
  name: `${site} starts an exchange`,
  at: (at) => ({ requests: [gossip.cycle(at, site, Math.ceil(at))] }),
});

export const waits = (lasts: number): Step => ({ name: `${lasts} ms pass`, at: () => ({}), lasts });

/** A request every so many ms. `nth` counts from 1. */
export const steadily = (name: string, every: number, requestOf: (nth: number) => gossip.Requests[number]) => ({
  ...conditions.steadyLoad(every, (index) => {
    const { node, request } = requestOf(index + 1);
    return { node, request };
  }),
  name: `${name} every ${every} ms`,
});

/** What the steps add to a world if they are `gap` apart, and when they are over. */
export function inTurn(steps: readonly Step[], start: number, gap: number) {
  const timeOf = (index: number) => steps.slice(0, index).reduce((time, { lasts = 0 }) => time + lasts + gap, start);
  return { parts: steps.map((step, index) => step.at(timeOf(index))), end: timeOf(steps.length) };
}

export const withParts = (world: PlannedWorld, ...parts: readonly ReturnType<Disturbance>[]): PlannedWorld => ({
  ...world,
  plan: disturbed(world.plan, ...parts),
});
