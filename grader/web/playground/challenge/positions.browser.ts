/** Asks a worker for the positions of a challenge. `worker.browser.ts` answers. */
import { startWorker } from '../page/start-worker.browser.ts';
import type { PositionReply, PositionRequest } from '../page-data.ts';
import type { PositionAfter } from './display.ts';

/**
 * The first call starts a worker for this challenge alone. No program ever runs in it, so unlike the simulator's worker
 * it needs no watchdog, and its replies can be trusted. Calls may overlap.
 */
export function positionsFrom(workerCode: string, challenge: string, gzippedGraph: Blob): PositionAfter {
  let started: Promise<Worker> | undefined;
  return async (moves) => {
    started ??= startWorker(workerCode);
    const worker = await started;
    const { port1, port2 } = new MessageChannel();
    const request: PositionRequest = { challenge, graph: gzippedGraph, moves };
    const reply = await new Promise<PositionReply>((resolve) => {
      port1.onmessage = ({ data }) => resolve(data);
      worker.postMessage(request, [port2]);
    });
    port1.close();
    if (reply.kind === 'error') throw new Error(reply.text);
    return reply.position;
  };
}
