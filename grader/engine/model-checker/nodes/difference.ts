/** Finds the path to the first difference between the fields of two instances of a class. */
import type { Closures } from '../../simulator/closures.ts';
import { stepText } from './field-path.ts';
import type { FieldWriter, FixedName } from './fields.ts';

/** A node's instance, and the writer that can read it. */
export interface Side {
  readonly instance: object;
  readonly writer: FieldWriter;
  readonly fixedName: FixedName;
  readonly closures: Closures | undefined;
}

const DEPTH_MAX = 30;

/** "`seen.p2` (2 instead of 1)": `found` has 2 where `expected` has 1. The caller knows that the two differ. */
export function differenceIn(expected: Side, found: Side): string {
  return differenceAt(expected.instance, found.instance, '', 0) ?? 'that it shares with another';

  function differenceAt(a: unknown, b: unknown, path: string, depth: number): string | undefined {
    const here = `\`${path}\`${valuesText(a, b)}`;
    // Each evaluation of a program makes its own symbols.
    if (typeof a === 'symbol' && typeof b === 'symbol' && a.description === b.description) return undefined;
    if (!isObject(a) || !isObject(b)) return Object.is(a, b) ? undefined : here;
    const before = serialisedIn(expected, a);
    const after = serialisedIn(found, b);
    if (depth > 0 && before !== undefined && before === after) return undefined;
    if (depth > DEPTH_MAX) return here;
    if (expected.fixedName(a) !== undefined || found.fixedName(b) !== undefined) return here;
    const keys = [...new Set([...Reflect.ownKeys(a), ...Reflect.ownKeys(b)])];
    for (const key of keys) {
      const x = valueAt(a, key);
      const y = valueAt(b, key);
      const step = path + stepText(key, path === '');
      if (x === undefined || y === undefined) {
        if (x !== y) return `\`${step}\` (${x === undefined ? 'which was not there' : 'which is missing'})`;
        continue;
      }
      const deeper = differenceAt(x.value, y.value, step, depth + 1);
      if (deeper !== undefined) return deeper;
    }
    return depth === 0 ? undefined : here;
  }
}

const serialisedIn = (side: Side, value: object): string | undefined => {
  const written = side.writer.value(value, side.instance, side.fixedName, side.closures);
  return written.kind === 'written' ? written.text : undefined;
};

/** Undefined where there is no such field. A getter is not run; its value counts as different from every other. */
function valueAt(holder: object, key: PropertyKey): { readonly value: unknown } | undefined {
  const found = Object.getOwnPropertyDescriptor(holder, key);
  return found === undefined ? undefined : { value: 'value' in found ? found.value : {} };
}

const isObject = (value: unknown): value is object => Object(value) === value;

function valuesText(a: unknown, b: unknown): string {
  const before = describePrimitive(a);
  const after = describePrimitive(b);
  return before === undefined || after === undefined ? '' : ` (${after} instead of ${before})`;
}

function describePrimitive(value: unknown): string | undefined {
  if (typeof value === 'string') return JSON.stringify(value.slice(0, 40));
  return isObject(value) || typeof value === 'symbol' ? undefined : String(value);
}
