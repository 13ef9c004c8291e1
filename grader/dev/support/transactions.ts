/** Generated histories of transactions, for the tests of the checker. */
import { drawFrom } from '../../engine/base/draw.ts';
import type { Transaction } from '../../engine/checkers/serializability/history.ts';

type Op = Transaction['ops'][number];
type Lists = Map<string, readonly string[]>;

export interface HistoryShape {
  readonly transactions: number;
  /** How many keys are in use at a time. */
  readonly keys: number;
  /** A transaction overlaps with up to this many on either side. With 0, it is the history of one client. */
  readonly overlap: number;
  readonly hasDeletes?: boolean;
  /** The probability that the store misbehaves in a transaction. Default 0: the history is strictly serializable. */
  readonly faultRate?: number;
}

/** New keys take over after this many transactions, so that the lists stay short. */
const KEY_LIFETIME = 50;

/** Changes `lists`, and returns the results. */
export function runOps(ops: readonly Op[], lists: Lists): (readonly string[])[] {
  return ops.map((op) => {
    const list = lists.get(op.key) ?? [];
    if (op.type !== 'get') lists.set(op.key, op.type === 'append' ? [...list, op.value] : []);
    return list;
  });
}

const faults = [
  'old snapshot',
  'old gets',
  'old key',
  'overwrites',
  'half',
  'twice',
  'scrambles',
  'backwards',
  'false abort',
  'late',
] as const;

export function generatedHistory(seed: number, shape: HistoryShape): Transaction[] {
  const { keys, overlap, hasDeletes = false, faultRate = 0 } = shape;
  const draw = drawFrom(seed).sequence('history');
  const types: Op['type'][] = ['get', 'get', 'append', 'append', hasDeletes ? 'delete' : 'append'];
  // With many kinds in one history, the blatant ones would hide the subtle ones.
  const kinds = [draw.pick(faults), draw.pick(faults)];
  const lists: Lists = new Map();
  const past: Lists[] = [new Map()];
  return Array.from({ length: shape.transactions }, (_, nth): Transaction => {
    const ops = Array.from({ length: draw.pick([1, 2, 2, 3]) }, (_, place): Op => {
      const type = draw.pick(types);
      const key = `k${keys * Math.floor(nth / KEY_LIFETIME) + draw.integer(1, keys)}`;
      return type === 'append' ? { type, key, value: `v${nth}-${place}` } : { type, key };
    });
    const fault = draw.happens(faultRate) ? draw.pick(kinds) : undefined;
    const moment = 10 * (fault === 'late' ? nth + 2 : nth);
    const open = { name: `t${nth}`, ops, asked: moment - 5 * draw.integer(0, 2 * overlap) };
    const at = moment + 1 + 2 * draw.integer(0, 5 * overlap);
    const isAnswered = !draw.oneIn(5);
    if (draw.oneIn(8)) return isAnswered ? { ...open, answer: { at, results: null } } : open;

    const old: Lists = past.at(-draw.pick([2, 2, 3])) ?? new Map();
    const { key } = draw.pick(ops);
    if (fault === 'overwrites') lists.set(key, old.get(key) ?? []);
    const seen = new Map(ops.map((op) => [op.key, (fault === 'old snapshot' ? old : lists).get(op.key) ?? []]));
    if (fault === 'old key') seen.set(key, old.get(key) ?? []);
    if (fault === 'old gets') for (const op of ops) if (op.type === 'get') seen.set(op.key, old.get(op.key) ?? []);
    const results = runOps(ops, seen);
    const dropped = fault === 'half' ? draw.pick(ops) : undefined;
    const applied = ops.filter((op) => op !== dropped);
    runOps(fault === 'backwards' ? applied.reverse() : applied, lists);
    if (fault === 'twice') runOps(ops, lists);
    if (fault === 'scrambles') lists.set(key, draw.shuffle(lists.get(key) ?? []).slice(draw.integer(0, 1)));
    if (faultRate > 0) past.push(new Map(lists));
    return isAnswered ? { ...open, answer: { at, results: fault === 'false abort' ? null : results } } : open;
  });
}
