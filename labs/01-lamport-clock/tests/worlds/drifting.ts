/** Part D ★: worlds whose clocks drift. */
import { type Draw, filters, type NodeId, textsOf, times, type WorldPlan, within } from '#course';
import type { PhysicalOptions } from '../../messages.ts';
import { networkOf, settledAt } from '../rules/physical-clock.ts';
import { promises } from './domain.ts';
import type { Arc } from './graphs.ts';

/**
 * A world in which clocks start at arbitrary values, run at different rates (half of them at the limit that κ allows)
 * and occasionally change rate. Each arc has its own μ. All clocks are read at the same instants, some of them close
 * together.
 */
export function drifting(draw: Draw, nodes: readonly NodeId[], arcs: readonly Arc[]): WorldPlan {
  const kappa = within(draw, promises.kappa, 'kappa');
  const tau = within(draw, promises.tau, 'tau');
  const xi = within(draw, promises.xi, 'xi');
  const links = arcs.map(([from, to], i) => ({ from, to, least: within(draw, promises.mu, 'mu', i) }));
  const options = (node: NodeId): PhysicalOptions => ({
    neighbours: arcs.filter(([from]) => from === node).map(([, to]) => to),
    tau,
    mu: Object.fromEntries(links.filter(({ to }) => to === node).map(({ from, least }) => [from, least])),
    xi,
    kappa,
  });
  const settled = settledAt(networkOf(Object.fromEntries(nodes.map((node) => [node, { ...options(node) }]))));
  /** Enough for 200 messages. Only small graphs can afford many rounds. */
  const rounds = nodes.length <= 2 && draw.chance('long') < 0.15 ? 300 : 210 / Math.max(arcs.length, 1);
  const until = Math.ceil(Math.max(settled + 4 * tau, rounds * tau));
  const rate = (...key: (string | number)[]): number => {
    const u = draw.chance('rate', ...key);
    const deviation = u < 0.25 ? -1 : u < 0.5 ? 1 : 4 * u - 3;
    return 1 + 0.99 * kappa * deviation;
  };
  const offset = (index: number): number =>
    draw.chance('together', index) < 0.5
      ? draw.between(0, 20 * tau, 'offset', index)
      : draw.unusual('clock offset', within(draw, promises.start, 'start', index), 0);
  const moments = times(6, (i) => draw.between(i < 3 ? 1 : settled, until - tau, 'read', i));
  // The start shows the clocks before any message, and the bound is hardest to meet when it first applies.
  const reads = [0, Math.ceil(settled), ...moments.flatMap((at) => [at, at + tau / 20])].flatMap((at) =>
    nodes.map((node) => ({ at, node })),
  );
  // One process is read until the very end, so often that a timer that every request resets never fires.
  const asked = draw.pick(nodes, 'restless');
  for (let at = until - 4 * tau; at < until; at += tau / 3) reads.push({ at, node: asked });
  const ids = textsOf(draw, promises.ids, reads.length, (index) => `r${index + 1}`, 'reads');
  return {
    nodes: nodes.map((id, index) => ({
      id,
      role: 'process',
      options: options(id),
      clock: { offset: offset(index), rate: rate(index) },
    })),
    network: {
      delay: 1,
      // Delays must be less than μ + ξ, so leave out the last microsecond.
      filters: links.map(({ from, to, least }) => filters.delay({ from, to }, [least, least + xi - 0.001])),
    },
    faults: times(6, (i) => ({
      kind: 'clock',
      node: draw.pick(nodes, 'drifting', i),
      at: draw.between(1, until, 'drift-at', i),
      rate: rate('again', i),
    })),
    requests: reads.map(({ at, node }, i) => ({ at, node, request: { type: 'read', id: ids[i] ?? '' } })),
    until,
  };
}
