/** Turns typed words, such as `send to=p2`, into a request of any lab, guided by the request's schema. */
import { randomBytes } from 'node:crypto';
import type { TSchema } from '@sinclair/typebox';
import type { Json } from '#contract';

type Fields = { readonly [field: string]: TSchema };

const unquoted = (word: string): string => /^(["'])(.*)\1$/s.exec(word)?.[2] ?? word;

/** Splits at spaces outside quotes. Quotes inside a word are kept, because it may be JSON. */
export const splitWords = (line: string): string[] => (line.match(/(?:"[^"]*"|'[^']*'|\S)+/g) ?? []).map(unquoted);

/** JSON if it parses as JSON, and otherwise the string itself. */
export function jsonOrString(text: string): Json {
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}

/** The fields of each type of request. */
const typesOf = (schema: TSchema | undefined): Fields[] =>
  (schema?.anyOf ?? [schema]).flatMap((one: TSchema | undefined) => (one?.properties?.type ? one.properties : []));

/** "send [id=…] to=…" for each type of request. */
export const requestForms = (schema: TSchema | undefined): string[] =>
  typesOf(schema).map(({ type, ...fields }) =>
    [type?.const, ...Object.keys(fields).map((name) => (name === 'id' ? '[id=…]' : `${name}=…`))].join(' '),
  );

/** The result has not been validated. A missing `id` is generated. */
export function parseRequest(schema: TSchema | undefined, [type = '', ...pairs]: readonly string[]): Json {
  const fields = typesOf(schema).find((it) => it.type?.const === type) ?? {};
  const given = pairs.map((pair) => {
    const [, name = pair, text = ''] = /^(\w+)=(.*)$/s.exec(pair) ?? [];
    return [name, fields[name]?.type === 'string' ? unquoted(text) : jsonOrString(text)];
  });
  return {
    type,
    ...(fields.id?.type === 'string' && { id: randomBytes(3).toString('hex') }),
    ...Object.fromEntries(given),
  };
}
