/** Lends a guest's channel to a worker. Runs on the main thread. */
import { MessageChannel, type MessagePort } from 'node:worker_threads';
import type { Guest } from './guest-process.ts';
import type { ChannelData, ChannelMessage } from './worker-channel.ts';

export interface LentChannel {
  /** The argument for the worker's `openWorkerChannel`. Send it in `workerData` or in a message. */
  readonly channel: ChannelData;
  /** The transfer list to send with `channel`. */
  readonly transfer: readonly MessagePort[];
}

/** Call it once per guest. When the worker closes the channel or exits, the guest is released. */
export function lendChannel(guest: Guest): LentChannel {
  const { channel } = guest;
  channel.lend();
  const { port1, port2 } = new MessageChannel();
  port1.on('message', (message: ChannelMessage) => {
    if (message === null) channel.resume();
    else guest.send(message);
  });
  port1.on('close', guest.release);
  port1.unref(); // the guest itself keeps this process alive
  void channel.closed.then(() => port1.close());
  return { channel: { transport: channel.transport, status: channel.status.memory, port: port2 }, transfer: [port2] };
}
