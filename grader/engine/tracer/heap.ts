/**
 * Remembers, for each part of a program's objects, the evaluation that last wrote it. It never runs the program's code.
 */
import { DEPTH_MAX } from '../trace/details.ts';
import { type Evaluation, isObject, type Origin } from './evaluation.ts';
import { propertyOf } from './snapshot.ts';

interface Part extends Origin {
  /** Absent for a part of a copy that has not been written since. */
  readonly value?: unknown;
}

interface Entry {
  /** What made the object, or last changed all of it. It is the origin of the parts that have none of their own. */
  whole: Evaluation | undefined;
  readonly parts: Map<unknown, Part>;
  /** The last few changes. The list is replaced and never changed, so a read can keep it. */
  writes: readonly Evaluation[];
}

const WRITES_MAX = 8;
/** How many parts of one message or record keep their origins, and how deeply they may be nested. */
const COPY_MAX = { parts: 200, depth: 6 };

/** `list[1]` and `list['1']` are the same. */
const normal = (key: unknown): unknown => (typeof key === 'number' ? String(key) : key);

export class Heap {
  private readonly entries = new WeakMap<object, Entry>();

  /** Does nothing if the value is not an object, or is known already. */
  adopt(value: unknown, origin: Origin | undefined): void {
    if (!isObject(value) || origin === undefined || this.entries.has(value)) return;
    this.entries.set(value, { whole: origin.by, parts: new Map(origin.parts), writes: [] });
  }

  /** Where a part comes from. Undefined if it was never written, or if that was not recorded. */
  partOf(object: unknown, key: unknown): Origin | undefined {
    return this.entryOf(object)?.parts.get(normal(key));
  }

  partsOf(object: unknown): ReadonlyMap<unknown, Origin> {
    return this.entryOf(object)?.parts ?? new Map();
  }

  private wholeOf(object: unknown): Evaluation | undefined {
    return this.entryOf(object)?.whole;
  }

  writesTo(object: unknown): readonly Evaluation[] | undefined {
    return this.entryOf(object)?.writes;
  }

  /** For an object that is being built. */
  initialise(object: unknown, key: unknown, origin: Origin): void {
    this.entryOf(object)?.parts.set(normal(key), origin);
  }

  write(object: unknown, key: unknown, by: Evaluation, value: unknown): void {
    this.change(object, by)?.parts.set(normal(key), { by, value });
  }

  /** For a change that moves or removes any number of parts, such as `sort`. */
  writeAll(object: unknown, by: Evaluation): void {
    const entry = this.change(object, by);
    if (entry === undefined) return;
    entry.whole = by;
    entry.parts.clear();
  }

  /** The origins of JSON data as it is now, for a copy that is sent or stored. `by`: what evaluated to it. */
  copyOf(value: unknown, by: Evaluation | undefined): Origin {
    let left = COPY_MAX.parts;
    const copy = (it: unknown, origin: Origin, depth: number): Origin => {
      if (!isObject(it) || depth === COPY_MAX.depth) return origin;
      this.adopt(it, origin);
      const parts = new Map<unknown, Origin>();
      for (const key of Object.keys(it)) {
        if (left-- <= 0) break;
        const part = this.partOf(it, key) ?? { by: this.wholeOf(it) ?? origin.by };
        parts.set(key, copy(propertyOf(it, key), part, depth + 1));
      }
      return { ...origin, parts };
    };
    return copy(value, { by }, 0);
  }

  /** The last write to what these keys lead to: to one of them, or to anything inside the last. */
  lastWrite(object: unknown, keys: readonly string[]): Evaluation | undefined {
    let last: Evaluation | undefined;
    let left = COPY_MAX.parts;
    const consider = (it: Evaluation | undefined) => {
      if (it?.isWrite && it.order > (last?.order ?? -1)) last = it;
    };
    const search = (value: unknown, [key, ...rest]: readonly string[], depth: number) => {
      if (!isObject(value) || depth > DEPTH_MAX || left-- <= 0) return;
      const entry = this.entryOf(value);
      consider(entry?.whole);
      if (key === undefined) for (const it of entry?.writes ?? []) consider(it);
      for (const name of key === undefined ? (entry?.parts.keys() ?? []) : [key]) {
        if (left-- <= 0) return;
        const part = entry?.parts.get(name);
        consider(part?.by);
        search(part?.value ?? memberOf(value, name), rest, depth + 1);
      }
    };
    search(object, keys, 0);
    // A later write may be among those that were not searched.
    return left < 0 ? undefined : last;
  }

  private entryOf(object: unknown): Entry | undefined {
    return isObject(object) ? this.entries.get(object) : undefined;
  }

  private change(object: unknown, by: Evaluation): Entry | undefined {
    this.adopt(object, { by: undefined });
    const entry = this.entryOf(object);
    if (entry === undefined) return undefined;
    by.isWrite = true;
    entry.writes = [...entry.writes.slice(1 - WRITES_MAX), by];
    return entry;
  }
}

function memberOf(object: object, key: unknown): unknown {
  return typeof key === 'string' ? propertyOf(object, key) : undefined;
}
