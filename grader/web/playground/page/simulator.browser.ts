/**
 * The page's side of the worker: it sends one command at a time. A program runs in the worker, so nothing that comes
 * from there is trusted, and a worker that misbehaves is replaced.
 */
import { matches } from '../../../grading/judge/checked.ts';
import { type FrameRequest, Reply, WORKING_EVERY_MS } from '../page-data.ts';
import { startWorker } from './start-worker.browser.ts';

/** The step counter stops a program's own loops, but not a built-in function that takes forever. */
const SILENCE_MAX_MS = 4000;
/** For one command, however often the worker says that it is working. */
const COMMAND_MAX_MS = 60_000;

export type Result = Exclude<Reply, { kind: 'working' }> | { readonly kind: 'hung' };

const failure = (text: string): Result => ({ kind: 'error', text });

export class Simulator {
  private readonly code: () => Promise<string>;
  private worker: Worker | undefined;

  constructor(code: () => Promise<string>) {
    this.code = code;
  }

  /** Wait for each result before the next call. Unless it is `done`, the next command must be `open`. */
  async execute(request: FrameRequest): Promise<Result> {
    if (this.worker === undefined && request.command.kind !== 'open') return failure('Its worker was stopped.');
    this.worker ??= await startWorker(await this.code());
    return this.send(this.worker, request);
  }

  private send(worker: Worker, request: FrameRequest): Promise<Result> {
    return new Promise((resolve) => {
      const deadline = performance.now() + COMMAND_MAX_MS;
      let heartbeatsLeft = COMMAND_MAX_MS / WORKING_EVERY_MS;
      const stop = (result: Result) => {
        clearTimeout(watchdog);
        worker.onmessage = null;
        worker.onmessageerror = null;
        worker.onerror = null;
        worker.terminate();
        this.worker = undefined;
        resolve(result);
      };
      const onSilence = () => stop({ kind: 'hung' });
      const onInvalidReply = () => stop(failure('Its worker sent something unexpected.'));
      let watchdog = setTimeout(onSilence, SILENCE_MAX_MS);
      worker.onerror = (event) => {
        event.preventDefault(); // it is not an error of the page
        stop(failure('Its worker crashed.'));
      };
      worker.onmessageerror = onInvalidReply;
      worker.onmessage = ({ data }: MessageEvent<unknown>) => {
        clearTimeout(watchdog);
        if (!matches(Reply, data)) return onInvalidReply();
        if (data.kind !== 'working') {
          worker.onmessage = onInvalidReply; // until the next command, it has nothing to say
          return resolve(data);
        }
        if (--heartbeatsLeft < 0 || performance.now() > deadline) return onSilence();
        watchdog = setTimeout(onSilence, SILENCE_MAX_MS);
      };
      worker.postMessage(request);
    });
  }
}
