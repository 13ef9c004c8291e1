/**
 * Hashes, and as much of `Buffer` and `TextEncoder` as a checksum needs. A typed array cannot be frozen, and the model
 * checker cannot read it, so a program never gets one: its bytes are frozen arrays, and a hash keeps its input as text.
 */
import { md5, sha1 } from '@noble/hashes/legacy.js';
import { sha256, sha512 } from '@noble/hashes/sha2.js';
import { hashAlgorithmOf, hashAlgorithms } from '../../compiler/built-in-modules.ts';
import { binaryOf, bytesOf, fromText, toText } from './encodings.ts';
import { sortMethods } from './sort.ts';
import type { Spend } from './spend.ts';

const hashes = { md5, sha1, sha256, sha512 };

/** The cost of a digest, besides that of its input. */
const DIGEST_STEPS = 40;

function hashCalled(name: string) {
  const algorithm = hashAlgorithmOf(`${name}`);
  if (algorithm !== undefined) return hashes[algorithm];
  throw new Error(`The hash '${name}' is not available in a node. Use one of ${hashAlgorithms.join(', ')}.`);
}

/** For one evaluation of a program. The caller must freeze the result, which lists every class for that reason. */
export function makeBytes(spend: Spend) {
  function binaryFrom(data: unknown, encoding?: string): string {
    if (typeof data === 'string') {
      spend(data.length >>> 2);
      return fromText(data, encoding || 'utf8');
    }
    if (data instanceof ByteArray) return binaryOfList(data);
    throw new TypeError('Expected a string or bytes. Convert it with `JSON.stringify`.');
  }

  function binaryOfList(list: readonly unknown[]): string {
    const { length } = list;
    spend(length);
    let binary = '';
    for (let i = 0; i < length; i++) binary += String.fromCharCode((list[i] as number) & 0xff);
    return binary;
  }

  /** Unlike a hash, `Buffer.from` also takes an array of numbers, and the result of a Buffer's `toJSON`. */
  function bufferFrom(data: unknown, encoding?: string): ByteArray {
    const list = Object(data).type === 'Buffer' ? Object(data).data : data;
    return filled(new ByteBuffer(), Array.isArray(list) ? binaryOfList(list) : binaryFrom(data, encoding));
  }

  function filled(bytes: ByteArray, binary: string): ByteArray {
    spend(binary.length);
    for (let i = 0; i < binary.length; i++) bytes[i] = binary.charCodeAt(i);
    Object.freeze(bytes);
    return bytes;
  }

  const plain = (values: readonly unknown[]) => filled(new ByteArray(), binaryOfList(values));
  const like = (original: ByteArray, values: readonly unknown[]) =>
    original instanceof ByteBuffer ? bufferFrom(values) : plain(values);

  /** A Buffer can be searched for one byte, for a string, or for other bytes. */
  const patternOf = (wanted: unknown, encoding?: string) =>
    typeof wanted === 'number' ? binaryOfList([wanted]) : binaryFrom(wanted, encoding);

  class ByteArray extends Array<number> {
    get byteLength(): number {
      return this.length;
    }

    subarray(start?: number, end?: number): number[] {
      return this.slice(start, end);
    }

    override slice(start?: number, end?: number): number[] {
      return like(this, super.slice(start, end));
    }

    /** As in a typed array, each result is converted to a byte. */
    override map<T>(change: (byte: number, index: number, all: number[]) => T, self?: unknown): T[] {
      return like(this, super.map(change, self)) as unknown as T[];
    }

    override filter(keeps: (byte: number, index: number, all: number[]) => unknown, self?: unknown): number[] {
      return like(this, super.filter(keeps, self));
    }

    override toSorted(compare = (a: number, b: number) => a - b): number[] {
      return plain(sortMethods.toSorted.call(this, compare));
    }

    override toReversed(): number[] {
      return plain(super.toReversed());
    }

    override with(index: number, value: number): number[] {
      return plain(super.with(index, value));
    }

    toJSON(): object {
      spend(this.length >>> 0);
      return { ...this };
    }
  }

  class ByteBuffer extends ByteArray {
    override toString(encoding?: string, start = 0, end = this.length): string {
      return toText(binaryFrom(this).slice(Math.max(start, 0), Math.max(end, 0)), encoding);
    }

    override toJSON(): object {
      return { type: 'Buffer', data: [...bytesOf(binaryFrom(this))] };
    }

    override indexOf(wanted: unknown, from?: number | string, encoding?: string): number {
      if (typeof from === 'string') return this.indexOf(wanted, 0, from);
      const start = from ?? 0;
      return binaryFrom(this).indexOf(patternOf(wanted, encoding), start < 0 ? this.length + start : start);
    }

    override lastIndexOf(wanted: unknown, from?: number | string, encoding?: string): number {
      if (typeof from === 'string') return this.lastIndexOf(wanted, this.length, from);
      const start = from ?? this.length;
      const last = start < 0 ? this.length + start : start;
      return last < 0 ? -1 : binaryFrom(this).lastIndexOf(patternOf(wanted, encoding), last);
    }

    override includes(wanted: unknown, from?: number | string, encoding?: string): boolean {
      return this.indexOf(wanted, from, encoding) >= 0;
    }

    equals(other: unknown): boolean {
      return binaryFrom(this) === binaryFrom(other);
    }
  }
  Object.defineProperties(ByteBuffer.prototype, integerReaders());

  class StreamingHash {
    algorithm: string;
    /** A binary string, or null after `digest`. */
    input: string | null;

    constructor(algorithm: string, input: string) {
      hashCalled(algorithm);
      this.algorithm = algorithm;
      this.input = input;
    }

    update(data: unknown, encoding?: string): this {
      this.input = inputOf(this) + binaryFrom(data, encoding);
      return this;
    }

    toJSON(): object {
      return {};
    }

    copy(): StreamingHash {
      return new StreamingHash(this.algorithm, inputOf(this));
    }

    digest(encoding = 'buffer'): string | ByteArray {
      const input = inputOf(this);
      this.input = null;
      spend(DIGEST_STEPS + (input.length >>> 2));
      const digest = binaryOf(hashCalled(this.algorithm)(bytesOf(input)));
      return encoding === 'buffer' ? filled(new ByteBuffer(), digest) : toText(digest, encoding);
    }
  }

  class Utf8Encoder {
    encode(text = ''): ByteArray {
      return filled(new ByteArray(), binaryFrom(`${text}`));
    }
  }

  // Messages show these names, which must be Node's.
  const named = { Uint8Array: ByteArray, Buffer: ByteBuffer, Hash: StreamingHash, TextEncoder: Utf8Encoder };
  for (const [value, type] of Object.entries(named)) Object.defineProperty(type, 'name', { value });

  const createHash = (algorithm: string) => new StreamingHash(algorithm, '');
  return {
    classes: [ByteArray, ByteBuffer, StreamingHash],
    crypto: {
      createHash,
      hash: (algorithm: string, data: unknown, encoding = 'hex') => createHash(algorithm).update(data).digest(encoding),
    },
    Buffer: {
      from: bufferFrom,
      byteLength: (data: unknown, encoding?: string) => binaryFrom(data, encoding).length,
    },
    TextEncoder: Utf8Encoder,
    btoa: (value: unknown): string => {
      const text = `${value}`;
      const binary = binaryFrom(text, 'latin1');
      if (binary !== text) throw new Error("btoa takes only Latin-1. Use `Buffer.from(text).toString('base64')`.");
      return toText(binary, 'base64');
    },
  };
}

