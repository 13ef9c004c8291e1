/**
 * `steps.…` of `#course`: the steps of a scenario's script. Their arguments are ordered to read like a sentence. Times
 * are ms of virtual time.
 */
import type { Json, NodeId } from '#contract';
import type { MessageMatch } from '../../engine/simulator/plan.ts';
import type { Step, Watch } from '../../engine/simulator/script.ts';

export const ask = (node: NodeId, request: Json): Step => ({ kind: 'request', node, request });
export const crash = (node: NodeId): Step => ({ kind: 'crash', node });
export const restart = (node: NodeId): Step => ({ kind: 'restart', node });
export const pause = (node: NodeId): Step => ({ kind: 'pause', node });
export const resume = (node: NodeId): Step => ({ kind: 'resume', node });
export const wait = (ms: number): Step => ({ kind: 'wait', ms });

/** From now on, messages that match are held back … */
export const hold = (match: MessageMatch): Step => ({ kind: 'hold', match });
/** … until they are delivered, … */
export const release = (match: MessageMatch): Step => ({ kind: 'release', match });
/** … or lost. The hold itself stays for later messages, … */
export const discard = (match: MessageMatch): Step => ({ kind: 'discard', match });
/** … and this ends all holds and delivers the held messages. */
export const releaseAll: Step = { kind: 'release-all' };

/** A message that matches leaves its sender. */
export const sent = (match: MessageMatch): Watch => ({ kind: 'sent', match });
/** A message that has these fields leaves `from` for `to`: `sends('a1', 'p1', { type: 'promise', n: 5 })`. */
export const sends = (from: Ends, to: Ends, fields: Fields & { readonly type: string }): Watch => ({
  kind: 'sent',
  match: { from, to, type: fields.type, where: (message) => hasFields(fields, message) },
  fields,
});
export const delivered = (match: MessageMatch): Watch => ({ kind: 'delivered', match });
/** An output with these fields, or any output if none are given. */
export const output = (node: NodeId, fields?: Fields): Watch => ({
  kind: 'output',
  node,
  ...(fields !== undefined && { where: (value: Json) => hasFields(fields, value), fields }),
});
export const status = (node: NodeId, where: (status: Json) => boolean): Watch => ({ kind: 'status', node, where });

type Ends = NodeId | readonly NodeId[];

interface Fields {
  readonly [name: string]: Json;
}

const hasFields = (fields: Json, found: Json | undefined): boolean =>
  fields === found ||
  (isObject(fields) &&
    isObject(found) &&
    Object.entries(fields).every(([name, field]) => hasFields(field, found[name])));

const isObject = (value: Json | undefined): value is { readonly [name: string]: Json } =>
  typeof value === 'object' && value !== null;

type WaitingStep = (what: Watch, within: number, sentence: string) => Step;
/** If it does not happen, the scenario's own rule is violated: `sentence` says how. */
export const expect: WaitingStep = (what, within, sentence) => ({ kind: 'expect', what, within, sentence });
/** If it happens, that rule is violated. */
export const never: WaitingStep = (what, within, sentence) => ({ kind: 'never', what, within, sentence });
/**
 * If it does not happen, the scenario says nothing about the program (`not established`): `sentence` says what is
 * missing.
 */
export const given: WaitingStep = (what, within, sentence) => ({ kind: 'given', what, within, sentence });
/** The script waits for it, and continues without it when the time is up. */
export const may = (what: Watch, within: number): Step => ({ kind: 'may', what, within });
