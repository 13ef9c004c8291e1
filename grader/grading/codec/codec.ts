/**
 * Codec: turns a schema into functions that check, copy, compare and encode values of it, each in one pass. The code of
 * these functions is generated. The main type is `Codec`. Nothing here knows about nodes or messages. To support
 * another keyword of JSON Schema, start in `shape.ts`.
 *
 * Generating code is worth its complexity because every message passes through here: without it, grading takes 1.06 to
 * 1.28 times the CPU time.
 */
import type { TSchema } from '@sinclair/typebox';
import type { Codec, Layout } from '../../engine/base/codec.ts';
import { type OriginalKeys, rememberOrder } from '../../engine/base/key-order.ts';
import { Module } from './emit.ts';
import { emitDecode, emitEncode } from './emit-bytes.ts';
import { emitClone, emitCompare, emitCopy } from './emit-copy.ts';
import { explain } from './explain.ts';
import { moved } from './json.ts';
import { type Shape, SIZE_MAX, shapeOf, tagValues } from './shape.ts';

type Functions = Omit<Codec, 'layouts' | 'copyWithOrder' | 'refusal'>;

/**
 * `name`: the name of the value in a refusal: "message", "request", "output" or "status". `sizeMax`: how many items,
 * fields and characters a value may contain.
 */
export function compileCodec(schema: TSchema, name = 'value', sizeMax = SIZE_MAX): Codec {
  const shape = shapeOf(schema, name, sizeMax);
  const module = new Module(sizeMax);
  // A getter on the value may itself call `copy`. That inner call must not reset the budget of the outer one.
  const nested = `const outer = budget.left; budget.left = ${sizeMax};`;
  const reset = `budget.left = ${sizeMax};`;
  const functions = module.link(`{
    copy(x) { ${nested} ${emitCopy(module, shape, 'x')} budget.left = outer; return x; },
    clone(x) { return ${emitClone(module, shape, 'x')}; },
    same(raw, last) { return ${emitCompare(module, shape, 'raw', 'last')}; },
    encode(w, x) { ${emitEncode(module, shape, 'x')} },
    decode(r) { ${reset} let x; ${emitDecode(module, shape, 'x')} return x; },
  }`) as Functions; // the object literal above
  return {
    ...functions,
    layouts: layoutsIn(shape),
    copyWithOrder: (value) => copyWithOrder(functions, value),
    refusal: (value) => explain(shape, value, name, sizeMax),
  };
}

function copyWithOrder(functions: Functions, value: unknown): ReturnType<Codec['copy']> {
  const outer = moved.keys;
  const keys: OriginalKeys = [];
  moved.keys = keys;
  try {
    const copy = functions.copy(value);
    if (keys.length > 0 && typeof copy === 'object' && copy !== null) rememberOrder(copy, keys);
    return copy;
  } finally {
    moved.keys = outer;
  }
}

function layoutsIn(shape: Shape): Layout[] {
  switch (shape.kind) {
    case 'object': {
      const { fields } = shape;
      const [type, ...others] = tagValues(shape, 'type');
      const own = {
        type: typeof type === 'string' && others.length === 0 ? type : '',
        keys: fields.map(({ name }) => name),
        optional: fields.filter(({ optional }) => optional).map(({ name }) => name),
      };
      return [own, ...fields.flatMap((field) => layoutsIn(field.shape))];
    }
    case 'record':
      return layoutsIn(shape.value);
    case 'array':
      return layoutsIn(shape.item);
    case 'tuple':
      return shape.items.flatMap(layoutsIn);
    case 'union':
      return shape.alternatives.flatMap(layoutsIn);
    default:
      return [];
  }
}

/** Any JSON value, up to DEPTH_MAX levels and SIZE_MAX parts. */
export const anyJson: Codec = compileCodec({} as TSchema);
