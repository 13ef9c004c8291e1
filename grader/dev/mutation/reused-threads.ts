/**
 * A Vitest pool that keeps one thread for each test file, from one mutant to the next. Vitest's own pools load every
 * module again for each run, and that takes far longer than most tests. Stryker switches mutants through a global
 * variable, so only a *static* mutant, which acts while its module loads, needs that. The price is that a mutant in
 * code whose result a module caches may survive although a test would kill it.
 */
import { EventEmitter } from 'node:events';
import {
  type PoolOptions,
  type PoolRunnerInitializer,
  type PoolWorker,
  ThreadsPoolWorker,
  type WorkerRequest,
} from 'vitest/node';

type Request<Type> = Extract<WorkerRequest, { type: Type }>;

interface Thread {
  readonly worker: ThreadsPoolWorker;
  /** Whether its modules were loaded while a static mutant was active. */
  hasStaticMutant: boolean;
  /** Of the run in progress. */
  events: EventEmitter;
}

const NAME = 'reused-threads';

/** By test file, because each has its own mocks. */
const threads = new Map<string | undefined, Thread>();

export const reusedThreads: PoolRunnerInitializer = { name: NAME, createPoolWorker: (options) => new Run(options) };

/** One run of one test file. Vitest takes it for a worker, which it starts and stops. */
class Run extends EventEmitter implements PoolWorker {
  readonly name = NAME;
  private readonly options: PoolOptions;
  private startRequest: Request<'start'> | undefined;
  private thread: Thread | undefined;

  constructor(options: PoolOptions) {
    super();
    this.options = options;
  }

  async start(): Promise<void> {}

  async stop(): Promise<void> {}

  deserialize(data: unknown): unknown {
    return data;
  }

  send(request: WorkerRequest): void {
    if (request.type === 'start') {
      this.startRequest = request; // it does not name the test file yet
      this.respond('started');
    } else if (request.type === 'stop') this.respond('stopped');
    else if (request.type === 'run') this.run(request).catch((error) => this.emit('error', error));
    else this.thread?.worker.send(request);
  }

  private respond(type: 'started' | 'stopped'): void {
    this.emit('message', { __vitest_worker_response__: true, type });
  }

  private async run(request: Request<'run'>): Promise<void> {
    const file = request.context.files[0]?.filepath;
    const thread = threads.get(file) ?? (await this.startThread(file));
    this.thread = thread;
    thread.events = this;
    const isStatic = request.context.providedContext.mutantActivation === 'static';
    // The configuration names the tests that cover this mutant. `isolate` makes the thread load its modules again.
    const config = { ...this.options.project.serializedConfig, isolate: isStatic || thread.hasStaticMutant };
    const context = { ...request.context, config };
    thread.hasStaticMutant = isStatic;
    thread.worker.send({ ...request, context });
  }

  private async startThread(file: string | undefined): Promise<Thread> {
    if (this.startRequest === undefined) throw new Error('Vitest did not start the worker before using it.');
    const worker = new ThreadsPoolWorker(this.options);
    const thread: Thread = { worker, hasStaticMutant: false, events: this };
    this.thread = thread;
    await worker.start();
    for (const event of ['message', 'error', 'exit']) worker.on(event, (data) => thread.events.emit(event, data));
    worker.on('exit', () => threads.delete(file));
    worker.send(this.startRequest);
    await new Promise<void>((resolve) => {
      this.on('message', ({ type }) => {
        if (type === 'started') resolve();
      });
    });
    threads.set(file, thread);
    return thread;
  }
}
