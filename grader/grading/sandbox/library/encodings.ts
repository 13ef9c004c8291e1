/**
 * Converts between text and binary strings, which have one character for each byte. The host's functions get only valid
 * strings, so none of their errors can reach a program.
 */
import { bytesToHex } from '@noble/hashes/utils.js';

// The guest removes these globals before a program runs.
const { atob, btoa, TextDecoder, TextEncoder } = globalThis;
const encoder = new TextEncoder();
const decoder = new TextDecoder('utf-8', { ignoreBOM: true });

const isAscii = (text: string): boolean => !/[\u0080-\uffff]/.test(text);

export function bytesOf(binary: string): Uint8Array {
  const bytes = new Uint8Array(binary.length);
  for (let i = 0; i < binary.length; i++) bytes[i] = binary.charCodeAt(i);
  return bytes;
}

export function binaryOf(bytes: Iterable<number>): string {
  let binary = '';
  for (const byte of bytes) binary += String.fromCharCode(byte & 0xff);
  return binary;
}

/** Like `Buffer.from(text, encoding)`, which tolerates malformed text. */
export function fromText(text: string, encoding: string): string {
  switch (encoding.toLowerCase()) {
    case 'utf8':
    case 'utf-8':
      return isAscii(text) ? text : binaryOf(encoder.encode(text));
    case 'ascii':
    case 'latin1':
    case 'binary':
      return binaryOf(bytesOf(text));
    case 'hex':
      return binaryOf((text.match(/[\da-f]{2}/giy) ?? []).map((pair) => Number.parseInt(pair, 16)));
    case 'base64':
    case 'base64url': {
      const standard = text.replaceAll('-', '+').replaceAll('_', '/');
      const digits = standard.replace(/=.*|[^A-Za-z\d+/]/gs, '');
      return atob(digits.length % 4 === 1 ? digits.slice(0, -1) : digits);
    }
    default:
      throw unknown(encoding);
  }
}

/** Like `buffer.toString(encoding)`. */
export function toText(binary: string, encoding = 'utf8'): string {
  switch (encoding.toLowerCase()) {
    case 'utf8':
    case 'utf-8':
      return isAscii(binary) ? binary : decoder.decode(bytesOf(binary));
    case 'ascii':
      return binaryOf(bytesOf(binary).map((byte) => byte & 0x7f));
    case 'latin1':
    case 'binary':
      return binary;
    case 'hex':
      return bytesToHex(bytesOf(binary));
    case 'base64':
      return btoa(binary);
    case 'base64url':
      return btoa(binary).replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '');
    default:
      throw unknown(encoding);
  }
}

const unknown = (encoding: string) =>
  new Error(
    `The encoding '${encoding}' is not available in a node. Use utf8, ascii, latin1, hex, base64 or base64url.`,
  );
