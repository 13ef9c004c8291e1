import { expect, test } from 'vitest';
import type { Json } from '#contract';
import type { DetailedViolation } from '#course';
import { RunState } from '#engine';
import { picture } from '../../../labs/06-raft-replication/tests/picture.ts';

/** The picture of servers that have these entries and this snapshot. */
function pictureOf(...servers: { first?: number; entries: Json[]; snapshot?: Json }[]) {
  const plans = servers.map(({ first = 1, entries, snapshot = null }, i) => ({
    id: `s${i + 1}`,
    role: 'server',
    storage: { keys: [['snapshot', snapshot]] as const, logs: [['log', first, entries]] as const },
  }));
  const { legend, columns, rows } = new RunState(plans).picture(picture);
  expect(legend).not.toContain('failed');
  return [columns.join(' '), ...rows.map(({ boxes }) => boxes.map(({ text }) => text).join(' '))];
}

const entries = (count: number, term: number) => Array<Json>(count).fill({ term, command: { type: 'noop' } });

const failureWith = (details: DetailedViolation['details']) => ({
  violation: { rule: 'a-rule', nodes: [], concerns: [], effects: [], kind: undefined, details },
  because: 'A violation.',
});

test('long logs are shown where they first conflict, and otherwise at their end', () => {
  const long = entries(1100, 1);
  expect(pictureOf({ entries: long }, { entries: [...entries(500, 1), ...entries(2, 2)] })).toEqual([
    '499 500 501 502 503 504 505 506 507 508 509 510 later',
    '1 1 1 1 1 1 1 1 1 1 1 1 … 1100',
    '1 1 2 2',
  ]);
  const compacted = { first: 1099, entries: entries(2, 1), snapshot: { lastIncludedIndex: 1098, lastIncludedTerm: 1 } };
  const [columns, ...rows] = pictureOf(compacted, { entries: entries(5, 1) });
  expect([columns?.slice(-9), ...rows]).toEqual(['1099 1100', 'snapshot 1 1', 'ends at 5']);
});

test('a report shows the entry that the violation is about, and explains how it is written', () => {
  const storage = { keys: [], logs: [['log', 1, entries(100, 9)]] } as const;
  const drawn = (details: DetailedViolation['details']) =>
    new RunState([{ id: 's1', role: 'server', storage }]).picture(picture, failureWith(details));
  expect(drawn({}).columns[0]).toBe('89');
  expect(drawn({ index: 40 }).columns[0]).toBe('38');
  expect(drawn({ own: { lastLogIndex: 20, lastLogTerm: 9 } }).columns[0]).toBe('18');
  expect(drawn({ index: 40 }).legend).not.toContain('means index');
  expect(drawn({ index: 40, term: 9 }).legend).toContain('40@9 means index 40, term 9.');
});

test('a program that stores nonsense still gets its picture', () => {
  const nonsense: Json[] = [null, 'x', { term: -1 }, { term: 2, command: { type: 'configuration', voters: 3 } }];
  expect(pictureOf({ entries: nonsense, snapshot: { lastIncludedIndex: 'all' } })).toEqual(['1 2 3 4', '0 0 0 2']);
});

test('a configuration names its servers in full, unless it would be cut off', () => {
  const drawn = (voters: string[], next: string[]) => {
    const entry = { term: 10, command: { type: 'configuration', voters, next, learners: [] } };
    const storage = { keys: [], logs: [['log', 1, [entry]]] } as const;
    const { rows } = new RunState([{ id: 's1', role: 'server', storage }]).picture(picture, failureWith({}));
    return rows[0]?.boxes[0]?.text;
  };
  const five = ['s1', 's2', 's3', 's4', 's5'];
  expect(drawn(five.slice(0, 3), five)).toBe('10 {s1,s2,s3}+{s1,s2,s3,s4,s5}');
  expect(drawn(five.slice(0, 4), five)).toBe('10 {1,2,3,4}+{1,2,3,4,5}');
});
