/** What the storms with scripted sites draw: keys, values, stamps, times and crashes. */

import { type Draw, type FaultProfile, type NodeId, textsOf } from '#course';
import * as gossip from '#lab/03-gossip';

const { promises } = gossip;

export const scriptedIds = (count: number): NodeId[] => Array.from({ length: count }, (_, i) => `p${i + 1}`);

/** Whether this run has many keys. It then has few events, because a handler's time grows with the copy. */
export const isLarge = (draw: Draw): boolean => draw.chance('large') < 0.15;

/** Some keys are folders of others, and in some runs two long keys differ only at their ends. */
export function keysOf(draw: Draw, count: number): string[] {
  const stem = draw.chance('long keys') < 0.1 ? draw.unusual('key prefix', 'é'.repeat(300), 'user') : 'user';
  const ordinary = (index: number) => (index < 2 ? `${stem}${'/1'.repeat(index)}` : `k${index}`);
  return textsOf(draw, promises.keys, count, ordinary, 'keys');
}

const values = ['v1', 'v2', 'v3', 'v4', '', ...Object.values(promises.values.forms)];

export const someValue = (draw: Draw, ...key: readonly (string | number)[]): string => {
  const value = draw.pick(values, 'value', ...key);
  return draw.unusual('value', value, `v${values.indexOf(value) + 1}`);
};

/** Whole ms in ascending order, `gap` apart on average. One in five is the same as the one before. */
export function instants(draw: Draw, count: number, gap: number): number[] {
  let at = 1;
  return Array.from({ length: count }, (_, i) => {
    if (draw.chance('same instant', i) >= 0.2) at += draw.integer(1, Math.ceil(2.5 * gap), 'gap', i);
    return at;
  });
}

/** Where a program that keeps times in too few bits, or compares them as strings, goes wrong. */
export const boundaries = [
  0,
  10,
  100,
  256,
  1000,
  2 ** 16,
  2 ** 31,
  2 ** 32,
  10 ** 12,
  promises.clock.to,
  promises.times.to,
];

/**
 * Updates made at the scripted sites, in the order of their times, which cross one of the boundaries. Each key comes
 * first once, and some updates to a key have equal times.
 */
export function historyOf(
  draw: Draw,
  sites: readonly NodeId[],
  keys: readonly string[],
  count: number,
): gossip.Entry[] {
  const pace = draw.pick([1, 1, 0.25, 20], 'pace');
  const leap = draw.integer(0, 4 * count, 'leap');
  const entries: gossip.Entry[] = [];
  for (let i = 0; i < count; i++) {
    const site = draw.pick(sites, 'origin', i);
    const before = entries[i - 2];
    const last = entries[i - 1];
    const mayTie = i >= keys.length && last?.stamp.site !== site && before?.stamp.time !== last?.stamp.time;
    const twin = mayTie && draw.chance('tie', i) < 0.3 ? last : undefined;
    const gap = i === leap ? draw.unusual('jump in time', 3 * 2 ** 30, 50) : pace * draw.integer(1, 2, 'step', i);
    const time = twin?.stamp.time ?? (last === undefined ? 0 : last.stamp.time + gap);
    const key = twin?.key ?? keys[i] ?? draw.pick(keys, 'updated key', i);
    entries.push({ key, value: someValue(draw, i), stamp: { time, site } });
  }
  const boundary = draw.unusual('times around', draw.pick(boundaries, 'boundary'), 0);
  const crossing = boundary - draw.pick(entries, 'crossing').stamp.time;
  const shift = Math.max(0, Math.min(crossing, promises.times.to - (entries.at(-1)?.stamp.time ?? 0)));
  return entries.map((entry) => ({ ...entry, stamp: { ...entry.stamp, time: entry.stamp.time + shift } }));
}

/**
 * Entries for one message, at most one per key, when this share of the history has happened. The sender is usually up
 * to date, but may be far behind.
 */
export function batchOf(
  draw: Draw,
  history: readonly gossip.Entry[],
  share: number,
  ...key: readonly (string | number)[]
): gossip.Entry[] {
  const known = isLarge(draw) ? Math.min(1, 2 * share) : share;
  const lag = draw.chance('behind', ...key) < 0.25 ? draw.chance('lag', ...key) : 0;
  const end = Math.max(1, Math.ceil(history.length * known * (1 - lag)));
  const size = isLarge(draw) ? draw.pick([60, end], 'size', ...key) : draw.integer(1, 4, 'size', ...key);
  return [...new Map(history.slice(Math.max(0, end - size), end).map((entry) => [entry.key, entry])).values()];
}

/** Most of them inside a handler. A site may restart before its clock has advanced. */
export const crashProfile = (count: number): NonNullable<FaultProfile['crashes']> => ({
  count,
  duration: { oneOf: [0, 1, 10] },
  shareOfRuns: 0.85,
});
