/** Sizes, counters and client requests for storms. */

import type { Draw } from '#course';
import { repeated } from '#course';
import type { ClientRequest, Command } from '#lab/shared/raft';
import { extend, historyOf, valueIn } from '../rules/history.ts';
import { COUNTER_START_MAX, LARGE } from './domain.ts';
import { append, cas, put, read } from './script-words.ts';

/** From 1 to `most`. Two draws in five are `most`; of the others, most are small, because large worlds are slow. */
export function sizeUpTo(draw: Draw, most: number, key: string): number {
  const smaller = Math.ceil((most * draw.between(0.5, 1, 'size', key)) / (1 << draw.integer(1, 8, 'halved', key)));
  return draw.reducible(key, draw.chance('largest', key) < 2 / 5 ? most : smaller, [3]);
}

/**
 * A snapshot is stored as one value, whose size is limited. `most` stays safely below that limit, and `perClient` is
 * what one client and its key add.
 */
export const SNAPSHOT_SIZE = { most: 60_000, perClient: 50 } as const;

/**
 * A message's size is limited too, and any commands may end up in the same one. This is the number of characters in all
 * the long commands of a crowd, including retries. It leaves room for a second crowd and a full batch of short ones.
 */
const LONG_TOTAL = 5 * LARGE.value;

const BOUNDARIES = [
  10,
  10,
  100,
  256,
  65_536,
  0x8000_0000,
  ...[1, 16, 256].map((it) => it * LARGE.counter),
  COUNTER_START_MAX,
];

/** Where a counter starts: at 0, or just before it needs another digit or a wider type. */
const drawnStart = (draw: Draw, key: string): number =>
  draw.chance('from zero', key) < 0.35 ? 0 : draw.pick(BOUNDARIES, 'boundary', key) - draw.integer(1, 9, 'below', key);

const withSmallStart = (draw: Draw, what: string, start: number): number =>
  start < 10 ? start : draw.unusual(what, start, 1);

export const counterStart = (draw: Draw, counter: string): number =>
  withSmallStart(draw, `first ${counter}`, drawnStart(draw, counter));

/** Names that collide with each other when they are joined to a seq, or with the keys of an ordinary object. */
const NAMES = [['ann'], ['ann', 'bob', 'cy'], ['1', '11', ''], ['__proto__', 'constructor'], ['a', 'a:1', 'a 1', 'A']];
const KEYS = [['x'], ['x', ''], ['__proto__', 'toString'], ['x', 'X', '0', '00']];

const ORDINARY = { client: ['ann', 'bob', 'cy', 'dee'], key: ['x', 'y', 'z', 'w'] };

/** Lets the shrinker replace each name with the ordinary one at its index, which must not occur at another index. */
export const unusualNames = (draw: Draw, what: keyof typeof ORDINARY, names: readonly string[]): string[] =>
  names.map((name, index) => draw.unusual(what, name, ORDINARY[what][index] ?? name));

export const commandOf = ({ client, seq, op }: Extract<ClientRequest, { type: 'command' }>): Command => ({
  type: 'client',
  client,
  seq,
  op,
});

/**
 * Clients that do not wait for replies. A few regular ones collide on a few keys, and any number of others come once or
 * twice, each with a key of its own. Some requests are retries, and some arrive after their client has moved on.
 */
export class Crowd {
  private readonly draw: Draw;
  private readonly name: string;
  private readonly regulars: readonly string[];
  private readonly keys: readonly string[];
  private readonly firstSeq: number;
  /** How far the shrinker has lowered `firstSeq`. */
  private readonly lowered: number;
  private readonly asked: ClientRequest[] = [];
  private longLeft = LONG_TOTAL;
  /** Each client's last operation. */
  readonly latest = new Map<string, ClientRequest>();
  /** The store if every command takes effect in order, so that some cas operations succeed. */
  readonly expected = historyOf();
  /** How much these clients may still add to a snapshot. After that, `next` creates no newcomers or long values. */
  room = Number.POSITIVE_INFINITY;

  /** Two crowds have no client in common if their names differ and at most one has unusual names. */
  constructor(draw: Draw, name: string, hasUnusualNames = true) {
    this.draw = draw;
    this.name = name;
    this.regulars = hasUnusualNames
      ? unusualNames(draw, 'client', draw.pick(NAMES, 'regulars'))
      : [`${name}a`, `${name}b`];
    this.keys = unusualNames(draw, 'key', draw.pick(KEYS, 'keys'));
    const drawnSeq = drawnStart(draw, `seq of ${name}`);
    this.firstSeq = withSmallStart(draw, 'seq offset', drawnSeq);
    this.lowered = drawnSeq - this.firstSeq;
  }

