/** Generates the functions that copy, clone and compare values of a shape. */
import type { Module } from './emit.ts';
import { emitCheck, emitDispatch, emitField, emitIsNotPlain, emitObject, isScalar } from './emit.ts';
import type { ArrayShape, Field, ObjectShape, RecordShape, Shape, TupleShape, UnionShape } from './shape.ts';

/** Statements that check the variable `x` and replace it with its copy, or return REFUSED. */
export function emitCopy(module: Module, shape: Shape, x: string): string {
  if (isScalar(shape)) {
    const charge = shape.kind === 'string' ? ` || (budget.left -= ${x}.length) < 0` : '';
    return `if (!${emitCheck(module, shape, x)}${charge}) return REFUSED; ${emitPositiveZero(shape, x)}`;
  }
  const call = shape.kind === 'any' ? `copyAny(${x}, ${shape.depth})` : `${copier(module, shape)}(${x})`;
  return `${emitTypeGuard(shape, x)}${x} = ${call}; if (${x} === REFUSED) return REFUSED;`;
}

/** A statement that turns −0 into 0, as JSON does. Empty if the shape allows no zero. */
function emitPositiveZero(shape: Shape, x: string): string {
  if (shape.kind === 'number') return `${x} += 0;`;
  if (shape.kind === 'enum' && shape.values.includes(0)) return `if (${x} === 0) ${x} = 0;`;
  return '';
}

/** Records are often made by `Object.create(null)`, and may be large: they are read as they are. */
const emitIsNotRecord = (x: string): string => `${emitIsNotPlain(x)} && !isBare(${x})`;

/** Statements that check what the copier of this shape relies on. */
function emitTypeGuard(shape: Shape, x: string): string {
  switch (shape.kind) {
    case 'array':
    case 'tuple':
      return `if (!isArray(${x})) return REFUSED; `;
    case 'object':
    case 'record': {
      const isNotPlain = shape.kind === 'record' ? emitIsNotRecord(x) : emitIsNotPlain(x);
      return (
        `if (typeof ${x} !== 'object' || ${x} === null || ${isNotPlain} && (${x} = plainOf(${x})) === undefined) ` +
        'return REFUSED; '
      );
    }
    default:
      return '';
  }
}

/** `tag`: a field that the caller has already read and checked. The copier gets its value as an argument. */
function copier(module: Module, shape: Shape, tag: string | null = null): string {
  return module.define('copy', shape, () => {
    switch (shape.kind) {
      case 'object':
        return copyObject(module, shape, tag);
      case 'record':
        return copyRecord(module, shape);
      case 'array':
        return copyArray(module, shape);
      case 'tuple':
        return copyTuple(module, shape);
      case 'union':
        return copyUnion(module, shape);
      default:
        throw new Error(`${shape.kind} needs no copier.`);
    }
  });
}

/**
 * (plain object, value of its tag if there is one) → copy. Counting the keys costs half as much as checking each name,
 * so the names are checked only when the count is wrong. (An extra field can go unnoticed when another one is not
 * enumerable; the copy still fits the schema.)
 */
function copyObject(module: Module, shape: ObjectShape, tag: string | null): string {
  const names = module.constant(new Set(shape.fields.map((field) => field.name)));
  const required = shape.fields.filter((field) => !field.optional).length;
  const closed = required === shape.fields.length;
  const order = module.constant(shape.fields.map((field) => field.name));
  const { length } = shape.fields;
  // Each key is looked for after the one before it, so `at` passes the end if they have another order than the schema.
  const lines = [
    'let n = 0, at = 0;',
    `for (const key in v) { n++; while (at < ${length} && ${order}[at] !== key) at++; at++; }`,
  ];
  if (closed) lines.push(`if (n !== ${required} && extra(v, ${names})) return REFUSED;`);
  else lines.push(`let found = ${required};`);
  shape.fields.forEach((field, i) => {
    if (field.name === tag) return;
    const x = `x${i}`;
    lines.push(`let ${x} = ${emitField('v', field.name)};`);
    const copy = emitCopy(module, field.shape, x);
    lines.push(field.optional ? `if (${x} !== undefined) { found++; ${copy} }` : copy);
  });
  if (!closed) lines.push(`if (n !== found && extra(v, ${names})) return REFUSED;`);
  lines.push(
    emitObject(shape.fields, (field, i) => (field.name === tag ? 'tag' : `x${i}`)),
    `if (at > ${length} && moved.keys !== undefined) noteOrder(out, keys(v));`,
    'return out;',
  );
  return `(v, tag) {\n${lines.join('\n')}\n}`;
}

function copyRecord(module: Module, shape: RecordShape): string {
  const pattern = shape.pattern === null ? null : module.constant(new RegExp(shape.pattern, 'u'));
  return `(v) {
    const original = keys(v);
    const names = sorted(original);
    const out = {};
    if (names !== original) noteOrder(out, original);
    let n = 0;
    for (let i = 0; i < names.length; i++) {
      const name = names[i];
      let x = v[name];
      if (x === undefined) continue;
      ${pattern === null ? '' : `if (!${pattern}.test(name)) return REFUSED;`}
      if ((budget.left -= 1 + name.length) < 0) return REFUSED;
      ${emitCopy(module, shape.value, 'x')}
      put(out, name, x);
      n++;
    }
    return n >= ${shape.minProperties} && n <= ${shape.maxProperties} ? out : REFUSED;
  }`;
}

function copyArray(module: Module, shape: ArrayShape): string {
  const most = Math.min(shape.maxItems, module.sizeMax);
  return `(v) {
    const n = v.length;
    if (!(isSafe(n) && n >= ${shape.minItems} && n <= ${most} && (budget.left -= n) >= 0)) return REFUSED;
    const out = [];
    for (let i = 0; i < n; i++) {
      let x = v[i];
      ${emitCopy(module, shape.item, 'x')}
      out.push(x);
    }
    return out;
  }`;
}

