/** Chooses ports that a restarted server can listen on again, as its clients expect. */
import { once } from 'node:events';
import { createServer } from 'node:net';
import { UsageError } from '../../grading/course/errors.ts';
import { listen } from '../wire.ts';

/** Below the ports that systems give to outgoing connections, one of which could take the port of a dead server. */
const RANDOM = { from: 20_000, to: 32_000 };
const ATTEMPTS = 20;
const PORT_MAX = 65_535;

/** Consecutive free ports on loopback, starting at `first`, or anywhere if that is 0. Throws a UsageError. */
export async function freePorts(first: number, count: number): Promise<number[]> {
  if (first + count - 1 > PORT_MAX)
    throw new UsageError(`The nodes need ${count} ports starting at ${first}, but ports only go up to ${PORT_MAX}.`);
  for (let attempt = 1; ; attempt++) {
    const from = first || RANDOM.from + Math.floor(Math.random() * (RANDOM.to - RANDOM.from));
    const ports = Array.from({ length: count }, (_, place) => from + place);
    try {
      for (const port of ports) await probe(port);
      return ports;
    } catch (error) {
      if (first === 0 && attempt < ATTEMPTS) continue;
      const { message } = error as Error; // from `listen`
      throw new UsageError(`A node ${message} Is another cluster running? Choose other ports with --port.`);
    }
  }
}

async function probe(port: number): Promise<void> {
  const server = createServer((socket) => socket.destroy());
  await listen(server, { host: '127.0.0.1', port });
  await once(server.close(), 'close');
}
