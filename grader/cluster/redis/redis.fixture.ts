/**
 * Lab 08 on real processes, behind real clients with their default options. A master that stalls for a second is
 * replaced, so the tests of Sentinel and Cluster ask who the master is instead of assuming it.
 */
import { createCluster, createSentinel } from '@redis/client';
import { Cluster, Redis } from 'ioredis';
import { expect, onTestFinished, test } from 'vitest';
import { eventually, type RealCluster } from '#dev/real-cluster';
import { redisCli, redisPipe } from '#dev/redis';
import { makeTempFolder } from '../../grading/sandbox/process/temp-folder.ts';
import { start } from '../commands.fixture.ts';
import { callRedis } from './call.ts';

const host = '127.0.0.1';
const ignore = () => {};

interface Client {
  set(key: string, value: string): Promise<unknown>;
  get(key: string): Promise<unknown>;
}

/** During a failover, a client may report errors. */
const write = (client: Client, key: string, value: string) =>
  eventually(async () => (await client.set(key, value).catch(ignore)) === 'OK');
const read = (client: Client, key: string, value: string) =>
  eventually(async () => (await client.get(key).catch(ignore)) === value);

interface Server {
  readonly name: string;
  readonly port: number;
}

const isMaster = async ({ port }: Server) => (await redisCli(port, 'ROLE')).startsWith('master');

/** Waits until exactly one of these servers is a master. */
const masterAmong = (servers: readonly Server[]) =>
  eventually(async () => {
    const roles = await Promise.all(servers.map(isMaster));
    const masters = servers.filter((_, place) => roles[place]);
    return masters.length === 1 ? masters[0] : undefined;
  });

/** Resolves to the master, once the others have everything that it has. It must own the key "bar". */
const replicated = (servers: readonly Server[]) =>
  eventually(async () => {
    const master = await masterAmong(servers);
    const replicas = servers.length - 1;
    const reached = await callRedis(master.port, ['SET', '{bar}', ''], ['WAIT', `${replicas}`, '100']);
    return reached === replicas ? master : undefined;
  });

/** Sets the key to "yes" so that no failover can lose it, and resolves to the master. */
const keep = (client: Client, key: string, servers: readonly Server[]) =>
  eventually(async () => {
    await write(client, key, 'yes');
    const master = await replicated(servers);
    return (await redisCli(master.port, 'GET', key)) === 'yes' ? master : undefined;
  });

/** Waits until the console has printed this, at any time. */
const announced = ({ printed }: RealCluster, text: string) => eventually(() => printed().includes(text), printed);

