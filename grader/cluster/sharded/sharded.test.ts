/** Lab 10's gateway and clients, without any servers. */
import { EventEmitter } from 'node:events';
import { expect, onTestFinished, test } from 'vitest';
import { eventually } from '#dev/real-cluster';
import type { ShardedStore } from '../../grading/course/deployment.ts';
import { readProgram } from '../../grading/loader/read-program.ts';
import { UNKNOWN } from '../gateway/gateway.ts';
import type { Failure } from '../node-process.ts';
import { type ClusterPlan, planCluster } from '../plan.ts';
import { COMMAND_MAX } from '../redis/resp.ts';
import { Clients } from './clients.ts';
import { retryUntil } from './retry.ts';
import { gatewayToShards, LAB, repliesTo } from './sharded.fixture.ts';

test('EXEC runs the queued commands as one transaction, and retries it after an abort', async () => {
  const { port, asked } = await gatewayToShards({ type: 'aborted' });
  const replies = await repliesTo(port, 'MULTI', 'SET a/x 1', 'PING', 'APPEND b/y 23', 'GET a/x', 'EXEC');
  expect(replies.slice(5)).toEqual(['*4', '+OK', '+PONG', ':2', '$1', '1']);
  const ops = ['delete a', 'append a', 'append b', 'get a'];
  expect(asked.map((attempt) => attempt.map(({ type, key }) => `${type} ${key[0]}`))).toEqual([ops, ops]);
});

test('a transaction whose outcome is unknown is not retried', async () => {
  const { port, asked } = await gatewayToShards({ type: 'unknown' });
  expect(await repliesTo(port, 'APPEND k x')).toEqual([`-ERR ${UNKNOWN}`]);
  expect(asked).toHaveLength(1);
});

test('at the deadline, an open attempt is unknown and an aborted one is not', async () => {
  expect(await retryUntil(0, () => new Promise(() => {}))).toEqual({ type: 'unknown' });
  expect(await retryUntil(0, async () => ({ type: 'aborted' }))).toEqual({ type: 'aborted' });
});

test.for([
  ['unknown command', 'INCR k'],
  ['wrong number', 'GET'],
  ['SET has no options', 'SET k v NX'],
  ['WATCH is not supported', 'WATCH k'],
  ['commands are limited', `*2\r\n$3\r\nGET\r\n$${COMMAND_MAX}\r\n${'k'.repeat(COMMAND_MAX)}`],
  ['transactions are limited', `GET ${'k'.repeat(COMMAND_MAX / 4)}\r\n`.repeat(4)],
] as const)('an error discards the whole transaction: %s', async ([why, command]) => {
  const { port, asked } = await gatewayToShards();
  const replies = await repliesTo(port, 'MULTI', 'SET a 1', command, 'EXEC');
  expect(replies.slice(-2)).toEqual([expect.stringContaining(why), expect.stringMatching(/^-EXECABORT/)]);
  expect(asked).toEqual([]);
});

test('a key that names a shard is not the same as a key that is placed there', async () => {
  const { port } = await gatewayToShards();
  const replies = await repliesTo(port, 'SHARD x', 'SHARD a/x', 'SET x 1', 'EXISTS a/x');
  expect(replies).toEqual(['$1', 'a', '$1', 'a', '+OK', ':0']);
});

async function clientsOf(kind: 'solution' | 'skeleton') {
  const { deployment, program } = (await planCluster(
    { lab: LAB, servers: 1 },
    readProgram(LAB, { kind }),
  )) as ClusterPlan;
  /** The id of each request → its client. */
  const senders = new Map<string, string>();
  const failures: Failure[] = [];
  const links = Object.assign(new EventEmitter(), {
    groups: new Map([['g1', ['g1a']]]),
    request: (_: string, { client, json }: { client: string; json: string }) =>
      senders.set(JSON.parse(json).id, client),
  });
  const clients = new Clients(deployment.sharded as ShardedStore, deployment.protocol, program, {
    links: links as never,
    notice() {},
    reportFailure: (_, failure) => failures.push(failure),
  });
  onTestFinished(() => clients.close());
  const read = () => clients.transact([{ type: 'get', key: 'a/x' }]);
  return { links, senders, failures, read };
}

test('a client is reused only once it has answered, and names and ids are new at every start', async () => {
  const { links, senders, read } = await clientsOf('solution');
  const first = read();
  void read();
  await eventually(() => senders.size === 2);
  const [id] = senders.keys();
  const [client] = senders.values();
  links.emit('output', 'g1a', { client, json: JSON.stringify({ type: 'result', id, results: [['v']] }) });
  expect(await first).toMatchObject({ type: 'committed', results: [['v']] });
  void read();
  await eventually(() => senders.size === 3);
  expect([...senders.values()].map((name) => name === client)).toEqual([true, false, true]);

  const later = await clientsOf('solution');
  void later.read();
  await eventually(() => later.senders.size === 1);
  for (const word of [...later.senders].flat()) expect([...senders].flat()).not.toContain(word);
});

test('a client that reaches a todo is reported with its line', async () => {
  const { read, failures } = await clientsOf('skeleton');
  expect(await read()).toEqual({ type: 'stopped' });
  expect(failures).toMatchObject([{ problem: { kind: 'todo', at: { file: 'client.ts' } } }]);
});
