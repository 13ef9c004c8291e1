/**
 * The server's side of RESP, the Redis protocol, which no maintained package implements. A request is an array of bulk
 * strings, or one line of words. Strings are latin1, so every byte survives.
 */
import type { RedisReply } from '../../grading/course/redis-service.ts';

/** In bytes. A full batch of such commands, with every byte escaped for JSON, still fits into one frame. */
export const COMMAND_MAX = 128 << 10;
/** Redis's own limits, beyond which it assumes that the input is not RESP. */
const BULK_MAX = 512 << 20;
const WORDS_MAX = 1 << 20;
const LINE_MAX = 64 << 10;

/** After a fatal error, the rest of the input cannot be understood. `command`: the first word, if it is known. */
export type Request =
  readonly string[] | { readonly error: string; readonly isFatal: boolean; readonly command?: string | undefined };

export class RequestParser {
  private text = '';
  private words: string[] = [];
  /** How many more words the current command has. */
  private missing = 0;
  /** How many bytes of the current word are still to come, with its line end. −1 before its header. */
  private length = -1;
  private size = 0;
  private isBroken = false;

  /** Returns the requests that this chunk completes. */
  push(chunk: string): Request[] {
    const requests: Request[] = [];
    if (this.isBroken) return requests;
    this.text += chunk;
    try {
      let hasRead = true;
      while (hasRead) hasRead = this.length < 0 ? this.readLine(requests) : this.readWord(requests);
    } catch (why) {
      this.isBroken = true;
      requests.push({ error: `Protocol error: ${(why as Error).message}`, isFatal: true }); // thrown below
    }
    return requests;
  }

  private take(length: number): string {
    const taken = this.text.slice(0, length);
    this.text = this.text.slice(length);
    return taken;
  }

  private readLine(requests: Request[]): boolean {
    const end = this.text.indexOf('\n');
    if ((end < 0 ? this.text.length : end) > LINE_MAX) throw new Error('a line is too long');
    if (end < 0) return false;
    const line = this.take(end + 1).trimEnd();
    if (this.missing > 0) {
      this.length = countIn(line, '$', BULK_MAX) + 2;
      this.size += this.length;
    } else if (line.startsWith('*')) {
      this.missing = countIn(line, '*', WORDS_MAX);
    } else {
      // A web page can send an HTTP request to this port, with commands in its body.
      if (/^(post|host:)\s/i.test(line)) throw new Error('this is not an HTTP server');
      const words = line.match(/[^ \t]+/g);
      if (words !== null) requests.push(words);
    }
    return true;
  }

  /** An oversized command is skipped, because ioredis would resend it forever if the connection closed. */
  private readWord(requests: Request[]): boolean {
    const isSkipped = this.size > COMMAND_MAX;
    if (isSkipped) {
      this.length -= this.take(this.length).length;
      if (this.length > 0) return false;
    } else {
      if (this.text.length < this.length) return false;
      this.words.push(this.take(this.length - 2));
      if (this.take(2) !== '\r\n') throw new Error('a string is longer than its header says');
    }
    this.length = -1;
    if (--this.missing > 0) return true;
    const error = `not executed: commands are limited to ${COMMAND_MAX >> 10} KiB`;
    requests.push(isSkipped ? { error, isFatal: false, command: this.words[0] } : this.words);
    this.words = [];
    this.size = 0;
    return true;
  }
}

function countIn(line: string, sign: string, max: number): number {
  const isWellFormed = line[0] === sign && /^.\d{1,10}$/.test(line);
  const count = Number(line.slice(1));
  if (!isWellFormed || count > max) throw new Error(`expected '${sign}' and a number up to ${max}`);
  return count;
}

export const OK: RedisReply = { simple: 'OK' };

/** An error that no client acts on. Clients take MOVED, TRYAGAIN and the like to mean "not executed", and resend. */
export const error = (text: string): RedisReply => ({ error: `ERR ${text}` });

export const wrongArity = (name: string): RedisReply =>
  error(`wrong number of arguments for '${name.toLowerCase()}' command`);

/** `version`: 2 or 3. */
export function encode(reply: RedisReply, version: number): string {
  if (reply === null) return version === 3 ? '_\r\n' : '$-1\r\n';
  if (typeof reply === 'number') return `:${reply}\r\n`;
  if (typeof reply === 'string') return `$${reply.length}\r\n${reply}\r\n`;
  if ('simple' in reply) return `+${reply.simple}\r\n`;
  if ('error' in reply) return `-${reply.error.replace(/[^ -~]/g, '?')}\r\n`;
  const items = 'fields' in reply ? Object.entries(reply.fields).flat() : reply;
  const head = 'fields' in reply && version === 3 ? `%${items.length / 2}` : `*${items.length}`;
  return `${head}\r\n${items.map((item) => encode(item, version)).join('')}`;
}

/** A message that is not the reply to a command. RESP3 gives it a type of its own. */
export const encodePush = (items: readonly RedisReply[], version: number): string =>
  (version === 3 ? '>' : '*') + encode(items, version).slice(1);
