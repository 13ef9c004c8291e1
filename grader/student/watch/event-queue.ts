/** A queue of events from several sources. A single reader receives them in order. */
export class EventQueue<T> {
  private readonly waiting: T[] = [];
  private wake: (() => void) | undefined;

  post(item: T): void {
    this.waiting.push(item);
    this.wake?.();
    this.wake = undefined;
  }

  async take(): Promise<T> {
    for (;;) {
      const item = this.waiting.shift();
      if (item !== undefined) return item;
      await new Promise<void>((wake) => {
        this.wake = wake;
      });
    }
  }
}
