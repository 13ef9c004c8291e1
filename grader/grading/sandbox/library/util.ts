/** The part of `node:util` that a program can import. */
import { valueText } from '../../../engine/trace/values.ts';
import { formatted, TEXT_MAX } from '../../../engine/tracer/printer.ts';
import { snapshotOf } from '../../../engine/tracer/snapshot.ts';
import type { utilMembers } from '../../compiler/built-in-modules.ts';
import { isDeepEqual } from './deep-equal.ts';
import type { Spend } from './spend.ts';

/**
 * Returns the default export, for one evaluation of a program. The caller must freeze it. `format` and `inspect` write
 * values as a report does, not as Node does, so `compiler/print-only.ts` allows them only in messages.
 */
export function makeUtil(spend: Spend): { readonly [name in (typeof utilMembers)[number]]: unknown } {
  const charged = (text: string): string => {
    spend(text.length >>> 3);
    return text;
  };
  const disabled = Object.assign(() => {}, { enabled: false });
  return {
    // `NODE_DEBUG` is never set. As a property, the logger is frozen too, and has a name in a model check.
    debuglog: Object.assign(() => disabled, { disabled }),
    styleText: (_style: unknown, text: string) => text,
    format: (...values: readonly unknown[]) => charged(formatted(values)),
    inspect: (value: unknown) => charged(valueText(snapshotOf(value), TEXT_MAX)),
    isDeepStrictEqual: (a: unknown, b: unknown) => isDeepEqual(a, b, true, spend),
  };
}
