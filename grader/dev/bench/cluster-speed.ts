/**
 * Lab 06's solution as a real cluster, beside a real etcd. `etcd/` pins etcd's version and contains the load generator,
 * which uses the usual Go client of each store. Needs Go, `ps` and `pgrep`.
 */
import { execFile, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { courseRoot } from '../../grading/loader/root.ts';
import { count } from '../../views/reports/style.ts';
import { eventually, startCluster } from '../support/real-cluster.ts';
import { freePort } from '../support/redis.ts';
import { type Benchmark, fixed, median, wallTimeMs } from './timing.ts';

const ROUNDS = 3;
const WRITES = 50_000;
const FAILOVERS = 21;

/**
 * etcd counts an election timeout of 200 ms as 5 to 9 ticks of 40 ms, and the first tick comes at any moment after the
 * last heartbeat. So it really waits from 160 to 360 ms, where our default is 200 to 400 ms.
 */
const AS_ETCD = '--option electionTimeoutMin=160 --option electionTimeoutMax=360';

type Metrics = { readonly [name in 'rate' | 'p50' | 'p99' | 'failed' | 'failover']: number };

interface Store {
  /** The load generator's arguments for reaching the leader, and for surviving its death. */
  find(): Promise<{ readonly pid: number; readonly leader: string[]; readonly others: string[] }>;
  /** Restarts the dead server. */
  repair(): Promise<unknown>;
  stop(): Promise<unknown>;
}

/** Works in a folder of the project, because the temporary folder may be in memory, where fsync is free. */
async function inFolder(work: (folder: string, load: (...args: string[]) => Promise<Metrics>) => Promise<void>) {
  mkdirSync(join(courseRoot, '.lockstep'), { recursive: true });
  const folder = mkdtempSync(join(courseRoot, '.lockstep/bench-'));
  const cwd = fileURLToPath(new URL('etcd', import.meta.url));
  try {
    execFileSync('go', ['build', '-o', join(folder, 'load'), '.'], { cwd });
    execFileSync('go', ['build', '-o', join(folder, 'etcd'), 'go.etcd.io/etcd/server/v3'], { cwd });
    await work(folder, async (...args) => JSON.parse((await promisify(execFile)(join(folder, 'load'), args)).stdout));
  } finally {
    rmSync(folder, { recursive: true });
  }
}

async function startOurs(folder: string, ...flags: string[]): Promise<Store> {
  const words = ['cluster 06 --solution --data', mkdtempSync(join(folder, 'ours')), ...flags];
  const cluster = await startCluster(folder, words.join(' '));
  const gateway = [`127.0.0.1:${cluster.port}`];
  const rowWith = (cell: string) => eventually(async () => (await cluster.table()).find((it) => it.includes(cell)));
  return {
    async find() {
      // As for etcd: until every server knows the leader.
      await eventually(async () => new Set((await cluster.table()).map((row) => row.at(-1))).size === 1);
      return { pid: Number((await rowWith('leader'))[1]), leader: gateway, others: gateway };
    },
    repair: async () => cluster.ask(`restart ${(await rowWith('down'))[0]}`, /Restarted/),
    stop: () => cluster.kill('SIGINT'),
  };
}

/** Configured with our election timeout and heartbeat interval. Everything else is etcd's default. */
async function startEtcd(folder: string): Promise<Store> {
  const data = mkdtempSync(join(folder, 'etcd'));
  const url = async () => `http://127.0.0.1:${await freePort()}`;
  const members = await Promise.all(
    ['a', 'b', 'c'].map(async (name) => ({ name, peer: await url(), api: await url() })),
  );
  const start = ({ name, peer, api }: (typeof members)[number]) => {
    const flags =
      `--name ${name} --data-dir ${name} --listen-peer-urls ${peer} --initial-advertise-peer-urls ${peer} ` +
      `--listen-client-urls ${api} --advertise-client-urls ${api} --election-timeout 200 --heartbeat-interval 40 ` +
      `--initial-cluster ${members.map((it) => `${it.name}=${it.peer}`)}`;
    return spawn(join(folder, 'etcd'), flags.split(' '), { cwd: data, stdio: 'ignore' });
  };
  let running = members.map(start);
  const metricsOf = ({ api }: (typeof members)[number]) =>
    fetch(`${api}/metrics`).then(
      (response) => response.text(),
      () => '',
    );
  return {
    find: () =>
      eventually(async () => {
        const metrics = await Promise.all(members.map(metricsOf));
        const place = metrics.findIndex((text) => text.includes('\netcd_server_is_leader 1'));
        if (place < 0 || !metrics.every((text) => text.includes('\netcd_server_has_leader 1'))) return undefined;
        const urls = members.map(({ api }) => api);
        return {
          pid: running[place]?.pid ?? 0,
          leader: ['-store=etcd', ...urls.filter((_, n) => n === place)],
          others: ['-store=etcd', ...urls.filter((_, n) => n !== place)],
        };
      }),
    async repair() {
      running = members.map((member, n) => (running[n]?.signalCode === null ? running[n] : start(member)));
    },
    stop: () => Promise.all(running.map((child) => child.kill('SIGKILL') && once(child, 'exit'))),
  };
}

export const besideEtcd: Benchmark = {
  what: 'against a three-node etcd: durable writes by 50 clients (aim: 1.2×), and failover (aim: 1.1×)',
  run: (say) =>
    inFolder(async (folder, load) => {
      say(execFileSync(join(folder, 'etcd'), ['--version'], { encoding: 'utf8' }).split('\n')[0] ?? '');
      const starters = {
        ours: startOurs,
        etcd: startEtcd,
        "ours with etcd's real timeouts": (where: string) => startOurs(where, AS_ETCD),
      };
      const sides = Object.entries(starters).map(([name, start]) => ({
        name,
        start,
        runs: [] as Metrics[],
        gaps: [] as number[],
      }));
      for (let round = 0; round < ROUNDS; round++) {
        for (const { start, runs, gaps } of sides) {
          const store = await start(folder);
          try {
            const { leader } = await store.find();
            await load('-writes=10000', ...leader); // a warm-up
            runs.push(await load(`-writes=${WRITES}`, ...leader));
            for (let n = 0; n < FAILOVERS; n++) {
              const { pid, others } = await store.find();
              gaps.push((await load(`-kill=${pid}`, ...others)).failover);
              await store.repair();
            }
          } finally {
            await store.stop();
          }
        }
      }
      const [ours, etcd, equal] = sides.map(({ name: side, runs, gaps }) => {
        const rate = median(runs.map((run) => run.rate));
        const p50 = median(runs.map((run) => run.p50));
        const p99 = median(runs.map((run) => run.p99));
        say(
          `${side}: ${fixed(rate, 0)} writes/s (${runs.map((it) => fixed(it.rate, 0))}), ` +
            `p50 ${fixed(p50, 1)} ms, p99 ${fixed(p99, 1)} ms, ${runs.reduce((sum, it) => sum + it.failed, 0)} failed; ` +
            `failover ${fixed(median(gaps), 0)} ms ` +
            `(${gaps.length} from ${fixed(Math.min(...gaps), 0)} to ${fixed(Math.max(...gaps), 0)} ms)`,
        );
        return { rate, failover: median(gaps) };
      });
      const ratio = (side: typeof ours, name: 'rate' | 'failover') =>
        `${fixed((side?.[name] ?? 0) / (etcd?.[name] ?? 0))}×`;
      say(`writes: ${ratio(ours, 'rate')}`);
      say(`failover: ${ratio(equal, 'failover')} at equal timeouts, ${ratio(ours, 'failover')} at equal settings`);
      const starts: number[] = [];
      for (let round = 0; round < 5; round++) {
        let store: Store | undefined;
        const first = async () => {
          store = await startOurs(folder);
          await load('-writes=1', ...(await store.find()).leader);
        };
        starts.push(await wallTimeMs(first).finally(() => store?.stop()));
      }
      say(`from the command to the first write, without npx: ${fixed(median(starts) / 1000)} s`);
    }),
};

export const millionWrites: Benchmark = {
  what: 'memory and disk over a million writes to 1,000 keys (aim: flat)',
  run: (say) =>
    inFolder(async (folder, load) => {
      const cluster = await startCluster(folder, 'cluster 06 --solution --data data');
      const data = join(folder, 'data');
      const gateway = Number(execFileSync('pgrep', ['-P', `${cluster.pid}`, '-f', 'gateway.cjs']));
      const megabytesOf = (pid: unknown) => fixed(Number(execFileSync('ps', ['-o', 'rss=', `${pid}`])) / 1024, 0);
      try {
        for (let tenth = 1; tenth <= 10; tenth++) {
          const { failed } = await load('-writes=100000', `127.0.0.1:${cluster.port}`);
          const servers = (await cluster.table()).map(([, pid]) => megabytesOf(pid));
          const disk = readdirSync(data).reduce((sum, name) => sum + statSync(join(data, name)).size, 0);
          say(
            `${count(tenth * 100_000)} writes (${failed} failed): servers ${servers.join(', ')} MB, ` +
              `gateway ${megabytesOf(gateway)} MB, disk ${fixed(disk / 2 ** 20, 1)} MB`,
          );
        }
      } finally {
        await cluster.kill('SIGINT');
      }
    }),
};
