/** Lab 10 as real processes. Any operation may time out on a busy machine, so tests retry. */
import { expect, onTestFinished, test } from 'vitest';
import { eventually } from '#dev/real-cluster';
import { redisSession, startRedis } from '#dev/redis';
import { makeTempFolder } from '../../grading/sandbox/process/temp-folder.ts';
import { insist, outputOf, start } from '../commands.fixture.ts';
import { gatewayToShards, repliesTo } from './sharded.fixture.ts';

test('the gateway replies as Redis does', async () => {
  const redis = await startRedis();
  onTestFinished(() => redis.stop());
  const { port } = await gatewayToShards();
  for (const script of [
    'GET x; SET x 1; APPEND x 23; STRLEN x; MSET y 4 z 5; MGET x w y; EXISTS x x w; DEL x x w; GETSET y 6; GETDEL y',
    '*3\r\n$3\r\nSET\r\n$1\r\ne\r\n$0\r\n; GET e; EXISTS e',
    'MULTI; SET x 1; PING; APPEND x 2; GET x; UNWATCH; DEL x; GET x; EXEC',
    'EXEC; DISCARD; MULTI; EXEC; MULTI; SET x 1; DISCARD; GET x',
    'MULTI; SET x 2; GET; EXEC; GET x',
    'MULTI; SET x 3; MSET y 1 z; EXEC; GET x',
    'MULTI; SET x 4; EXEC now; GET x; EXEC; EXEC now',
  ]) {
    const commands = script.split('; ');
    expect.soft(await repliesTo(port, ...commands), script).toEqual(await repliesTo(redis.port, ...commands));
  }
});

test('redis-cli runs MULTI across shards while one moves and a leader dies, and again after a new start', async () => {
  const cwd = makeTempFolder();
  const command = 'cluster 10 --solution --data d';
  const cluster = await start(cwd, command);
  const acknowledged: string[] = [];
  let count = 0;
  const appendToBoth = async (port: number) => {
    const value = `${count++};`;
    const lines = await redisSession(port, 'MULTI', `APPEND a/x ${value}`, `APPEND b/y ${value}`, 'EXEC');
    expect(lines.join(' ')).toMatch(/^OK QUEUED QUEUED ((\d+) \2$|ERR outcome unknown|ERR not executed)/);
    return lines.length === 5 && acknowledged.push(value);
  };
  let isOver = false;
  const load = [1, 2].map(async () => {
    while (!isOver) await appendToBoth(cluster.port);
  });
  await eventually(() => acknowledged.length > 0);
  await cluster.ask('kill leader', /Write g1.leader/);
  await eventually(async () => (await cluster.ask('kill g1.leader', /(Killed g1)|no leader/))[1]);
  await cluster.ask('move a g3', /Moved|background/);
  await eventually(async () => (await cluster.table()).some((row) => /g3 leader \d+ a c$/.test(row.join(' '))));
  isOver = true;
  await Promise.all(load);
  await cluster.kill('SIGINT');

  const again = await start(cwd, command);
  await eventually(() => appendToBoth(again.port));
  const [x = '', y] = (await insist(again, 'MGET', 'a/x', 'b/y')).split('\n');
  const values = x.match(/\d+;/g) ?? [];
  expect(y).toBe(x);
  expect(values).toHaveLength(new Set(values).size);
  expect(values).toEqual(expect.arrayContaining(acknowledged));
});

test('the nemesis passes the solution', async () => {
  const output = await outputOf(makeTempFolder(), 'cluster 10 --solution --servers 1 --nemesis 2');
  expect(output).toMatch(/^0 .*The history is strictly serializable/);
});

test('a store without its Raft is told how to get it', async () => {
  const output = await outputOf(makeTempFolder(), 'cluster 10 --servers 1 --data d --port 0');
  expect(output).toMatch(/^1 .*still to do: Carry over your Raft from lab 06/);
});
