/**
 * `this.storage`: what a program sees of its store. Frozen closures, so that a program cannot attach anything to them
 * that would survive a crash.
 */
import type { Json, Log, Storage, WriteOptions } from '#contract';
import { describeRefused, type NodeActions } from './node-actions.ts';
import type { Store } from './store.ts';

const isLazy = (options: WriteOptions | undefined): boolean => options?.lazy === true;

/**
 * The getters of a log. They are in a frozen class because getters on an individual object keep its whole world from
 * being garbage-collected early, which took a quarter of the time of a short run.
 */
class LogBounds {
  readonly #store: Store;
  readonly #name: string;
  constructor(store: Store, name: string) {
    this.#store = store;
    this.#name = name;
  }
  get first(): number {
    return this.#store.first(this.#name);
  }
  get length(): number {
    return this.#store.length(this.#name);
  }
  static nameOfLog(log: object): string | undefined {
    return #name in log ? log.#name : undefined;
  }
  static contentsOfLog(log: object) {
    const store = (log as LogBounds).#store;
    const name = (log as LogBounds).#name;
    function* entries() {
      for (let at = store.first(name); at <= store.length(name); at++) yield [at, store.read(name, at)] as const;
    }
    return { size: store.length(name) - store.first(name) + 1, entries: entries() };
  }
}
// All boots share the prototype, so no program may change it or reach the class through it.
Reflect.deleteProperty(LogBounds.prototype, 'constructor');
for (const { get } of Object.values(Object.getOwnPropertyDescriptors(LogBounds.prototype))) Object.freeze(get);
Object.freeze(LogBounds.prototype);

/** The name of a log that `storage.log` returned; undefined for anything else. */
export const nameOfLog = LogBounds.nameOfLog;
/** The entries of such a log, each with its index. Throws a TypeError for anything else. */
export const contentsOfLog = LogBounds.contentsOfLog;

const copyOut = (actions: NodeActions, value: Json | undefined) =>
  value === undefined ? undefined : actions.copyOut(value);

let onRead: ((key: string) => void) | undefined;

/** Passes each key that a program reads during `work` to `listener`. Handlers run one at a time. */
export function watchingReads<T>(listener: (key: string) => void, work: () => T): T {
  onRead = listener;
  try {
    return work();
  } finally {
    onRead = undefined;
  }
}

export function storageFor(actions: NodeActions, store: Store): Storage {
  const key = (value: unknown) => actions.text('a storage key', value);
  const logs = new Map<string, Log>();
  return freezeWithMethods({
    get: (name: unknown) => {
      const text = key(name);
      onRead?.(text);
      return copyOut(actions, store.get(text));
    },
    set: (name: unknown, value: unknown, options?: WriteOptions) =>
      actions.write({ kind: 'set', key: key(name), value: actions.json('storage.set', value) }, isLazy(options)),
    delete: (name: unknown, options?: WriteOptions) =>
      actions.write({ kind: 'delete', key: key(name) }, isLazy(options)),
    keys: (prefix: unknown = '') => {
      const keys = store.keys(key(prefix));
      // The presence of a key may be all that it records.
      if (onRead !== undefined) for (const it of keys) onRead(it);
      return keys;
    },
    log: (name: unknown) => {
      const text = actions.text('a log name', name);
      let log = logs.get(text);
      if (log === undefined) {
        log = logFor(actions, store, text);
        logs.set(text, log);
      }
      return log;
    },
  }) as Storage; // only the program knows the types of its values
}

function logFor(actions: NodeActions, store: Store, log: string): Log {
  const index = (what: string, value: unknown): number => {
    if (typeof value !== 'number' || !Number.isSafeInteger(value))
      actions.nodeError('refused', `log("${log}").${what}() takes a whole number, not ${describeRefused(value)}.`);
    return value;
  };
  const methods = {
    append: (value: unknown, options?: WriteOptions) => {
      const at = store.length(log) + 1;
      if (!Number.isSafeInteger(at))
        actions.nodeError('refused', `log("${log}") has run out of indices: was too much discarded?`);
      actions.write({ kind: 'append', log, index: at, value: actions.json('log.append', value) }, isLazy(options));
      return at;
    },
    read: (at: unknown) => copyOut(actions, store.read(log, index('read', at))),
    truncateFrom: (from: unknown, options?: WriteOptions) =>
      actions.write({ kind: 'truncate', log, from: index('truncateFrom', from) }, isLazy(options)),
    discardBefore: (before: unknown, options?: WriteOptions) =>
      actions.write({ kind: 'discard', log, before: index('discardBefore', before) }, isLazy(options)),
  };
  return freezeWithMethods(Object.assign(new LogBounds(store, log), methods));
}

/** Freezes an object and the functions in it. */
function freezeWithMethods<T extends object>(target: T): T {
  for (const name in target) Object.freeze(target[name]);
  return Object.freeze(target);
}