/** `program`: the flags that name it. */
export function testRedis(program: string): void {
  const startPart = (part: string) => start(makeTempFolder(), `cluster 08 ${program} --part ${part} --data d`);

  test(`${program}: redis-cli replicates, waits and fails over by hand`, async () => {
    const cluster = await startPart('A');
    const a = cluster.port;
    const b = cluster.port + 1;
    const c = cluster.port + 2;
    const commands = Array.from({ length: 10_000 }, (_, n) => `SET key${n} é${n}\r\n`);
    expect(await redisPipe(a, `${commands.join('')}WAIT 2 0\r\n`)).toMatch('errors: 0, replies: 10001');
    expect([await redisCli(b, 'GET', 'key9999'), await redisCli(c, 'DBSIZE')]).toEqual(['é9999', '10000']);
    expect(await redisCli(b, 'SET', 'k', 'v')).toMatch(/^READONLY/);
    expect(await redisCli(b, 'REPLICAOF', host, '1')).toMatch(/^ERR give NO ONE/);
    await cluster.ask('kill master', /Killed a/);
    await cluster.ask('b REPLICAOF NO ONE', /b is now a master/);
    expect(await redisCli(c, 'REPLICAOF', host, `${b}`)).toBe('OK');
    await cluster.ask('b SET k v', /"OK"/);
    await eventually(async () => (await redisCli(c, 'GET', 'k')) === 'v');
    await cluster.ask('restart a', /Restarted/);
    expect(await redisCli(a, 'ROLE')).toMatch(/^master/); // nobody has told it about b
  });

  test(`${program}: Sentinel clients find the master, and follow it through a partition and a kill`, async () => {
    const cluster = await startPart('B');
    const name = 'mymaster';
    const sentinels = [3, 4, 5].map((place) => ({ host, port: cluster.port + place }));
    const io = new Redis({ name, sentinels }).on('error', ignore);
    const node = await createSentinel({ name, sentinelRootNodes: sentinels }).on('error', ignore).connect();
    onTestFinished(async () => {
      io.disconnect();
      await node.destroy();
    });
    const masterPort = async () =>
      Number((await redisCli(cluster.port + 3, 'SENTINEL', 'get-master-addr-by-name', name)).split('\n')[1]);
    const writeEverywhere = async (value: string) => {
      for (const [key, client] of Object.entries({ io, node }))
        await eventually(async () => {
          await write(client, key, value);
          return (await redisCli(await masterPort(), 'GET', key)) === value;
        });
    };
    expect(await redisCli(cluster.port + 1, 'REPLICAOF', host, `${cluster.port + 3}`)).toMatch(/^ERR/);
    const servers = ['a', 'b', 'c'].map((name, place) => ({ name, port: cluster.port + place }));
    await eventually(async () => {
      await write(io, 'kept', 'yes'); // WAIT counts the replicas that have this connection's last write
      return (await io.wait(2, 1000).catch(ignore)) === 2;
    });
    await keep(io, 'kept', servers);
    await writeEverywhere('first');

    const successorOf = async (old: Server) => {
      await eventually(async () => (await masterPort()) !== old.port);
      const successor = await masterAmong(servers.filter((it) => it !== old));
      await announced(cluster, `${successor.name} is now a master`);
    };
    const first = await replicated(servers);
    await cluster.ask(`partition ${first.name}`, /Cut off/);
    await successorOf(first);
    await cluster.ask('heal', /No node/);
    await announced(cluster, `${first.name} is now a replica`);
    await writeEverywhere('second');
    const second = await replicated(servers);
    await cluster.ask(`kill ${second.name}`, /Killed/);
    await successorOf(second);
    await writeEverywhere('third');
    for (const client of [io, node]) await read(client, 'kept', 'yes');
  });

  test(`${program}: Cluster clients follow redirections, and survive a failover`, async () => {
    const cluster = await startPart('C');
    const { port } = cluster;
    const io = new Cluster([{ host, port }]).on('error', ignore);
    const node = await createCluster({ rootNodes: [{ socket: { host, port } }] })
      .on('error', ignore)
      .connect();
    onTestFinished(() => {
      io.disconnect();
      node.destroy();
    });
    const cli: Client = {
      set: (key, value) => redisCli(port + 2, '-c', 'SET', key, value),
      get: (key) => redisCli(port + 2, '-c', 'GET', key),
    };
    // Real Redis gives these keys the slots 5061, 9189, 12182, 10180 and 5061.
    const keys = ['bar', 'key1', 'foo', 'é', '{bar}x'];
    const writeAll = async (value: string) => {
      for (const [writer, reader] of [
        [io, node],
        [node, cli],
        [cli, io],
      ] as const)
        for (const key of keys) {
          await write(writer, key, value);
          await read(reader, key, value);
        }
    };
    const shard = (letter: string, firstPort: number) =>
      [0, 1].map((place) => ({ name: `${letter}${place + 1}`, port: firstPort + place }));
    const a = shard('a', port);
    const otherThan = (server: Server) => a.find((it) => it !== server) as Server; // there are two
    await writeAll('first');
    await eventually(async () => {
      const asked = await masterAmong(a);
      const owner = await masterAmong(shard('c', port + 4));
      return (await redisCli(asked.port, 'GET', 'foo')) === `MOVED 12182 ${host}:${owner.port}`;
    });
    await expect
      .poll(async () => redisCli((await masterAmong(a)).port, 'CLUSTER', 'NODES'), { timeout: 60_000 })
      .toMatch(/myself,master .* 0-5460\n.* 5461-10922\n.* 10923-16383(\n|$)/s);

    const first = await keep(cli, '{bar}kept', a);
    const second = otherThan(first);
    await cluster.ask(`kill ${first.name}`, /Killed/);
    await announced(cluster, `${second.name} is now a master`);
    await writeAll('second');
    await read(io, '{bar}kept', 'yes');
    await cluster.ask(`restart ${first.name}`, /Restarted/);
    await announced(cluster, `${first.name} is now a replica of ${second.name}`);
    const master = await replicated(a);
    const replica = otherThan(master);
    await cluster.ask(
      `${replica.name} CLUSTER FAILOVER TAKEOVER`,
      RegExp(`${master.name} is now a replica of ${replica.name}`),
    );
    await writeAll('third');
  });
}
