import { Node, todo } from '#contract';
import type { StableMessage, StableOptions, StableOutput, StableRequest, StableStatus } from './messages.ts';

/**
 * Part A. Reliable storage on top of two unreliable disks. `this.disk` has `pairs`, `put(copy, page, data)` and
 * `get(copy, page)`. `this.options` says what the disks promise.
 */
export class StableStorage extends Node<StableMessage, StableRequest, StableOutput, StableOptions> {
  override onStart(): void {
    todo('A3: what might the last crash have left behind?');
  }

  override onRequest(request: StableRequest): void {
    switch (request.type) {
      case 'put':
        todo('A1: stable put. Write both copies. In which order, and when may you start on the second?');
        break;
      case 'get':
        todo('A2: stable get. What if neither copy is good?');
        break;
      case 'cleanup':
        todo('A3: cleanup, page by page. Which copy is the correct one?');
        break;
    }
  }

  override onTimer(_name: string): void {
    todo('A4: set a timer in onStart, and clean up every T_D (this.options.cleanupEvery).');
  }

  /** Reads one copy despite soft read errors. Returns its data, or undefined if the page is bad. */
  protected carefulGet(_copy: 0 | 1, _page: number): { readonly data: string | null } | undefined {
    return todo('A1: careful get. How many times do you read before you conclude that a page is bad?');
  }

  /** Writes one copy despite null and bad writes. */
  protected carefulPut(_copy: 0 | 1, _page: number, _data: string | null): void {
    todo('A1: careful put. How do you know that it worked?');
  }

  get status(): StableStatus {
    return { lost: [] };
  }
}
