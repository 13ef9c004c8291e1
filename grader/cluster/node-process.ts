/** One boot of one node, as the launcher sees it. */
import { type ChildProcess, spawn } from 'node:child_process';
import { kitRoot } from '../grading/loader/root.ts';
import { bundleEntry, specifierOf } from '../grading/sandbox/process/bundle.ts';
import { guardOrphan } from '../grading/sandbox/process/orphan-guard.ts';
import type { NodeCommand, NodeEvent, NodeSetup } from './control.ts';

export type Failure = Omit<Extract<NodeEvent, { kind: 'failed' }>, 'kind'>;

/** How many seconds a node may be silent before it counts as hung. */
const SILENCE_MAX = 15;

/** The file that a node's process runs. */
export async function bundleNode(): Promise<string> {
  const entry = `import ${specifierOf(new URL('./node/main.ts', import.meta.url))};`;
  return (await bundleEntry({ entry, resolveDir: kitRoot, outFile: 'node.cjs' })).file;
}

export class NodeProcess {
  private readonly child: ChildProcess;
  private failure: Failure | undefined;
  private isKilled = false;
  /** Counted in ticks of the launcher, so that a laptop that sleeps does not look like a hang. */
  private silence = 0;
  isPaused = false;
  /** Its port, or undefined if it ended before it listened. */
  readonly listening: Promise<number | undefined>;
  /** Why it ended, or undefined if `kill` was the reason. */
  readonly ended: Promise<Failure | undefined>;

  constructor(file: string, setup: NodeSetup, notice: (text: string) => void) {
    const child = spawn(process.execPath, [file], { stdio: ['pipe', 'ignore', 'pipe', 'ipc'], windowsHide: true });
    this.child = child;
    const guard = child.pid === undefined ? undefined : guardOrphan(child.pid);
    const watchdog = setInterval(() => this.tick(), 1000);
    let stderr = '';
    child.stderr?.on('data', (text) => {
      stderr = (stderr + text).slice(0, 10_000);
    });
    child.stdin?.on('error', () => {}); // it has just died, which `ended` reports
    child.on('error', ({ message }) => {
      stderr += `Error: ${message}`;
    });
    child.on('exit', () => guard?.dismiss());
    this.ended = new Promise((resolve) =>
      child.on('close', (code, signal) => {
        clearInterval(watchdog);
        const why = /^.*(Error|ERROR).*$/m.exec(stderr)?.[0] ?? signal ?? `exit code ${code}`;
        // Ctrl-C can reach a process that is still starting, before it ignores the signal.
        this.isKilled ||= signal === 'SIGINT';
        resolve(
          this.failure ??
            (this.isKilled ? undefined : { problem: `exited unexpectedly (${why}).`, engineNote: undefined }),
        );
      }),
    );
    this.listening = new Promise((resolve) => {
      void this.ended.then(() => resolve(undefined));
      child.on('message', (event: NodeEvent) => {
        this.silence = 0;
        if (event.kind === 'listening') resolve(event.port);
        if (event.kind === 'notice') notice(event.text);
        if (event.kind === 'failed') this.failure = event;
      });
    });
    this.send(setup);
  }

  get pid(): number | undefined {
    return this.child.pid;
  }

  send(message: NodeSetup | NodeCommand): void {
    if (this.child.connected) this.child.send(message, () => {}); // as for stdin
  }

  pause(): void {
    if (!this.isPaused) this.send({ kind: 'pause' });
    this.isPaused = true;
  }

  resume(): void {
    if (this.isPaused) this.child.stdin?.write('\n');
    this.isPaused = false;
  }

  kill(): void {
    this.isKilled = true;
    this.child.kill('SIGKILL');
  }

  private tick(): void {
    this.silence = this.isPaused ? 0 : this.silence + 1;
    if (this.silence < SILENCE_MAX) return;
    const problem =
      `did not respond for ${SILENCE_MAX} s and was killed. Usually a handler never returns: look for a built-in ` +
      'call, such as a regular expression, that takes forever. Otherwise the disk has stalled.';
    this.failure ??= { problem, engineNote: undefined };
    this.kill();
  }
}
