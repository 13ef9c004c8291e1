/** The shared objects of the labs. An input has a `kind`; drawings name the object by its optional `key`. */
import type { Json } from '#contract';
import { showValue } from '../../trace/quote.ts';
import { short } from '../../trace/short.ts';
import { type Model, perKey, same } from './model.ts';

interface Named {
  readonly key?: string;
}

/**
 * `read` returns the value, `cas` whether it swapped; `write` and `append` (to a string or a list) may return anything.
 */
export type RegisterInput = Named &
  (
    | { readonly kind: 'read' | 'get' }
    | { readonly kind: 'write' | 'put' | 'append'; readonly value: Json }
    | { readonly kind: 'cas'; readonly from: Json; readonly to: Json }
  );

/** A cell that supports read, write, compare-and-swap and append. */
export const register = (initial: Json = null): Model<Json, RegisterInput> => ({
  init: initial,
  step: (state, input, output) => {
    switch (input.kind) {
      case 'read':
      case 'get':
        return output === undefined || same(state, output) ? state : undefined;
      case 'write':
      case 'put':
        return input.value;
      case 'append':
        return appended(state, input.value);
      case 'cas': {
        const swaps = same(state, input.from);
        if (output !== undefined && output !== swaps) return undefined;
        return swaps ? input.to : state;
      }
      default:
        return noSuchOperation(input);
    }
  },
  reads: (input, output) => isRead(input) || (input.kind === 'cas' && output === false),
  key: cellKey,
  sees: (input, output) => {
    if (isRead(input)) return output === undefined ? undefined : cellKey(output);
    return input.kind === 'cas' && output !== false ? cellKey(input.from) : undefined;
  },
  brings: (input) => {
    if (input.kind === 'cas') return cellKey(input.to);
    return input.kind === 'write' || input.kind === 'put' ? cellKey(input.value) : undefined;
  },
  adds: (input) => (input.kind === 'append' ? addedKey(input.value, initial) : undefined),
  // What an append adds depends on whether the register contains a string or a list.
  sound: (history) =>
    history.every(({ input }) => input.kind !== 'append') ||
    history.every(({ input }) => {
      const put = replacementIn(input, initial);
      return Array.isArray(put) === Array.isArray(initial) && typeof put === typeof initial;
    }),
  describe: (input, output) => {
    const at = input.key === undefined ? '' : `${input.key}=`;
    const name = input.key === undefined ? '' : ` ${input.key}`;
    switch (input.kind) {
      case 'read':
      case 'get':
        return `${verbs[input.kind]} ${at}${output === undefined ? '?' : brief(output)}`;
      case 'write':
      case 'put':
        return `${verbs[input.kind]} ${at}${brief(input.value)}`;
      case 'append':
        return `append${name} ${brief(input.value)}`;
      case 'cas':
        return `cas${name} ${brief(input.from)}→${brief(input.to)} ${describeCasResult(output)}`;
      default:
        return noSuchOperation(input);
    }
  },
  describeState: brief,
  contrast: (state, input, output) => (isRead(input) ? contrast(output, state) : undefined),
  access: (input, output) => {
    const key = input.key ?? '';
    if (isRead(input)) return { kind: 'read', key, value: output };
    return input.kind === 'write' || input.kind === 'put' ? { kind: 'write', key, value: input.value } : undefined;
  },
});

const verbs = { read: 'r', write: 'w', get: 'get', put: 'put' } as const;

/** A store of registers, each under its key: put, append, cas, get. */
export const keyValue = (initial: Json = '') => perKey(register(initial));

const isRead = (input: RegisterInput): boolean => input.kind === 'read' || input.kind === 'get';

/** The value with which `input` may replace the register's contents, or `fallback` if it never does. */
function replacementIn(input: RegisterInput, fallback: Json): Json {
  if (input.kind === 'cas') return input.to;
  return 'value' in input && input.kind !== 'append' ? input.value : fallback;
}

function describeCasResult(output: Json | undefined): string {
  if (output === undefined) return '?';
  return output === true ? 'ok' : 'no';
}

function brief(value: Json): string {
  return short(value, 16);
}

/** How many characters or items are shown before the first difference, and in all. */
const CONTEXT = 4;
const EXCERPT = 16;

function contrast(one: Json, other: Json): readonly [string, string] {
  if (!isSequence(one) || !isSequence(other)) return [showValue(one), showValue(other)];
  let common = 0;
  while (common < one.length && same(one[common], other[common])) common++;
  return [excerpt(one, common), excerpt(other, common)];
}

type Sequence = string | readonly Json[];
const isSequence = (value: Json): value is Sequence => typeof value === 'string' || Array.isArray(value);

/** `common`: the index of the first difference. */
function excerpt(value: Sequence, common: number): string {
  if (typeof value !== 'string') return `${common > 0 ? '…' : ''}${showValue(value.slice(common))}`;
  const from = common < EXCERPT - CONTEXT ? 0 : common - CONTEXT;
  const to = from + EXCERPT;
  return showValue(`${from > 0 ? '…' : ''}${value.slice(from, to)}${to < value.length ? '…' : ''}`);
}

function appended(state: Json, value: Json): Json {
  if (typeof state === 'string' && typeof value === 'string') return state + value;
  if (Array.isArray(state)) return [...state, value];
  throw new Error(`append of ${brief(value)} to ${brief(state)}: the register must contain a string or a list`);
}

/** An append adds to the end of a string's or list's key. No key of any other value is a prefix of another key. */
function cellKey(value: Json): string {
  if (typeof value === 'string') return `"${value}`;
  return Array.isArray(value)
    ? `[${value.map((it) => `${JSON.stringify(it)},`).join('')}`
    : `${JSON.stringify(value)};`;
}

const addedKey = (value: Json, to: Json): string => (Array.isArray(to) ? `${JSON.stringify(value)},` : `${value}`);

function noSuchOperation(input: unknown): never {
  throw new Error(`this object has no operation ${JSON.stringify(input)}`);
}
