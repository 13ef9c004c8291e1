/** Real processes, started by the real command. Any operation may time out on a busy machine, so tests retry. */
import { once } from 'node:events';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { createClient } from '@redis/client';
import { Redis } from 'ioredis';
import { expect, onTestFinished, test } from 'vitest';
import { eventually, type RealCluster } from '#dev/real-cluster';
import { freePort, redisCli, redisPipe } from '#dev/redis';
import { listLabs } from '../grading/loader/labs.ts';
import { readProgram } from '../grading/loader/read-program.ts';
import { courseRoot } from '../grading/loader/root.ts';
import { isAlive, makeTempFolder } from '../grading/sandbox/process/temp-folder.ts';
import { Cluster } from './cluster.ts';
import { insist, outputOf, start, unlessStalled } from './commands.fixture.ts';
import { loadDeployments, planCluster } from './plan.ts';
import { freePorts } from './redis/ports.ts';
import { Shell } from './shell.ts';
import { dial } from './wire.ts';

const pidsOf = async (cluster: RealCluster) => (await cluster.table()).map(([, pid]) => Number(pid)).filter(Boolean);

/** A process whose parent has died stays a zombie in a container without an init process. */
function isRunning(pid: number): boolean {
  try {
    return process.platform === 'linux' ? !/\) Z/.test(readFileSync(`/proc/${pid}/stat`, 'utf8')) : isAlive(pid);
  } catch {
    return false;
  }
}

test('no APPEND is lost or doubled when leaders are killed under load, and data survives the launcher', async () => {
  const cwd = makeTempFolder();
  const command = 'cluster 06 --solution --data d --option compactAfter=50';
  const cluster = await start(cwd, command);
  const io = new Redis(cluster.port);
  const node = await createClient({ socket: { port: cluster.port } }).connect();
  const appends = [
    (value: string) => io.append('k', value),
    (value: string) => node.append('k', value),
    (value: string) =>
      redisCli(cluster.port, 'APPEND', 'k', value).then((reply) => reply === '0' || Promise.reject(reply)),
  ];
  const acknowledged: string[] = [];
  const refused: string[] = [];
  let count = 0;
  let isOver = false;
  const load = appends.map(async (append) => {
    while (!isOver) {
      const value = `${count++};`;
      await append(value).then(
        () => acknowledged.push(value),
        (error) => {
          if (String(error).includes('ERR not executed')) refused.push(value);
          else expect(String(error)).toMatch(/ERR outcome unknown/);
        },
      );
    }
  });
  for (const fault of ['kill', 'poweroff', 'kill']) {
    const goal = acknowledged.length + 60;
    await eventually(() => acknowledged.length > goal);
    const [, victim] = await eventually(async () => {
      const found = await cluster.ask(`${fault} leader`, /(?:Killed|off) (s\d)|no leader/);
      return found[1] === undefined ? undefined : found;
    });
    await eventually(() => acknowledged.length > goal + 60);
    await cluster.ask(`restart ${victim}`, /Restarted/);
  }
  isOver = true;
  await Promise.all(load);
  io.disconnect();
  node.destroy();

  expect(await outputOf(cwd, `${command} --port 0`)).toMatch(`is in use by process ${cluster.pid}`);
  const pids = await pidsOf(cluster);
  await cluster.ask('pause s1', /Paused/);
  process.kill(cluster.pid, 'SIGKILL');
  await eventually(() => !pids.some(isRunning));

  const again = await start(cwd, command);
  const values: string[] = (await insist(again, 'GET', 'k')).match(/\d+;/g) ?? [];
  expect(values).toHaveLength(new Set(values).size);
  expect(acknowledged.filter((it) => !values.includes(it))).toEqual([]);
  expect(refused.filter((it) => values.includes(it))).toEqual([]);
  const later = await pidsOf(again);
  expect([await again.kill('SIGINT'), later.length, later.filter(isRunning)]).toEqual([130, 3, []]);
  expect(await outputOf(cwd, `${command} --port 0 --servers 5`)).toMatch(/^2 .*belongs to another cluster.*servers 3/);
});

