/** Bad input that needs no running cluster. */
import { once } from 'node:events';
import { readdirSync, rmSync, writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { makeTempFolder, readProgram } from '#grading';
import { claimFolder } from '../../cluster/data-folder.ts';
import { planCluster, readClusterFile, type Wanted } from '../../cluster/index.ts';
import { replay } from '../../cluster/node/wal.ts';
import { NodeProcess } from '../../cluster/node-process.ts';
import { Connection, FRAME_MAX, listen } from '../../cluster/wire.ts';

const identity = { node: 's1', owner: 'a cluster' };
const file = { name: 'a', lab: '07', servers: 1, addresses: { s1: '[::1]:7401' } };

test.for([
  ['{', undefined, /is not valid JSON.*\n\{ "name"/],
  [{ ...file, server: 1 }, undefined, /is not valid: .*server/],
  [{ ...file, addresses: { s1: 'localhost' } }, undefined, /"localhost", not HOST:PORT/],
  [{ ...file, addresses: { s1: '192.0.2.1:7401' } }, undefined, /can reach 192.0.2.1.*\n {2}"secret": "\w{32}"/],
  [{ ...file, addresses: { s1: '127.example.org:7401' } }, undefined, /needs a secret/],
  [file, '0.0.0.0', /needs a secret/],
  [{ ...file, secret: 'short' }, undefined, /at least 16 characters/],
] as const)('cluster file %# is refused', ([content, host, why]) => {
  const path = join(makeTempFolder(), 'c.json');
  writeFileSync(path, typeof content === 'string' ? content : JSON.stringify(content));
  expect(() => readClusterFile(path, 'c.json', host)).toThrow(why);
});

test.for<[Partial<Wanted>, RegExp]>([
  [{ options: { preVot: true } }, /no option "preVot". Did you mean "preVote"/],
  [{ options: { heartbeatInterval: 'fast' } }, /must be a whole number from 20 to 15000 \(ms\).*, but is "fast"/],
  [{ part: 'E' }, /These parts do: A, B, C, D/],
  [{ underNemesis: true }, /has none/],
])('a cluster with %j is refused', async ([wanted, why]) => {
  const lab = '05-raft-election';
  await expect(planCluster({ lab, servers: 3, ...wanted }, readProgram(lab, { kind: 'solution' }))).rejects.toThrow(
    why,
  );
});

test('a folder with other files is not used, and stays as it was', () => {
  const folder = makeTempFolder();
  writeFileSync(join(folder, 'notes.txt'), '');
  expect(() => claimFolder(folder, 'a cluster', ['s1'])).toThrow(/contains other files/);
  expect(() => claimFolder(join(folder, 'notes.txt'), 'a cluster', ['s1'])).toThrow(/it is a file/);
  expect(readdirSync(folder)).toEqual(['notes.txt']);
});

test('a scratch folder starts with empty logs, and keeps the report of the last run', () => {
  const folder = makeTempFolder();
  for (const name of ['s1.wal', 'report.html']) writeFileSync(join(folder, name), '');
  const { unlock } = claimFolder(folder, 'a cluster', ['s1'], true);
  expect(replay(join(folder, 's1.wal'), identity, () => {}).isTorn).toBe(false);
  unlock();
  expect(readdirSync(folder)).toEqual(['report.html']);
});

test('a log that has been deleted is not created again', () => {
  const folder = makeTempFolder();
  claimFolder(folder, 'a cluster', ['s1']).unlock();
  rmSync(join(folder, 's1.wal'));
  claimFolder(folder, 'a cluster', ['s1']).unlock();
  expect(() => replay(join(folder, 's1.wal'), identity, () => {})).toThrow(/s1.wal is missing/);
});

test('a node that hangs where no steps are counted is killed, unless it is only paused', async () => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  onTestFinished(() => void vi.useRealTimers());
  const file = join(makeTempFolder(), 'silent.cjs');
  writeFileSync(file, 'setInterval(() => {}, 1000);');
  const [hung, paused] = [0, 1].map(() => new NodeProcess(file, {} as never, () => {}));
  paused?.pause();
  vi.advanceTimersByTime(15_000);
  paused?.kill();
  expect((await hung?.ended)?.problem).toMatch(/did not respond for 15 s/);
  expect(await paused?.ended).toBeUndefined();
});

function frame(text: string, length = text.length): Buffer {
  const bytes = Buffer.from(`....${text}`);
  bytes.writeUInt32BE(length);
  return bytes;
}

test.for([
  [[Buffer.from('PING\r\n')], 'does not speak this protocol'],
  [[frame('1'), frame('{')], 'sent something that is not JSON'],
  [[frame('1'), frame('', FRAME_MAX + 1)], 'sent more than 64 MiB at once'],
] as const)('a connection is closed after bad frames %#', async ([frames, why]) => {
  const server = createServer();
  onTestFinished(() => void server.close());
  connect(await listen(server, { host: '127.0.0.1', port: 0 }))
    .on('error', () => {})
    .write(Buffer.concat(frames));
  const [socket] = await once(server, 'connection');
  const closed = new Promise((resolve) => {
    const connection = new Connection(socket, resolve);
    connection.onFrame = () => connection.accept();
  });
  expect(await closed).toBe(why);
});
