/** Reads YAML that a teacher has written, and explains its mistakes. */
import { type Static, type TSchema, Type } from '@sinclair/typebox';
import { Ajv, type ErrorObject } from 'ajv';
import { isMap, isNode, LineCounter, parseDocument } from 'yaml';
import { didYouMean } from '../../engine/base/nearest.ts';
import { isDay } from '../../grading/loader/day.ts';
import { parseTime } from './time.ts';

export const Text = Type.String({ minLength: 1, description: 'a string' });
export const Day = Type.Optional(Type.String({ format: 'day', description: 'a date such as 2027-03-01' }));

const formats = { day: isDay, time: (text: string) => parseTime(text) !== undefined };
// Optimising a validator takes longer than all its runs together.
const ajv = new Ajv({ allErrors: true, verbose: true, formats, code: { optimize: false } });

/** Every value stays a string: version 17.10 is not 17.1. `refuse` gets the line within `text`, from 1. */
export function readYaml<S extends TSchema>(
  text: string,
  schema: S,
  refuse: (line: number, text: string) => void,
): Static<S> | undefined {
  const lineCounter = new LineCounter();
  const document = parseDocument(text, { schema: 'failsafe', lineCounter, prettyErrors: false });
  const lineAt = (offset = 0) => Math.max(1, lineCounter.linePos(offset).line);
  const advice = 'A string that contains ": " or starts with punctuation needs quotes.';
  const [error] = document.errors;
  if (error !== undefined) {
    refuse(lineAt(error.pos[0]), `Invalid YAML: ${error.message}. ${advice}`);
    return undefined;
  }
  let value: unknown;
  try {
    value = document.toJS() ?? {};
  } catch {
    refuse(lineAt(text.search(/(?<=[:-] )\*/)), `Invalid YAML: * starts the name of an anchor. ${advice}`);
    return undefined;
  }
  const validate = ajv.compile<Static<S>>(schema);
  if (validate(value)) return value;
  for (const problem of validate.errors ?? []) {
    const node = document.getIn(problem.instancePath.split('/').slice(1), true);
    const extra = isMap(node)
      ? node.items.find(({ key }) => String(key) === problem.params.additionalProperty)
      : undefined;
    const place = extra?.key ?? node;
    refuse(lineAt(isNode(place) ? place.range?.[0] : 0), describeSchemaError(problem));
  }
  return undefined;
}

/** The line of the key or list item at this path in valid YAML, from 1. */
export function lineAtPath(text: string, path: readonly (string | number)[]): number {
  const lineCounter = new LineCounter();
  const document = parseDocument(text, { schema: 'failsafe', lineCounter });
  const parent = document.getIn(path.slice(0, -1), true);
  const node = isMap(parent)
    ? parent.items.find(({ key }) => String(key) === path.at(-1))?.key
    : document.getIn(path, true);
  return isNode(node) && node.range ? lineCounter.linePos(node.range[0]).line : 1;
}

function describeSchemaError({ keyword, params, instancePath, parentSchema }: ErrorObject): string {
  const fields = Object.keys(parentSchema?.properties ?? {});
  if (keyword === 'required') return `The field "${params.missingProperty}" is missing.`;
  if (keyword === 'additionalProperties')
    return (
      `There is no field "${params.additionalProperty}".${didYouMean(params.additionalProperty, fields)} ` +
      `Available: ${fields.join(', ')}.`
    );
  const name = instancePath.split('/').at(-1);
  return (
    `${name && !/^\d+$/.test(name) ? `"${name}"` : 'This'} must be ` +
    `${parentSchema?.description ?? `the fields ${fields.join(', ')}`}.`
  );
}