test('lab 07 changes its members, and a minority cannot write', async () => {
  const cluster = await start(makeTempFolder(), 'cluster 07 --solution --servers 1 --data d');
  for (const line of ['put "a key" "é b"', 'add s2', 'transfer s2'])
    await eventually(async () => (await cluster.ask(line, /OK|Error/))[0] === 'OK');
  await eventually(async () => (await cluster.table())[1]?.at(-1) === 's1 s2');
  await cluster.ask('partition s1', /Cut off s1/);
  await cluster.ask('put x y', /outcome unknown/);
  await cluster.ask('heal', /No node/);
  await eventually(async () => (await cluster.ask('remove s1', /OK|Error/))[0] === 'OK');
  await cluster.ask('kill s1', /Killed/);
  expect(await insist(cluster, 'GET', 'a key')).toBe('é b');
  await cluster.ask('remove s2', /Error: the leader refused: invalid/);
});

test.skipIf(process.platform === 'win32')(
  'a write that the disk refuses stops the server, and loses nothing',
  async () => {
    const cwd = makeTempFolder();
    const command = 'cluster 06 --solution --servers 1 --data d';
    // Files may have 4,000 blocks of 512 bytes: enough for the bundles, but less than a log may grow to.
    const cluster = await start(cwd, command, ['sh', '-c', 'ulimit -f 4000; exec "$@"', 'sh']);
    const value = 'v'.repeat(100_000);
    let last = -1;
    for (let n = 0; !cluster.printed().includes('cannot use'); n++)
      if ((await redisCli(cluster.port, 'SET', `${n}`, value)) === 'OK') last = n;
    await cluster.see(/s1 cannot use \S+s1.wal: .*nothing is lost/);
    await cluster.kill('SIGINT');
    const again = await start(cwd, command);
    expect(await insist(again, 'GET', `${last}`)).toBe(value);
    await again.kill('SIGINT');

    const wal = join(cwd, 'd/s1.wal');
    writeFileSync(wal, readFileSync(wal).fill('x', 150_000, 150_001));
    expect(await outputOf(cwd, `${command} --port 0`)).toMatch(/^2 s1 refuses to start: \S+ is damaged at byte \d+/);
  },
);

test('a handler that throws or never returns stops its node at its line, and restart runs the fix', async () => {
  const cwd = makeTempFolder();
  cpSync(join(courseRoot, 'solutions/06-raft-replication'), cwd, {
    recursive: true,
    filter: (it) => !/tests$|evidence$/.test(it),
  });
  const store = readFileSync(join(cwd, 'store.ts'), 'utf8');
  const head = 'read(key: string): string {';
  const line = store.slice(0, store.indexOf(head)).split('\n').length;
  const bugs = "if (key === 'throw') [][0].x; while (key === 'loop');";
  writeFileSync(join(cwd, 'store.ts'), store.replace(head, `${head} ${bugs}`));
  const cluster = await start(cwd, 'cluster 06 --path . --servers 1 --data d');
  await insist(cluster, 'SET', 'k', 'v');
  await cluster.ask('get throw', RegExp(`s1 stopped at ./store.ts:${line}: onRequest of s1 threw a TypeError .*'x'`));
  await cluster.see(/outcome unknown/); // it may come before or after the line above
  await cluster.ask('restart s1', /is the leader/);
  await cluster.ask('get loop', RegExp(`store.ts:${line}: .*Look for a loop that never ends`));
  writeFileSync(join(cwd, 'store.ts'), store.replace(head, `${head} (`));
  await cluster.ask('restart s1', /store.ts:\d+.*Nothing was restarted/);
  writeFileSync(join(cwd, 'store.ts'), store.replace(head, `${head} if (key === 'loop') return 'fixed';`));
  await cluster.ask('restart s1', /Restarted/);
  expect([await insist(cluster, 'GET', 'k'), await insist(cluster, 'GET', 'loop')]).toEqual(['v', 'fixed']);
});

