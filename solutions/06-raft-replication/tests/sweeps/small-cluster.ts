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

type Asked = RequestPlan<raft.ClientRequest>;

/** Each client appends its own name, so the last read shows every command that took effect, and how often. */
export const commandFrom = (client: string) =>
  ({ type: 'command', client, seq: 1, op: { type: 'append', key: 'x', value: `${client};` } }) as const;
export const readFrom = (client: string): raft.ClientRequest => raft.read(client, 1);

export const requestKinds = [
  { name: 'command', requestFrom: commandFrom },
  { name: 'read', requestFrom: readFrom },
];

/** When even a slow s1 has won, in ms. Its timeout may be half an interval late, and its vote requests 1.5 more. */
export const wonAt = (timeout: number, interval: number, delay: number): number => timeout + 2 * interval + 3 * delay;

/** A leader may drop reads until it has committed an entry. */
export const firstCommand = (at: number): Asked => ({ at, node: 's1', request: commandFrom('first') });

/** A load gives up after this many requests, which is later than the deadline that it tests. */
const LOAD_MAX = 1100;

export interface Load {
  readonly name: string;
  /** In ms. */
  readonly every: number;
  readonly requestFrom: (client: string) => raft.ClientRequest;
}

export interface SmallCluster {
  readonly nodes: readonly NodePlan[];
  /** No client has more than one operation. */
  readonly requests: readonly Asked[];
  readonly parts?: readonly Partial<Disturbed>[];
  /** In ms. */
  readonly healAt: number;
  readonly up?: readonly NodeId[];
  /** In ms. Default: `DELAY`. */
  readonly delay?: number;
  /** Whether clients retry after healing, at every server. Otherwise they ask s1, and only once. */
  readonly retries: boolean;
  /** It begins with the last of `requests`, and goes on until all of them are answered. */
  readonly load?: Load | null;
  /** The requests that follow healing. Default: a command from the latecomer, and then a read. */
  readonly closing?: readonly raft.ClientRequest[];
}

interface Clients {
  /** By client: the operation for which it is waiting. */
  readonly open: Map<string, raft.ClientRequest>;
  /** The requests that end the run. Each is sent once nobody is waiting. */
  readonly closing: raft.ClientRequest[];
  isHealed: boolean;
  /** How many requests the load has made. */
  streamed: number;
}

function clientsOf(setting: SmallCluster): Workload<Clients> {
  const { nodes, requests, healAt, retries, load, closing = [commandFrom(raft.LATECOMER), readFrom('last')] } = setting;
  // A client that asked one server at a time might wait for one that a shrunk run has left out.
  const targets = retries ? nodes.map(({ id }) => id) : ['s1'];
  const ask = (request: raft.ClientRequest) => targets.map((node) => ({ node, after: 0, request }));
  /** A client gives up if its request is left out, so that must be its only one. */
  const isOnly = ({ client }: raft.ClientRequest) => requests.filter((it) => it.request.client === client).length === 1;

  function goOn(state: Clients) {
    const request = state.isHealed && state.open.size === 0 ? state.closing.shift() : undefined;
    if (request === undefined) return { state };
    state.open.set(request.client, request);
    return { state, requests: ask(request) };
  }

  function stream(state: Clients, { every, requestFrom }: Load) {
    const isAnswered = !requests.some(({ request }) => state.open.has(request.client));
    if (isAnswered || state.streamed === LOAD_MAX) return { state };
    // Nobody waits for it, because a new leader may drop a read.
    const request = requestFrom(`c${++state.streamed}`);
    return { state, requests: ask(request), wake: [{ after: every, key: 'load' }] };
  }

  function finish(state: Clients, { client }: { client: string }) {
    state.open.delete(client);
    return goOn(state);
  }

  return workload<Clients>({
    init: () => ({
      state: {
        open: new Map(requests.map(({ request }) => [request.client, request])),
        closing: [...closing],
        isHealed: false,
        streamed: 0,
      },
      requests: requests.map(({ at, node, request }) => ({ node, after: at, request, optional: isOnly(request) })),
      wake: [{ after: healAt, key: 'healed' }, ...(load ? [{ after: requests.at(-1)?.at ?? 0, key: 'load' }] : [])],
    }),
    onTime(state, key) {
      if (load && key === 'load') return stream(state, load);
      state.isHealed = true;
      if (!retries) return goOn(state);
      goOn(state);
      const again = [...state.open.values()].flatMap(ask);
      return { state, requests: again, wake: [{ after: raft.INTERVAL, key: 'healed' }] };
    },
    onOutput: (state, _, output) => (output.type === 'reply' ? finish(state, output) : { state }),
    /** A shrunk run must not wait for its reply. */
    onLeftOut: (state, { request }) => finish(state, request),
  });
}

function isOver(statuses: readonly (raft.ReplicationStatus | null)[], { open, closing }: Clients): boolean {
  if (open.size + closing.length > 0 || !raft.isSettled(statuses)) return false;
  return new Set(statuses.map((it) => it?.commitIndex)).size === 1;
}

export function smallCluster(setting: SmallCluster): PlannedWorld {
  const { nodes, parts = [], healAt, up = 'all', delay = raft.DELAY, load } = setting;
  const plan = {
    nodes,
    network: { delay },
    healAt,
    up,
    until: healAt + raft.EVENTUALLY,
    // The replies to the load may come after the last one that the clients wait for.
    endsWhen: endsWhen<Clients>({ holds: isOver, for: load ? raft.INTERVAL : 0 }),
  } as const;
  return { plan: disturbed(plan, ...parts), workload: clientsOf(setting) };
}
