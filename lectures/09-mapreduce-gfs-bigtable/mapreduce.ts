/**
 * A MapReduce-style word count. Workers send heartbeats instead of answering pings. Not modelled: backup tasks,
 * locality, message loss between live nodes, and the return of a worker that was presumed dead.
 */
import { Node, type NodeId } from '#figure';

type Places = { readonly [mapTask: string]: NodeId };

export type Message =
  | { readonly type: 'heartbeat' }
  | { readonly type: 'map'; readonly task: string; readonly text: string }
  | { readonly type: 'reduce'; readonly task: string; readonly places: Places }
  | { readonly type: 'fetch'; readonly task: string; readonly part: string }
  | { readonly type: 'data'; readonly task: string; readonly words: readonly string[] }
  | { readonly type: 'done'; readonly task: string }
  | { readonly type: 'write'; readonly file: string; readonly text: string }
  | { readonly type: 'rename'; readonly file: string; readonly to: string }
  | { readonly type: 'renamed' };

export type Job = {
  /** Map task → its input. */
  readonly splits: { readonly [task: string]: string };
  readonly reduces: readonly string[];
  /** Each word goes to a reduce task chosen at random, which makes the map function nondeterministic. */
  readonly scatters?: boolean;
};

export class Master extends Node<Message, never, { type: 'finished' }, Job> {
  /** Task → `idle`, `done`, or the worker that runs it. */
  status: { [task: string]: string } = {};
  private readonly workerOf: { [task: string]: NodeId } = {};
  private free: NodeId[] = [];
  private readonly failed = new Set<NodeId>();

  override onStart() {
    for (const task of [...Object.keys(this.options.splits), ...this.options.reduces]) this.status[task] = 'idle';
    this.free = this.peers.filter((it) => it !== 'gfs');
    for (const worker of this.free) this.setTimer(worker, 25);
    this.schedule();
  }

  override onMessage(from: NodeId, message: Message) {
    if (this.failed.has(from)) return;
    if (message.type === 'heartbeat') this.setTimer(from, 25);
    if (message.type !== 'done' || this.status[message.task] === 'done') return;
    this.status[message.task] = 'done';
    this.free.push(from);
    if (this.options.reduces.every((task) => this.status[task] === 'done')) this.output({ type: 'finished' });
    else if (message.task in this.options.splits) this.schedule();
  }

  /** A worker has timed out. Its running tasks are lost, and so is the map output on its disk. */
  override onTimer(worker: NodeId) {
    this.failed.add(worker);
    this.free = this.free.filter((it) => it !== worker);
    for (const [task, place] of Object.entries(this.workerOf))
      if (place === worker && (task in this.options.splits || this.status[task] !== 'done')) this.status[task] = 'idle';
    this.schedule();
  }

  private schedule() {
    const { splits, reduces } = this.options;
    for (const [task, text] of Object.entries(splits))
      if (this.status[task] === 'idle') this.assign({ type: 'map', task, text });
    const maps = Object.entries(this.workerOf).filter(([task]) => task in splits);
    if (Object.keys(splits).some((task) => this.status[task] !== 'done')) return;
    for (const task of reduces)
      if (this.status[task] !== 'done') this.assign({ type: 'reduce', task, places: Object.fromEntries(maps) });
  }

  /** A running task is not moved. Its worker is just told the new locations of the map output. */
  private assign(message: Message & { readonly task: string }) {
    const { task } = message;
    const worker = this.status[task] === 'idle' ? this.free.shift() : this.workerOf[task];
    if (worker === undefined) return;
    this.status[task] = this.workerOf[task] = worker;
    this.send(worker, message);
  }
}

export class Worker extends Node<Message, never, never, Job> {
  /** The local disk: "m1.r1" → the words that m1 has for r1. */
  status: { [region: string]: string } = {};
  private reducing = '';
  private fetched = new Map<string, readonly string[]>();

  override onStart() {
    this.setTimer('heartbeat', 10);
  }

  override onTimer() {
    this.send('master', { type: 'heartbeat' });
    this.setTimer('heartbeat', 10);
  }

  override onMessage(from: NodeId, message: Message) {
    if (message.type === 'map') this.map(message.task, message.text.split(' '));
    if (message.type === 'reduce') this.fetch(message.task, message.places);
    if (message.type === 'data') this.reduce(message.task, message.words);
    if (message.type === 'renamed') this.send('master', { type: 'done', task: this.reducing });
    if (message.type === 'fetch') {
      const words = this.status[`${message.task}.${message.part}`]?.split(' ') ?? [];
      this.send(from, { type: 'data', task: message.task, words });
    }
  }

  private map(task: string, words: readonly string[]) {
    const { reduces, scatters } = this.options;
    for (const word of words) {
      const part = scatters ? Math.floor(this.random() * reduces.length) : word.charCodeAt(0) % reduces.length;
      const region = `${task}.${reduces[part]}`;
      this.status[region] = `${this.status[region] ?? ''} ${word}`.trim();
    }
    this.send('master', { type: 'done', task });
  }

  private fetch(part: string, places: Places) {
    if (part !== this.reducing) this.fetched = new Map();
    this.reducing = part;
    for (const [task, worker] of Object.entries(places))
      if (!this.fetched.has(task)) this.send(worker, { type: 'fetch', task, part });
  }

  private reduce(task: string, words: readonly string[]) {
    this.fetched.set(task, words);
    if (this.fetched.size < Object.keys(this.options.splits).length) return;
    const all = [...this.fetched.values()].flat().sort();
    const counts = [...new Set(all)].map((word) => `${word}:${all.filter((it) => it === word).length}`);
    const file = `tmp.${this.self}`;
    this.send('gfs', { type: 'write', file, text: counts.join(' ') });
    this.send('gfs', { type: 'rename', file, to: `out.${this.reducing}` });
  }
}

/** A file system that never fails, and whose rename is atomic. */
export class Files extends Node<Message, never, never> {
  status: { [file: string]: string } = {};

  override onMessage(from: NodeId, message: Message) {
    if (message.type === 'write') this.status[message.file] = message.text;
    if (message.type !== 'rename') return;
    this.status[message.to] = this.status[message.file] ?? '';
    delete this.status[message.file];
    this.send(from, { type: 'renamed' });
  }
}
