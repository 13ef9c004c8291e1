/**
 * Figure 16 of the paper (§9.3): how long five servers are without a leader. The leader sends a heartbeat to all peers
 * simultaneously, and crashes within one heartbeat interval. Only two of the four survivors have logs that can win.
 */
import {
  filters,
  type Micros,
  micros,
  millisBetween,
  type Row,
  type Rule,
  statisticalTest,
  type Test,
  typed,
} from '#course';
import * as raft from '#lab/05-raft-election';

const { fold } = typed<raft.RaftTypes>();

const electionTime: Rule = {
  id: 'election-time',
  class: 'result',
  rule: 'After the leader crashes, the others elect a new one about as fast as in the paper.',
  source: 'Raft §9.3, Figure 16',
  cause:
    'An election takes longer if the servers draw similar timeouts, if they make extra writes before a vote, if ' +
    'they delay their requests, or if a requestVote that they refuse resets their election timer.',
  lecture: 'figure-16',
};

/** ms. Without randomness an election takes minutes; the paper, too, says only "longer than 10 seconds". */
const CUT_OFF = 10_000;
const HEARTBEAT_AT = 50;

const leads = (status: raft.ElectionStatus | null): boolean => status?.role === 'leader';

/** µs. */
interface Downtime {
  readonly from: Micros;
  readonly to: Micros;
}

/**
 * `share`: how much slower a program may be, as a fraction of the published mean. Without it, the row is shown but not
 * graded.
 */
function row(max: number, runs: number, published: Row['published'], share?: number): Test {
  const { mean, p50: median } = published;
  const reference = { mean, median, tolerance: (share ?? 0) * mean, runs, atMost: true };
  const survivors = raft
    .cluster(...[1, 2, 3, 4].map((length) => ({ electionTimeoutMax: max, term: 1, log: Array(length).fill(1) })))
    .map((server) => ({ ...server, writeLatency: [1, 6] as const }));
  const nodes = [...survivors, raft.server('p1')];
  const requests = survivors.map(({ id }) => ({
    at: HEARTBEAT_AT,
    node: 'p1',
    request: { to: id, message: raft.heartbeat(1) },
  }));
  const network = { delay: [0.3, 0.6], filters: [filters.drop({ to: 'p1' })] } as const;
  const endsWhen = typed<raft.RaftTypes>().endsWhen({ holds: (statuses) => statuses.some(leads), for: 0 });
  return statisticalTest({
    id: `timeouts-150-${max}`,
    title: `the leader of five crashes; timeouts of 150 to ${max} ms`,
    part: 'C',
    protocol: raft.protocol,
    runs,
    world(draw) {
      const crash = { kind: 'crash', node: 'p1', at: HEARTBEAT_AT + draw.between(0.001, 75, 'crash') } as const;
      // Servers that count ticks would otherwise tick in step, which real machines never do.
      const phases = survivors.map(
        ({ id }) => ({ kind: 'pause', node: id, at: 0.001, for: draw.between(1, HEARTBEAT_AT, id) }) as const,
      );
      return { plan: { nodes, network, requests, faults: [crash, ...phases], endsWhen, until: crash.at + CUT_OFF } };
    },
    fold: fold({
      initial: (): Downtime => ({ from: micros(0), to: micros(Infinity) }),
      on: {
        crash: (time: Downtime, { at }) => ({ ...time, from: at }),
        status: (time: Downtime, { at, after }) => (leads(after) ? { ...time, to: at } : time),
      },
    }),
    metrics: [
      {
        of: ({ from, to }: Downtime) => Math.min(millisBetween(from, to), CUT_OFF),
        unit: 'ms without a leader',
        ...(share !== undefined && { held: { rule: electionTime, reference } }),
        row: {
          table: 'Figure 16: ms from the crash to a new leader, by range of timeouts',
          name: `150–${max}`,
          published,
          cutOff: CUT_OFF,
        },
      },
    ],
  });
}

/**
 * The narrower the range, the more the design matters. Correct designs differ without bound in the first row, and by a
 * factor of 3 in the second. In the other rows the solution is within 10 % of the paper (see
 * `../evidence/raft.test.ts`), but a candidate that writes its term and vote separately is up to 50 % slower and still
 * correct.
 */
export const figure16: readonly Test[] = [
  row(150, 100, { p5: 17_402, p50: 41_107, p90: 84_941, p99: 528_023, max: 528_023, mean: 54_284 }),
  row(155, 1000, { p5: 106, p50: 287, p90: 609, p99: 1242, max: 2143, mean: 345 }, 9),
  row(175, 1000, { p5: 102, p50: 141, p90: 291, p99: 467, max: 610, mean: 164 }, 0.7),
  row(200, 1000, { p5: 104, p50: 147, p90: 194, p99: 352, max: 513, mean: 156 }, 0.3),
  row(300, 1000, { p5: 115, p50: 171, p90: 244, p99: 415, max: 603, mean: 181 }, 0.2),
];
