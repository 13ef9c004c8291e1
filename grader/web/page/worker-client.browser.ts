/** The page's end of the connection to a worker that answers one command at a time. */
import { type Static, Type } from '@sinclair/typebox';
import { matches } from '../../grading/judge/checked.ts';

const Message = Type.Union([
  /** A heartbeat. `test` is the one that is running, if that is known. */
  Type.Object({ kind: Type.Literal('working'), done: Type.Integer(), of: Type.Integer(), test: Type.String() }),
  Type.Object({ kind: Type.Literal('done'), reply: Type.Unknown() }),
  Type.Object({ kind: Type.Literal('error'), text: Type.String() }),
]);
export type Message = Static<typeof Message>;
export type Working = Extract<Message, { kind: 'working' }>;

/** A worker is stopped after this many seconds without a message. System sleep counts as only one second. */
const SILENT_SECONDS_MAX = 20;

/** The worker stopped answering. */
export class Hung extends Error {}

export interface AskOptions<Reply> {
  /** A worker that has run a program is no more trustworthy than the program. */
  readonly isReply: (reply: unknown) => reply is Reply;
  readonly onWorking?: (working: Working) => void;
  /** Aborting it ends the worker, because a worker cannot be interrupted. */
  readonly signal?: AbortSignal;
}

/** Starts its worker when it is needed, and replaces one that fails, hangs, or is busy with an unwanted answer. */
export class WorkerClient<Command> {
  private readonly start: () => Promise<{ readonly script: Blob; readonly first?: Command }>;
  private worker: Worker | undefined;
  private queue: Promise<unknown> = Promise.resolve();

  /** `start` provides the script, and the command that every new worker gets before any other. */
  constructor(start: WorkerClient<Command>['start']) {
    this.start = start;
  }

  /**
   * Starts the worker ahead of the first command, which will report any error. Unless that command is already waiting,
   * the worker then runs `sample`, because a browser compiles code only when it is first used.
   */
  warmUp(sample?: Command): void {
    const warming = this.queue
      .then(async () => {
        const worker = await this.started();
        const isIdle = this.queue === warming;
        if (sample !== undefined && isIdle) await this.send(worker, sample, { isReply: (_): _ is unknown => true });
      })
      .catch(() => {});
    this.queue = warming;
  }

  ask<Reply>(command: Command, question: AskOptions<Reply>): Promise<Reply> {
    const reply = this.queue.then(async () => {
      const worker = await this.started();
      question.signal?.throwIfAborted();
      return this.send(worker, command, question);
    });
    this.queue = reply.catch(() => {});
    return reply;
  }

  private async started(): Promise<Worker> {
    if (this.worker !== undefined) return this.worker;
    const { script, first } = await this.start();
    // Unlike a worker with a URL of its own, this one inherits the page's content security policy.
    const worker = new Worker(URL.createObjectURL(script));
    if (first !== undefined) await this.send(worker, first, { isReply: (it) => it === undefined });
    this.worker = worker;
    return worker;
  }

  private send<Reply>(
    worker: Worker,
    command: Command,
    { isReply, onWorking, signal }: AskOptions<Reply>,
  ): Promise<Reply> {
    return new Promise((resolve, reject) => {
      let silentSeconds = 0;
      const watchdog = setInterval(() => {
        silentSeconds++;
        if (silentSeconds > SILENT_SECONDS_MAX) fail(new Hung('A worker stopped responding. Try again.'));
      }, 1000);
      const onAbort = () => fail(signal?.reason);
      const finish = () => {
        clearInterval(watchdog);
        signal?.removeEventListener('abort', onAbort);
        worker.onmessage = null;
        worker.onerror = null;
      };
      const fail = (error: unknown) => {
        finish();
        worker.terminate();
        this.worker = undefined;
        reject(error);
      };
      signal?.addEventListener('abort', onAbort);
      worker.onerror = ({ message }) => fail(new Error(message || 'A worker could not start.'));
      worker.onmessage = ({ data }: MessageEvent<unknown>) => {
        silentSeconds = 0;
        const message = matches(Message, data) ? data : undefined;
        if (message?.kind === 'working') return onWorking?.(message);
        if (message?.kind === 'error') return fail(new Error(message.text));
        if (message === undefined || !isReply(message.reply))
          return fail(new Error('A worker sent a malformed reply.'));
        finish();
        resolve(message.reply);
      };
      worker.postMessage(command);
    });
  }
}
