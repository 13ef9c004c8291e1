import { expect, test } from 'vitest';
import { generatedHistory, runOps } from '#dev/transactions';
import { drawFrom } from '../base/draw.ts';
import { cycleLines } from '../trace/cycle.ts';
import { widthOf } from '../trace/text.ts';
import { type AnomalyDetails, anomalies } from './serializability/anomalies.ts';
import { checkStrictlySerializable } from './serializability/check.ts';
import { type List, type ListOp, listAfter, type Transaction } from './serializability/history.ts';

/** The definition itself: tries every order of the committed transactions and of any of the unanswered ones. */
function hasSerialOrder(history: readonly Transaction[], lists = new Map<string, readonly string[]>()): boolean {
  const left = history.filter(({ answer }) => answer?.results !== null);
  if (left.every(({ answer }) => answer === undefined)) return true;
  return left.some((next) => {
    if (left.some(({ answer }) => answer !== undefined && answer.at < next.asked)) return false;
    const after = new Map(lists);
    const results = runOps(next.ops, after);
    if (next.answer !== undefined && JSON.stringify(results) !== JSON.stringify(next.answer.results)) return false;
    const others = left.filter((other) => other !== next);
    return hasSerialOrder(others, after);
  });
}

test('the checker agrees with exhaustive search on 10,000 small histories', () => {
  const counts = new Map<string, number>();
  for (let seed = 1; seed <= 10_000; seed++) {
    const shape = { transactions: 2 + (seed % 5), keys: 1 + (seed % 3), overlap: seed % 4, hasDeletes: seed % 7 < 2 };
    const history = generatedHistory(seed, { ...shape, faultRate: 0.7 });
    const result = checkStrictlySerializable(history);
    expect(result.kind, `seed ${seed}`).toBe(hasSerialOrder(history) ? 'ok' : 'anomaly');
    const name = result.kind === 'anomaly' ? result.name : 'ok';
    counts.set(name, (counts.get(name) ?? 0) + 1);
  }
  for (const name of ['ok', 'Stale read', 'Lost update', 'Fractured read', 'Write skew', 'No serial order'])
    expect(counts.get(name), name).toBeGreaterThan(10);
});

/** "x+a y x-": append a to x, get y, delete x. "ab _": the results [a, b] and []. Without results, it is unanswered. */
function historyOf(...rows: readonly [asked: number, at: number, ops: string, results?: string][]): Transaction[] {
  return rows.map(([asked, at, opsText, resultsText], place) => {
    const ops = opsText.split(' ').map(([key = '', sign, value = '']): ListOp => {
      return sign === '+' ? { type: 'append', key, value } : { type: sign === '-' ? 'delete' : 'get', key };
    });
    const open = { name: `t${place + 1}`, ops, asked };
    if (resultsText === undefined) return open;
    const results = resultsText === 'aborted' ? null : resultsText.split(' ').map((it) => [...it.replace('_', '')]);
    return { ...open, answer: { at, results } };
  });
}

const writeSkew = historyOf([0, 5, 'x y+a', '_ _'], [1, 6, 'y x+b', '_ _']);

