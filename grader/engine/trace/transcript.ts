/**
 * A saved counterexample: which world it was, and what the student's nodes did in it. It can be replayed anywhere,
 * without the student's code.
 *
 *     magic 8 · format 2 · length of what follows the checksum 4 · CRC-32 of everything else 4     (little endian)
 *     length of the header 4 · header, canonical JSON in ASCII · answers, to the end
 *
 * The first line is the same in every format, so that a file of another format is not mistaken for a damaged one: its
 * checksum still matches, and only the format number differs. A change to the second line needs a new
 * `transcriptFormat`, unless old files remain valid.
 */
import type { Json } from '#contract';
import { areDetails, type RunDetails } from './details.ts';

/** One choice of the world that differs from its default; what the shrinker works on. */
export interface Choice {
  readonly identity: string;
  readonly deviation: Json;
}

export interface Transcript {
  /** Folder name: "01-lamport-clock". */
  readonly lab: string;
  readonly test: string;
  readonly seed: number;
  /** The property or rule that this run violates; null for an exception, a refused value or a `todo`. */
  readonly property: string | null;
  readonly suiteHash: string;
  readonly sourceHash: string;
  /** As the report names it: "handed in", "variant ID". */
  readonly program: string;
  /** Empty: the seed alone determines this run. */
  readonly choices: readonly Choice[];
  readonly bounds: { readonly stepsMax: number; readonly effectsMax: number };
  /** The numbers of the events that the failure needs. Finding them takes the program, which a replay lacks. */
  readonly needed?: readonly number[];
  readonly answers: Uint8Array;
  readonly details?: RunDetails;
  /** As in the counterexample. It takes another run of the program, so a replay cannot work it out. */
  readonly diagnosis?: string | undefined;
  /** As in the counterexample. A replay judges only `property`. */
  readonly violatedStep?: { readonly id: string; readonly event: number; readonly because: string };
}

type TranscriptHeader = Omit<Transcript, 'answers'>;

export type DecodedTranscript =
  | { readonly kind: 'transcript'; readonly transcript: Transcript }
  /** Not a Lockstep transcript. */
  | { readonly kind: 'foreign' }
  /** Starts like a transcript but ends too early. */
  | { readonly kind: 'truncated' }
  | { readonly kind: 'damaged' }
  | { readonly kind: 'older' | 'newer'; readonly version: number };

export const transcriptFormat = 1;

// As in PNG: a byte above 127 and both line endings, so that a text-mode transfer is detected.
const magic = [0x8c, 0x4c, 0x4f, 0x43, 0x4b, 0x0d, 0x0a, 0x1a];
/**
 * What is left of the magic after an editor or a transfer treats the file as text: changed line endings, or a replaced
 * first byte.
 */
const asText = [magic.slice(0, 5), [0xef, 0xbf, 0xbd, 0x4c, 0x4f, 0x43, 0x4b]];
const envelopeLength = magic.length + 2 + 4 + 4;
const checksumAt = envelopeLength - 4;

export function encodeTranscript(transcript: Transcript): Uint8Array {
  const { answers, ...header } = transcript;
  const json = canonicalJson(headerFields(header));
  const bytes = new Uint8Array(envelopeLength + 4 + json.length + answers.length);
  const view = new DataView(bytes.buffer);
  bytes.set(magic);
  view.setUint16(magic.length, transcriptFormat, true);
  view.setUint32(magic.length + 2, bytes.length - envelopeLength, true);
  view.setUint32(envelopeLength, json.length, true);
  for (let i = 0; i < json.length; i++) bytes[envelopeLength + 4 + i] = json.charCodeAt(i);
  bytes.set(answers, envelopeLength + 4 + json.length);
  view.setUint32(checksumAt, checksum(bytes), true);
  return bytes;
}

/** Never throws, whatever the bytes. */
export function decodeTranscript(bytes: Uint8Array): DecodedTranscript {
  if (!startsWith(bytes, magic)) {
    if (bytes.length < magic.length && startsWith(bytes, magic.slice(0, bytes.length))) return { kind: 'truncated' };
    return { kind: asText.some((beginning) => startsWith(bytes, beginning)) ? 'damaged' : 'foreign' };
  }
  if (bytes.length < envelopeLength) return { kind: 'truncated' };
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const length = view.getUint32(magic.length + 2, true);
  if (bytes.length < envelopeLength + length) return { kind: 'truncated' };
  if (bytes.length > envelopeLength + length) return { kind: 'damaged' };
  if (view.getUint32(checksumAt, true) !== checksum(bytes)) return { kind: 'damaged' };

  const version = view.getUint16(magic.length, true);
  if (version !== transcriptFormat) return { kind: version < transcriptFormat ? 'older' : 'newer', version };
  if (length < 4) return { kind: 'damaged' };
  const headerLength = view.getUint32(envelopeLength, true);
  if (headerLength > length - 4) return { kind: 'damaged' };
  const answersAt = envelopeLength + 4 + headerLength;
  const header = headerOf(bytes.subarray(envelopeLength + 4, answersAt));
  if (header === undefined) return { kind: 'damaged' };
  return { kind: 'transcript', transcript: { ...header, answers: bytes.slice(answersAt) } };
}

