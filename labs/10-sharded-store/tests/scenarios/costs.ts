/** The figures to beat. They earn no points, and come from one run without faults, in which all delays are equal. */
import { numbered, symmetric, times, toMillis, typed } from '#course';
import type { Op } from '../../messages.ts';
import * as lab from '../index.ts';

const { DELAY, PERIOD, append, get, move, transaction } = lab;

const ROUND_TRIP = 2 * DELAY;
const QUIET = lab.SETTLING * PERIOD;
const clients = numbered('c', 4);

const alone = (number: number, ...ops: Op[]) => [{ node: 'c1', request: transaction(number, ops), after: QUIET }];

const warmUp = alone(1, append('a/x'), append('b/x'));
const oneShard = alone(2, append('a/x'));
const twoGroups = alone(3, append('a/x'), append('b/x'));
const readOnly = alone(4, get('a/x'), get('b/x'));

/** Each transaction uses one of four keys in each group. Half of the clients name the groups in the other order. */
const contended = clients.flatMap((node, client) =>
  times(15, (i) => {
    const ops = [append(`a/${(i * (client + 1)) % 4}`), append(`b/${(i + client) % 4}`)];
    const after = i === 0 ? QUIET + 3 * client : 1 + ((7 * i + 5 * client) % ROUND_TRIP);
    return { node, request: transaction(100 * (client + 1) + i, client % 2 === 0 ? ops : ops.reverse()), after };
  }),
);

const duringMove = times(30, (i) => ({
  node: 'c1',
  request: transaction(500 + i, [append(`a/m${i}`)]),
  after: i === 0 ? QUIET : 0,
}));
const theMove = { node: 'o1', request: move(1, 'a', 'g2'), after: QUIET + 4.75 * ROUND_TRIP };

interface Call {
  readonly id: string;
  /** Both in ms. */
  readonly asked: number;
  answered?: number;
  isSuccess?: boolean;
  /** From its request until the next one. */
  messages: number;
}

const callsOf = (phase: lab.Phase, calls: readonly Call[]) =>
  calls.filter(({ id }) => phase.some(({ request }) => request.id === id));

const roundTrips = (ms: number) => Math.round((10 * ms) / ROUND_TRIP) / 10;

const messages = ([call]: readonly Call[]) => (call?.isSuccess ? call.messages : undefined);

const latency = ([call]: readonly Call[]) =>
  call?.isSuccess ? roundTrips((call.answered ?? 0) - call.asked) : undefined;

const commitTimes = (calls: readonly Call[]) => calls.flatMap((it) => (it.isSuccess ? (it.answered ?? []) : []));

function timePerCommit(calls: readonly Call[]): number | undefined {
  const commits = commitTimes(calls);
  return commits.length > 0 ? roundTrips((Math.max(...commits) - (calls[0]?.asked ?? 0)) / commits.length) : undefined;
}

function longestGap(calls: readonly Call[]): number | undefined {
  const commits = commitTimes(calls);
  const gaps = commits.map((at, i) => at - (commits[i - 1] ?? at));
  return calls.at(-1)?.isSuccess ? roundTrips(Math.max(...gaps)) : undefined;
}

const aborts = (calls: readonly Call[]) => calls.length - commitTimes(calls).length;

/** `solution` is recorded, because a student copy has no solution to run. A test of the course keeps it true. */
const figures = [
  { label: 'one shard: messages', phase: oneShard, of: messages, solution: 2 },
  { label: 'one shard: round trips', phase: oneShard, of: latency, solution: 1 },
  { label: 'two groups: messages', phase: twoGroups, of: messages, solution: 6 },
  { label: 'two groups: round trips', phase: twoGroups, of: latency, solution: 2 },
  { label: 'two groups, only reads: messages', phase: readOnly, of: messages, solution: 6 },
  { label: `contention: aborts, of ${contended.length}`, phase: contended, of: aborts, solution: 27 },
  { label: 'contention: round trips per commit', phase: contended, of: timePerCommit, solution: 1.2 },
  { label: 'move: round trips between commits', phase: duringMove, of: longestGap, solution: 2 },
];

const { fold, endsWhen } = typed<lab.StoreTypes>();

export const costs = lab.parts.D.experiment({
  id: 'costs',
  title: 'what your design costs, next to the solution',
  runs: 1,
  world() {
    const plan = {
      nodes: lab.storeNodes(lab.storeOptions({ a: 'g1', b: 'g2' }, 2), [...clients, 'o1'], false),
      network: { delay: DELAY },
      until: 500 * PERIOD,
      endsWhen: endsWhen<lab.Progress>({ holds: (_, { isOver }) => isOver, for: PERIOD }),
    };
    const phases = [warmUp, oneShard, twoGroups, readOnly, contended, [...duringMove, theMove]];
    return { plan: symmetric(plan, { delay: DELAY }), workload: lab.inPhases(phases) };
  },
  fold: fold<Call[]>({
    initial: () => [],
    on: {
      request: (calls, { request, at }) => [...calls, { id: request.id, asked: toMillis(at), messages: 0 }],
      send(calls, { node, to }) {
        const last = calls.at(-1);
        if (last !== undefined && to !== node) last.messages++;
        return calls;
      },
      output(calls, { value, at }) {
        const call = calls.find(({ id, answered }) => id === value.id && answered === undefined);
        if (call !== undefined) Object.assign(call, { answered: toMillis(at), isSuccess: lab.isSuccess(value) });
        return calls;
      },
    },
  }),
  table([all = []]: readonly Call[][]) {
    const rows = figures.map(({ label, phase, of, solution }) => {
      const needed = phase === duringMove ? callsOf([theMove], all) : [];
      const calls = callsOf(phase, all).filter(({ answered }) => answered !== undefined);
      const isComplete = calls.length === phase.length && needed.every(({ isSuccess }) => isSuccess);
      return [label, String((isComplete ? of(calls) : undefined) ?? '-'), String(solution)];
    });
    return {
      title: 'Figures to beat',
      caption: 'Smaller is better, and no points depend on it. A dash means that the requests did not succeed.',
      rows: [['', 'yours', 'solution'], ...rows],
    };
  },
});
