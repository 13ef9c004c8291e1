/** Keeps the request or transaction that a violation names visible, however much a message is shortened. */
import type { Json, NodeId } from '#contract';
import { isRecord, word } from '../../engine/trace/short.ts';
import { mentions } from '../../engine/trace/text.ts';
import { type DiagramItem, eachEvent } from './excerpt.ts';
import { fieldsOf, idText } from './fields.ts';

/** How deep in a message an id is looked for, and how many are added to one text. */
const DEPTH_MAX = 3;
const ADDED_MAX = 2;

/** The strings that `because` names, among the fields of the run's requests. */
export function idsIn(because: string, items: readonly DiagramItem[], nodes: readonly NodeId[]): Set<string> {
  const values = new Set<string>();
  for (const event of eachEvent(items)) {
    if (event.kind !== 'handler' || event.cause.kind !== 'request') continue;
    for (const [, value] of fieldsOf(event.cause.request)) if (typeof value === 'string') values.add(value);
  }
  return new Set([...values].filter((it) => !nodes.includes(it) && mentions(because, it)));
}

/** `text` is a short form of the record `value`. The result also has the `ids` that this has left out. */
export function withIds(text: string, value: Json, ids: ReadonlySet<string>): string {
  if (ids.size === 0) return text;
  const found = new Map<string, string>();
  for (const [path, id] of stringsIn(value, [])) if (ids.has(id) && !found.has(id)) found.set(id, path);
  const missing = [...found].filter(([id]) => !mentions(text, id) && !text.includes(idText(id)));
  if (missing.length === 0) return text;
  const fields = missing.slice(0, ADDED_MAX).map(([id, path]) => `${path}=${idText(id)}`);
  const open = text.search(/[({]/) + 1;
  if (open === 0) return `${text}(${fields.join(', ')}, …)`;
  return `${text.slice(0, open)}${fields.join(', ')}, ${text.slice(open)}`;
}

/** The strings in a record and in its records, with their paths. A list may hold many ids, so it is left out. */
function stringsIn(value: Json, path: readonly string[]): (readonly [path: string, value: string])[] {
  if (typeof value === 'string') return path.length === 0 ? [] : [[path.join('.'), value]];
  if (!isRecord(value) || path.length === DEPTH_MAX) return [];
  return fieldsOf(value).flatMap(([name, field]) => stringsIn(field, [...path, word(name)]));
}
