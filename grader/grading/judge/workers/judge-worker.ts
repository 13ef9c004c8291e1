/**
 * A worker as the main thread sees it: a thread that judges one test at a time, and the guest process that runs the
 * program.
 */
import { MessageChannel } from 'node:worker_threads';
import { type Guest, type GuestOptions, startGuest } from '../../sandbox/process/guest-process.ts';
import { lendChannel } from '../../sandbox/process/lend-channel.ts';
import { startWorker } from '../../sandbox/process/start-worker.ts';
import type { GradeRequest } from '../api.ts';
import type { TestFiles } from '../lab/cached-results.ts';
import type { TestProgress } from '../lab/judge-tests.ts';
import type { Entry } from '../lab/lab-files.ts';
import type { Answer, FromWorker, ToWorker } from './worker-messages.ts';

export interface WorkerOptions {
  readonly guestFile: string;
  readonly workerFile: string;
  readonly patience: Pick<GuestOptions, 'silentSecondsMax'>;
  /** See `WorkerData`. */
  readonly cancelled: SharedArrayBuffer;
}

/** A thread that ended without an answer. */
export type Ended = { readonly kind: 'ended'; readonly error: Error | undefined };

export interface JudgeWorker {
  readonly entries: readonly Entry[];
  readonly tests: readonly TestFiles[];
  /** Whether the guest that answered last is still running. */
  hasGuest(): boolean;
  ask(message: ToWorker, options: GuestStart, onProgress: ProgressListener): Promise<Answer | Ended>;
  /** Starts the next guest before it is needed. */
  warmUp(): void;
  /** Kills the guests that have been used, but not the spare one. */
  dismiss(): void;
  close(): Promise<void>;
}
type ProgressListener = (progress: TestProgress) => void;
/** Who hears about the guests of a request. */
type GuestStart = Pick<GradeRequest, 'onGuest'>;

/** The first guest starts up while the program is being built. */
export async function openWorker(options: WorkerOptions): Promise<JudgeWorker> {
  const { guestFile, workerFile, patience, cancelled } = options;
  const handedOver = new SharedArrayBuffer(4);
  const counter = new Int32Array(handedOver);
  const { port1: guests, port2 } = new MessageChannel();
  const busy = new Set<Guest>();
  let last: Guest | undefined;
  let spare: Guest | undefined;
  let receive: (message: FromWorker) => void = () => {};

  const handOver = ({ onGuest }: GuestStart) => {
    const guest = spare ?? startGuest({ bundle: guestFile, ...patience });
    spare = undefined;
    busy.add(guest);
    last = guest;
    void guest.exited.then(() => {
      if (last === guest) last = undefined;
    });
    onGuest?.(guest.pid);
    const { channel, transfer } = lendChannel(guest);
    guests.postMessage(channel, [...transfer]);
    Atomics.add(counter, 0, 1);
    Atomics.notify(counter, 0);
  };
  const warmUp = () => {
    spare ??= startGuest({ bundle: guestFile, ...patience });
  };
  const dismiss = () => {
    for (const guest of busy) guest.kill();
    busy.clear();
    last = undefined;
  };

  warmUp();
  const worker = startWorker<ToWorker, FromWorker>({
    file: workerFile,
    data: { guests: handedOver, cancelled },
    onMessage: (message) => receive(message),
  });
  const ended = worker.ended.then(
    (how): Ended => ({ kind: 'ended', error: how.kind === 'threw' ? how.error : undefined }),
  );
  const close = async () => {
    receive = () => {}; // from now on the thread gets no guest
    // Kill the guests first, because a thread that is waiting for one cannot be terminated.
    const all = spare === undefined ? [...busy] : [...busy, spare];
    dismiss();
    spare?.kill();
    spare = undefined;
    guests.close();
    await worker.close();
    await Promise.all(all.map((guest) => guest.exited));
  };

  const first = new Promise<FromWorker>((resolve) => {
    receive = resolve;
  });
  worker.post({ kind: 'begin', guests: port2 }, [port2]);
  const ready = await Promise.race([first, ended]);
  if (ready.kind !== 'ready') {
    await close();
    throw (ready.kind === 'ended' ? ready.error : undefined) ?? new Error('The judge did not start.');
  }
  return {
    entries: ready.entries,
    tests: ready.tests,
    hasGuest: () => last !== undefined,
    ask(message, options, onProgress) {
      const answered = new Promise<Answer>((resolve) => {
        receive = (reply) => {
          switch (reply.kind) {
            case 'ready':
              return;
            case 'need-guest':
              return handOver(options);
            case 'progress':
              return onProgress(reply.progress);
            default:
              return resolve(reply);
          }
        };
      });
      worker.post(message);
      return Promise.race([answered, ended]);
    },
    warmUp,
    dismiss,
    close,
  };
}