function copyTuple(module: Module, shape: TupleShape): string {
  const items = shape.items.map((item, i) => `let x${i} = v[${i}]; ${emitCopy(module, item, `x${i}`)}`);
  return `(v) {
    if (v.length !== ${shape.items.length}) return REFUSED;
    ${items.join('\n')}
    return [${shape.items.map((_, i) => `x${i}`).join(', ')}];
  }`;
}

function copyUnion(module: Module, shape: UnionShape): string {
  const body = emitDispatch(module, shape, 'v', false, (alternative, _, tag) => {
    if (isScalar(alternative)) return `${emitCopy(module, alternative, 'v')} return v;`;
    if (tag === null) return `return ${copier(module, alternative)}(v);`;
    return `return ${copier(module, alternative, shape.tag)}(v, ${tag});`;
  });
  return `(v) {\n${body}\nreturn REFUSED;\n}`;
}

/** An expression: a new copy of `x`, which fits the shape. */
export function emitClone(module: Module, shape: Shape, x: string): string {
  if (isScalar(shape)) return x;
  if (shape.kind === 'any') return `cloneAny(${x})`;
  return `${cloner(module, shape)}(${x})`;
}

function cloner(module: Module, shape: Shape): string {
  return module.define('clone', shape, () => {
    switch (shape.kind) {
      case 'object': {
        const optional = shape.fields.map((field, i) =>
          field.optional ? `const x${i} = ${emitField('v', field.name)};` : '',
        );
        const value = (field: Field, i: number): string =>
          emitClone(module, field.shape, field.optional ? `x${i}` : emitField('v', field.name));
        return `(v) {\n${optional.join('')}\n${emitObject(shape.fields, value)}\nreturn out;\n}`;
      }
      case 'record': {
        const value = emitClone(module, shape.value, 'v[name]');
        return `(v) { const out = {}; for (const name of keys(v)) put(out, name, ${value}); return out; }`;
      }
      case 'array': {
        const item = emitClone(module, shape.item, 'v[i]');
        return `(v) { const out = []; for (let i = 0; i < v.length; i++) out.push(${item}); return out; }`;
      }
      case 'tuple':
        return `(v) { return [${shape.items.map((item, i) => emitClone(module, item, `v[${i}]`)).join(', ')}]; }`;
      case 'union': {
        const clone = (alternative: Shape) => `return ${emitClone(module, alternative, 'v')};`;
        return `(v) {\n${emitDispatch(module, shape, 'v', true, clone)}\nreturn v;\n}`;
      }
      default:
        throw new Error(`${shape.kind} needs no cloner.`);
    }
  });
}

/** An expression: does `raw`, which may be any value, equal `last`, which fits the shape? False when in doubt. */
export function emitCompare(module: Module, shape: Shape, raw: string, last: string): string {
  if (isScalar(shape)) return `${raw} === ${last}`;
  if (shape.kind === 'any') return `sameAny(${raw}, ${last})`;
  return `${comparer(module, shape)}(${raw}, ${last})`;
}

const OBJECT_TEST = `if (typeof v !== 'object' || v === null || ${emitIsNotPlain('v')}) return false;`;

function comparer(module: Module, shape: Shape): string {
  return module.define('same', shape, () => {
    switch (shape.kind) {
      case 'object':
        return sameObject(module, shape);
      case 'record':
        return `(v, last) {
          if (typeof v !== 'object' || v === null || ${emitIsNotRecord('v')}) return false;
          let n = 0;
          for (const name in v) {
            if (!hasOwn.call(last, name)) return false;
            if (!(${emitCompare(module, shape.value, 'v[name]', 'last[name]')})) return false;
            n++;
          }
          return n === keys(last).length;
        }`;
      case 'array':
        return `(v, last) {
          if (!isArray(v) || v.length !== last.length) return false;
          for (let i = 0; i < last.length; i++)
            if (!(${emitCompare(module, shape.item, 'v[i]', 'last[i]')})) return false;
          return true;
        }`;
      case 'tuple': {
        const items = shape.items.map((item, i) => ` && ${emitCompare(module, item, `v[${i}]`, `last[${i}]`)}`);
        return `(v, last) { return isArray(v) && v.length === ${shape.items.length}${items.join('')}; }`;
      }
      case 'union': {
        const compare = (alternative: Shape) => `return ${emitCompare(module, alternative, 'v', 'last')};`;
        return `(v, last) {\n${emitDispatch(module, shape, 'last', true, compare)}\nreturn false;\n}`;
      }
      default:
        throw new Error(`${shape.kind} needs no comparer.`);
    }
  });
}

function sameObject(module: Module, shape: ObjectShape): string {
  const lines = [OBJECT_TEST, 'let n = 0; for (const key in v) n++;'];
  lines.push(`let found = ${shape.fields.filter((field) => !field.optional).length};`);
  shape.fields.forEach((field, i) => {
    const raw = emitField('v', field.name);
    const last = emitField('last', field.name);
    if (!field.optional) {
      lines.push(`if (!(${emitCompare(module, field.shape, raw, last)})) return false;`);
      return;
    }
    lines.push(`const x${i} = ${last};`);
    lines.push(`if (x${i} === undefined) { if (${raw} !== undefined) return false; }`);
    lines.push(`else if (${emitCompare(module, field.shape, raw, `x${i}`)}) found++; else return false;`);
  });
  return `(v, last) {\n${lines.join('\n')}\nreturn n === found;\n}`;
}
