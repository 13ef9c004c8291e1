/**
 * Applies a lab's `StageDescription` to a run. Nothing here throws, and all results are harmless and bounded, whatever
 * the program stores and whatever the description returns.
 */
import type { Json } from '#contract';
import type { NodeView } from './picture.ts';
import { isRecord, short, typeOf } from './short.ts';
import type { NodeState, Phrase, StageDescription, StageField, StageRole, StageValue, Tile } from './stage.ts';
import { asRaw, FIELDS_MAX, rawDisk, VALUE_MAX } from './stage-words.ts';
import { harmless, shorten } from './text.ts';

export const TILES_MAX = 8;
export const SEATS_MAX = 9;
export const OUTPUTS_MAX = 3;
/** In characters. */
const LABEL_MAX = 24;
const PHRASE_MAX = 30;
/** How many outputs are searched for some that the description does not leave out. */
const RECENT_OUTPUTS = 50;

/** `nodes`: all the nodes of the run, from `RunState`. */
export const nodeStateOf = (node: NodeView, nodes: readonly NodeView[], lab: StageDescription = {}): NodeState =>
  stateOf(withDurableStorage(node), nodes.map(withDurableStorage), lab);

export function nodeStatesOf(nodes: readonly NodeView[], lab: StageDescription = {}): NodeState[] {
  const views = nodes.map(withDurableStorage);
  return views.map((node) => stateOf(node, views, lab));
}

/** The stage's disk is what survives a crash, so a lazy write appears on it only once it is durable. */
const withDurableStorage = (node: NodeView): NodeView => ({ ...node, ...node.durable });

function stateOf(node: NodeView, nodes: readonly NodeView[], lab: StageDescription): NodeState {
  const { isUp } = node;
  const role = isUp ? (attempt(() => boundedRole(lab.role?.(node, nodes))) ?? defaultRole(node)) : { word: node.role };
  const fields = attempt(() => boundedFields(lab.fields?.(node, nodes), isUp)) ?? boundedFields(rawFields(node), isUp);
  const outputs = node.outputs.slice(-RECENT_OUTPUTS).map(({ value }) => wordsFor(value, lab.output));
  return {
    id: node.node,
    isUp,
    role,
    fields: fields ?? [],
    outputs: outputs.filter((it) => it !== '').slice(-OUTPUTS_MAX),
  };
}

export function phraseOf(message: Json, lab: StageDescription = {}): Phrase {
  const described = attempt((): Phrase | undefined => {
    const phrase = lab.message?.(message);
    if (phrase === undefined) return undefined;
    const { words, seal } = typeof phrase === 'string' ? { words: phrase, seal: undefined } : phrase;
    return { words: clipped(words, PHRASE_MAX), ...(isFiniteNumber(seal) && { seal: withoutMinusZero(seal) }) };
  });
  return described ?? { words: clipped(typeOf(message) || short(message, PHRASE_MAX), PHRASE_MAX) };
}

/** The label of the button that sends this request. */
export const requestLabel = (request: Json, lab: StageDescription = {}): string => wordsFor(request, lab.request);

/** The label of the button that fires this timer. */
export const timerLabel = (name: string, lab: StageDescription = {}): string =>
  attempt(() => boundedText(lab.timer?.(name), PHRASE_MAX)) ?? clipped(`Fire ${name}`, PHRASE_MAX);

function wordsFor(value: Json, describe: ((value: Json) => string | undefined) | undefined): string {
  return attempt(() => boundedText(describe?.(value), VALUE_MAX)) ?? asRaw(value);
}

/** A description is written with a correct program in mind, so a wrong one may make it throw. */
function attempt<T>(describe: () => T): T | undefined {
  try {
    return describe();
  } catch {
    return undefined;
  }
}

function defaultRole({ role, status }: NodeView): StageRole {
  const reported = isRecord(status) ? status.role : undefined;
  return { word: clipped(typeof reported === 'string' && reported !== '' ? reported : role, LABEL_MAX) };
}

