/** A workload that plays a node's peers: it makes random moves, and reacts to what its scripted nodes report. */
import type { Json, NodeId } from '#contract';
import type { Draw } from '../../engine/base/draw.ts';
import type { AnyWorkload, WorkloadRequest } from '../../engine/simulator/plan.ts';

export const times = <T>(count: number, make: (i: number) => T): T[] =>
  Array.from({ length: count }, (_, i) => make(i));

export interface Player {
  /** Needs no keys. Each move has its own sequence, so the shrinker can remove one without changing the others. */
  readonly draw: Draw;
  /** Makes a request after this many ms. The shrinker may leave it out. */
  readonly ask: (node: NodeId, request: Json, after: number) => void;
}

export interface Strategy<Output> {
  /** Each run draws its own weight for each move, often 0 (swarm testing). The first move is in every run. */
  readonly moves: { readonly [name: string]: () => unknown };
  readonly react: (node: NodeId, output: Output) => unknown;
}

/**
 * `schedule`: when to make a move, in ms; a random one unless it is named. `create` is called at the start of each run,
 * and may keep state in its variables. That rules out model checks.
 */
export function played<Output>(
  draw: Draw,
  schedule: readonly { readonly at: number; readonly move?: string }[],
  create: (player: Player) => Strategy<Output>,
): AnyWorkload {
  const start = () => {
    const sequence = draw.sequence('start');
    const requests: WorkloadRequest[] = [];
    const { moves, react } = create({
      draw: sequence,
      ask: (node, request, after) => requests.push({ node, request, after, optional: true }),
    });
    const names = Object.keys(moves).flatMap((name, i) => times(i === 0 ? 2 : sequence.pick([0, 0, 1, 3]), () => name));
    let lastMove = '';
    return {
      requests,
      move(key: string) {
        lastMove = key;
        sequence.restart('move', key);
        moves[schedule[Number(key)]?.move ?? sequence.pick(names)]?.();
      },
      react(node: NodeId, output: Json) {
        sequence.restart('reaction', lastMove, node, JSON.stringify(output));
        react(node, output as Output); // it has been checked against its schema
      },
    };
  };
  type State = ReturnType<typeof start>;
  const reaction = (state: State) => ({ state, requests: state.requests.splice(0) });
  return {
    init: () => ({ ...reaction(start()), wake: schedule.map(({ at }, i) => ({ after: at, key: String(i) })) }),
    onTime(state: State, key) {
      state.move(key);
      return reaction(state);
    },
    onOutput(state: State, node, output) {
      state.react(node, output);
      return reaction(state);
    },
  };
}

/** Gives a value more weight in a list to pick from: `[...repeated(1, { times: 9 }), 2]` has 2 once in ten. */
export const repeated = <T>(value: T, { times }: { readonly times: number }): T[] => Array(times).fill(value);
