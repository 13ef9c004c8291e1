/**
 * Records and replays what nodes did. The recorder writes while another backend runs the nodes, and the player answers
 * from that record. Both serve the same world, so the record needs neither times nor received messages: only effects,
 * statuses and node errors.
 */
import type { Json } from '#contract';
import type { Reader, Writer } from '../base/bytes.ts';
import type { NodeBackend, WorldView } from './backend.ts';
import type { CallKind, ProtocolCodecs } from './effects.ts';
import { readHandler, writeHandler } from './handler-bytes.ts';
import { ReplayMismatch, readNodeError, writeNodeError } from './node-error-bytes.ts';
import type { NodeState } from './node-state.ts';

const SAME_STATUS = 0;
const NEW_STATUS = 1;
const NO_STATUS = 2;

export class Recorder implements NodeBackend {
  private readonly live: NodeBackend;
  private readonly writer: Writer;
  /** Called between handlers: a good moment to send what has been written so far. */
  private readonly pause: () => void;
  private protocol!: ProtocolCodecs; // owned by the world; set by `begin`

  constructor(live: NodeBackend, writer: Writer, pause: () => void = () => {}) {
    this.live = live;
    this.writer = writer;
    this.pause = pause;
  }

  begin(world: WorldView): void {
    this.protocol = world.protocol;
    this.live.begin(world);
  }

  handle(node: NodeState, kind: CallKind, subject: Json, from: number): void {
    this.pause();
    this.live.handle(node, kind, subject, from);
    writeHandler(this.writer, this.protocol, node.codecs, node.run);
  }

  status(node: NodeState): Json | undefined {
    const status = this.live.status(node);
    const { nodeError } = node.run;
    if (nodeError !== undefined) {
      this.writer.u8(NO_STATUS);
      writeNodeError(this.writer, nodeError);
    } else if (status === undefined) {
      this.writer.u8(SAME_STATUS);
    } else {
      this.writer.u8(NEW_STATUS);
      node.codecs.status.encode(this.writer, status);
    }
    return status;
  }
}

export class Player implements NodeBackend {
  private readonly reader: Reader;
  private world!: WorldView; // set by `begin`

  constructor(reader: Reader) {
    this.reader = reader;
  }

  begin(world: WorldView): void {
    this.world = world;
  }

  handle(node: NodeState, _kind: CallKind, _subject: Json, _from: number): void {
    const { protocol, nodes, bounds } = this.world;
    const { codecs: role, store, disk } = node;
    const place = {
      protocol,
      role,
      nodes: nodes.length,
      effectsMax: bounds.effectsMax,
      store,
      disk,
      now: this.world.now,
    };
    readHandler(this.reader, place, node.run);
  }

  status(node: NodeState): Json | undefined {
    switch (this.reader.u8()) {
      case SAME_STATUS:
        return undefined;
      case NEW_STATUS:
        return node.codecs.status.decode(this.reader);
      case NO_STATUS:
        node.run.nodeError = readNodeError(this.reader);
        return undefined;
      default:
        throw new ReplayMismatch('an unknown kind of status');
    }
  }
}
