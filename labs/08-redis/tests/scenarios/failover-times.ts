/** Failover times with the real systems' settings, next to those of Redis 8.8.0 and Valkey 9.1.2 (December 2026). */
import { type NodePlan, times, typed } from '#course';
import * as redis from '../index.ts';

/** When each event happened, in µs. The first request marks the fault. */
type Times = Record<string, number>;

const fold = typed<redis.RedisTypes>().fold<Times>({
  initial: () => ({}),
  on: {
    request: (seen, { at }) => ({ fault: at, ...seen }),
    output: (seen, { at, value }) => (value?.type === 'ok' ? { ...seen, write: at } : seen),
    status(seen, { at, node, before, after }) {
      if (after?.sees !== undefined && after.sees !== 'up') seen.sdown ??= at;
      if (after?.sees === 'odown') seen.odown ??= at;
      if (after?.failed?.includes('a1')) seen.fail ??= at;
      if (before?.master && after?.master === null) seen.promoted ??= at;
      if (after?.configEpoch) seen[node] ??= at;
      if (seen.s1 && seen.s2 && seen.s3) seen.named ??= at;
      return seen;
    },
  },
});

function spread(runs: readonly Times[], event: string): string {
  const all = runs.map((it) => ((it[event] ?? Infinity) - (it.fault ?? 0)) / 1e6).sort((a, b) => (a < b ? -1 : 1));
  const median = all[Math.floor(all.length / 2)];
  return [all[0], median, all.at(-1)].map((it = 0) => (it < Infinity ? it.toFixed(1) : '>8')).join(' ');
}

/** Each row is an event, its label, and the times of Redis and of Valkey. */
const measure = (system: string, { part, experiment }: typeof redis.partB, nodes: NodePlan[], rows: string[][]) =>
  experiment({
    id: `${system.toLowerCase()}-times`,
    title: 'how long a failover takes',
    runs: 12,
    fold,
    world(draw) {
      const at = draw.between(6000, 7000, 'fault');
      const others = nodes.slice(1).map(({ id }) => id);
      const requests = times(part === 'B' ? 1 : 50, (i) => ({
        at: at + 100 * i,
        node: 'a1',
        request: redis.set(i, 'x'),
      }));
      const faults = [{ kind: 'partition', at, for: 9000, sides: [['a1'], others] }] as const;
      return { plan: { nodes, requests, faults, network: { delay: [0.1, 1] }, until: at + 8000 } };
    },
    table: (runs) => ({
      title: `${system}'s failover times`,
      caption:
        'Seconds after the fault (least, median, greatest), with a period of 1 s and a timeout of 2 s. The real ' +
        'master was killed or cut off. Yours is cut off: without TCP resets, both look the same.',
      rows: [
        ['', 'yours', 'Redis 8.8', 'Valkey 9.1'],
        ...rows.map(([event = '', label = '', ...real]) => [label, spread(runs, event), ...real]),
      ],
    }),
  });

const ids = ['a1', 'a2', 'a3'];
const real = { period: 1000 };

export const failoverTimes = [
  measure(
    'Sentinel',
    redis.partB,
    [...redis.servers(ids, real), ...redis.sentinels(3, ids, real)],
    [
      ['sdown', 'killed: first SDOWN', '2.0 2.1 2.3', '2.0 2.1 2.3'],
      ['odown', 'killed: first ODOWN', '2.2 2.2 2.4', '2.1 2.2 2.4'],
      ['promoted', 'killed: a replica is master', '2.5 2.8 3.0', '2.5 2.7 2.9'],
      ['named', 'killed: all sentinels name it', '3.4 3.6 4.0', '3.4 3.6 3.8'],
      ['promoted', 'cut off: a replica is master', '2.7 3.1 3.4', '2.6 3.1 3.3'],
      ['named', 'cut off: all sentinels name it', '3.7 4.0 4.3', '3.6 4.0 4.1'],
    ],
  ),
  measure('Cluster', redis.partC, redis.cluster(redis.shardsOf([2, 1, 1]), real), [
    ['fail', 'killed: FAIL', '2.4 2.9 3.7', '2.4 2.8 3.4'],
    ['promoted', 'killed: the election is won', '3.3 4.1 4.6', '2.6 3.1 3.8'],
    ['write', 'cut off: last acknowledged write', '2.3 2.8 3.3', '2.2 3.0 3.3'],
  ]),
];
