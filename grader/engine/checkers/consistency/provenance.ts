/** Where the key of a state comes from: one operation sets the whole key, and others append to it. */
import { addTo } from '../../base/groups.ts';
import type { Operation } from './history.ts';
import { type AnyModel, stateKey } from './model.ts';

/** The only operations that can produce a key, in order. `initial`: they add to the initial state. */
export interface Provenance {
  readonly initial: boolean;
  readonly producers: readonly number[];
}

/** The longest key that is analysed, in characters: the analysis looks for pieces at every position in the key. */
const lengthMax = 2_000;

export class Producers {
  readonly bringers: Pieces;
  private readonly adders: Pieces;
  private readonly initial: string;

  constructor(operations: readonly Operation<unknown>[], model: AnyModel) {
    this.initial = stateKey(model, model.init);
    const brought: [string, number][] = [];
    const added: [string, number][] = [];
    for (const [i, { input, answer }] of operations.entries()) {
      // Given this answer, the operation changed nothing (a failed cas, for example).
      if (answer !== undefined && model.reads?.(input, answer.output)) continue;
      const brings = model.brings?.(input);
      const adds = model.adds?.(input);
      if (brings !== undefined) brought.push([brings, i]);
      if (adds !== undefined) added.push([adds, i]);
    }
    this.bringers = new Pieces(brought);
    this.adders = new Pieces(added);
  }

  adds(i: number): boolean {
    return this.adders.byOperation.has(i);
  }

  /** undefined: there is more than one way to make the key, or the key is too long. */
  of(key: string): Provenance | 'impossible' | undefined {
    if (key.length > lengthMax) return undefined;
    // ways[n]: how the first n characters can be made; 2 stands for "2 or more".
    const ways = new Uint8Array(key.length + 1);
    const last: (number | undefined)[] = [];
    const reach = (from: number, times: number, made: { readonly length: number; readonly by: readonly number[] }) => {
      const to = from + made.length;
      ways[to] = Math.min(2, (ways[to] ?? 0) + times * made.by.length);
      last[to] = made.by[0];
    };
    if (key.startsWith(this.initial)) ways[this.initial.length] = 1;
    for (const made of this.bringers.at(key, 0)) reach(0, 1, made);
    for (let n = 0; n < key.length; n++) {
      const times = ways[n] ?? 0;
      if (times > 0) for (const made of this.adders.at(key, n)) reach(n, times, made);
    }
    if (ways[key.length] === 0) return 'impossible';
    return ways[key.length] === 1 ? this.traced(key, last) : undefined;
  }

  /** Whether a state can be built from operations that are `early`, as far as its provenance shows. */
  inTime(
    { key, from }: { readonly key: string; readonly from: Provenance | 'impossible' | undefined },
    early: (operation: number) => boolean,
  ): boolean {
    if (from === 'impossible') return false;
    if (from !== undefined) return from.producers.every(early);
    if (this.adders.byOperation.size > 0 || key === this.initial) return true;
    return this.bringers.at(key, 0).some(({ length, by }) => length === key.length && by.some(early));
  }

  private traced(key: string, last: readonly (number | undefined)[]): Provenance {
    const producers: number[] = [];
    for (let n = key.length; n > 0;) {
      const producer = last[n];
      if (producer === undefined) return { initial: true, producers: producers.reverse() };
      producers.push(producer);
      const added = this.adders.byOperation.get(producer);
      if (added === undefined) return { initial: false, producers: producers.reverse() };
      n -= added.length;
    }
    return { initial: false, producers: producers.reverse() };
  }
}

/** Strings that operations bring or add, indexed for lookup inside a longer string. */
class Pieces {
  readonly byOperation: ReadonlyMap<number, string>;
  private readonly byText = new Map<string, number[]>();
  private readonly lengths: readonly number[];

  constructor(pieces: readonly (readonly [string, number])[]) {
    this.byOperation = new Map(pieces.map(([text, i]) => [i, text]));
    for (const [text, i] of pieces) addTo(this.byText, text, i);
    this.lengths = [...new Set([...this.byText.keys()].map((text) => text.length))];
  }

  at(text: string, from: number): { readonly length: number; readonly by: readonly number[] }[] {
    return this.lengths.flatMap((length) => {
      if (length === 0 || from + length > text.length) return [];
      const by = this.byText.get(text.slice(from, from + length));
      return by === undefined ? [] : [{ length, by }];
    });
  }
}
