/** The page's side of the worker: it sends one command at a time, and replaces a worker that stops answering. */
import type { Command, Reply } from '../page-data.ts';

/** The step counter stops a program's own loops, but not a built-in function that takes forever. */
const PATIENCE_MS = 4000;

export type Result = Exclude<Reply, { kind: 'working' }> | { readonly kind: 'hung' };

export class Simulator {
  private readonly script: string;
  private readonly labCode: string;
  private worker: Worker | undefined;
  private loaded: Promise<Result>;

  constructor(workerCode: string, labCode: string) {
    this.script = URL.createObjectURL(new Blob([workerCode], { type: 'text/javascript' }));
    this.labCode = labCode;
    this.loaded = this.start();
  }

  /** Wait for each result before the next call. After `hung`, the next command must be `open`. */
  async execute(command: Command): Promise<Result> {
    if (this.worker === undefined) this.loaded = this.start();
    const loaded = await this.loaded;
    return loaded.kind === 'done' && this.worker ? this.send(this.worker, command) : loaded;
  }

  private start(): Promise<Result> {
    this.worker = new Worker(this.script);
    return this.send(this.worker, { kind: 'load', labCode: this.labCode });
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
