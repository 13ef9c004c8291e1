/** Versions of a program share most of their files. To store or send them, each distinct text is written only once. */
import type { Baseline, Baselines } from './history.ts';
import type { Texts } from './lab.ts';

/** Path in the lab's folder → the place of its text in a pool. */
export type PooledFiles = { readonly [path: string]: number };

const mapValues = <From, To>(object: { readonly [key: string]: From }, map: (value: From) => To) =>
  Object.fromEntries(Object.entries(object).map(([key, value]) => [key, map(value)]));

export class TextPool {
  private readonly places = new Map<string, number>();

  get texts(): string[] {
    return [...this.places.keys()];
  }

  add(files: Texts): PooledFiles {
    return mapValues(files, (text) => {
      const place = this.places.get(text) ?? this.places.size;
      this.places.set(text, place);
      return place;
    });
  }
}

export const filesFrom = (texts: readonly string[], files: PooledFiles): Texts =>
  mapValues(files, (place) => texts[place] ?? '');

/** `Baselines` on their way to a page. As plain JSON, those of a large lab would take tens of megabytes. */
export interface PooledBaselines {
  readonly texts: readonly string[];
  readonly byId: { readonly [id: string]: readonly (Pick<Baseline, 'passed'> & { readonly files: PooledFiles })[] };
}

export function poolBaselines(baselines: Baselines = {}): PooledBaselines {
  const pool = new TextPool();
  const byId = mapValues(baselines, (list) => list.map((it) => ({ ...it, files: pool.add(it.files) })));
  return { texts: pool.texts, byId };
}

export const unpoolBaselines = ({ texts, byId }: PooledBaselines): Baselines =>
  mapValues(byId, (list) => list.map((it) => ({ ...it, files: filesFrom(texts, it.files) })));
