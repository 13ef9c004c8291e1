import { Node, type NodeId } from '#contract';
import type { Done, Message, Options, Request, Version } from './messages.ts';

type Operation = { request: Request; awaits: 'state' | 'updated'; version: Version; heard: NodeId[] };

const EMPTY: Version = { counter: 0, writer: '', value: null };
const isNewer = (a: Version, b: Version) => a.counter > b.counter || (a.counter === b.counter && a.writer > b.writer);

export class Replica extends Node<Message, Request, Done, Options> {
  private readonly pending = new Map<string, Operation>();

  override onRequest(request: Request): void {
    this.pending.set(request.id, { request, awaits: 'state', version: EMPTY, heard: [] });
    this.onTimer(request.id);
  }

  override onTimer(id: string): void {
    const operation = this.pending.get(id);
    if (operation === undefined) return;
    const { awaits, version } = operation;
    for (const to of this.nodes)
      this.send(to, awaits === 'state' ? { type: 'query', id } : { type: 'update', id, version });
    this.setTimer(id, this.options.resendMs);
  }

  override onMessage(from: NodeId, message: Message): void {
    const { id } = message;
    const stored = (this.storage.get('version') as Version | undefined) ?? EMPTY;
    if (message.type === 'query') return this.send(from, { type: 'state', id, version: stored });
    if (message.type === 'update') {
      if (isNewer(message.version, stored)) this.storage.set('version', message.version);
      return this.send(from, { type: 'updated', id });
    }
    const operation = this.pending.get(id);
    if (operation?.awaits !== message.type) return;
    if (operation.heard.includes(from)) return;
    operation.heard.push(from);
    if (message.type === 'state' && isNewer(message.version, operation.version)) operation.version = message.version;
    if (operation.heard.length > this.nodes.length / 2) this.advance(operation);
  }

  private advance({ request, awaits, version }: Operation): void {
    const { id } = request;
    if (awaits === 'updated') {
      this.pending.delete(id);
      this.cancelTimer(id);
      return this.output({ type: 'done', id, value: version.value });
    }
    const next = request.type === 'read' ? version : { counter: version.counter + 1, writer: id, value: request.value };
    this.pending.set(id, { request, awaits: 'updated', version: next, heard: [] });
    this.onTimer(id);
  }
}
