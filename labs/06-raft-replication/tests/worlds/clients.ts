/** The client workload of a storm. Each client performs one operation at a time and searches for the leader. */
import { type Draw, type NodeId, typed, type Workload, type WorkloadReaction } from '#course';
import type { ClientRequest } from '#lab/shared/raft';
import type { ReplicationTypes } from '../protocol.ts';
import { lateIndexOf } from '../rules/progress.ts';
import { LATECOMER } from '../rules/waits.ts';

const { workload } = typed<ReplicationTypes>();

export interface ClientMix {
  readonly clients: number;
  /** Per client. */
  readonly operations: number;
  /** False before part C: there are no reads, and a command is done when a server applies it. */
  readonly replies: boolean;
  /** How many commands the latecomer must complete. Default: 1. */
  readonly late?: number;
  /** Until the network heals, clients ask only this server. Default: they look for the leader. */
  readonly home?: NodeId | undefined;
}

interface Setting extends ClientMix {
  readonly servers: readonly NodeId[];
  /** The minimum election timeout and the time at which the network heals, in ms. */
  readonly timeout: number;
  readonly healAt: number;
}

interface Client {
  readonly name: string;
  seq: number;
  /** Null once the client has finished. */
  request: ClientRequest | null;
  /** The servers that it has asked for this operation, oldest first. */
  asked: NodeId[];
  attempt: number;
  /** The key of its current timeout. Earlier timeouts are ignored. */
  alarm: string;
}

/** This state is mutated in place, so it cannot be used in model checks. */
export interface Clients {
  readonly all: Client[];
  /** The value that each key last had or was meant to have, so that some cas operations succeed. */
  readonly guesses: { [key: string]: string };
  isHealed: boolean;
  /** The index at which the latecomer's first command was applied. */
  lateIndex: number | null;
}

const NAMES = ['ann', 'bob', 'cy', 'dee', 'eve', 'flo', 'gus'];

/** Whether all operations are done. The latecomer never stops, because a leader need not append a no-op. */
export const areDone = ({ all }: Clients, { late = 1 }: ClientMix): boolean =>
  all.every(({ name, seq, request }) => (name === LATECOMER ? seq > late : request === null));

export function clients(
  draw: Draw,
  { clients: count, operations, replies, home, servers, timeout, healAt }: Setting,
): Workload<Clients> {
  type Reaction = WorkloadReaction<Clients>;
  const keys = ['x', 'y', 'z'].slice(0, draw.integer(1, 3, 'keys'));
  const pace = (draw.pick([0.3, 1, 1.5], 'pace') * healAt) / operations;

  function operationOf({ guesses }: Clients, { name: client, seq }: Client): ClientRequest {
    const key = draw.pick(keys, 'key', client, seq);
    const value = `${client[0]}${seq}`;
    const kinds = ['read', 'read', 'put', 'append', 'append', 'cas'] as const;
    const type = replies && client !== LATECOMER ? draw.pick(kinds, 'kind', client, seq) : 'put';
    if (type === 'read') return { type, client, seq, key };
    const old = guesses[key] ?? '';
    guesses[key] = type === 'append' ? old + value : value;
    return { type: 'command', client, seq, op: type === 'cas' ? { type, key, old, value } : { type, key, value } };
  }

  function ask(state: Clients, client: Client, wanted: NodeId, after: number, optional = false): Reaction {
    const node = state.isHealed ? wanted : (home ?? wanted);
    client.asked.push(node);
    client.alarm = `${client.name} ${++client.attempt}`;
    const wake = [{ after: after + timeout, key: client.alarm }];
    return { state, requests: [{ node, after, request: client.request, optional }], wake };
  }

  function begin(state: Clients, client: Client, node: NodeId, after: number, optional: boolean): Reaction {
    client.seq++;
    client.asked = [];
    client.request = operationOf(state, client);
    return ask(state, client, node, after, optional);
  }

  function finish(state: Clients, client: Client, node: NodeId): Reaction {
    const { name, seq } = client;
    client.request = null;
    if (name === LATECOMER) return begin(state, client, node, 4 * timeout, false);
    if (seq === operations) return { state };
    const rests = !state.isHealed && draw.chance('rests', name, seq) < 0.6;
    const roams = !state.isHealed && draw.chance('roams', name, seq) < 0.2; // perhaps to a deposed leader
    const next = roams ? draw.pick(servers, 'to', name, seq) : node;
    return begin(state, client, next, timeout / 100 + (rests ? draw.between(0, pace, 'rest', name, seq) : 0), true);
  }

  const nextServer = ({ asked }: Client) =>
    servers[(servers.indexOf(asked.at(-1) ?? '') + 1) % servers.length] as NodeId; // within the list
  const named = ({ all }: Clients, name: string) => all.find((it) => it.name === name);

  return workload<Clients>({
    init() {
      const names = [...NAMES.slice(0, count), LATECOMER];
      const all = names.map((name) => ({ name, seq: 0, request: null, asked: [], attempt: 0, alarm: name }));
      const startOf = (name: string) => (name === LATECOMER ? healAt : timeout * draw.between(1, 2.5, 'start', name));
      const wake = names.map((name) => ({ after: startOf(name), key: name }));
      return { state: { all, guesses: {}, isHealed: false, lateIndex: null }, wake };
    },
    onTime(state, key) {
      const client = state.all.find(({ alarm }) => alarm === key);
      if (client === undefined) return { state };
      const { name } = client;
      state.isHealed ||= name === LATECOMER;
      if (client.seq === 0)
        return begin(state, client, draw.pick(servers, 'first', client.name), 0, name !== LATECOMER);
      if (client.request === null) return { state };
      const givesUp =
        !state.isHealed && client.seq < operations && draw.chance('gives up', client.name, client.attempt) < 0.3;
      return (givesUp ? begin : ask)(state, client, nextServer(client), 0, false);
    },
    onOutput(state, node, output) {
      state.lateIndex ??= lateIndexOf(output);
      const about =
        output.type !== 'applied' ? output : !replies && output.command.type === 'client' ? output.command : undefined;
      const client = about && named(state, about.client);
      if (!client?.request || client.seq !== about?.seq) return { state };
      if (output.type === 'applied') return finish(state, client, node);
      if (output.type === 'notLeader') {
        if (node !== client.asked.at(-1) || (home !== undefined && !state.isHealed)) return { state };
        const hint = servers.find((id) => id === output.leader && id !== node && id !== client.asked.at(-2));
        return ask(state, client, hint ?? nextServer(client), hint === undefined ? timeout / 2 : timeout / 20);
      }
      const isLost = !state.isHealed && draw.chance('lost', client.name, client.attempt) < 0.1;
      if (!replies || isLost || !client.asked.includes(node)) return { state };
      if (client.request.type === 'read') state.guesses[client.request.key] = output.result;
      return finish(state, client, node);
    },
    /** In a shrunk run, the client stops here. */
    onLeftOut(state, { request }) {
      const client = named(state, request.client);
      if (client !== undefined) client.request = null;
      return { state };
    },
  });
}
