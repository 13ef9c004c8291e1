import { Node, type NodeId, todo } from '#contract';
import type { ClientOutput, ClientRequest, GfsMessage, GfsOptions } from './messages.ts';

/** Part B. The GFS library of one application. It gets one request at a time, and never crashes. */
export class Client extends Node<GfsMessage, ClientRequest, ClientOutput, GfsOptions> {
  override onRequest(_request: ClientRequest): void {
    todo('B3: ask the master where the chunk is');
  }

  override onMessage(_from: NodeId, message: GfsMessage): void {
    if (message.type === 'data') todo('B4: send a read to a replica. Here, remove padding and duplicates');
    else todo('B3: send an append to the primary, and report its answer');
  }

  override onTimer(_name: string): void {
    todo('B3: try again');
  }

  get status(): null {
    return null;
  }
}
