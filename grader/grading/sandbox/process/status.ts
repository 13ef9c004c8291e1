/**
 * Memory shared by the main thread, which owns the guest, and the judge's thread, which reads its answers. Messages
 * would not work, because the judge's thread cannot receive them while it is blocked.
 */

export type ExitKind = 'closed' | 'crashed' | 'out-of-memory' | 'stalled' | 'killed';

/** The code in shared memory is the 1-based index in this list. 0 means that the guest is alive. */
const exitKinds: readonly ExitKind[] = ['closed', 'crashed', 'out-of-memory', 'stalled', 'killed'];

const EXIT = 0;
/** What the judge's thread does with the channel: idle, waiting or revoked. */
const USE = 1;
const BYTES = 2;
const words = 3;

const idle = 0;
/** Blocked until the guest does something. */
const waiting = 1;
/** The main thread has taken the channel back. */
const revoked = 2;

export class GuestStatus {
  readonly memory: SharedArrayBuffer;
  private readonly words: Int32Array<SharedArrayBuffer>;

  constructor(memory = new SharedArrayBuffer(words * 4)) {
    this.memory = memory;
    this.words = new Int32Array(memory);
  }

  /** Call it before waiting for the guest. False if the main thread has taken the channel back. */
  enter(): boolean {
    return Atomics.compareExchange(this.words, USE, idle, waiting) !== revoked;
  }

  leave(): void {
    Atomics.compareExchange(this.words, USE, waiting, idle);
  }

  /** True while the judge waits. Only then does silence count against the guest. */
  get waiting(): boolean {
    return Atomics.load(this.words, USE) === waiting;
  }

  /** Takes the channel back from the judge's thread. Returns false if that thread is using it; try again later. */
  revoke(): boolean {
    return Atomics.compareExchange(this.words, USE, idle, revoked) !== waiting;
  }

  /** Records that bytes arrived, which is a sign of life. */
  count(bytes: number): void {
    Atomics.add(this.words, BYTES, bytes);
  }

  /** Changes whenever bytes arrive (modulo 2³²). */
  get bytes(): number {
    return Atomics.load(this.words, BYTES);
  }

  exit(kind: ExitKind): void {
    Atomics.store(this.words, EXIT, exitKinds.indexOf(kind) + 1);
    Atomics.notify(this.words, EXIT);
  }

  /** Blocks until the main thread knows how the guest ended. Call it after the end of the guest's answers. */
  waitForExit(): ExitKind {
    Atomics.wait(this.words, EXIT, 0);
    // Only `exit` writes this word.
    return exitKinds[Atomics.load(this.words, EXIT) - 1]!;
  }
}
