/** The parts from which a lab builds its `StageDescription`. */
import type { Json, NodeId } from '#contract';
import type { ProtocolTypes } from './facts.ts';
import type { NodeView, StorageView } from './picture.ts';
import { isRecord, short } from './short.ts';
import type { Phrase, StageField, StageValue, Tile } from './stage.ts';

export const FIELDS_MAX = 8;
/** In characters. */
export const VALUE_MAX = 36;
/** Raw entries are wide, so fewer of them fit than of other tiles. */
const RAW_TILES = 3;
const RAW_TILE_MAX = 24;

type Stored = StorageView & Pick<NodeView, 'pages'>;

/** Any data, shortened if necessary. */
export const asRaw = (value: Json | undefined): string => short(value ?? null, VALUE_MAX);

/** Undefined unless `value` is a number. */
export const asTerm = (value: Json | undefined): StageValue | undefined =>
  typeof value === 'number' ? { kind: 'term', number: value } : undefined;

/** A node that has replied twice fills one seat. */
export const asSeats = (replied: readonly NodeId[], needed: number): StageValue => ({
  kind: 'seats',
  filled: [...new Set(replied)],
  needed,
});

/** A string stands for a tile with that text. Without tiles, the value is the word `ifEmpty`. */
export function asTiles(tiles: readonly (string | Tile)[], ifEmpty = 'none'): StageValue {
  if (tiles.length === 0) return ifEmpty;
  return { kind: 'tiles', tiles: tiles.map((it) => (typeof it === 'string' ? { text: it } : it)) };
}

/** "1 entry", "2 entries" */
export const counted = (count: number, one: string, many = `${one}s`): string => `${count} ${count === 1 ? one : many}`;

/** A phrase with a seal. Undefined if there are no words for the message. */
export const sealed = (words: string | undefined, seal: number | undefined): Phrase | undefined =>
  words === undefined ? undefined : { words, seal };

/** The messages that a node has received since its last boot, oldest first. A crash has erased the others. */
export const receivedSinceBoot = <T extends ProtocolTypes>({ received, boot }: NodeView<T>): NodeView<T>['received'] =>
  received.filter((it) => it.boot === boot);

/** A node's keys, logs and pages as they are, for a description that cannot know what a program stores. */
export function rawDisk(node: Stored): StageField[] {
  const keys = node.keys().slice(0, FIELDS_MAX);
  const logs = node.logs().slice(0, FIELDS_MAX);
  const pages = [...node.pages.values()].map(([first, second]) => first ?? second ?? null);
  return [
    ...keys.map((label) => ({ label, disk: asRaw(node.stored(label)) })),
    ...logs.map((label) => ({ label, disk: rawTiles(node.log(label)) })),
    ...(pages.length > 0 ? [{ label: 'pages', disk: rawTiles(pages) }] : []),
  ];
}

function rawTiles(entries: readonly Json[]): StageValue {
  const tiles = entries.slice(-RAW_TILES).map((it) => ({ text: short(it, RAW_TILE_MAX) }));
  return { kind: 'tiles', tiles, omitted: entries.length - tiles.length };
}

export interface FieldWords {
  /** Default: the field's name. */
  readonly label?: string;
  /** It also gets stored data, and returns undefined if that has an unexpected shape. Default: `asRaw`. */
  readonly show?: (value: Json) => StageValue | undefined;
}

/**
 * The fields of a node's status that `words` names, and then its storage, whose layout is up to the program. If exactly
 * one key, or one field of a stored record, has the name of such a field, it shares that field's column.
 */
export function namedFields(
  node: Stored & { readonly status: unknown },
  words: { readonly [field: string]: FieldWords },
): StageField[] {
  const status: { readonly [field: string]: Json | undefined } = Object(node.status);
  const parts = node.keys().flatMap((key) => partsOf(key, node.stored(key) ?? null));
  const shared: StoredPart[] = [];
  const described = Object.entries(words).map(([name, { label = name, show = asRaw }]): StageField => {
    const reported = status[name];
    const [part, ...namesakes] = parts.filter((it) => it.name === name);
    const disk = part !== undefined && namesakes.length === 0 ? show(part.value) : undefined;
    if (part !== undefined && disk !== undefined) shared.push(part);
    return { label, memory: reported === undefined ? undefined : (show(reported) ?? asRaw(reported)), disk };
  });

  // Once a field has been taken out of a record, the rest of that record is shown field by field too.
  const opened = new Set(shared.map(({ key }) => key));
  const rest = parts.filter((it) => opened.has(it.key) && it.isField && !shared.includes(it));
  const isTakenWhole = ({ key }: StoredPart) => shared.some((it) => it.key === key && !it.isField);
  return [
    ...described,
    ...rest.filter((it) => !isTakenWhole(it)).map(({ name, value }) => ({ label: name, disk: asRaw(value) })),
    ...rawDisk({ ...node, keys: () => node.keys().filter((key) => !opened.has(key)) }),
  ];
}

/** The value of a key, or a field of that value. */
interface StoredPart {
  readonly key: string;
  readonly name: string;
  readonly value: Json;
  readonly isField: boolean;
}

function partsOf(key: string, stored: Json): StoredPart[] {
  const fields = isRecord(stored) ? Object.entries(stored) : [];
  return [
    { key, name: key, value: stored, isField: false },
    ...fields.map(([name, value]) => ({ key, name, value, isField: true })),
  ];
}
