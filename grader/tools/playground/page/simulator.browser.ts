/** The page's side of the worker: it sends one command at a time, and replaces a worker that stops answering. */
import type { Command, Reply } from '../page-data.ts';

/** The step counter stops a program's own loops, but not a built-in function that takes forever. */
const PATIENCE_MS = 4000;

export type Result = Exclude<Reply, { kind: 'working' }> | { readonly kind: 'hung' };

export class Simulator {
  private readonly code: () => Promise<string>;
  private script: string | undefined;
  private worker: Worker | undefined;

  constructor(code: () => Promise<string>) {
    this.code = code;
  }

  /** Wait for each result before the next call. After `hung`, the next command must be `open`. */
  async execute(command: Command): Promise<Result> {
    this.worker ??= await this.start();
    return this.send(this.worker, command);
  }

  /** No program has run yet, so a slow machine may take as long as it needs. */
  private async start(): Promise<Worker> {
    this.script ??= URL.createObjectURL(new Blob([await this.code()], { type: 'text/javascript' }));
    const worker = new Worker(this.script);
    await new Promise((resolve, reject) => {
      worker.onmessage = resolve;
      worker.onerror = ({ message }) => {
        worker.terminate();
        reject(new Error(message ?? 'Its worker did not start.'));
      };
    });
    return worker;
  }

  private send(worker: Worker, command: Command): Promise<Result> {
    return new Promise((resolve) => {
      const giveUp = () => {
        worker.terminate();
        this.worker = undefined;
        resolve({ kind: 'hung' });
      };
      let watchdog = setTimeout(giveUp, PATIENCE_MS);
      worker.onmessage = ({ data }: MessageEvent<Reply>) => {
        clearTimeout(watchdog);
        if (data.kind === 'working') watchdog = setTimeout(giveUp, PATIENCE_MS);
        else resolve(data);
      };
      worker.postMessage(command);
    });
  }
}
