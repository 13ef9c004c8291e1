/** Bad input that needs no running cluster. */
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { listLabs } from '../grading/loader/labs.ts';
import { readProgram } from '../grading/loader/read-program.ts';
import { makeTempFolder } from '../grading/sandbox/process/temp-folder.ts';
import { Cluster } from './cluster.ts';
import { readClusterFile } from './cluster-file.ts';
import { readInput } from './input.ts';
import { NodeProcess } from './node-process.ts';
import { type ClusterPlan, type ClusterRequest, loadDeployments, planCluster } from './plan.ts';
import { Connection, FRAME_MAX, listen } from './wire.ts';

const file = { name: 'a', lab: '07', servers: 1, addresses: { s1: '[::1]:7401' } };

test.for([
  ['{', undefined, /is not valid JSON.*\n\{ "name"/],
  [{ ...file, server: 1 }, undefined, /is not valid: .*server/],
  [{ ...file, addresses: { s1: 'localhost' } }, undefined, /"localhost", not HOST:PORT/],
  [{ ...file, addresses: { s1: '192.0.2.1:7401' } }, undefined, /can reach 192.0.2.1.*\n {2}"secret": "\w{32}"/],
  [{ ...file, addresses: { s1: '127.example.org:7401' } }, undefined, /needs a secret/],
  [{ ...file, addresses: { s1: 'localhost:1', s2: '127.0.0.1:1' } }, undefined, /s1 and s2 the same address/],
  [{ ...file, addresses: { s1: '0.0.0.0:1' } }, undefined, /at which no peer can reach it/],
  [file, '0.0.0.0', /needs a secret/],
  [{ ...file, secret: 'short' }, undefined, /at least 16 characters/],
] as const)('cluster file %# is refused', ([content, host, why]) => {
  const path = join(makeTempFolder(), 'c.json');
  writeFileSync(path, typeof content === 'string' ? content : JSON.stringify(content));
  expect(() => readClusterFile(path, 'c.json', host)).toThrow(why);
});

const plan = (lab: string, wanted: Partial<ClusterRequest>) => {
  const { id } = listLabs().find((it) => it.id.startsWith(lab)) ?? { id: lab };
  return planCluster({ lab: id, servers: 3, ...wanted }, readProgram(id, { kind: 'solution' }));
};

test.for<[string, Partial<ClusterRequest>, RegExp]>([
  ['05', { options: { preVot: true } }, /no option "preVot". Did you mean "preVote"/],
  ['05', { options: { heartbeatInterval: 'fast' } }, /a whole number from 20 to 15000 \(ms\).*, but is "fast"/],
  ['05', { options: { heartbeatInterval: 150 } }, /at most half of electionTimeoutMin, but is 150/],
  ['05', { options: { electionTimeoutMin: 400 } }, /electionTimeoutMax must be .* but is 400. Change it too/],
  ['05', { part: 'E' }, /These parts do: A, B, C, D/],
  ['05', { underNemesis: true }, /has none/],
  ['05', { isExperiment: true }, /has no experiment/],
  ['06', { options: { maxEntries: 0 } }, /maxEntries must be a whole number from 1 to 64, but is 0/],
  ['06', { options: { compactAfter: 0.5 } }, /or null, but is 0.5/],
  ['07', { options: { configuration: {} } }, /configuration cannot be changed/],
  ['08', { part: 'B', options: { quorum: 4 } }, /from 1 to 3/],
  ['08', { part: 'C', servers: 2 }, /--servers must be from 3 to 5/],
])('a cluster of lab %s with %j is refused', async ([lab, wanted, why]) => {
  await expect(plan(lab, wanted)).rejects.toThrow(why);
});

test.for(listLabs())('the ranges of $id contain its own options, and no absurd values', async ({ id }) => {
  for (const { nodes, options: ranges = {}, store } of await loadDeployments(id))
    for (const node of nodes(3)) {
      const options = { ...Object(node.options), ...store?.stress };
      for (const [name, { accepts }] of Object.entries(ranges).filter(([it]) => it in options)) {
        const accepted = [options[name], -1, 1e300, 'words', [], {}].filter((value) => accepts(value, options));
        expect(accepted, name).toEqual([options[name]]);
      }
    }
});

test('every voter needs an address, but a spare server does not', async () => {
  const planned = (await plan('07', {})) as ClusterPlan;
  const clusterWith = (...nodes: string[]) => {
    const addresses = Object.fromEntries(nodes.map((node, port) => [node, { host: '::1', port }]));
    const member = { file: { ...file, addresses }, self: 's1', listen: undefined };
    return new Cluster(planned, { data: '', program: '', member });
  };
  expect(() => clusterWith('s1', 's4')).toThrow(/no address for s2, s3/);
  expect(clusterWith('s1', 's2', 's3').hasAddress('s4')).toBe(false);
});

test.for([
  ['Latin-1', Buffer.from('Müller Möller', 'latin1')],
  ['UTF-16', Buffer.from('word', 'utf16le')],
  ['UTF-8 that is cut short', Buffer.from('é').subarray(0, 1)],
] as const)('input in %s is refused', ([, bytes]) => {
  const folder = makeTempFolder();
  writeFileSync(join(folder, 'a.txt'), bytes);
  expect(() => readInput(folder, ['a.txt'])).toThrow(/a.txt is not a UTF-8 text file/);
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
