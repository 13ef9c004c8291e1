/**
 * The contract: everything a student's program may know of the world. A node is a class of synchronous handlers, and acts
 * only through what it inherits from `Node`. This room imports nothing and decides nothing: the world behind the `Port` does.
 * To give nodes a new ability, add it to `Port`, `NodeMembers` and `nodeClass`, to `simulator/port.ts`, and to the handouts.
 */

export type Json = null | boolean | number | string | readonly Json[] | { readonly [key: string]: Json };

/** The name of a node, for instance `p1`. Compare with `===`; order by position in `nodes` (`'n10' < 'n2'` is true). */
export type NodeId = string;

export interface WriteOptions {
  /** A crash loses a lazy write, unless a durable write of the same node followed. Default: false, durable at once. */
  readonly lazy?: boolean;
}

/** An append-only list with a movable start. Indices begin at 1, as in the papers. */
export interface Log {
  /** Index of the oldest entry still kept: 1, or one past the last discarded entry. */
  readonly first: number;
  /** Index of the newest entry; `first - 1` when nothing is kept (0 in a new log). */
  readonly length: number;
  /** Adds `value` and returns its index. */
  append(value: Json, options?: WriteOptions): number;
  /** Your own copy of the entry at `index`; `undefined` outside `first … length`. */
  read(index: number): Json | undefined;
  /** Removes the entries `index … length`: none if `index` is beyond the end, all if it is before `first`. */
  truncateFrom(index: number, options?: WriteOptions): void;
  /** Removes the entries before `index`; the others keep their indices. If none is left, the next entry gets `index`. */
  discardBefore(index: number, options?: WriteOptions): void;
}

/** What survives a crash of the node. */
export interface Storage {
  get(key: string): Json | undefined;
  set(key: string, value: Json, options?: WriteOptions): void;
  delete(key: string, options?: WriteOptions): void;
  /** The keys that begin with `prefix`, sorted by UTF-16 code unit. */
  keys(prefix?: string): string[];
  /** The log of that name; it exists, empty, from the start. */
  log(name: string): Log;
}

/** The result of reading a page. `looksBad`: the page is bad, or only this reading failed (a soft read error). */
export type PageRead = { readonly status: 'good'; readonly data: Json } | { readonly status: 'looksBad' };

/** Two disks that may fail. Each page exists twice, as copy 0 and copy 1. New pages are good and hold `null`. */
export interface Disk {
  /** Pages are 0 … pairs − 1. */
  readonly pairs: number;
  /** Writes one copy of a page. It may fail silently: the page is unchanged, or bad. */
  put(copy: 0 | 1, page: number, data: Json): void;
  /** Reads one copy of a page. */
  get(copy: 0 | 1, page: number): PageRead;
}

/** What connects a node to its world. Students use it through the members of `Node`. */
export interface Port {
  readonly self: NodeId;
  readonly peers: readonly NodeId[];
  readonly nodes: readonly NodeId[];
  readonly options: unknown;
  readonly storage: Storage;
  readonly disk: Disk;
  send(to: NodeId, message: unknown): void;
  broadcast(message: unknown): void;
  setTimer(name: string, ms: number): void;
  cancelTimer(name: string): void;
  now(): number;
  random(): number;
  output(value: unknown): void;
  note(text: string, data?: unknown): void;
}