test.each([
  ['Write skew', 2, writeSkew],
  ['Lost update', 2, historyOf([0, 5, 'x+a', '_'], [1, 6, 'x+b', '_'])],
  ['Fractured read', 2, historyOf([0, 5, 'x+a y+b', '_ _'], [1, 6, 'x y', 'a _'])],
  ['Fractured read', 2, historyOf([0, 0, 'x+a y+b'], [8, 9, 'x y', 'a _'])],
  ['Stale read', 2, historyOf([0, 1, 'x+a', '_'], [2, 3, 'y', '_'], [4, 5, 'x', '_'])],
  ['Stale read', 3, historyOf([0, 0, 'x+a'], [2, 3, 'x', 'a'], [4, 5, 'x', '_'])],
  ['Long fork', 4, historyOf([0, 9, 'x+a', '_'], [0, 9, 'y+b', '_'], [1, 8, 'x y', 'a _'], [1, 8, 'x y', '_ b'])],
  ['Circular information flow', 2, historyOf([0, 5, 'x+a y', '_ b'], [1, 6, 'y+b x', '_ a'])],
  ['Non-repeatable read', 0, historyOf([0, 1, 'x+a', '_'], [2, 5, 'x-', 'a'], [3, 6, 'x x', 'a _'])],
  ['Non-repeatable read', 0, historyOf([0, 0, 'x+a'], [1, 6, 'x x', 'a _'])],
  ['Dirty write', 2, historyOf([0, 5, 'x+a'], [1, 6, 'x+b x', '_ ba'])],
  ['Dirty write', 2, historyOf([0, 5, 'x+a'], [1, 6, 'x x+b x+c', '_ _ ba'])],
  ['Dirty write', 0, historyOf([0, 5, 'x-', 'a'], [1, 6, 'x+a x', '_ _'])],
  ['Dirty write', 0, historyOf([0, 0, 'x+a x+b'], [0, 0, 'x-'], [1, 2, 'x', 'b'])],
  ['Aborted read', 0, historyOf([0, 5, 'x+a', 'aborted'], [1, 6, 'x x', '_ a'])],
  ['Wrong result', 0, historyOf([0, 1, 'x+a', '_'], [2, 3, 'x x', '_ a'])],
  ['Wrong result', 0, historyOf([0, 5, 'x+a', '_'], [1, 6, 'x- x', 'a a'])],
  ['Wrong result', 0, historyOf([0, 1, 'x+a', '_'], [2, 6, 'x+b x', 'a ba'], [2, 0, 'x-'])],
  ['Wrong result', 0, historyOf([0, 0, 'x+a x+b'], [1, 2, 'x', 'b'])],
  ['Duplicate write', 0, historyOf([0, 1, 'x+a', '_'], [2, 3, 'x', 'aa'])],
  ['Future read', 0, historyOf([0, 1, 'x+a', 'a'])],
  ['Aborted read', 0, historyOf([0, 1, 'x+a', 'aborted'], [2, 3, 'x', 'a'])],
  ['Garbage read', 0, historyOf([0, 1, 'x', 'a'], [2, 3, 'x+a', '_'])],
  ['Wrong result', 0, historyOf([0, 1, 'x+a x', '_ _'])],
  ['Wrong result', 0, historyOf([0, 1, 'x y', '_'])],
  ['Incompatible order', 0, historyOf([0, 0, 'x+a'], [0, 0, 'x+b'], [1, 2, 'x', 'ab'], [1, 2, 'x', 'ba'])],
  ['Incompatible order', 0, historyOf([0, 1, 'x+a', '_'], [2, 3, 'x+b', 'a'], [4, 5, 'x-', 'ba'])],
  ['No serial order', 0, historyOf([0, 1, 'x+a', '_'], [2, 3, 'x-', 'a'], [4, 5, 'x', 'a'])],
])('%s is named, with a cycle of %i (case %#)', (name, length, history) => {
  const result = checkStrictlySerializable(history);
  expect(result).toMatchObject({ name });
  expect(result.kind === 'anomaly' && (result.cycle?.steps.length ?? 0)).toBe(length);
});

test.each([
  ['Wrong result', historyOf([0, 5, 'x+a x', '_ _'], [1, 2, 'x-', 'aborted'])],
  ['Wrong result', historyOf([0, 5, 'x+a x', '_ _'], [1, 2, 'x-', '_'])],
  ['Wrong result', historyOf([0, 0, 'x+a x+b'], [0, 1, 'x-', '_'], [1, 2, 'x', 'b'])],
  ['Wrong result or dirty write', historyOf([0, 5, 'x+a x', '_ _'], [4, 9, 'x-', 'a'])],
  ['Wrong result or dirty write', historyOf([0, 5, 'x+a x', '_ _'], [4, 0, 'x-'])],
  ['Non-repeatable read', historyOf([0, 1, 'x+a', '_'], [2, 5, 'x-', 'aborted'], [3, 6, 'x x', 'a _'])],
])('%s: a delete is not blamed merely because it is concurrent (case %#)', (name, history) => {
  const result = checkStrictlySerializable(history);
  expect(result).toMatchObject({ name });
  expect(JSON.stringify(result)).not.toContain('t2');
});

