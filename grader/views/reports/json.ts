/**
 * A report as JSON: keys in the order of the published schema, one line per event, so that `diff` can compare two
 * reports.
 */

import { harmlessJson } from '../../engine/trace/text.ts';
import type { GradeReport } from '../../grading/judge/report.ts';
import { failureCommand } from './commands.ts';
import schema from './grade-report.schema.json' with { type: 'json' };
import { shortened } from './shortened.ts';

const BYTES_MAX = 1_000_000;

/** At most 1 MB, whatever the program does. The largest values are shortened first, and points and verdicts never. */
export function renderJson(given: GradeReport): string {
  const report = { ...given, failures: given.failures.map((it) => ({ ...it, command: failureCommand(given, it) })) };
  for (let size = BYTES_MAX; ; size = Math.floor(size / 2)) {
    const text = `${harmlessJson(print(shortened(report, size), reportShape, ''))}\n`;
    if (size === 0 || new TextEncoder().encode(text).length <= BYTES_MAX) return text;
  }
}

/** The fields of a JSON Schema that we read. */
interface SchemaNode {
  readonly properties?: Readonly<Record<string, SchemaNode>>;
  readonly items?: SchemaNode;
  readonly anyOf?: readonly SchemaNode[];
  readonly $ref?: string;
}

// Any JSON Schema is a `SchemaNode`, but TypeScript rejects a leaf that has none of its optional fields.
const reportShape = schema as SchemaNode;
const definitions = schema.$defs as Readonly<Record<string, SchemaNode>>;

const resolved = (shape: SchemaNode | undefined): SchemaNode | undefined =>
  shape?.$ref === undefined ? shape : definitions[shape.$ref.replace('#/$defs/', '')];

function print(value: unknown, shape: SchemaNode | undefined, indent: string): string {
  const options = (shape?.anyOf ?? [shape]).map(resolved);
  const known = options.find((option) => option?.properties !== undefined || option?.items !== undefined);
  if (Array.isArray(value)) return printList(value, known, indent);
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  const object = value as Readonly<Record<string, unknown>>; // neither an array nor null
  const deeper = `${indent}  `;
  const fields = orderedKeys(object, known).map(
    (key) => `${deeper}${JSON.stringify(key)}: ${print(object[key], known?.properties?.[key], deeper)}`,
  );
  return fields.length === 0 ? '{}' : `{\n${fields.join(',\n')}\n${indent}}`;
}

function printList(list: readonly unknown[], shape: SchemaNode | undefined, indent: string): string {
  if (list.length === 0) return '[]';
  const deeper = `${indent}  `;
  const items = resolved(shape?.items);
  // Each leaf and each event gets its own line, so a run of 300 events takes 300 lines.
  const flat = items?.properties === undefined || 'n' in items.properties || 'event' in items.properties;
  const lines = list.map((item) => deeper + (flat ? inline(item, items) : print(item, items, deeper)));
  return `[\n${lines.join(',\n')}\n${indent}]`;
}

function inline(value: unknown, shape?: SchemaNode): string {
  if (Array.isArray(value)) return `[${value.map((item) => inline(item)).join(', ')}]`;
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  const object = value as Readonly<Record<string, unknown>>; // as above
  const fields = orderedKeys(object, shape).map((key) => `${JSON.stringify(key)}: ${inline(object[key])}`);
  return fields.length === 0 ? '{}' : `{ ${fields.join(', ')} }`;
}

/** The schema's fields first, in its order; then the others (an event's own), sorted. */
function orderedKeys(object: Readonly<Record<string, unknown>>, shape: SchemaNode | undefined): string[] {
  const known = Object.keys(shape?.properties ?? {}).filter((key) => object[key] !== undefined);
  const others = Object.keys(object).filter((key) => object[key] !== undefined && !known.includes(key));
  return [...known, ...others.sort()];
}
