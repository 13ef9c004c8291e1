/**
 * The contract: everything that your program can see of the world around it. A node is a class with synchronous
 * handlers, and it acts only through the members that it inherits from `Node`. Start reading at `NodeMembers`.
 *
 * For maintainers: this module has no imports and no logic of its own; the world behind the `Port` does the work. To
 * give nodes a new capability, add it to `Port`, `NodeMembers`, `nodeClass`, `engine/simulator/port.ts` and the
 * handouts.
 */

/**
 * What you can send and store. A copy of it is like `JSON.parse(JSON.stringify(value))`: the keys keep their order,
 * fields that are `undefined` are left out, −0 becomes 0, and nothing in it is frozen, shared or a class instance.
 * What JSON would lose, such as a Map or NaN, is an error.
 */
export type Json = null | boolean | number | string | readonly Json[] | { readonly [key: string]: Json };

/**
 * The name of a node, such as `p1`. Compare ids with `===`. To order them, use their position in `nodes`, because as
 * strings `'n10' < 'n2'`.
 */
export type NodeId = string;

export interface WriteOptions {
  /**
   * A lazy write is lost in a crash unless the same node made a durable write after it. Default: false (the write is
   * durable immediately).
   */
  readonly lazy?: boolean;
}

/** A list that grows at the end and can be trimmed at either end. Indices start at 1, as in the papers. */
export interface Log<Entry = Json> {
  /** The index of the oldest entry: 1, or one past the last discarded entry. */
  readonly first: number;
  /** The index of the newest entry, or `first - 1` if the log is empty (0 for a new log). */
  readonly length: number;
  /** Appends `value` and returns its index. */
  append(value: Entry, options?: WriteOptions): number;
  /** Returns a copy of the entry at `index`, or `undefined` if `index` is outside `first … length`. */
  read(index: number): Entry | undefined;
  /**
   * Removes the entries `index … length`. Removes nothing if `index` is past the end, and everything if it is before
   * `first`.
   */
  truncateFrom(index: number, options?: WriteOptions): void;
  /**
   * Removes the entries before `index`; the rest keep their indices. If that empties the log, the next entry is
   * appended at `index`.
   */
  discardBefore(index: number, options?: WriteOptions): void;
}

/** Stable storage: its contents survive a crash of the node. */
export interface Storage {
  /**
   * Returns a copy of the value, with its keys in the same order, or `undefined` if there is none. Name the type that
   * you stored, as in `get<number>('round')`; the compiler takes your word for it.
   */
  get<Value = Json>(key: string): Value | undefined;
  /** Stores a copy of `value` under `key`, replacing any earlier value. */
  set(key: string, value: Json, options?: WriteOptions): void;
  /** Removes the value under `key`, if there is one. */
  delete(key: string, options?: WriteOptions): void;
  /** Returns the keys that start with `prefix`, sorted by UTF-16 code unit. */
  keys(prefix?: string): string[];
  /**
   * Returns the log with this name. You don't need to create it: every log starts out empty. Name the type of its
   * entries, as in `log<string>('names')`.
   */
  log<Entry = Json>(name: string): Log<Entry>;
}

/**
 * The result of reading a page. `looksBad` means either that the page is bad or that just this read failed (a soft read
 * error).
 */
export type PageRead = { readonly status: 'good'; readonly data: Json } | { readonly status: 'looksBad' };

/** A pair of unreliable disks. Each page exists twice, as copy 0 and copy 1. New pages are good and contain `null`. */
export interface Disk {
  /** The number of pages. They are numbered 0 … pairs − 1. */
  readonly pairs: number;
  /** Writes one copy of a page. The write may fail silently, leaving the page unchanged or bad. */
  put(copy: 0 | 1, page: number, data: Json): void;
  /** Reads one copy of a page. */
  get(copy: 0 | 1, page: number): PageRead;
}

/** A node's connection to its world. You use it only through the members of `Node`. */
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
  note(...values: readonly unknown[]): void;
}

/**
 * The members that every node inherits. Each lab defines `Message`, `Request`, `Output` and `Options`, all of which are
 * JSON data.
 */