test.each([
  ['Non-repeatable read: t1 wrote x between two reads of t2.', historyOf([0, 5, 'x+a', '_'], [1, 6, 'x x', '_ a'])],
  [
    'Lost update: t1 wrote x after t2 read it, and before t2 wrote it.',
    historyOf([0, 5, 'x+a', '_'], [1, 6, 'x x+b', '_ a']),
  ],
  [
    'Read-only anomaly: t3 only reads, but no valid order of t1, t2 and t3 fits what it saw.',
    historyOf([0, 9, 'x y+a', '_ _'], [0, 9, 'x+b', '_'], [0, 9, 'x y', 'b _']),
  ],
  [
    'Dirty write: t1 wrote x between a write of t2 and its next op.',
    historyOf([0, 7, 'x+a', 'b'], [1, 6, 'x+b x+c', '_ ba']),
  ],
  [
    'Intermediate read: t2 saw x with only some of the values that t1 appends to it.',
    historyOf([0, 5, 'x+a x+b', '_ a'], [1, 6, 'x', 'a']),
  ],
])('a cycle through every transaction explains "%s"', (sentence, history) => {
  expect(checkStrictlySerializable(history)).toMatchObject({
    description: { sentence },
    cycle: { steps: { length: history.length } },
  });
});

type Isolation = 'read committed' | 'read uncommitted' | 'no isolation';

/**
 * Interleaves the ops of a few transactions, each of which is correct on its own. With any isolation, a write locks its
 * key until the transaction ends, and a transaction may be rolled back.
 */
function weakHistory(seed: number, isolation: Isolation): Transaction[] {
  const draw = drawFrom(seed).sequence('weak');
  const types = ['get', 'get', 'append', 'append', seed % 2 === 0 ? 'delete' : 'get'] as const;
  const running = Array.from({ length: draw.integer(2, 5) }, (_, nth) => {
    const ops = Array.from({ length: draw.integer(1, 4) }, (_, place): ListOp => {
      const [type, key] = [draw.pick(types), draw.pick(['x', 'x', 'y'])];
      return type === 'append' ? { type, key, value: `v${nth}-${place}` } : { type, key };
    });
    return { name: `t${nth}`, ops, asked: Infinity, results: [] as List[], written: new Map<string, List>() };
  });
  const lists = new Map<string, List>();
  const history: Transaction[] = [];
  for (let at = 0; running.length > 0; at++) {
    const next = draw.pick(running);
    next.asked = Math.min(next.asked, at);
    const { name, ops, asked, results, written } = next;
    const op = ops[results.length];
    const holder = running.find((it) => op !== undefined && it.written.has(op.key));
    const isBlocked = op?.type !== 'get' && holder !== undefined && holder !== next;
    // This also ends deadlocks.
    const aborts = isolation !== 'no isolation' && draw.oneIn(isBlocked ? 4 : 12);
    if (op === undefined || aborts) {
      if (!aborts) for (const [key, list] of written) lists.set(key, list);
      running.splice(running.indexOf(next), 1);
      history.push({ name, ops, asked, ...(!draw.oneIn(6) && { answer: { at, results: aborts ? null : results } }) });
    } else if (!isBlocked) {
      const visible = isolation === 'read uncommitted' ? holder?.written : written;
      const list = visible?.get(op.key) ?? lists.get(op.key) ?? [];
      results.push(list);
      if (op.type !== 'get') (isolation === 'no isolation' ? lists : written).set(op.key, listAfter(op, list));
    }
  }
  return draw.shuffle(history);
}

