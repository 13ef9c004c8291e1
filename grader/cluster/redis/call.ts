/** A Redis client for single commands. */
import type { RedisOptions } from 'ioredis';

export type ClientOptions = Omit<RedisOptions, 'replyMapping'>;

/** How long a frozen server is waited for. */
const TIMEOUT_MS = 10_000;

/** Loaded on demand, since most clusters never need it. */
export async function redisClient(options: ClientOptions) {
  const { Redis } = await import('ioredis');
  return new Redis(options).on('error', () => {}); // commands reject too
}

/**
 * Runs the commands on one new connection to a port on loopback, and never resends them. Resolves to the last reply, or
 * to an Error. Replies are in RESP2, so maps are flat arrays.
 */
export async function callRedis(port: number, ...commands: readonly (readonly string[])[]): Promise<unknown> {
  const options = { protocol: 2, retryStrategy: () => null, commandTimeout: TIMEOUT_MS } as const;
  const client = await redisClient({ host: '127.0.0.1', port, ...options, enableReadyCheck: false });
  try {
    let reply: unknown;
    for (const [name = '', ...args] of commands) reply = await client.call(name, ...args);
    return reply;
  } catch (error) {
    return error;
  } finally {
    client.disconnect();
  }
}
