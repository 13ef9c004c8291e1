/** What the lab's Sentinel and the real one have in common: everything that can be asked in Redis's protocol. */
import { setTimeout as sleep } from 'node:timers/promises';
import { type ClientOptions, callRedis } from '../redis/call.ts';
import { NotWorking, POLL_MS } from './trial.ts';

const START_MS = 20_000;

export interface SentinelPorts {
  readonly name: string;
  /** The first is the first master. */
  readonly servers: readonly number[];
  readonly sentinels: readonly number[];
}

export const sentinelClientOptions = ({ name, sentinels }: SentinelPorts): ClientOptions => ({
  name,
  sentinels: sentinels.map((port) => ({ host: '127.0.0.1', port })),
});

/** Throws a `NotWorking` with this sentence if the condition does not hold in time, and whatever `holds` throws. */
export async function waitUntil(holds: () => Promise<boolean>, sentence: string): Promise<void> {
  const deadline = performance.now() + START_MS;
  while (!(await holds())) {
    if (performance.now() > deadline) throw new NotWorking(sentence);
    await sleep(POLL_MS);
  }
}

/** Whether a write reaches every replica. */
export async function replicates({ servers: [master = 0, ...replicas] }: SentinelPorts): Promise<boolean> {
  const wait = ['WAIT', `${replicas.length}`, `${POLL_MS}`];
  return (await callRedis(master, ['SET', 'ready', 'yes'], wait)) === replicas.length;
}

/** Whether every sentinel is connected to all replicas and to all other sentinels. */
export async function isMonitored({ name, servers, sentinels }: SentinelPorts): Promise<boolean> {
  const knows = async (port: number, kind: string, count: number) => {
    const listed = await callRedis(port, ['SENTINEL', kind, name]);
    return Array.isArray(listed) && listed.length === count && !/disconnected|s_down/.test(String(listed));
  };
  const answers = sentinels.flatMap((port) => [
    knows(port, 'REPLICAS', servers.length - 1),
    knows(port, 'SENTINELS', sentinels.length - 1),
  ]);
  return (await Promise.all(answers)).every(Boolean);
}

/**
 * Whether exactly one running server is a master, and all sentinels name it. `directPort`: for a port that sentinels
 * name, the one in `servers`.
 */
export async function agreesOnMaster(ports: SentinelPorts, directPort = (port: number) => port): Promise<boolean> {
  const replyItem = async (port: number, words: string[], place: number) => Object(await callRedis(port, words))[place];
  const roles = await Promise.all(ports.servers.map((port) => replyItem(port, ['ROLE'], 0)));
  const masters = ports.servers.filter((_, place) => roles[place] === 'master');
  const question = ['SENTINEL', 'GET-MASTER-ADDR-BY-NAME', ports.name];
  const named = await Promise.all(ports.sentinels.map((port) => replyItem(port, question, 1)));
  return masters.length === 1 && named.every((port) => directPort(Number(port)) === masters[0]);
}
