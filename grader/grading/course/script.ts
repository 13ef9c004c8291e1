/**
 * `script.…` of `#course`: the instructions from which every scenario's script is made. Their arguments are ordered to
 * read like a sentence. Times are ms of virtual time.
 *
 *     [ask('c', write('x')), isolate('s1'), wait(500), heal(), expect(output('c'), 100, 'c gets no answer.')]
 */
import type { Json, NodeId } from '#contract';
import type { MessageMatch } from '../../engine/simulator/plan.ts';
import type { Diagnosis, Instruction, Leeway, Script, ScriptBlame, Watch } from '../../engine/simulator/script.ts';
import { type Description, matchesPattern } from '../../engine/trace/violation-data.ts';

type Nodes = NodeId | readonly NodeId[];

/** What a value must have, at any depth. It may have more. */
interface Fields {
  readonly [name: string]: Json;
}

// ── Nodes ───────────────────────────────────────────────────────────────────────────────────────────────────────────

/** The node receives a request. */
export const ask = (node: NodeId, request: Json): Instruction => ({ kind: 'request', node, request });
export const crash = (node: NodeId): Instruction => ({ kind: 'crash', node });
/** A node that is down boots again. */
export const restart = (node: NodeId): Instruction => ({ kind: 'restart', node });
/** The nodes all crash, and then they all restart. No time passes, so add a `wait` if they need some. */
export const reboot = (...nodes: readonly NodeId[]): Script => [nodes.map(crash), nodes.map(restart)];
/** The node crashes inside its next handler, after `keep` effects. `torn`: what is left of a put that is cut off. */
export const crashInside = (node: NodeId, keep: number, torn?: 'bad' | 'old'): Instruction => ({
  kind: 'crash-inside',
  node,
  keep,
  ...(torn !== undefined && { torn }),
});
export const pause = (node: NodeId): Instruction => ({ kind: 'pause', node });
export const resume = (node: NodeId): Instruction => ({ kind: 'resume', node });

// ── The network ─────────────────────────────────────────────────────────────────────────────────────────────────────

/** From now on, messages that match are held back … */
export const hold = (match: MessageMatch): Instruction => ({ kind: 'hold', match });
/** … until they are delivered, … */
export const release = (match: MessageMatch): Instruction => ({ kind: 'release', match });
/** … or lost. Either way, later messages that match are still held back. */
export const discard = (match: MessageMatch): Instruction => ({ kind: 'discard', match });

/** From now on, nothing passes in this direction. Default: from or to any node. */
export const cut = (link: { readonly from?: Nodes; readonly to?: Nodes }): Instruction => hold(link);
/** Cuts every link from and to these nodes, including those between them. */
export const isolate = (...nodes: readonly NodeId[]): Script => [cut({ from: nodes }), cut({ to: nodes })];
/** Ends all cuts and holds. The messages that are still held back are lost, or arrive now. */
export const heal = (messages: 'lost' | 'late' = 'lost'): Script => [
  messages === 'lost' ? discard({}) : [],
  { kind: 'release-all' },
];

// ── Time ────────────────────────────────────────────────────────────────────────────────────────────────────────────

export const wait = (ms: number): Instruction => ({ kind: 'wait', ms });
/** Ends the run now, instead of when its plan says. */
export const end = (): Instruction => ({ kind: 'end' });

/** If it does not happen in time, the scenario's own rule is violated, as described. */
export const expect = (
  what: Watch,
  within: number,
  description: Description,
  options: Leeway & Diagnosis = {},
): Instruction => ({ kind: 'expect', what, within, description, ...options });

/** If it happens in this time, that rule is violated. */
export const never = (
  what: Watch,
  within: number,
  description: Description,
  options: ScriptBlame = {},
): Instruction => ({
  kind: 'never',
  what,
  within,
  description,
  ...options,
});

/** If it does not happen in time, the scenario says nothing about the program. The description says what is missing. */
export const assume = (what: Watch, within: number, description: Description): Instruction => ({
  kind: 'assume',
  what,
  within,
  description,
});

/** The script waits for it, and continues without it when the time is up. */
export const may = (what: Watch, within: number): Instruction => ({ kind: 'may', what, within });

// ── What to wait for ────────────────────────────────────────────────────────────────────────────────────────────────

/** A message that has these fields leaves `from` for `to`: `sends('a1', 'p1', { type: 'promise', n: 5 })`. */
export const sends = (from: Nodes, to: Nodes, fields: Fields & { readonly type: string }): Watch => ({
  kind: 'sent',
  match: { from, to, type: fields.type, where: (message) => matchesPattern(fields, message) },
  fields,
});
/** A message that matches leaves its sender. If fields can describe it, `sends` gives a better report. */
export const sendsMatching = (match: MessageMatch): Watch => ({ kind: 'sent', match });
/** A message that matches arrives. */
export const delivered = (match: MessageMatch): Watch => ({ kind: 'delivered', match });

/** An output with these fields, or any output if none are given. */
export const output = (node: NodeId, fields?: Fields): Watch => ({
  kind: 'output',
  node,
  ...(fields !== undefined && { where: (value: Json) => matchesPattern(fields, value), fields }),
});

/** The node's status changes to one that has these fields, or for which this predicate holds. */
export const status = (node: NodeId, wanted: Fields | ((status: Json) => boolean)): Watch =>
  typeof wanted === 'function'
    ? { kind: 'status', node, where: wanted }
    : { kind: 'status', node, where: (it) => matchesPattern(wanted, it), fields: wanted };
