/**
 * What a handler printed, how it changed its node's fields, and which lines it executed. Rules never see these details.
 * They are collected by running the program again, and only for a run that is shown.
 */
import type { HandlerEvent, Note, TraceEvent } from './events.ts';
import type { SliceLine } from './provenance.ts';

export type Details = Pick<
  HandlerEvent,
  'notes' | 'changes' | 'file' | 'ran' | 'places' | 'errorPlace' | 'slice' | 'unread' | 'unreached'
>;

/** The details of each event that has any, with its number. */
export type RunDetails = readonly (Details & { readonly n: number })[];

export const GAP =
  'from here until near the end, most fields are left out, and so are printed lines if there are too many';

/** Whether the fields are incomplete from this event on. */
export const hasGap = ({ notes = [] }: Details): boolean => notes.some(({ text }) => text === GAP);

export function withDetails(events: readonly TraceEvent[], details: RunDetails): TraceEvent[] {
  const byEvent = new Map(details.map((it) => [it.n, it]));
  return events.map((event) => {
    const found = byEvent.get(event.n);
    if (found === undefined || event.kind !== 'handler') return event;
    const { notes: all, ...rest } = found;
    // A handler always runs to its end. A crash inside it then takes back what came after that point.
    const notes = all?.filter(({ after }) => event.cut === undefined || after <= event.effects.length);
    return { ...event, ...rest, ...(notes?.length && { notes }) };
  });
}

type Check = (value: unknown) => boolean;

const isString: Check = (value) => typeof value === 'string';
const isList = (value: unknown, check: Check): boolean => Array.isArray(value) && value.every((it) => check(it));

/** `optional`: the fields that may be absent. Any other field is an error. */
function hasShape(value: unknown, required: Record<string, Check>, optional: Record<string, Check> = {}): boolean {
  if (typeof value !== 'object' || value === null) return false;
  const checks = new Map(Object.entries({ ...required, ...optional }));
  return (
    Object.keys(required).every((key) => key in value) &&
    Object.entries(value).every(([key, field]) => checks.get(key)?.(field))
  );
}

/** How deeply a `Value` may nest. */
export const DEPTH_MAX = 8;

function isValue(value: unknown, depth = 0): boolean {
  if (typeof value === 'string') return true;
  const isEntry: Check = (it) => Array.isArray(it) && it.length === 2 && isString(it[0]) && isValue(it[1], depth + 1);
  const fields = { kind: isString, type: isString, entries: (it: unknown) => isList(it, isEntry) };
  return depth < DEPTH_MAX && hasShape(value, fields);
}

const lineFields = { file: isString, line: Number.isSafeInteger };
const isLine: Check = (value) => hasShape(value, lineFields);
const isPlace: Check = (value) => hasShape(value, lineFields, { callers: (it) => isList(it, isLine) });
const isNote: Check = (value) => hasShape(value, { text: isString, after: Number.isSafeInteger }, { at: isLine });
const isPath: Check = (value) => isList(value, isString) && (value as unknown[]).length <= DEPTH_MAX + 1;
const isChange: Check = (value) => hasShape(value, { path: isPath }, { value: isValue, text: isString, at: isPlace });

const isListOf =
  (check: Check): Check =>
  (value) =>
    isList(value, check);
const rangeFields = { file: isString, from: Number.isSafeInteger, to: Number.isSafeInteger };
const isLineValue: Check = (it) =>
  Array.isArray(it) && it.length === 2 && Number.isSafeInteger(it[0]) && isString(it[1]);
const isRanFunction: Check = (it) =>
  hasShape(
    it,
    { ...rangeFields, name: isString, lines: isListOf(Number.isSafeInteger) },
    { values: isListOf(isLineValue) },
  );
const isRole: Check = (it) => it === 'failure' || it === 'origin';
const isSliceLine: Check = (it) =>
  hasShape(it, { ...lineFields, text: isString, distance: Number.isFinite }, { role: isRole });
const isUnread: Check = (it) => hasShape(it, { keys: isListOf(isString), readers: isListOf(isString) });
const isUnreached: Check = (it) =>
  hasShape(
    it,
    { ranges: isListOf((range) => hasShape(range, rangeFields)), prints: isListOf(isLine) },
    {
      functions: isListOf((fn) =>
        hasShape(fn, { ...rangeFields, name: isString, isUsed: (it) => typeof it === 'boolean' }),
      ),
    },
  );

/** Notes and details come from guests and from files, and neither is trusted. */
export const areNotes = (value: unknown): value is readonly Note[] => isList(value, isNote);

export const isSlice = (value: unknown): value is readonly SliceLine[] => isList(value, isSliceLine);

export const areDetails = (value: unknown): value is RunDetails =>
  isList(value, (event) =>
    hasShape(
      event,
      { n: Number.isSafeInteger },
      {
        file: isString,
        notes: areNotes,
        changes: isListOf(isChange),
        ran: isListOf(isRanFunction),
        places: isListOf((it) => it === null || isPlace(it)),
        errorPlace: isPlace,
        slice: isSlice,
        unread: isUnread,
        unreached: isUnreached,
      },
    ),
  );
