/** Whatever an operator does to the files of a cluster, a correct Raft loses no acknowledged write unnoticed. */
import { cpSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { eventually } from '#dev/real-cluster';
import { redisCli } from '#dev/redis';
import { courseRoot } from '../grading/loader/root.ts';
import { makeTempFolder } from '../grading/sandbox/process/temp-folder.ts';
import { insist, outputOf, start } from './commands.fixture.ts';
import { freePorts } from './redis/ports.ts';
import { testSlips } from './slips.fixture.ts';

testSlips(4);

test('a server finds its data from any folder, is refused without them, and can be replaced', async () => {
  const cwd = makeTempFolder();
  const elsewhere = join(cwd, 'elsewhere');
  mkdirSync(elsewhere);
  const name = `test-${process.pid}`;
  const dataOf = (node: string) => join(courseRoot, '.lockstep/cluster', `${name}-${node}`);
  const addresses: { [node: string]: string } = {};
  for (const [index, port] of (await freePorts(0, 3)).entries()) {
    const node = `s${index + 1}`;
    addresses[node] = `127.0.0.1:${port}`;
    onTestFinished(() => rmSync(dataOf(node), { recursive: true, force: true }));
  }
  writeFileSync(join(cwd, 'c.json'), JSON.stringify({ name, lab: '07', servers: 3, addresses }));
  const command = (node: string) => `node ${join(cwd, 'c.json')} ${node} --solution`;
  const [s1, s2, s3] = await Promise.all([
    start(cwd, command('s1')),
    start(cwd, command('s2')),
    start(cwd, command('s3')),
  ]);
  for (const each of [s1, s2, s3]) await insist(each, 'SET', 'k', 'old');
  // Any two servers can commit those writes, so s3 may not have logged a position of s2 yet.
  await eventually(() => readFileSync(join(dataOf('s3'), 's3.wal')).includes('"s2":{"boot"'));
  await s3.kill('SIGINT');
  await insist(s1, 'SET', 'k', 'new');
  await Promise.all([s1.kill('SIGINT'), s2.kill('SIGINT')]);

  // Only s2 has the write now, and s3 could make a majority with an empty s2.
  const behind = await start(cwd, command('s3'));
  const empty = `${command('s2')} --data empty`;
  expect(await outputOf(cwd, `${empty} --port 0`)).toMatch(/^2 s2 refuses to start: s3 remembers writes.*--replace/);
  await behind.see(/s3 refused s2, because it has lost some/);
  const moved = await start(elsewhere, command('s2'));
  expect(await insist(behind, 'GET', 'k')).toBe('new');

  const first = await start(cwd, command('s1'));
  await insist(first, 'GET', 'k');
  expect(await outputOf(cwd, `${empty} --replace --port 0`)).toMatch(/^2 .*s2 cannot be replaced now/);
  await moved.kill('SIGINT');
  await insist(first, 'GET', 'k');
  // If an election interrupts the replacement, the command tells its user to try again.
  const replaced = await eventually(() =>
    start(cwd, `${empty} --replace`).catch((error) => void expect(String(error)).toMatch(/try\s+again/)),
  );
  await first.kill('SIGINT');
  expect(await insist(replaced, 'GET', 'k')).toBe('new');
  await replaced.kill('SIGINT');
  // The launcher may hear from the leader before its own server has been refused.
  expect(await outputOf(cwd, `${command('s2')} --port 0`)).toMatch(
    /^2 (s3 is the leader in term \d+\. )?s2 refuses to start: s3 remembers writes/,
  );
});

test.skipIf(process.platform === 'win32')(
  'a server stops when its log goes, and replace is safe or refused',
  async () => {
    const cwd = makeTempFolder();
    const cluster = await start(cwd, 'cluster 07 --solution --data d');
    await insist(cluster, 'SET', 'a', '1');
    await cluster.ask('replace s2', /s2 is still running/);
    // The spare server will remember an earlier boot of s2 than the others do.
    await cluster.ask('kill s4', /Killed/);
    await cluster.ask('restart s2', /Restarted/);
    // Copying onto the log would delete it first, and s2 might find it missing. A rename is atomic.
    cpSync(join(cwd, 'd/s3.wal'), join(cwd, 'copy.wal'));
    renameSync(join(cwd, 'copy.wal'), join(cwd, 'd/s2.wal'));
    await cluster.see(/s2 has stopped: \S+ was changed by another program while it was in use.*"replace s2"/);
    await insist(cluster, 'SET', 'a', '2');
    await cluster.ask('kill s3', /Killed/);
    await cluster.ask(
      'replace s2 s3',
      /cannot be replaced now: (the other voters are not a majority|there is no leader)/,
    );
    await cluster.ask('restart s3', /Restarted/);
    await eventually(async () => (await cluster.ask('replace s2', /Replaced|cannot be/))[0] === 'Replaced');
    await cluster.ask('restart s4', /Restarted/);
    await cluster.ask('kill s1', /Killed/);
    expect(await insist(cluster, 'GET', 'a')).toBe('2');

    rmSync(join(cwd, 'd'), { recursive: true });
    expect(await redisCli(cluster.port, 'SET', 'b', '2')).toMatch(/^ERR outcome unknown/);
    await cluster.see(/was deleted or moved while it was in use/);
    await cluster.ask('quit', /The data of s1, s2, s3, s4, s5 is gone from d/);
  },
);
