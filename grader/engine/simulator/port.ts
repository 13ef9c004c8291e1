/** The `Port` of one boot of one node: it forwards the program's calls to `NodeActions`, which checks them. */
import type { Disk, Json, NodeId, Port, Storage } from '#contract';
import { diskFor } from './disk-view.ts';
import type { NodeActions } from './node-actions.ts';
import { isPrinting, programConsole } from './printing.ts';
import { storageFor } from './storage-view.ts';

/**
 * A class, because an object literal with getters is slow to create and to garbage-collect, and one world may have a
 * thousand ports.
 */
export class NodePort implements Port {
  readonly self: NodeId;
  readonly nodes: readonly NodeId[];
  readonly options: Json;
  private readonly actions: NodeActions;
  /** The views are created on first use, because most nodes in most labs never need them. */
  private storageView: Storage | undefined;
  private diskView: Disk | undefined;

  constructor(actions: NodeActions, options: Json) {
    this.actions = actions;
    this.self = actions.node.id;
    this.nodes = actions.world.nodes;
    this.options = options;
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
    this.actions.setTimer(this.actions.text('a timer name', name), ms);
  }

  cancelTimer(name: unknown): void {
    this.actions.perform({ kind: 'cancel-timer', name: this.actions.text('a timer name', name) });
  }

  now(): number {
    const { node, world } = this.actions;
    if (isPrinting()) node.printsClock = true;
    else node.readsClock = true;
    return node.clock.read(world.now) / 1000;
  }

  random(): number {
    return this.actions.random();
  }

  output(value: unknown): void {
    this.actions.output(value);
  }

  note(...values: readonly unknown[]): void {
    programConsole.log(...values);
  }
}
