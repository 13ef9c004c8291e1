/** A world for sweeps: a few of the student's servers, which s1 leads at first, and clients that ask at fixed times. */
import {
  type Disturbed,
  disturbed,
  type NodeId,
  type NodePlan,
  type PlannedWorld,
  type RequestPlan,
  typed,
  type Workload,
} from '#course';
import * as raft from '#lab/06-raft-replication';

const { endsWhen, workload } = typed<raft.ReplicationTypes>();

export type Asked = RequestPlan<raft.ClientRequest>;

/** Each client appends its own name, so the last read shows every command that took effect, and how often. */
export const commandFrom = (client: string): raft.ClientRequest => raft.append(client, 1, `${client};`);
export const readFrom = (client: string): raft.ClientRequest => raft.read(client, 1);

/** When even a slow s1 has won, in ms. It may count ticks, and may defer its vote requests. */
export const wonAt = (timeout: number, interval: number, delay: number): number => timeout + 1.5 * interval + 3 * delay;

const WON = wonAt(200, raft.INTERVAL, raft.DELAY);
/** With the usual timing: when s1 has committed a first command, and is between two heartbeats. In ms. */
export const START = 4.3 * raft.INTERVAL;

/** A leader may drop reads until it has committed an entry. */
export const firstCommand = (at = WON): Asked => ({ at, node: 's1', request: commandFrom('first') });

export interface Load {
  readonly name: string;
  /** In ms. */
  readonly every: number;
  readonly requestFrom: (client: string) => raft.ClientRequest;
}

export interface SmallCluster {
  readonly nodes: readonly NodePlan[];
  readonly requests: readonly Asked[];
  readonly parts?: readonly Partial<Disturbed>[];
  /** After the last of `requests`, in ms. */
  readonly healAt: number;
  readonly up?: readonly NodeId[];
  /** In ms. Default: `DELAY`. */
  readonly delay?: number;
  /** Whether clients retry after healing, and look for the leader. Otherwise they ask s1, and only once. */
  readonly retries: boolean;
  /** It begins with the first request, and goes on until all of `requests` are answered. */
  readonly load?: Load | null;
}

interface Clients {
  /** By client: the operation for which it is waiting. */
  readonly open: Map<string, raft.ClientRequest>;
  /** The requests that end the run. Each is sent once nobody is waiting. */
  readonly closing: raft.ClientRequest[];
  isHealed: boolean;
  /** The server that they take for the leader. */
  target: NodeId;
  /** How many requests the load has made. */
  streamed: number;
}

function clientsOf({ nodes, requests, healAt, retries, load }: SmallCluster): Workload<Clients> {
  const ask = ({ target }: Clients, request: raft.ClientRequest) => ({ node: target, after: 0, request });
  const latest = requests.map(({ request }) => request).sort((a, b) => a.seq - b.seq);

  function goOn(state: Clients) {
    const request = state.isHealed && state.open.size === 0 ? state.closing.shift() : undefined;
    if (request === undefined) return { state };
    state.open.set(request.client, request);
    return { state, requests: [ask(state, request)] };
  }

  function stream(state: Clients, { every, requestFrom }: Load) {
    if (!latest.some(({ client }) => state.open.has(client))) return { state };
    const request = requestFrom(`c${++state.streamed}`);
    state.open.set(request.client, request);
    return { state, requests: [ask(state, request)], wake: [{ after: every, key: 'load' }] };
  }

  function finish(state: Clients, { client, seq }: { client: string; seq: number }) {
    if (state.open.get(client)?.seq === seq) state.open.delete(client);
    return goOn(state);
  }

  return workload<Clients>({
    init: () => ({
      state: {
        open: new Map(latest.map((request) => [request.client, request])),
        closing: [commandFrom(raft.LATECOMER), readFrom('last')],
        isHealed: false,
        target: 's1',
        streamed: 0,
      },
      requests: requests.map(({ at, node, request }) => ({ node, after: at, request, optional: true })),
      wake: [{ after: healAt, key: 'healed' }, ...(load ? [{ after: requests[0]?.at ?? 0, key: 'load' }] : [])],
    }),
    onTime(state, key) {
      if (load && key === 'load') return stream(state, load);
      state.isHealed = true;
      if (!retries) return goOn(state);
      goOn(state);
      const again = [...state.open.values()].map((request) => ask(state, request));
      return { state, requests: again, wake: [{ after: raft.INTERVAL, key: 'healed' }] };
    },
    onOutput(state, node, output) {
      if (output.type === 'reply') return finish(state, output);
      if (output.type === 'notLeader' && retries && node === state.target) {
        const next = nodes[(nodes.findIndex(({ id }) => id === node) + 1) % nodes.length] as NodePlan; // in the list
        state.target = output.leader ?? next.id;
      }
      return { state };
    },
    /** A shrunk run must not wait for its reply. */
    onLeftOut: (state, { request }) => finish(state, request),
  });
}

function isOver(statuses: readonly (raft.ReplicationStatus | null)[], { open, closing }: Clients): boolean {
  if (open.size + closing.length > 0 || !raft.isSettled(statuses)) return false;
  return new Set(statuses.map((it) => it?.commitIndex)).size === 1;
}

/** After healing, the latecomer sends a command, and then a last client reads. */
export function smallCluster(setting: SmallCluster): PlannedWorld {
  const { nodes, parts = [], healAt, up = 'all', delay = raft.DELAY, retries } = setting;
  const plan = {
    nodes,
    network: { delay },
    healAt,
    up,
    until: healAt + raft.EVENTUALLY,
    // A request that was repeated is owed a second reply, which the clients do not wait for.
    endsWhen: endsWhen<Clients>({ holds: isOver, for: retries ? 0 : raft.INTERVAL }),
  } as const;
  return { plan: disturbed(plan, ...parts), workload: clientsOf(setting) };
}
