/** A real Valkey or Redis that keeps nothing on the disk, for tests of the queue, and its command-line client. */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { tmpdir } from 'node:os';
import { promisify } from 'node:util';
import { freePorts } from '../../cluster/redis/ports.ts';
import { notInstalled, onPath } from './system-program.ts';

export interface RedisServer {
  readonly url: string;
  readonly port: number;
  stop(): Promise<void>;
}

/** Outside the range that `listen(0)` draws from, so that no such server takes it before the test uses it. */
export async function freePort(): Promise<number> {
  const [port = 0] = await freePorts(0, 1);
  return port;
}

export const findRedis = (): string | undefined => onPath('valkey-server', 'redis-server');

function needRedis(): string {
  const program = findRedis();
  if (program === undefined) throw notInstalled('Redis or Valkey', 'test:all');
  return program;
}

/** The client is installed next to the server. */
const runCli = (port: number, words: readonly string[]) =>
  promisify(execFile)(needRedis().replace(/server$/, 'cli'), ['-p', `${port}`, ...words]);

/** Runs one command, and resolves to the reply or the error. */
export const redisCli = async (port: number, ...words: string[]): Promise<string> =>
  (await runCli(port, words)).stdout.trim();

/** Sends these commands with `redis-cli --pipe`, and resolves to what it prints. */
export async function redisPipe(port: number, commands: string): Promise<string> {
  const running = runCli(port, ['--pipe']);
  running.child.stdin?.end(commands);
  // It exits with 1 if any reply is an error.
  const { stdout } = await running.catch((error) => (/errors: \d/.test(error.stdout) ? error : Promise.reject(error)));
  return stdout;
}

/** Types these commands into one `redis-cli`, and resolves to the lines that it prints. */
export async function redisSession(port: number, ...commands: string[]): Promise<string[]> {
  const running = runCli(port, []);
  running.child.stdin?.end(`${commands.join('\n')}\n`);
  return (await running).stdout.trim().split('\n');
}

export async function startRedis(wanted?: number): Promise<RedisServer> {
  const program = needRedis();
  const port = wanted ?? (await freePort());
  const server = spawn(program, ['--port', `${port}`, '--bind', '127.0.0.1', '--save', ''], { cwd: tmpdir() });
  const ended = once(server, 'exit');
  let log = '';
  await new Promise<void>((resolve, reject) => {
    server.stdout.on('data', (text) => {
      log += text;
      if (/ready to accept connections/i.test(log)) resolve();
    });
    ended.then(() => reject(new Error(`${program} did not start:\n${log}`)), reject);
  });
  return {
    url: `redis://127.0.0.1:${port}`,
    port,
    async stop() {
      server.kill('SIGKILL');
      await ended;
    },
  };
}