/** What every node inherits. The lab fixes `Message`, `Request`, `Output` and `Options`, which are plain data. */
export interface NodeMembers<Message, Request, Output, Options> {
  /** My own id. */
  readonly self: NodeId;
  /** The other nodes. */
  readonly peers: readonly NodeId[];
  /** All nodes, me included, in an order that is the same everywhere: use it to break ties. */
  readonly nodes: readonly NodeId[];
  /** What the lab tells this node: read-only. */
  readonly options: Options;
  /** Survives crashes. Each write becomes durable at its place among the handler's effects. */
  readonly storage: Storage;
  /** Survives crashes too, but can fail. Only in labs whose handout says so. */
  readonly disk: Disk;
  /** Puts a copy of `message` on the network. A message to `self` is never lost, keeps its order, and arrives as a separate event. */
  send(to: NodeId, message: Message): void;
  /** `send` to every peer, in the order of `nodes`. */
  broadcast(message: Message): void;
  /** Sets a timer that fires once, `ms` milliseconds (≥ 0) from now on this node's own clock. It replaces a timer of the same name. */
  setTimer(name: string, ms: number): void;
  cancelTimer(name: string): void;
  /** This node's own clock, in milliseconds. It drifts, differs from other nodes' clocks, and may jump forward. */
  now(): number;
  /** A random number, uniform in [0, 1). */
  random(): number;
  /** Gives `value` to the application. */
  output(value: Output): void;
  /** Adds a remark to the trace of a run; it has no other effect. */
  note(text: string, data?: Json): void;
  /** Called at every boot. After a crash only `storage` and `disk` are left. */
  onStart(): void;
  /** Called when the application asks for something. */
  onRequest(request: Request): void;
  /** Called when a message arrives. `message` is your own copy. */
  onMessage(from: NodeId, message: Message): void;
  /** Called when a timer that was set in this boot fires. */
  onTimer(name: string): void;
}

export type NodeConstructor = abstract new <Message, Request, Output, Options = unknown>() => NodeMembers<
  Message,
  Request,
  Output,
  Options
>;

/**
 * The base class of nodes. `current` returns the port of the node under construction; each instance keeps its port where no
 * program can reach it. The class is frozen, so that boots may share it.
 */
export function nodeClass(current: () => Port): NodeConstructor {
  abstract class Node {
    readonly #port = current();
    get self() {
      return this.#port.self;
    }
    get peers() {
      return this.#port.peers;
    }
    get nodes() {
      return this.#port.nodes;
    }
    get options() {
      return this.#port.options;
    }
    get storage() {
      return this.#port.storage;
    }
    get disk() {
      return this.#port.disk;
    }
    send(to: NodeId, message: unknown) {
      this.#port.send(to, message);
    }
    broadcast(message: unknown) {
      this.#port.broadcast(message);
    }
    setTimer(name: string, ms: number) {
      this.#port.setTimer(name, ms);
    }
    cancelTimer(name: string) {
      this.#port.cancelTimer(name);
    }
    now() {
      return this.#port.now();
    }
    random() {
      return this.#port.random();
    }
    output(value: unknown) {
      this.#port.output(value);
    }
    note(text: string, data?: unknown) {
      this.#port.note(text, data);
    }
  }
  const { prototype } = Node;
  for (const name of ['onStart', 'onRequest', 'onMessage', 'onTimer'])
    Object.defineProperty(prototype, name, overridable(name));
  for (const { value, get, set } of Object.values(Object.getOwnPropertyDescriptors(prototype))) {
    for (const part of [value, get, set]) if (part !== undefined) Object.freeze(part);
  }
  Object.freeze(prototype);
  return Object.freeze(Node) as unknown as NodeConstructor; // its type parameters exist only for the compiler
}

/** A handler that does nothing. It is an accessor, so that instances may assign their own (`this.onTimer = …`) although the prototype is frozen. */
function overridable(name: string): PropertyDescriptor {
  const nothing = Object.freeze(() => {});
  return {
    get: () => nothing,
    set(this: object, own: unknown) {
      Object.defineProperty(this, name, { value: own, writable: true, enumerable: true, configurable: true });
    },
  };
}

/** The port of a node outside any world: every use throws. */
export const nowhere = new Proxy({} as Port, {
  get() {
    throw new Error('A node lives in a world: run it with `npx lockstep grade`, or `npx vitest labs/NN`.');
  },
});

export const Node: NodeConstructor = nodeClass(() => nowhere);
export type Node<Message, Request, Output, Options = unknown> = NodeMembers<Message, Request, Output, Options>;

/** Marks a part that is still to be written: the grader shows `what` instead of an error. */
export function todo(what: string): never {
  throw new Error(`Still to do: ${what}`);
}