test('servers with different programs form one cluster, and keep strangers out', async () => {
  const cwd = makeTempFolder();
  const ports = await freePorts(0, 3);
  const addresses = Object.fromEntries(ports.map((port, n) => [`s${n + 1}`, `127.0.0.1:${port}`]));
  const secret = 'a secret for this test';
  writeFileSync(join(cwd, 'c.json'), JSON.stringify({ name: 'class', lab: '07', servers: 3, addresses, secret }));
  const first = await start(cwd, 'node c.json s1 --solution --data d1');
  const second = await start(cwd, 'node c.json s2 --alternative rounds --data d2');
  await insist(first, 'SET', 'k', 'v');
  expect(await insist(second, 'GET', 'k')).toBe('v');
  await first.ask('kill s2', /s2 runs elsewhere/);
  await first.ask('add s4', /s4 has no address/);
  expect(await outputOf(cwd, 'node c.json s1 --solution --port 0 --data other')).toMatch(
    /^2 .*another program is using/,
  );

  const address = { host: '127.0.0.1', port: ports[0] ?? 0 };
  const cluster = '"class", lab 07-raft-membership (part A) with --servers 3';
  const intrude = (credentials: object, frame: unknown) =>
    new Promise((closed) => {
      const connection = dial(
        address,
        { cluster, secret, ...credentials },
        { from: 's3', to: 's1' },
        { onClose: closed },
      );
      connection.send({ message: frame });
    });
  expect(await intrude({ secret: 'another secret' }, null)).toMatch(/has the same secret/);
  await first.see(/s1 refused a connection that does not have the same secret/);
  await intrude({ cluster: 'another' }, null);
  await first.see(/different clusters/);
  await intrude({}, { type: 'timeoutNow', term: -1 });
  await first.see(/s1 disconnected s3, which sent an invalid value: message.term must be/);
  await once(connect(address).end('hello\n').resume(), 'close');
  expect(await insist(first, 'GET', 'k')).toBe('v');
});

