/** JSON data as words, in the order of the fields of its schema. */
import type { TSchema } from '@sinclair/typebox';
import { Value } from '@sinclair/typebox/value';
import type { Json } from '#contract';

/** Splits a string into words. Each bracket is a word, and so is the `k:` of a map; "two words" in quotes are one. */
export const tokenise = (text: string): string[] =>
  text.match(/"[^"]*"|[[\]{}]|[^\s[\]{}:]+:(?=\S)|[^\s[\]{}]+/g) ?? [];

/** Takes one value of this schema from the front of the words. */
export function read(schema: TSchema, words: string[]): Json {
  const value = readValue(schema, words);
  if (value === undefined) throw new Error(`A ${schema.type ?? 'value'} is missing.`);
  const error = Value.Errors(schema, value).First();
  if (error !== undefined) throw new Error(`${JSON.stringify(value)}${error.path}: ${error.message}.`);
  return value;
}

function readValue(schema: TSchema, words: string[]): Json | undefined {
  if (schema.anyOf !== undefined) return readUnion(schema.anyOf, words);
  if (schema.type === 'object' && schema.properties !== undefined) return readRecord(schema, words);
  if (schema.type === 'object') return readMap(schema, words);
  if (schema.type === 'array') return readList(schema, words);
  if (schema.type === 'null') {
    if (words[0] === '-') words.shift();
    return null;
  }
  if (schema.const !== undefined && schema.const !== words[0]) return undefined;
  const word = words[0] === ']' || words[0] === '}' ? undefined : words.shift();
  if (word === undefined) return undefined;
  if (schema.type === 'boolean') return word === 'yes';
  return schema.type === 'string' ? word.replaceAll('"', '') : Number(word);
}

function readUnion(members: readonly TSchema[], words: string[]): Json | undefined {
  const [first] = words;
  const none = members.find(({ type }) => type === 'null');
  if (none !== undefined && (first === undefined || first === '-')) return readValue(none, words);
  const tagged = members.find((it) => it.const === first || it.properties?.type?.const === first);
  const other =
    tagged ?? members.find((it) => it.const === undefined && it.type !== 'null' && it.properties?.type === undefined);
  return other === undefined ? undefined : readValue(other, words);
}

/** Removes this bracket from the front. False if it is not there. */
const takeBracket = (words: string[], bracket: string): boolean => words[0] === bracket && words.shift() === bracket;

/** The brackets around a record are optional: they only help people to read it. */
function readRecord(schema: TSchema, words: string[]): Json {
  const marked = takeBracket(words, '[');
  const fields = Object.entries<TSchema>(schema.properties);
  const found = fields.flatMap(([name, field]) => {
    const value = readValue(field, words);
    return value === undefined ? [] : [[name, value] as const];
  });
  if (marked && words.shift() !== ']') throw new Error('A "]" is missing.');
  return Object.fromEntries(found);
}

function readMap(schema: TSchema, words: string[]): Json | undefined {
  if (!takeBracket(words, '{')) return undefined;
  const [value] = Object.values<TSchema>(schema.patternProperties);
  const entries: [string, Json][] = [];
  while (words[0] !== '}' && value !== undefined) {
    const key = (words.shift() ?? '').replace(/:$/, '');
    entries.push([key, read(value, words)]);
  }
  words.shift();
  return Object.fromEntries(entries);
}

function readList(schema: TSchema, words: string[]): Json | undefined {
  if (!takeBracket(words, '[')) return undefined;
  const items: Json[] = [];
  while (words[0] !== ']') items.push(read(schema.items, words));
  words.shift();
  return items;
}

/** Stored data has no schema: `{tx:t1}`, `[a b]`, a number, a word. */
export function readUntyped(words: string[]): Json {
  const word = words.shift() ?? '-';
  if (word === '[') {
    const items: Json[] = [];
    while (words.length > 0 && words[0] !== ']') items.push(readUntyped(words));
    words.shift();
    return items;
  }
  if (word === '{') {
    const entries: [string, Json][] = [];
    while (words.length > 0 && words[0] !== '}') {
      const key = (words.shift() ?? '').replace(/:$/, '');
      entries.push([key, readUntyped(words)]);
    }
    words.shift();
    return Object.fromEntries(entries);
  }
  if (word === '-') return null;
  return /^-?\d+(\.\d+)?$/.test(word) ? Number(word) : word;
}
