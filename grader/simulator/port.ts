/** The `Port` of one boot of one node: what the program calls, over `NodeActions`, which checks it. */
import type { Disk, Json, NodeId, Port, Storage } from '#contract';
import { diskFor } from './disk-view.ts';
import type { NodeActions } from './node-actions.ts';
import { storageFor } from './storage-view.ts';

/** A class, because an object literal with getters is slow to make and to collect, and one world may have a thousand ports. */
export class NodePort implements Port {
  readonly self: NodeId;
  readonly nodes: readonly NodeId[];
  readonly options: Json;
  private readonly actions: NodeActions;
  /** The views are made when they are first used: most nodes of most labs never use them. */
  private storageView: Storage | undefined;
  private diskView: Disk | undefined;

  constructor(actions: NodeActions) {
    this.actions = actions;
    this.self = actions.node.id;
    this.nodes = actions.world.nodes;
    this.options = actions.node.options;
  }

  get peers(): readonly NodeId[] {
    return this.actions.node.peers;
  }

  get storage(): Storage {
    this.storageView ??= storageFor(this.actions, this.actions.node.store);
    return this.storageView;
  }

  get disk(): Disk {
    this.diskView ??= diskFor(this.actions, this.actions.node.disk);
    return this.diskView;
  }

  send(to: unknown, message: unknown): void {
    const { actions } = this;
    actions.perform({ kind: 'send', to: actions.place(to), message: actions.message(message) });
  }

  broadcast(message: unknown): void {
    const { actions } = this;
    const copy = actions.message(message);
    for (let place = 0; place < this.nodes.length; place++)
      if (place !== actions.node.index) actions.perform({ kind: 'send', to: place, message: copy });
  }

  setTimer(name: unknown, ms: number): void {
    this.actions.setTimer(this.actions.text('the name of a timer', name), ms);
  }

  cancelTimer(name: unknown): void {
    this.actions.perform({ kind: 'cancel-timer', name: this.actions.text('the name of a timer', name) });
  }

  now(): number {
    const { node, world } = this.actions;
    node.readsClock = true;
    return node.clock.read(world.now) / 1000;
  }

  random(): number {
    return this.actions.random();
  }

  output(value: unknown): void {
    this.actions.output(value);
  }

  note(text: unknown, data?: unknown): void {
    const { actions } = this;
    const note = { kind: 'note', text: actions.text('a note', text) } as const;
    actions.perform(data === undefined ? note : { ...note, data: actions.plain('a note', data) });
  }
}
