import { Node } from '#contract';
import type { StableMessage, StableOptions, StableOutput, StableRequest, StableStatus } from '../../../messages.ts';

/** Lampson & Sturgis, "Crash Recovery in a Distributed Data Storage System", §5.1: careful and stable storage. */
export class StableStorage extends Node<StableMessage, StableRequest, StableOutput, StableOptions> {
  private readonly lost = new Set<number>();

  /** Cleanup runs at initialization, after each crash, and at least every T_D. */
  override onStart(): void {
    this.onTimer();
  }

  override onTimer(): void {
    this.cleanup();
    this.setTimer('cleanup', this.options.cleanupEvery);
  }

  override onRequest(request: StableRequest): void {
    const { id } = request;
    switch (request.type) {
      case 'put':
        // StablePut: the second CarefulPut begins only when the first is complete.
        this.carefulPut(0, request.page, request.data);
        this.carefulPut(1, request.page, request.data);
        this.lost.delete(request.page);
        this.output({ type: 'put', id });
        break;
      case 'get': {
        // StableGet: a CarefulGet from one page and, if that is bad, from the other.
        const { page } = request;
        const good = this.carefulGet(0, page) ?? this.carefulGet(1, page);
        if (good === undefined) {
          this.lost.add(page);
          this.output({ type: 'lost', id, page });
        } else {
          this.output({ type: 'value', id, page, data: good.data });
        }
        break;
      }
      case 'cleanup': {
        const lost = this.cleanup();
        for (const page of lost) this.lost.add(page);
        this.output({ type: 'clean', id, lost });
        break;
      }
    }
  }

  /** Copies a good page over a bad one, or the first over a different second. Returns the pages beyond repair. */
  private cleanup(): number[] {
    const lost: number[] = [];
    for (let page = 0; page < this.disk.pairs; page++) {
      const first = this.carefulGet(0, page);
      const second = this.carefulGet(1, page);
      if (first !== undefined) {
        if (first.data !== second?.data) this.carefulPut(1, page, first.data);
      } else if (second !== undefined) {
        this.carefulPut(0, page, second.data);
      } else {
        lost.push(page);
      }
    }
    return lost;
  }

  /** CarefulGet repeats Get until it gets a good status, or has tried n times. */
  protected carefulGet(copy: 0 | 1, page: number): { readonly data: string | null } | undefined {
    for (let tries = 0; tries < this.options.softReads; tries++) {
      const read = this.disk.get(copy, page);
      if (read.status === 'good') return { data: read.data as string | null };
    }
    return undefined;
  }

  /** CarefulPut repeats Put followed by Get, until the Get returns good with the data being written. */
  protected carefulPut(copy: 0 | 1, page: number, data: string | null): void {
    while (true) {
      this.disk.put(copy, page, data);
      const read = this.disk.get(copy, page);
      if (read.status === 'good' && read.data === data) return;
    }
  }

  get status(): StableStatus {
    return { lost: [...this.lost] };
  }
}
