/**
 * Two operation-based sets. They apply effects on arrival, so the world must provide causal delivery. Between two
 * replicas, FIFO links do.
 */
import { Node, type NodeId } from '#figure';
import { incremented, type Vector } from './vectors.ts';

type Request = { type: 'add' | 'remove'; value: string };
type Effect = Request & { tags: string[] };

export class ObservedRemoveSet extends Node<Effect, Request, never> {
  pairs: { value: string; tag: string }[] = [];
  received: Vector = {};

  get status() {
    const elements = new Set(this.pairs.map(({ value }) => value));
    const pairs = this.pairs.map(({ value, tag }) => `${value}:${tag}`);
    return { state: `{${pairs.sort()}}`, value: `{${[...elements].sort()}}`, received: this.received };
  }

  override onRequest(request: Request) {
    const newTag = `${this.self}${(this.received[this.self] ?? 0) + 1}`;
    const observed = this.pairs.filter(({ value }) => value === request.value).map(({ tag }) => tag);
    const effect = { ...request, tags: request.type === 'add' ? [newTag] : observed };
    this.onMessage(this.self, effect);
    this.broadcast(effect);
  }

  override onMessage(from: NodeId, { type, value, tags }: Effect) {
    for (const tag of tags) {
      if (type === 'add') this.add(value, tag);
      else this.remove(tag);
    }
    this.received = incremented(this.received, from);
  }

  protected add(value: string, tag: string) {
    this.pairs.push({ value, tag });
  }

  protected remove(tag: string) {
    this.pairs = this.pairs.filter((it) => it.tag !== tag);
  }
}

/** Incorrect: adding and removing the same element do not commute. */
export class PlainSet extends Node<Request, Request, never> {
  elements: string[] = [];
  received: Vector = {};

  get status() {
    return { value: `{${[...this.elements].sort()}}`, received: this.received };
  }

  override onRequest(request: Request) {
    this.onMessage(this.self, request);
    this.broadcast(request);
  }

  override onMessage(from: NodeId, { type, value }: Request) {
    this.elements = this.elements.filter((element) => element !== value);
    if (type === 'add') this.elements.push(value);
    this.received = incremented(this.received, from);
  }
}