/** The status and the storage, by their own names. A field and a key with the same name share a column. */
function rawFields(node: NodeView): StageField[] {
  const memory = namedParts('status', node.status).filter(([name, it]) => name !== 'role' || typeof it !== 'string');
  const disk = rawDisk(node);

  // Neither part may crowd out the other.
  const inMemory = memory.slice(0, FIELDS_MAX - Math.min(disk.length, FIELDS_MAX / 2));
  const fields = inMemory.map(([label, value]): StageField => {
    // A log is not comparable with a field of the same name, which is often just its length.
    const at = disk.findIndex((it) => it.label === label && typeof it.disk === 'string');
    const [stored] = at < 0 ? [] : disk.splice(at, 1);
    return { ...stored, label, memory: asRaw(value) };
  });
  return [...fields, ...disk];
}

function namedParts(name: string, value: Json): (readonly [string, Json])[] {
  if (value === null) return [];
  return isRecord(value) ? Object.entries(value) : [[name, value]];
}

const boundedText = (text: string | undefined, max: number): string | undefined =>
  text === undefined ? undefined : clipped(text, max);

function boundedRole(role: string | StageRole | undefined): StageRole | undefined {
  if (role === undefined) return undefined;
  const { word, authority } = typeof role === 'string' ? { word: role, authority: undefined } : role;
  return { word: clipped(word, LABEL_MAX), ...((authority === 'holds' || authority === 'bids') && { authority }) };
}

function boundedFields(fields: readonly StageField[] | undefined, isUp: boolean): StageField[] | undefined {
  return fields
    ?.slice(0, FIELDS_MAX)
    .map(({ label, memory, disk }) => ({
      label: clipped(label, LABEL_MAX),
      ...(isUp && memory !== undefined && { memory: boundedValue(memory) }),
      ...(disk !== undefined && { disk: boundedValue(disk) }),
    }))
    .filter(({ memory, disk }) => memory !== undefined || disk !== undefined);
}

function boundedValue(value: StageValue): StageValue {
  if (typeof value === 'string') return clipped(value, VALUE_MAX);
  switch (value?.kind) {
    case 'term':
      if (!Number.isFinite(value.number)) return clipped(value.number, VALUE_MAX);
      return {
        kind: 'term',
        number: withoutMinusZero(value.number),
        ...(value.text && { text: clipped(value.text, LABEL_MAX) }),
      };
    case 'seats': {
      const filled = Array.from(value.filled.slice(0, SEATS_MAX), (it) => clipped(it, LABEL_MAX));
      return { kind: 'seats', filled, needed: Math.min(SEATS_MAX, countOf(value.needed)) };
    }
    case 'tiles': {
      const tiles = Array.from(value.tiles.slice(-TILES_MAX), boundedTile);
      const omitted = countOf(value.omitted) + value.tiles.length - tiles.length;
      return { kind: 'tiles', tiles, ...(omitted > 0 && { omitted }) };
    }
    default:
      // The description has passed on a program's value without looking at it.
      return clipped(value, VALUE_MAX);
  }
}

const boundedTile = ({ term, text, isCommitted }: Tile): Tile => ({
  ...(isFiniteNumber(term) && { term: withoutMinusZero(term) }),
  ...(text !== undefined && text !== '' && { text: clipped(text, VALUE_MAX) }),
  ...(isCommitted === true && { isCommitted }),
});

const isFiniteNumber = (value: unknown): value is number => Number.isFinite(value);

/** JSON would turn it into 0. */
const withoutMinusZero = (value: number): number => value + 0;

const countOf = (value: number | undefined): number => (Number.isSafeInteger(value) ? Math.max(0, Number(value)) : 0);

/** A program's string may be a megabyte long, so it is truncated before it is examined. */
function clipped(text: Json, max: number): string {
  const start = typeof text === 'string' ? text.slice(0, 4 * max) : short(text ?? null, max);
  return shorten(harmless(start), max);
}
