/** Starts a real Valkey or Redis that keeps nothing on the disk, for tests of the queue. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { installed, onPath } from './system-program.ts';

export interface RedisServer {
  readonly url: string;
  readonly port: number;
  stop(): Promise<void>;
}

async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo; // it listens on TCP
  await once(server.close(), 'close');
  return port;
}

export const findRedis = (): string | undefined => onPath('valkey-server', 'redis-server');

export async function startRedis(wanted?: number): Promise<RedisServer> {
  const program = findRedis() ?? installed('redis-server');
  if (program === undefined)
    throw new Error(
      'The tests of the queue need Valkey or Redis. Install one: ' +
        '`sudo apt-get install redis-server`, or `brew install valkey`.',
    );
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