function inputOf({ input }: { readonly input: unknown }): string {
  if (typeof input === 'string') return input;
  throw new Error('Digest already called. Call `createHash` again for each digest.');
}

/** `readUInt32BE` and its relatives. `readUIntBE` and the like take the size, in bytes, as an argument. */
function integerReaders(): PropertyDescriptorMap {
  const readers: PropertyDescriptorMap = {};
  for (const type of ['Int', 'UInt', 'Uint'])
    for (const bits of [8, 16, 32, 64, undefined])
      for (const order of bits === 8 ? [''] : ['BE', 'LE']) {
        // Written as a method, because that has its own `this`, but no `prototype`.
        const { read } = {
          read(this: readonly number[], offset = 0, givenSize = 0): number | bigint {
            const size = bits === undefined ? +givenSize : bits / 8;
            if (bits === undefined && !(size >= 1 && size <= 6)) throw new RangeError('Read between 1 and 6 bytes.');
            let value = 0n;
            for (let i = 0; i < size; i++) {
              const byte = this[offset + (order === 'LE' ? size - 1 - i : i)];
              if (byte === undefined) throw new RangeError(`There are no ${size} bytes at offset ${offset}.`);
              value = (value << 8n) | BigInt(byte & 0xff);
            }
            if (type === 'Int') value = BigInt.asIntN(8 * size, value);
            return bits === 64 ? value : Number(value);
          },
        };
        readers[`read${bits === 64 ? 'Big' : ''}${type}${bits ?? ''}${order}`] = { value: read };
      }
  return readers;
}
