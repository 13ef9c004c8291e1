/** What can happen in the sweeps' small worlds of two sites. Times are in ms. */

import {
  conditions,
  crashOf,
  type Disturbance,
  disturbed,
  type NodeId,
  type PlannedWorld,
  type SweepStep,
} from '#course';
import * as gossip from '#lab/03-gossip';

/** The value is always the same, so that only their stamps tell two updates apart. */
export const updates = (site: NodeId, key: string): SweepStep => ({
  name: `${site} updates ${key}`,
  at: (at) => ({ requests: [gossip.update(at, site, key, 'v', `u-${at}`)] }),
});

export const deletes = (site: NodeId, key: string): SweepStep => ({
  name: `${site} deletes ${key}`,
  at: (at) => ({ requests: [gossip.deletion(at, site, key)] }),
});

export const restarts = (site: NodeId): SweepStep => ({ name: `${site} restarts`, at: crashOf([site], 0.1) });

export const exchanges = (site: NodeId): SweepStep => ({
  name: `${site} starts an exchange`,
  at: (at) => ({ requests: [gossip.cycle(at, site, Math.ceil(at))] }),
});

export const waits = (lasts: number): SweepStep => ({ name: `${lasts} ms pass`, at: () => ({}), lasts });

/** A request every so many ms. `nth` counts from 1. */
export const steadily = (name: string, every: number, requestOf: (nth: number) => gossip.Requests[number]) => ({
  ...conditions.steadyLoad(every, (index) => {
    const { node, request } = requestOf(index + 1);
    return { node, request };
  }),
  name: `${name} every ${every} ms`,
});

export const withParts = (world: PlannedWorld, ...parts: readonly ReturnType<Disturbance>[]): PlannedWorld => ({
  ...world,
  plan: disturbed(world.plan, ...parts),
});