test.skipIf(process.platform === 'win32')('nothing in the console holds up the gateway', async () => {
  const cluster = await start(makeTempFolder(), 'cluster 06 --solution --servers 1 --data d');
  await insist(cluster, 'SET', 'long', 'x'.repeat(100_000));
  const shown = /^("[x ]{999,1100}… \(100000 bytes in all\))|outcome unknown/;
  await eventually(async () => (await cluster.ask('get long', shown))[1]);
  await cluster.ask('put k M\uFFFDller', /Not run: the line is not valid UTF-8/);
  // As Ctrl-S does, or anything else that keeps the launcher busy.
  process.kill(cluster.pid, 'SIGSTOP');
  expect([await insist(cluster, 'SET', 'k', 'v'), await insist(cluster, 'GET', 'k')]).toEqual(['OK', 'v']);
});

test('redis-cli --pipe gets 10,000 commands through, each once', async () => {
  const cluster = await start(makeTempFolder(), 'cluster 06 --solution --servers 1 --data d');
  await insist(cluster, 'SET', 'ready', 'yes');
  // If the server stalls, the rest of the pipeline is refused. So each attempt has a key of its own.
  await unlessStalled(async (nth) => {
    const key = `k${nth}`;
    const summary = await redisPipe(cluster.port, `APPEND ${key} x\r\n`.repeat(10_000));
    expect(summary).toMatch('replies: 10000');
    const errors = Number(/errors: (\d+)/.exec(summary)?.[1]);
    const { length } = await insist(cluster, 'GET', key);
    // A command that has timed out may still have taken effect.
    expect(length).toBeGreaterThanOrEqual(10_000 - errors);
    expect(length).toBeLessThanOrEqual(10_000);
    return errors === 0;
  });
});

test('a taken port is refused', async () => {
  const cwd = makeTempFolder();
  const port = await freePort();
  const taken = createServer().listen(port, '127.0.0.1');
  onTestFinished(() => void taken.close());
  for (const lab of ['06', '08'])
    expect(await outputOf(cwd, `cluster ${lab} --solution --data d --port ${port}`)).toMatch(/^2 .*using that.*--port/);
});

test.for(listLabs().slice(0, 5))('every part of $id answers its example, also after a restart', async ({ id: lab }) => {
  for (const { parts, example = '' } of await loadDeployments(lab)) {
    const plan = await planCluster({ lab, part: parts[0], servers: 2 }, readProgram(lab, { kind: 'solution' }));
    if (!('nodes' in plan)) throw new Error('The solution does not build.');
    const cluster = new Cluster(plan, { data: makeTempFolder(), program: 'solution' });
    onTestFinished(() => cluster.stop());
    await cluster.start();
    const shell = new Shell(cluster, undefined, async () => true);
    const answer = (line: string) => Promise.all([once(cluster.links, 'output'), shell.run(line)]);
    expect((await answer(example))[1]).toBe('');
    if (plan.nodes[0]?.disk !== undefined) {
      await shell.run('restart all');
      expect((await answer('d get page=0'))[0][1]).toMatchObject({ data: 'hello' });
    }
    expect(await shell.run(`${example} extra=1`)).toMatch(/^Not sent: .*extra/);
    expect(cluster.firstFailure).toBeUndefined();
    await cluster.stop();
  }
});

test('keys keep their order over a socket, in the log, and in a compacted log', async () => {
  const lab = '00-warm-up';
  const client = `import { Node } from '#contract';
    export class Client extends Node {
      status = { waiting: 0 };
      onRequest({ id }) { this.send('s', { id, type: 'ask' }); }
      onMessage(from, { id }) { this.output({ type: 'answered', id, ticket: 1 }); }
    }`;
  const server = `import { Node } from '#contract';
    export class Server extends Node {
      status = { tickets: 0 };
      onMessage(from, message) {
        if (!this.storage.get('first')) this.storage.set('first', { z: message, a: 1 });
        this.send(from, { type: 'answer', id: JSON.stringify(this.storage.get('first')), ticket: 1 });
      }
    }`;
  const solution = readProgram(lab, { kind: 'solution' });
  const files = new Map([...solution.files, ['client.ts', client], ['server.ts', server]]);
  const plan = await planCluster({ lab, part: 'D', servers: 1 }, { ...solution, files });
  if (!('nodes' in plan)) throw new Error('The program does not build.');
  const cluster = new Cluster(plan, { data: makeTempFolder(), program: 'solution' });
  onTestFinished(() => cluster.stop());
  await cluster.start();
  // Each boot compacts the log, so the third one reads a checkpoint.
  for (const boot of [1, 2, 3]) {
    if (boot > 1) await new Shell(cluster, undefined, async () => true).run('restart all');
    let answer: unknown;
    cluster.links.once('output', (_, output) => (answer = output));
    await eventually(() => {
      cluster.links.request('c1', { type: 'ask', id: `${boot}` });
      return answer;
    });
    expect(answer).toMatchObject({ id: '{"z":{"id":"1","type":"ask"},"a":1}' });
  }
});

test('the nemesis passes the solution, and catches a store that forgets', async () => {
  const cwd = makeTempFolder();
  // These runs are so short that a stall can leave one without a fault, or without a read after a write.
  await unlessStalled(async () => {
    expect(await outputOf(cwd, 'cluster 07 --solution --nemesis 3')).toMatch(/^0 .*The history is linearizable/);
    const page = readFileSync(join(cwd, '.lockstep/cluster/raft-membership-solution-3-nemesis/report.html'), 'utf8');
    return /Operations per second.*<rect class="\w+ band"/s.test(page);
  });
  for (const [name, text] of readProgram('06-raft-replication', { kind: 'solution' }).files)
    writeFileSync(join(cwd, name), text.replace("this.values.get(key) ?? ''", "''"));
  const caught = await unlessStalled(async () => {
    const output = await outputOf(cwd, 'cluster 06 --path . --nemesis 1');
    return output.startsWith('0 ') ? undefined : output;
  });
  expect(caught).toMatch(/^1 .*not linearizable.*Rule .*Violation .*②/);
});