test.each([
  ['read committed', ['Non-repeatable read', 'Lost update'], ['Dirty write', 'Intermediate read', 'Aborted read']],
  ['read uncommitted', ['Non-repeatable read', 'Intermediate read', 'Aborted read'], ['Dirty write']],
  ['no isolation', ['Dirty write', 'Intermediate read'], ['Aborted read']],
] as const)('correct ops with %s never give a "Wrong result"', (isolation, expected, prevented) => {
  const impossible = ['Wrong result', 'Garbage read', 'Duplicate write', 'Future read', ...prevented];
  const names = new Set<string>();
  for (let seed = 1; seed <= 4000; seed++) {
    const history = weakHistory(seed, isolation);
    const result = checkStrictlySerializable(history);
    expect(result.kind, `seed ${seed}`).toBe(hasSerialOrder(history) ? 'ok' : 'anomaly');
    if (result.kind !== 'anomaly') continue;
    expect(impossible, `seed ${seed}: ${result.description.sentence}`).not.toContain(result.name);
    names.add(result.name);
  }
  expect([...names]).toEqual(expect.arrayContaining([...expected]));
});

test('the details of an anomaly name what its sentence names, and a result that exists', () => {
  const kinds = new Set<unknown>();
  for (let seed = 1; seed <= 2000; seed++) {
    const history = weakHistory(seed, seed % 2 === 0 ? 'read uncommitted' : 'no isolation');
    const found = checkStrictlySerializable(history);
    if (found.kind !== 'anomaly') continue;
    const { kind, sentence } = found.description;
    const { transactions, key, result } = kind.detailsOf(found.description) as AnomalyDetails;
    kinds.add(kind);
    expect(new Set(transactions), sentence).toEqual(new Set(sentence.match(/\bt\d+/g)));
    if (result?.index === undefined) continue;
    const { ops, answer } = history.find(({ name }) => name === result.transaction)!;
    expect(answer?.results?.[result.index], sentence).toBeDefined();
    expect(answer?.results?.[result.index], sentence).not.toEqual(result.expected);
    if (key !== undefined) expect(ops[result.index]?.key, sentence).toBe(key);
  }
  expect([...kinds]).toEqual(
    expect.arrayContaining([anomalies.dirtyWrite, anomalies.abortedRead, anomalies.fracturedRead]),
  );
});

test('a cycle through a long history is found, and drawn without its detours', () => {
  const history = generatedHistory(1, { transactions: 2000, keys: 5, overlap: 3 });
  expect(checkStrictlySerializable(history)).toEqual({ kind: 'ok' });
  const stale = historyOf([-99, -98, 'x+a', '_'], [1e6, 1e6, 'x', '_']);
  expect(checkStrictlySerializable([...history, ...stale])).toMatchObject({
    name: 'Stale read',
    transactions: { length: 2 },
  });
});

test('a search that runs out of steps accuses nobody', () => {
  const history = generatedHistory(1, { transactions: 30, keys: 2, overlap: 3, hasDeletes: true });
  expect(checkStrictlySerializable(history, { stepsMax: 5 }).kind).toBe('not-established');
});

test('a cycle is drawn with the reason for each edge, at any width', () => {
  const result = checkStrictlySerializable(writeSkew);
  const cycle = (result.kind === 'anomaly' && result.cycle) || { steps: [] };
  expect(cycleLines(cycle, { width: 78, unicode: true })).toEqual([
    'Each transaction must come before the next:',
    '┌─► t1: get x; append a to y',
    "│   │ t1 saw x = [], without t2's b",
    '│   ▼',
    '│   t2: get y; append b to x',
    "│   │ t2 saw y = [], without t1's a",
    '└───┘',
  ]);
  for (const line of cycleLines(cycle, { width: 24, unicode: false })) {
    expect(line).toMatch(/^[ -~]*$/);
    expect(widthOf(line)).toBeLessThanOrEqual(24);
  }
});
