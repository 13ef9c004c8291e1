/**
 * Copies the values that a node is given, and decides the order of their keys.
 *
 * A message between the student's nodes keeps its order. What the tests build (requests, options, initial storage and
 * the messages of their nodes) gets the order in which the student's source writes such an object, so that it has the
 * same JSON text as an equal value of the student's. That order comes from the source and not from the run, because a
 * message must look the same however early it arrives. The tests' nodes never see the student's order.
 */
import type { Json } from '#contract';
import type { Codec, Layout } from '../base/codec.ts';
import { inOriginalOrder, type JsonObject, reordered } from '../base/key-order.ts';
import type { StoreContent } from '../trace/events.ts';
import type { ProtocolCodecs } from './effects.ts';
import { messageType } from './messages.ts';
import { frozen, type NodeState } from './node-state.ts';

/** For each file whose nodes are the student's: the object literals in it and in what it imports. */
export type Literals = { readonly [file: string]: readonly Layout[] };

interface Program {
  readonly classes: { readonly [role: string]: { readonly file: string } };
  readonly literals?: Literals | undefined;
}

const known = new WeakMap<object, WeakMap<ProtocolCodecs, Inputs>>();

/** All runs of a program share the orders that have been worked out. */
export function inputsFor(program: Program, protocol: ProtocolCodecs): Inputs {
  const key = program.literals ?? program.classes;
  const byProtocol = known.get(key) ?? new WeakMap<ProtocolCodecs, Inputs>();
  const inputs = byProtocol.get(protocol) ?? new Inputs(program, protocol);
  known.set(key, byProtocol.set(protocol, inputs));
  return inputs;
}

export class Inputs {
  private readonly protocol: ProtocolCodecs;
  private readonly ownRoles = new Set<string>();
  private readonly literals: Layout[] = [];
  private readonly schemas: readonly Layout[];
  /** Objects that differ only in these keys are of one kind, since programs often add them to an existing object. */
  private readonly incidental: ReadonlySet<string>;
  /** The codecs whose schemas have an object that the program writes in another order. */
  private readonly differing: ReadonlySet<Codec>;
  /** The results of `keysOf`, by an object's type and keys. */
  private readonly orders = new Map<string, readonly string[]>();
  private readonly reorderedOptions = new WeakMap<object, Json>();

  constructor({ classes, literals = {} }: Program, protocol: ProtocolCodecs) {
    this.protocol = protocol;
    for (const [role, { file }] of Object.entries(classes)) {
      if (literals[file] === undefined) continue;
      this.ownRoles.add(role);
      this.literals.push(...literals[file]);
    }
    const codecs = [protocol.message, ...Object.values(protocol.roles).map(({ request }) => request)];
    this.schemas = codecs.flatMap(({ layouts }) => layouts);
    this.incidental = new Set(['type', ...this.schemas.flatMap(({ optional = [] }) => optional)]);
    const differs = (schema: Layout) => this.ofSameKind(schema, this.literals).some((it) => !agree(schema, it));
    this.differing = new Set(codecs.filter(({ layouts }) => layouts.some(differs)));
  }

  message(node: NodeState, message: Json, senderRole: string): Json {
    const { message: codec, json } = this.protocol;
    if (this.ownRoles.has(senderRole) !== this.ownRoles.has(node.role)) return this.foreign(node, message, codec);
    const original = inOriginalOrder(message);
    return original === message ? codec.clone(message) : json.clone(original);
  }

  request(node: NodeState, request: Json): Json {
    return this.foreign(node, request, node.codecs.request);
  }

  /** Frozen, and the same object for every boot. */
  options({ role, options }: NodeState): Json {
    if (!this.ownRoles.has(role) || typeof options !== 'object' || options === null) return options;
    const copy = this.reorderedOptions.get(options) ?? frozen(reordered(options, this.keysOf));
    this.reorderedOptions.set(options, copy);
    return copy;
  }

  initialStorage(role: string, content: StoreContent): StoreContent {
    if (!this.ownRoles.has(role)) return content;
    return reordered(content as unknown as Json, this.keysOf) as unknown as StoreContent; // it is JSON data
  }

  private foreign({ role }: NodeState, value: Json, codec: Codec): Json {
    return this.differing.has(codec) && this.ownRoles.has(role) ? reordered(value, this.keysOf) : codec.clone(value);
  }

  private readonly keysOf = (object: JsonObject): readonly string[] => {
    const layout = { type: messageType(object), keys: Object.keys(object) };
    const name = JSON.stringify(layout);
    let keys = this.orders.get(name);
    if (keys === undefined) {
      // Options and initial storage have passed through no codec, but must match the messages all the same.
      keys = this.orderedLike(this.orderedLike(layout, this.schemas), this.literals).keys;
      this.orders.set(name, keys);
    }
    return keys;
  };

  /** Follows the model with the most similar keys. Among equals, it prefers one that changes nothing. */
  private orderedLike(layout: Layout, models: readonly Layout[]): Layout {
    const [model] = this.ofSameKind(layout, models).sort(
      (a, b) =>
        sharedKeys(b, layout).length - sharedKeys(a, layout).length ||
        a.keys.length - b.keys.length ||
        Number(agree(b, layout)) - Number(agree(a, layout)),
    );
    if (model === undefined) return layout;
    const shared = sharedKeys(model, layout);
    const keys = layout.keys.map((key) => (model.keys.includes(key) ? (shared.shift() as string) : key)); // as many
    return { ...layout, keys };
  }

  private ofSameKind(layout: Layout, others: readonly Layout[]): Layout[] {
    const covers = (a: Layout, b: Layout) => b.keys.every((key) => a.keys.includes(key) || this.incidental.has(key));
    const fitsType = ({ type }: Layout) => type === '' || layout.type === '' || type === layout.type;
    return others.filter((it) => fitsType(it) && covers(it, layout) && covers(layout, it));
  }
}

/** In the order of `a`. */
const sharedKeys = (a: Layout, b: Layout): string[] => a.keys.filter((key) => b.keys.includes(key));

/** Whether the keys that both have are in the same order. */
function agree(a: Layout, b: Layout): boolean {
  const others = sharedKeys(b, a);
  return sharedKeys(a, b).every((key, i) => key === others[i]);
}