export interface NodeMembers<Message, Request, Output, Options> {
  /** This node's id. */
  readonly self: NodeId;
  /** The other nodes. */
  readonly peers: readonly NodeId[];
  /** All nodes, including this one. Every node sees the same order, so you can use it to break ties. */
  readonly nodes: readonly NodeId[];
  /** This node's configuration, supplied by the lab. Read-only. */
  readonly options: Options;
  /**
   * Survives crashes. A handler's effects (writes, sends, outputs and so on) happen in program order, and each write
   * becomes durable at its position in that order.
   */
  readonly storage: Storage;
  /** Also survives crashes, but can fail. Available only in labs whose handout says so. */
  readonly disk: Disk;
  /**
   * Sends a copy of `message` over the network. Messages to `self` are never reordered, and only a crash can lose one.
   * Each arrives as a separate event, so other events may come first.
   */
  send(to: NodeId, message: Message): void;
  /** Sends `message` to every peer, in the order of `nodes`. */
  broadcast(message: Message): void;
  /**
   * Sets a timer that fires once, `ms` milliseconds (≥ 0) from now by this node's own clock. Replaces any timer with
   * the same name.
   */
  setTimer(name: string, ms: number): void;
  /** Stops the timer with this name from firing. Does nothing if it is not set. */
  cancelTimer(name: string): void;
  /**
   * Reads this node's own clock, in milliseconds. The clock drifts, differs from other nodes' clocks, and may jump
   * forward.
   */
  now(): number;
  /** Returns a random number, uniformly distributed in [0, 1). */
  random(): number;
  /** Passes `value` up to the application. */
  output(value: Output): void;
  /** The same as `console.log`: shows any values at this event of the run, for debugging. It has no other effect. */
  note(...values: readonly unknown[]): void;
  /** Called every time the node boots. Only `storage` and `disk` survive a crash. */
  onStart(): void;
  /** Called when the application makes a request. */
  onRequest(request: Request): void;
  /**
   * Called when a message arrives. `message` is a copy, so you may modify it. Its keys are in the order in which your
   * node sent them. If the tests built it, they are in the order in which your own code writes such an object.
   */
  onMessage(from: NodeId, message: Message): void;
  /** Called when a timer fires. Timers do not survive a crash. */
  onTimer(name: string): void;
}

export type NodeConstructor = abstract new <Message, Request, Output, Options = unknown>() => NodeMembers<
  Message,
  Request,
  Output,
  Options
>;

/**
 * Creates the base class of all nodes. `current` returns the port of the node being constructed, which each instance
 * stores where the program cannot reach it. The class is frozen so that boots can safely share it.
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
    note(...values: readonly unknown[]) {
      this.#port.note(...values);
    }
  }
  const { prototype } = Node;
  // Make the methods replaceable, add the empty handlers, and then freeze everything that boots share.
  for (const [name, { value }] of Object.entries(Object.getOwnPropertyDescriptors(prototype)))
    if (value !== undefined && name !== 'constructor') Object.defineProperty(prototype, name, overridable(name, value));
  for (const name of ['onStart', 'onRequest', 'onMessage', 'onTimer'])
    Object.defineProperty(prototype, name, overridable(name));
  for (const { value, get, set } of Object.values(Object.getOwnPropertyDescriptors(prototype))) {
    for (const part of [value, get, set]) if (part !== undefined) Object.freeze(part);
  }
  Object.freeze(prototype);
  return Object.freeze(Node) as unknown as NodeConstructor; // its type parameters exist only for the compiler
}

/**
 * A method, which by default does nothing. It is an accessor so that an instance can assign its own
 * (`this.onTimer = …`) even though the prototype is frozen.
 */
function overridable(name: string, method: object = () => {}): PropertyDescriptor {
  Object.freeze(method);
  return {
    get: () => method,
    set(this: object, own: unknown) {
      Object.defineProperty(this, name, { value: own, writable: true, enumerable: true, configurable: true });
    },
  };
}

/** The port of a node outside any world: every use throws. */
export const nowhere = new Proxy({} as Port, {
  get() {
    throw new Error(
      'A node only runs in a simulation, so you cannot create one with `new`. In a test, import `startNode` ' +
        "(it is in '#testing'), and write:\n\n" +
        "  test('my node', async () => {\n" +
        '    const node = await startNode(YourClass);\n' +
        '    node.request(…); // calls onRequest; node.receive(from, message) calls onMessage\n' +
        '    expect(node.status).toEqual(…);\n' +
        '  });\n\n' +
        'labs/testing.md has complete examples.',
    );
  },
});

export const Node: NodeConstructor = nodeClass(() => nowhere);
export type Node<Message, Request, Output, Options = unknown> = NodeMembers<Message, Request, Output, Options>;

/** Marks code that you have yet to write. The grader shows `what` instead of reporting an error. */
export function todo(what: string): never {
  throw new Error(`Still to do: ${what}`);
}