const startsWith = (bytes: Uint8Array, beginning: readonly number[]): boolean =>
  beginning.every((byte, i) => bytes[i] === byte);

/** Only the fields of the header: the object may carry others. */
function headerFields(header: TranscriptHeader): Json {
  const { lab, test, seed, property, suiteHash, sourceHash, program, bounds } = header;
  const { stepsMax, effectsMax } = bounds;
  const choices = header.choices.map(({ identity, deviation }) => ({ identity, deviation }));
  const fields = {
    lab,
    test,
    seed,
    property,
    suiteHash,
    sourceHash,
    program,
    ...(header.needed && { needed: header.needed }),
    choices,
    bounds: { stepsMax, effectsMax },
    ...(header.diagnosis !== undefined && { diagnosis: header.diagnosis }),
    ...(header.violatedStep && { violatedStep: { ...header.violatedStep } }),
  };
  // The details are JSON data, but an interface is not assignable to `Json`.
  return header.details === undefined ? fields : { ...fields, details: header.details as unknown as Json };
}

const depthMax = 64;

/**
 * The header as bytes: sorted keys, no spaces, only ASCII, so that equal transcripts produce identical files. Throws
 * when the value nests deeper than `depthMax`.
 */
function canonicalJson(value: Json, depth = 0): string {
  if (depth > depthMax) throw new Error(`A transcript's header nests deeper than ${depthMax} levels.`);
  if (typeof value !== 'object' || value === null) return ascii(JSON.stringify(value));
  if (Array.isArray(value)) return `[${value.map((item: Json) => canonicalJson(item, depth + 1)).join(',')}]`;
  const record = value as { readonly [key: string]: Json }; // the only kind of Json that is left
  const fields = Object.keys(record)
    .sort()
    .map((key) => `${ascii(JSON.stringify(key))}:${canonicalJson(record[key] ?? null, depth + 1)}`);
  return `{${fields.join(',')}}`;
}

const ascii = (json: string): string =>
  json.replace(/[^ -~]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);

/** `undefined` unless these are exactly the bytes that `canonicalJson` writes for some header. */
function headerOf(bytes: Uint8Array): TranscriptHeader | undefined {
  const chunks: string[] = [];
  for (let i = 0; i < bytes.length; i += 4096) chunks.push(String.fromCharCode(...bytes.subarray(i, i + 4096)));
  const text = chunks.join('');
  try {
    const value = JSON.parse(text) as Json; // JSON.parse returns nothing else
    return canonicalJson(value) === text && isHeader(value) ? value : undefined;
  } catch {
    return undefined; // not JSON, or too deep: the caller says "damaged"
  }
}

const isText = (value: Json | undefined): boolean => typeof value === 'string';
const isCount = (value: Json | undefined): boolean => Number.isSafeInteger(value) && Number(value) >= 0;

function hasExactKeys(value: Json | undefined, ...keys: string[]): value is { readonly [key: string]: Json } {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return false;
  const own = Object.keys(value);
  return own.length === keys.length && keys.every((key) => own.includes(key));
}

const isChoice = (value: Json): value is Json & Choice =>
  hasExactKeys(value, 'identity', 'deviation') && isText(value.identity);

const isViolatedStep = (value: Json | undefined): boolean =>
  hasExactKeys(value, 'id', 'event', 'because') && isText(value.id) && isCount(value.event) && isText(value.because);

const stringFields = ['lab', 'test', 'suiteHash', 'sourceHash', 'program'];

function isHeader(value: Json): value is Json & TranscriptHeader {
  const optional = areDetails(Object(value).details) ? ['details'] : [];
  const { needed } = Object(value);
  if (Array.isArray(needed) && needed.every(isCount)) optional.push('needed');
  if (isText(Object(value).diagnosis)) optional.push('diagnosis');
  if (isViolatedStep(Object(value).violatedStep)) optional.push('violatedStep');
  if (!hasExactKeys(value, ...stringFields, 'seed', 'property', 'choices', 'bounds', ...optional)) return false;
  const { seed, property, choices, bounds } = value;
  if (!stringFields.every((key) => isText(value[key])) || !(property === null || isText(property))) return false;
  if (!isCount(seed) || !Array.isArray(choices) || !choices.every(isChoice)) return false;
  return hasExactKeys(bounds, 'stepsMax', 'effectsMax') && isCount(bounds.stepsMax) && isCount(bounds.effectsMax);
}

const crcTable = Uint32Array.from({ length: 256 }, (_, byte) => {
  let c = byte;
  for (let bit = 0; bit < 8; bit++) c = c & 1 ? 0xedb88320 ^ (c >>> 1) : c >>> 1;
  return c;
});

/**
 * CRC-32 (as in zip and PNG) of all bytes but the checksum itself: it detects any change confined to four consecutive
 * bytes.
 */
function checksum(bytes: Uint8Array): number {
  let crc = 0xffffffff;
  for (let i = 0; i < bytes.length; i++) {
    if (i >= checksumAt && i < envelopeLength) continue;
    crc = (crcTable[(crc ^ (bytes[i] ?? 0)) & 0xff] ?? 0) ^ (crc >>> 8);
  }
  return ~crc >>> 0;
}
