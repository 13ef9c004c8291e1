/** Runs the installed `redis-server` under Sentinel, on loopback, with its files in a temporary folder. */
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { connect, createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import type { RedisExperiment } from '../../grading/course/redis-service.ts';
import { guardOrphan } from '../../grading/sandbox/process/orphan-guard.ts';
import { makeTempFolder } from '../../grading/sandbox/process/temp-folder.ts';
import { freePorts } from '../redis/ports.ts';
import { listen } from '../wire.ts';
import { agreesOnMaster, isMonitored, replicates, sentinelClientOptions, waitUntil } from './sentinel-subject.ts';
import { NotWorking, type Subject } from './trial.ts';

const HOST = '127.0.0.1';

export interface InstalledRedis {
  readonly program: string;
  /** "Redis 8.8.0" */
  readonly name: string;
}

export function findRealRedis(): InstalledRedis | undefined {
  for (const program of ['redis-server', 'valkey-server']) {
    const { stdout } = spawnSync(program, ['--version'], { encoding: 'utf8', windowsHide: true });
    const [, product, version] = /^(\w+) server v=(\S+)/.exec(stdout ?? '') ?? [];
    if (product !== undefined) return { program, name: `${product} ${version}` };
  }
  return undefined;
}

/**
 * Only root can make a firewall drop packets. So the replicas and the sentinels know the first master only by the port
 * of a proxy, which can be cut, and clients are told to bypass it.
 */
export async function startRealRedis(
  { program }: InstalledRedis,
  { masterName: name, downAfter, failoverTimeout }: RedisExperiment,
  counts: { readonly servers: number; readonly sentinels: number },
): Promise<Subject> {
  const [proxied = 0, ...others] = await freePorts(0, 1 + counts.servers + counts.sentinels);
  const ports = { name, servers: others.slice(0, counts.servers), sentinels: others.slice(counts.servers) };
  const [master = 0, ...replicas] = ports.servers;
  const proxy = await openProxy(proxied, master);
  const folder = makeTempFolder();
  const running = new Map<number, { readonly child: ChildProcess; readonly ended: Promise<void> }>();
  let failure: NotWorking | undefined;

  const start = (port: number, settings: readonly string[], ...flags: string[]) => {
    const file = `${port}.conf`; // a sentinel rewrites its file, and also that of a server that it reconfigures
    writeFileSync(join(folder, file), [`port ${port}`, `bind ${HOST}`, ...settings, ''].join('\n'));
    const child = spawn(program, [file, ...flags], { cwd: folder, windowsHide: true });
    const guard = child.pid === undefined ? undefined : guardOrphan(child.pid);
    let log = '';
    for (const stream of [child.stdout, child.stderr])
      stream.on('data', (text) => {
        log = (log + text).slice(-1000);
      });
    const ended = new Promise<void>((resolve) => child.on('close', resolve).on('error', () => resolve()));
    running.set(port, { child, ended });
    void ended.then(() => {
      guard?.dismiss();
      if (!child.killed) failure ??= new NotWorking(`${program} exited: ${log.trim().split('\n').at(-1)}`);
    });
  };
  const kill = async (port: number) => {
    running.get(port)?.child.kill('SIGKILL');
    await running.get(port)?.ended;
  };
  const checked = (holds: () => Promise<boolean>) => () => (failure ? Promise.reject(failure) : holds());
  const subject: Subject = {
    client: { ...sentinelClientOptions(ports), natMap: { [`${HOST}:${proxied}`]: { host: HOST, port: master } } },
    hasWait: true,
    kill: () => kill(master),
    cutOff: async () => proxy.cut(true),
    heal: async () => proxy.cut(false),
    isSettled: checked(() => agreesOnMaster(ports, (port) => (port === proxied ? master : port))),
    async stop() {
      await Promise.all([...running.keys()].map(kill));
      proxy.close();
    },
  };

  try {
    // Like the lab's servers, they keep nothing on the disk, and send a snapshot as soon as it is asked for.
    const inMemory = (port: number) => ['save ""', `dbfilename ${port}.rdb`, 'repl-diskless-sync-delay 0'];
    start(master, [...inMemory(master), `replica-announce-port ${proxied}`]);
    for (const port of replicas) start(port, [...inMemory(port), `replicaof ${HOST} ${proxied}`]);
    // A sentinel that starts before the replicas are connected takes another 10 s to find them.
    await waitUntil(
      checked(() => replicates(ports)),
      'Its replicas did not connect.',
    );
    const monitoring = [
      `sentinel monitor ${name} ${HOST} ${proxied} ${Math.floor(counts.sentinels / 2) + 1}`,
      `sentinel down-after-milliseconds ${name} ${downAfter}`,
      `sentinel failover-timeout ${name} ${failoverTimeout}`,
    ];
    for (const port of ports.sentinels) start(port, monitoring, '--sentinel');
    await waitUntil(
      checked(() => isMonitored(ports)),
      'Its sentinels did not find each other.',
    );
    return subject;
  } catch (error) {
    await subject.stop();
    throw error;
  }
}

async function openProxy(port: number, target: number) {
  const sockets = new Set<Socket>();
  let isCut = false;
  const forward = (from: Socket, to: Socket) => {
    sockets.add(from);
    from.on('error', () => {}); // 'close' follows
    from.on('close', () => {
      sockets.delete(from);
      to.destroy();
    });
    from.setNoDelay(true).pipe(to);
  };
  const server = createServer((near) => {
    if (isCut) return void near.destroy();
    const far = connect(target, HOST);
    forward(near, far);
    forward(far, near);
  });
  await listen(server, { host: HOST, port });
  const cut = (wanted: boolean) => {
    isCut = wanted;
    if (isCut) for (const socket of sockets) socket.destroy();
  };
  return {
    cut,
    close() {
      server.close();
      cut(true);
    },
  };
}
