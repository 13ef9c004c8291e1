import { readdirSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { bundleEntry } from './bundle.ts';
import { startGuest } from './guest-process.ts';
import { lendChannel } from './lend-channel.ts';
import { startWorker } from './start-worker.ts';
import { isGone, testGuest } from './test-guest.fixture.ts';

async function workerOf(entry: string): Promise<string> {
  return (await bundleEntry({ entry, resolveDir: import.meta.dirname, outFile: 'test-worker.cjs' })).file;
}

describe('a worker', () => {
  it('gets its data, receives and sends messages, and ends when it has nothing left to do', async () => {
    const file = await workerOf(`
      import { parentPort, workerData } from 'node:worker_threads';
      parentPort.once('message', (word) => parentPort.postMessage(workerData + ' ' + word));
    `);
    const received: string[] = [];
    const worker = startWorker<string, string>({ file, data: 'Hello', onMessage: (message) => received.push(message) });
    worker.post('world');
    expect(await worker.ended).toEqual({ kind: 'ended' });
    expect(received).toEqual(['Hello world']);
  });

  it.each([
    { what: 'an exception', entry: `throw new TypeError('a fault in a suite')`, message: 'a fault in a suite' },
    {
      what: 'an exception in a callback',
      entry: `setTimeout(() => { throw new Error('later') }, 1)`,
      message: 'later',
    },
    { what: 'an unhandled rejection', entry: `Promise.reject(new Error('unawaited'))`, message: 'unawaited' },
    { what: 'a thrown value that is no Error', entry: `throw 'a string'`, message: 'a string' },
  ])('reports $what', async ({ entry, message }) => {
    const end = await startWorker({ file: await workerOf(entry), onMessage() {} }).ended;
    expect(end).toMatchObject({ kind: 'threw', error: { message } });
  });

  it.each([
    { doing: 'an endless loop', entry: 'for (;;);' },
    { doing: 'a wait', entry: 'Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);' },
  ])('can be closed in $doing', async ({ entry }) => {
    const worker = startWorker({ file: await workerOf(entry), onMessage() {} });
    expect(await worker.close()).toEqual({ kind: 'ended' });
  });

  it('sees neither the environment nor the flags of its parent', async () => {
    const file = await workerOf(`
      import { parentPort } from 'node:worker_threads';
      parentPort.postMessage([Object.keys(process.env), process.execArgv]);
    `);
    const received: unknown[] = [];
    await startWorker({ file, onMessage: (message) => received.push(message) }).ended;
    expect(received).toEqual([[[], ['--no-warnings']]]);
  });
});

describe('one worker and many guests', () => {
  // Takes channels by message, sends each guest one command, and never closes a channel: the guests are killed while it
  // has them.
  const askingEntry = `
    import { parentPort } from 'node:worker_threads';
    import { GuestGone } from './frames.ts';
    import { openWorkerChannel } from './worker-channel.ts';
    parentPort.on('message', (data) => {
      const channel = openWorkerChannel(data);
      channel.send({ kind: 'echo', text: 'x' });
      const { kind } = channel.frames.next();
      parentPort.postMessage(kind);
    });
  `;

  it.each(['socket', 'ring'] as const)('leave neither processes nor descriptors behind (%s)', async (transport) => {
    const [file, { file: bundle }] = await Promise.all([workerOf(askingEntry), testGuest()]);
    let answer = (_kind: number) => {};
    const worker = startWorker<object, number>({ file, onMessage: (kind) => answer(kind) });
    const pids: number[] = [];
    const descriptors: number[] = [];
    for (let nth = 0; nth < 6; nth++) {
      const guest = startGuest({ bundle, transport });
      const { channel, transfer } = lendChannel(guest);
      const answered = new Promise((resolve) => {
        answer = resolve;
      });
      worker.post(channel, transfer);
      expect(await answered).toBe(1);
      guest.kill();
      expect((await guest.exited).kind).toBe('killed');
      await guest.channel.closed;
      pids.push(guest.pid);
      descriptors.push(openDescriptors());
    }
    await worker.close();
    expect(await Promise.all(pids.map((pid) => isGone(pid, 0)))).toEqual(pids.map(() => true));
    // The first guests may open descriptors that stay open (event loops, the guard's stdin, which closes a moment
    // later).
    expect(Math.max(...descriptors.slice(2))).toBeLessThanOrEqual(descriptors[1]! + 1);
  });

  it('learns that a guest it is connected to has already crashed', async () => {
    const { file: bundle } = await testGuest();
    const guest = startGuest({ bundle });
    guest.send({ kind: 'exit', code: 3 });
    await guest.exited;
    const { channel, transfer } = lendChannel(guest);
    const worker = startWorker({ file: await workerOf(askingEntry), onMessage() {} });
    worker.post(channel, transfer);
    expect(await worker.ended).toMatchObject({
      kind: 'threw',
      error: { message: 'the guest is gone (crashed): between two answers' },
    });
  });
});

function openDescriptors(): number {
  return process.platform === 'linux' ? readdirSync('/proc/self/fd').length : 0;
}
