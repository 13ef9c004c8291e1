import { Node, type NodeId, todo } from '#contract';
import type { Command, Entry, Message, Position, Reply, ServerOptions, ServerStatus } from './messages.ts';

/** Part A. A Redis server, which keeps its data only in memory. Part C extends this class. */
export class Server<Options extends ServerOptions = ServerOptions> extends Node<Message, Command, Reply, Options> {
  /** The server that this one follows, or null if it is a master. */
  protected master: NodeId | null = null;
  protected replId: string | null = null;
  protected offset = 0;
  protected data = new Map<string, string>();

  override onStart(): void {
    todo('A1: take the role that configuredMaster() names. A master needs a replication ID that is new');
  }

  /** Whom to follow after a boot. A4 makes this survive a crash, and part C overrides it. */
  protected configuredMaster(): NodeId | null {
    return this.options.master;
  }

  override onRequest(command: Command): void {
    switch (command.type) {
      case 'get':
        todo('A1: reply with the value, using this.output');
        break;
      case 'set':
        if (this.options.minReplicas > 0) todo('A6: as a master, refuse the write if too few replicas report');
        todo('A1: a master sets the key, advances its offset and replies. A replica refuses');
        break;
      case 'wait':
        if (this.master !== null) todo('A1: a replica refuses');
        else todo("A3: reply when enough replicas have this client's last write, or when the time is up");
        break;
    }
  }

  override onMessage(_from: NodeId, message: Message): void {
    switch (message.type) {
      case 'psync':
        todo('A2: send a snapshot, and stream your writes from now on');
        break;
      case 'fullResync':
      case 'stream':
        todo('A2: apply it if it comes from your master and starts at your position, and send an ack');
        break;
      case 'partialResync':
        todo('A5: apply it if it comes from your master and `asked` is your position, and send an ack');
        break;
      case 'ack':
        todo('A3: note how far this replica has got');
        break;
      case 'ping':
      case 'replicaOf':
        todo('A4: answer a ping with a pong, and take the role that replicaOf names');
        break;
    }
  }

  override onTimer(_name: string): void {
    todo('A2: a replica sends psync in every period');
  }

  /** From step A5 on, call this at a `psync`. It returns undefined if the replica needs a snapshot. */
  protected entriesAfter(_asked: Position): Entry[] | undefined {
    return todo('A5: find what the replica is missing in your backlog');
  }

  get status(): ServerStatus {
    return { master: this.master, replId: this.replId, offset: this.offset, data: [...this.data] };
  }
}
