/** A world in which s1 is the only judged server, and a generator function plays all the others. */
import { type NodeId, type NodePlan, type PlannedWorld, typed, type WorkloadRequest } from '#course';
import * as raft from '#lab/07-raft-membership';

/** A played server outputs the messages that it receives. */
type Types = Omit<raft.MembershipTypes, 'output'> & { readonly output: raft.MembershipOutput | raft.RaftMessage };

const { endsWhen, workload } = typed<Types>();

type Awaited = (message: raft.RaftMessage, to: NodeId) => boolean;

/** A message to s1 and the time until the next move in ms, or a message from s1 to wait for. */
type Move = { readonly sends: WorkloadRequest; readonly waits: number } | { readonly awaits: Awaited };

export type Play<Result = void> = Generator<Move, Result, raft.RaftMessage | undefined>;

/** The shrinker may leave out an `optional` message, so no later move may depend on it. */
export function* sends(node: NodeId, message: raft.RaftMessage, { optional = false, waits = raft.ARRIVED } = {}): Play {
  yield { sends: { node, after: 0, request: { to: 's1', message }, optional }, waits };
}

/** If a design never sends such a message, the rest of the play is left out. */
export function* hears(awaits: Awaited): Play<raft.RaftMessage> {
  return (yield { awaits }) as raft.RaftMessage; // such a move always ends with a message
}

/** This state is mutated in place, so it cannot be used in model checks. */
interface Playing {
  readonly play: Play;
  awaits: Awaited | undefined;
  isOver: boolean;
}

function advance(state: Playing, heard?: raft.RaftMessage) {
  const { done, value: move } = state.play.next(heard);
  state.isOver = done === true;
  state.awaits = !done && 'awaits' in move ? move.awaits : undefined;
  if (done || 'awaits' in move) return { state };
  return { state, requests: [move.sends], wake: [{ after: move.waits, key: 'next' }] };
}

/** The election timeout of s1, in ms. */
export const TIMEOUT = 2 * raft.INTERVAL;

/** The run goes on until s1 has had time for an election, which shows whether it takes itself for a voter. */
export function amongPlayed(
  peers: string,
  first: raft.Configuration,
  setup: raft.Setup,
  play: () => Play,
): PlannedWorld {
  const [judged] = raft.machines('s1', first, { s1: { ...raft.timeout(TIMEOUT), checkQuorum: true, ...setup } });
  const cluster = ['s1', ...peers.split(' ')];
  const played = cluster
    .slice(1)
    .map((id) => ({ id, role: 'played', options: { ...Object(judged?.options), cluster } }));
  return {
    plan: {
      nodes: [judged as NodePlan, ...played], // one id gives one plan
      // On other links, a leader that forgoes batches would send only the first entry of each.
      network: { delay: raft.DELAY, fifo: true },
      until: 50 * TIMEOUT,
      endsWhen: endsWhen<Playing>({ holds: (_, { isOver }) => isOver, for: TIMEOUT + raft.MOMENT }),
    },
    workload: workload<Playing>({
      init: () => ({ state: { play: play(), awaits: undefined, isOver: false }, wake: [{ after: 1, key: 'next' }] }),
      onTime: (state) => advance(state),
      onOutput(state, node, output) {
        const message = output as raft.RaftMessage; // see `Types`
        return node !== 's1' && state.awaits?.(message, node) ? advance(state, message) : { state };
      },
    }),
  };
}
