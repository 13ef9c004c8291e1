/**
 * Histories as drawings: an operation is the text between two bars, whose columns are when it was invoked and when
 * it was answered; `|-- w x=1 ?` was never answered. An operation is written as the models describe it.
 */
import type { Json } from '#contract';
import type { Operation } from './history.ts';
import { type AnyModel, perKey } from './model.ts';
import { keyValue, register } from './models.ts';

type Label = readonly [input: { readonly kind: string; readonly [field: string]: Json }, output: Json];

const scalar = (text: string): Json => (/^-?\d+$/.test(text) ? Number(text) : text === 'null' ? null : text);
const yes: { readonly [word: string]: Json } = { ok: true, no: false };

const labels: readonly (readonly [RegExp, (...found: string[]) => Label])[] = [
  [/^w (?:(\w+)=)?(\w+)$/, (key, value) => [{ kind: 'write', ...named(key), value: scalar(value ?? '') }, null]],
  [/^r (?:(\w+)=)?(\w+)$/, (key, value) => [{ kind: 'read', ...named(key) }, scalar(value ?? '')]],
  [/^put (\w+)=(\w*)$/, (key, value) => [{ kind: 'put', ...named(key), value: value ?? '' }, null]],
  [/^get (\w+)=(\w*)$/, (key, value) => [{ kind: 'get', ...named(key) }, value ?? '']],
  [/^append (\w+) (\w+)$/, (key, value) => [{ kind: 'append', ...named(key), value: value ?? '' }, null]],
  [
    /^cas (?:(\w+) )?(\w+)→(\w+) ?(ok|no|)$/,
    (key, from, to, word) => [
      { kind: 'cas', ...named(key), from: scalar(from ?? ''), to: scalar(to ?? '') },
      yes[word ?? ''] ?? null,
    ],
  ],
];

const named = (key: string | undefined) => (key === undefined ? {} : { key });

export const objects: { readonly [name: string]: AnyModel } = {
  register: register(0),
  registers: perKey(register(0)),
  'key-value': keyValue(),
};

/** Line by line, each client's operations in the order drawn. */
// biome-ignore lint/suspicious/noExplicitAny: a drawing goes with the model it was drawn for
export function drawn(drawing: string): Operation<any>[] {
  return drawing
    .split('\n')
    .filter((line) => line.trim() !== '')
    .flatMap((line) =>
      [...line.matchAll(/\|-* ?([^|?]*?) ?-*([|?])/g)].map((it) => {
        const [input, output] = parsed(it[1] ?? '');
        const asked = it.index;
        const end = it.index + it[0].length - 1;
        return {
          client: line.slice(0, line.indexOf(' ')),
          input,
          asked,
          ...(it[2] === '?' ? {} : { answer: { at: end, output } }),
        };
      }),
    );
}

function parsed(label: string): Label {
  for (const [pattern, read] of labels) {
    const found = pattern.exec(label);
    if (found !== null) return read(...found.slice(1));
  }
  throw new Error(`no operation is written "${label}"`);
}