  /** The first command of a new client, on a new key. */
  newcomer(): Extract<ClientRequest, { type: 'command' }> {
    const nth = this.asked.length;
    this.room -= SNAPSHOT_SIZE.perClient;
    const op = { type: 'append', key: `k${nth}`, value: `${nth}` } as const;
    return this.noted({ type: 'command', client: `${this.name}${nth}`, seq: this.firstSeq + 1, op });
  }

  /**
   * Retries of some commands, the oldest and the newest among them. Each is followed by a cas whose result shows
   * whether the store has lost that key, or the client's session.
   */
  audit(): ClientRequest[] {
    const commands = this.asked.filter((it) => it.type === 'command');
    const indices = [
      0,
      commands.length - 1,
      ...[1, 2, 3].map((i) => this.draw.integer(0, commands.length, 'audit', i)),
    ];
    return indices.flatMap((index) => {
      const command = commands[index];
      if (command === undefined) return [];
      const value = valueIn(this.expected, command.op.key);
      const check = cas(`${this.name}${this.asked.length}`, 1, value, value, command.op.key);
      return this.reserve(command) && this.reserve(check) ? [command, this.noted(check)] : [];
    });
  }

  /** Whether the client has not moved on from this request. */
  isLatest({ client, seq }: ClientRequest): boolean {
    return seq >= (this.latest.get(client)?.seq ?? 0);
  }

  /** The arguments are probabilities. With `reads` 1, there are no retries of commands either. */
  next(reads: number, newcomers = 0.1): ClientRequest {
    const { draw, name, asked } = this;
    const nth = asked.length;
    const happens = (chance: number, key: string) => draw.chance(key, name, nth) < chance;
    const pick = <T>(list: readonly T[], key: string) => draw.pick(list, key, name, nth);
    // A cache forgets the oldest requests, and a bounded copy leaves out the newest.
    const earlier = nth === 0 ? undefined : pick(pick([asked.slice(-3), asked.slice(0, 3), asked], 'age'), 'earlier');
    if (earlier !== undefined && reads < 1 && happens(0.2, 'again') && this.reserve(earlier))
      return this.noted(earlier);
    const isRead = happens(reads, 'read');
    const isNew = happens(newcomers, 'new') && (isRead || this.room > 0);
    if (isNew && !isRead) return this.newcomer();
    const usual = isNew ? `${name}${nth}` : pick(this.regulars, 'client');
    const [client, seq] = (happens(0.15, 'alike') && this.lookAlike()) || [
      usual,
      (this.latest.get(usual)?.seq ?? this.firstSeq) + pick([...repeated(1, { times: 4 }), 2, 9], 'seq'),
    ];
    const earlierKey = earlier?.type === 'command' ? earlier.op.key : earlier?.key;
    const key = earlierKey !== undefined && happens(0.5, 'same key') ? earlierKey : pick(this.keys, 'key');
    if (isRead) return this.noted(read(client, seq, key));
    const isLong = happens(0.02, 'long') && this.room >= LARGE.value;
    if (isLong) this.room -= LARGE.value;
    const length = isLong ? draw.unusual('value length', LARGE.value, 4) : 0;
    const value = isLong ? `${nth}`.padStart(length, 'v') : pick(['', 'a', 'b', `${nth}`], 'value');
    const old = happens(0.6, 'succeeds') ? valueIn(this.expected, key) : pick(['', 'a'], 'old');
    const commands = [put(client, seq, value, key), append(client, seq, value, key), cas(client, seq, old, value, key)];
    const command = pick(commands, 'op');
    return this.noted(this.reserve(command) ? command : put(client, seq, `${nth}`, key));
  }

  /** Counts a long command against `LONG_TOTAL`. False if it does not fit. */
  private reserve(request: ClientRequest): boolean {
    if (request.type !== 'command') return true;
    const size = request.op.value.length + (request.op.type === 'cas' ? request.op.old.length : 0);
    if (size < LARGE.value) return true;
    if (size > this.longLeft) return false;
    this.longLeft -= size;
    return true;
  }

  /** Another client and seq that concatenate to the same string as the last request's: a, 12 becomes a1, 2. */
  private lookAlike(): [client: string, seq: number] | undefined {
    const last = this.asked.at(-1);
    if (last === undefined || !this.regulars.includes(last.client)) return undefined;
    const [, head = '', tail = '0'] = /^(\d+?)([1-9]\d*)$/.exec(`${last.seq + this.lowered}`) ?? [];
    const client = last.client + head;
    // Lowering the numbers must not change which client is drawn, or the rest of the run would change.
    const seq = Math.min(Number(tail), last.seq);
    return seq > (this.latest.get(client)?.seq ?? 0) ? [client, seq] : undefined;
  }

  private noted<R extends ClientRequest>(request: R): R {
    const { client, seq } = request;
    this.asked.push(request);
    if (seq > (this.latest.get(client)?.seq ?? 0)) this.latest.set(client, request);
    if (request.type === 'command') extend(this.expected, { ...request, type: 'client' });
    return request;
  }
}
