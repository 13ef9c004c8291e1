/** Appends that bypass the student's client, for the storms and scenarios of part B. */
import type { NodeId, RequestPlan } from '#course';

/** The scripted client `p` sends an append to each of these servers at each of these times. */
export const probes = (moments: readonly number[], servers: readonly NodeId[]): RequestPlan[] =>
  moments
    .flatMap((at) => servers.map((to) => ({ at, to })))
    .map(({ at, to }, i) => ({
      at,
      node: 'p',
      request: { type: 'send', to, message: { type: 'append', record: { id: `p${i + 1}`, data: 'x' } } },
    }));
