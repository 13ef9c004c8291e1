/** The binary encoding of node errors, and validation of those that a guest sends. */
import type { Json } from '#contract';
import type { Reader, Writer } from '../base/bytes.ts';
import type { NodeError } from '../trace/events.ts';

const NODE_ERRORS = ['threw', 'refused', 'overrun', 'thenable', 'todo', 'missing'] as const;

/** Whether a file of a program can have this path. It stays inside the lab's folder, and is safe to print. */
export const isProgramPath = (path: string): boolean =>
  path.length <= 200 && /^([\w-][\w.-]*\/)*[\w-][\w.-]*\.ts$/.test(path);

/** The record is one that no run of a program could have produced. */
export class ReplayMismatch extends Error {}

export function writeNodeError(writer: Writer, nodeError: NodeError): void {
  writer.u8(NODE_ERRORS.indexOf(nodeError.kind));
  writer.text(nodeError.text);
  writer.u8(nodeError.at === undefined ? 0 : 1);
  if (nodeError.at !== undefined) {
    writer.text(nodeError.at.file);
    writer.varint(nodeError.at.line);
  }
}

/** Validates a node error from a guest, which may be any JSON. It may only point into the lab's folder. */
export function checkedNodeError(sent: Json): NodeError {
  const { kind, text, at } = (sent ?? {}) as { kind?: Json; text?: Json; at?: { file?: Json; line?: Json } };
  const known = NODE_ERRORS.find((name) => name === kind);
  if (known === undefined || typeof text !== 'string') throw new ReplayMismatch('an unknown kind of node error');
  if (at === undefined) return { kind: known, text };
  if (typeof at !== 'object' || at === null) throw new ReplayMismatch('a node error whose location is not an object');
  return { kind: known, text, at: checkedPlace(at.file, at.line) };
}

function checkedPlace(file: Json | undefined, line: Json | undefined): { file: string; line: number } {
  if (typeof file !== 'string' || !isProgramPath(file))
    throw new ReplayMismatch('a node error in a file that is not handed in');
  if (typeof line !== 'number' || !Number.isSafeInteger(line) || line < 0)
    throw new ReplayMismatch('a node error with an invalid line number');
  return { file, line };
}

export function readNodeError(reader: Reader): NodeError {
  const kind = NODE_ERRORS[reader.u8()];
  if (kind === undefined) throw new ReplayMismatch('an unknown kind of node error');
  const text = reader.text();
  return reader.u8() === 0 ? { kind, text } : { kind, text, at: checkedPlace(reader.text(), reader.varint()) };
}
