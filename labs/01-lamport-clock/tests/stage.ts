/** The words on the stage. No process crashes in this lab, so none has anything on its disk to describe. */
import {
  asSeats,
  asTerm,
  asTiles,
  type NodeView,
  type Phrase,
  rawDisk,
  type StageDescription,
  type StageField,
  type StageRole,
} from '#course';
import { broadcastsAt, totalOrder } from './picture.ts';
import type { AnyPartTypes, MutexTypes, VectorTypes } from './protocol.ts';

type View = NodeView<AnyPartTypes>;

const showVector = (vector: readonly number[]): string => `[${vector.join(',')}]`;
const showTime = (ms: number): string => `${ms.toFixed(1)} ms`;

function role({ role, status }: View): StageRole {
  if (role === 'played') return { word: 'played by the test' };
  if (status === null || !('queue' in status)) return { word: 'process' };
  if (status.holding) return { word: 'holding', authority: 'holds' };
  return status.requested === null ? { word: 'idle' } : { word: 'waiting', authority: 'bids' };
}

function mutexFields({ node, status, received }: NodeView<MutexTypes>, ids: readonly string[]): StageField[] {
  if (status === null) return [];
  const compare = totalOrder(ids);
  const queue = status.queue.toSorted(compare).map(({ process, time }) => ({ term: time, text: process }));
  const fields = [
    { label: 'clock', memory: asTerm(status.time) },
    { label: 'queue', memory: asTiles(queue, 'empty') },
  ];
  if (status.requested === null) return fields;
  const request = { process: node, time: status.requested };
  const later = received.filter(({ from, message }) => compare({ process: from, time: message.time }, request) > 0);
  const senders = later.map(({ from }) => from).filter((from) => from !== node);
  return [...fields, { label: 'heard later', memory: asSeats(senders, ids.length - 1) }];
}

function vectorFields(view: NodeView<VectorTypes>, ids: readonly string[]): StageField[] {
  const broadcasts = broadcastsAt(view, ids);
  const delivered = broadcasts.filter(({ isTentative }) => !isTentative).map(({ text }) => text);
  const held = broadcasts.filter(({ isTentative }) => isTentative).map(({ text }) => text);
  return [
    { label: 'clock', memory: showVector(view.status?.time ?? []) },
    { label: 'delivered', memory: asTiles(delivered) },
    { label: 'held back', memory: asTiles(held) },
  ];
}

/** The options or the shape of the status identify the part. */
function inMemory(view: View, ids: readonly string[]): StageField[] {
  const { status, options, outputs } = view;
  const narrowed: unknown = view;
  if (status === null) return [];
  if ('queue' in status) return mutexFields(narrowed as NodeView<MutexTypes>, ids);
  if (Array.isArray(status.time)) return vectorFields(narrowed as NodeView<VectorTypes>, ids);
  if (options.tau === undefined) return [{ label: 'clock', memory: asTerm(status.time) }];
  // A physical clock has run on since the handler that reported it.
  const reading = outputs.at(-1)?.value;
  return [
    { label: 'at its last event', memory: showTime(status.time) },
    { label: 'last reading', memory: reading?.type === 'reading' ? showTime(reading.time) : 'none' },
  ];
}

function message(message: AnyPartTypes['message']): Phrase | string | undefined {
  switch (message.type) {
    case 'event':
      if (typeof message.stamp === 'number') return { words: `Message ${message.id}`, seal: message.stamp };
      return `${message.id} at ${showVector(message.stamp)}`;
    case 'broadcast':
      return `Broadcast ${message.id}`;
    case 'request':
      return { words: 'Request', seal: message.time };
    case 'acknowledge':
      return { words: 'Acknowledge', seal: message.time };
    case 'release':
      return { words: 'Release', seal: message.time };
    case 'sync':
      return `It is ${showTime(message.time)}`;
    default:
      return undefined;
  }
}

function request(request: AnyPartTypes['request']): string | undefined {
  switch (request.type) {
    case 'local':
      return `Local event ${request.id}`;
    case 'send':
      return `Send ${request.id} to ${request.to}`;
    case 'broadcast':
      return `Broadcast ${request.id}`;
    case 'request':
      return 'Request';
    case 'release':
      return 'Release';
    case 'read':
      return 'Read the clock';
    default:
      return undefined;
  }
}

/** The role shows a grant, and fields show the deliveries and the readings. */
function output(output: AnyPartTypes['output']): string {
  if (output.type !== 'event' || typeof output.stamp !== 'number') return '';
  return `${output.kind} ${output.id} at ${output.stamp}`;
}

export const stage: StageDescription<AnyPartTypes> = {
  role,
  fields(view, nodes) {
    const ids = nodes.map(({ node }) => node);
    return [...inMemory(view, ids), ...rawDisk(view)];
  },
  message,
  request,
  output,
};
