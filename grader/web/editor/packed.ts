/** Text, compressed into characters that survive in a link: a checksum and DEFLATE, in base64url (RFC 4648 §5). */
import { sha256 } from '@noble/hashes/sha2.js';
import { concatBytes } from '@noble/hashes/utils.js';
import { deflateSync, Inflate, strFromU8, strToU8 } from 'fflate';
import { fromBase64, toBase64 } from '../../engine/base/base64.ts';

/** Without a checksum, a damaged link could unpack to slightly different code. */
const CHECKSUM_BYTES = 4;
/** DEFLATE expands at most about a thousandfold, so unpacking stops within about 4 MB of its limit. */
const CHUNK_BYTES = 4096;

const checksumOf = (bytes: Uint8Array): Uint8Array => sha256(bytes).subarray(0, CHECKSUM_BYTES);

export function pack(text: string): string {
  const deflated = deflateSync(strToU8(text));
  const base64 = toBase64(concatBytes(checksumOf(deflated), deflated));
  return base64.replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '');
}

export type Unpacked = { readonly kind: 'text'; readonly text: string } | { readonly kind: 'damaged' | 'too-large' };

/** `bytesMax` limits the unpacked text, in UTF-8. Never throws. */
export function unpack(packed: string, bytesMax: number): Unpacked {
  const padded = packed.padEnd(4 * Math.ceil(packed.length / 4), '=');
  const bytes = fromBase64(padded.replaceAll('-', '+').replaceAll('_', '/')) ?? new Uint8Array();
  const deflated = bytes.subarray(CHECKSUM_BYTES);
  if (checksumOf(deflated).some((byte, place) => byte !== bytes[place])) return { kind: 'damaged' };
  const chunks: Uint8Array[] = [];
  let size = 0;
  const inflate = new Inflate((chunk) => {
    chunks.push(chunk);
    size += chunk.length;
  });
  try {
    for (let at = 0; at < deflated.length; at += CHUNK_BYTES) {
      inflate.push(deflated.subarray(at, at + CHUNK_BYTES), at + CHUNK_BYTES >= deflated.length);
      if (size > bytesMax) return { kind: 'too-large' };
    }
  } catch {
    return { kind: 'damaged' };
  }
  return { kind: 'text', text: strFromU8(concatBytes(...chunks)) };
}
