import { type Json, Node } from '#contract';
import type { StableMessage, StableOptions, StableOutput, StableRequest, StableStatus } from '../../../messages.ts';

/**
 * What stands on a page: the text, and the number of the put that wrote it. The newer of two good copies is the right
 * one.
 */
interface Written {
  readonly version: number;
  readonly text: string | null;
}

const blank: Written = { version: 0, text: null };

/**
 * Part A. No page is cleaned up at the start: each is when it is first asked for, or when the scrubber comes by. The
 * scrubber looks at one page at a time and is round once in T_D.
 */
export class StableStorage extends Node<StableMessage, StableRequest, StableOutput, StableOptions> {
  /** Pages that this boot has cleaned up. */
  protected checked = new Set<number>();
  protected lost = new Set<number>();
  /** The page that the scrubber looks at next. */
  protected next = 0;

  override onStart(): void {
    this.setTimer('scrub', this.step);
  }

  override onRequest(request: StableRequest): void {
    switch (request.type) {
      case 'put':
        this.stablePut(request.page, request.data);
        this.lost.delete(request.page);
        this.output({ type: 'put', id: request.id });
        break;
      case 'get': {
        const { id, page } = request;
        const found = this.stableGet(page);
        if (found === undefined) this.lost.add(page);
        this.output(found === undefined ? { type: 'lost', id, page } : { type: 'value', id, page, data: found.text });
        break;
      }
      case 'cleanup': {
        const all = Array.from({ length: this.disk.pairs }, (_, page) => page);
        const lost = all.filter((page) => this.repair(page) === undefined);
        this.lost = new Set(lost);
        this.output({ type: 'clean', id: request.id, lost });
        break;
      }
    }
  }

  override onTimer(): void {
    this.repair(this.next);
    this.next = (this.next + 1) % this.disk.pairs;
    this.setTimer('scrub', this.step);
  }

  protected get step(): number {
    return this.options.cleanupEvery / this.disk.pairs;
  }

  protected stableGet(page: number): Written | undefined {
    if (!this.checked.has(page)) return this.repair(page);
    return this.carefulGet(1, page) ?? this.carefulGet(0, page);
  }

  /** First over the copy that is worth less: a bad one, or the older. */
  protected stablePut(page: number, text: string): void {
    const zero = this.carefulGet(0, page);
    const one = this.carefulGet(1, page);
    const version = Math.max(zero?.version ?? 0, one?.version ?? 0) + 1;
    const first = (zero?.version ?? -1) < (one?.version ?? -1) ? 0 : 1;
    this.carefulPut(first, page, { version, text });
    this.carefulPut(first === 0 ? 1 : 0, page, { version, text });
    this.checked.add(page);
  }

  /** Makes the copies of a page equal; undefined when there is nothing left to make them equal to. */
  protected repair(page: number): Written | undefined {
    this.checked.add(page);
    const zero = this.carefulGet(0, page);
    const one = this.carefulGet(1, page);
    const right = (one?.version ?? -1) >= (zero?.version ?? -1) ? one : zero;
    if (right === undefined) return undefined;
    if (!same(zero, right)) this.carefulPut(0, page, right);
    if (!same(one, right)) this.carefulPut(1, page, right);
    return right;
  }

  protected carefulGet(copy: 0 | 1, page: number): Written | undefined {
    for (let tries = 0; tries < this.options.softReads; tries++) {
      const read = this.disk.get(copy, page);
      if (read.status === 'good') return (read.data as unknown as Written | null) ?? blank;
    }
    return undefined;
  }

  protected carefulPut(copy: 0 | 1, page: number, data: Written): void {
    // A page that nobody has put holds null, on both copies.
    do this.disk.put(copy, page, data.version === 0 ? null : (data as unknown as Json));
    while (!same(this.carefulGet(copy, page), data));
  }

  get status(): StableStatus {
    return { lost: [...this.lost] };
  }
}

const same = (one: Written | undefined, other: Written): boolean =>
  one !== undefined && one.version === other.version && one.text === other.text;
