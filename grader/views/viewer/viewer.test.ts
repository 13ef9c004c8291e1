import fc from 'fast-check';
import { expect, test } from 'vitest';
import { longRun } from '#dev/long-run';
import { eventOf, type HandlerEvent, refOf, sentOf, type TraceEvent } from '../../engine/trace/events.ts';
import { markupOf } from '../picture/markup.ts';
import { namedIn } from '../reports/named.ts';
import { diagramWordsIn, languages } from './languages.ts';
import { layoutOf, rowAt, wrappedText, yOf } from './layout.ts';
import { relationsTo, statesAt } from './rows.ts';
import { spaceTimeOf } from './space-time.ts';
import { rowShapes, svgOf } from './svg.ts';

/** Lamport's →, from its definition. */
function happenedBefore(events: readonly TraceEvent[], a: number, b: number): boolean {
  const earlier = events[a];
  const later = events[b];
  if (a >= b || earlier?.kind !== 'handler' || later?.kind !== 'handler') return false;
  const sent = sentOf(later);
  if (earlier.node === later.node || (sent !== undefined && eventOf(sent) === a)) return true;
  const before = events.findLastIndex((it) => it.n < b && 'node' in it && it.node === later.node);
  return happenedBefore(events, a, before) || (sent !== undefined && happenedBefore(events, a, eventOf(sent)));
}

test('past and future follow the definition, also through events that are not drawn', () => {
  const run = longRun(24);
  fc.assert(
    fc.property(fc.subarray([...run.events.keys()], { minLength: 1 }), fc.nat(), (shown, pick) => {
      const now = shown[pick % shown.length] ?? 0;
      const { rows } = spaceTimeOf({ ...run, shown: new Set(shown) });
      const relation = (n: number) =>
        happenedBefore(run.events, n, now) ? 'past' : happenedBefore(run.events, now, n) ? 'future' : 'concurrent';
      expect(relationsTo(rows, pick % shown.length)).toEqual(shown.map((n) => (n === now ? 'now' : relation(n))));
    }),
    { seed: 1 },
  );
});

test('a state includes what hidden events did to it, and says what it was before', () => {
  const run = spaceTimeOf({ ...longRun(20), shown: new Set([4, 5, 12]) });
  const seen = (row: number) => statesAt(run, row).map((state) => state.get('seen'));
  expect(seen(0)).toEqual(['0', '1', '2', '3', '4'].map((value) => ({ value })));
  expect(seen(1).slice(0, 2)).toEqual([{ value: '5', before: '0' }, { value: '1' }]);
  expect(seen(2).slice(1, 3)).toEqual([
    { value: '11', before: '1' },
    { value: '12', before: '2' },
  ]);
});

test('a part of a long run is drawn with the arrows that cross it, and with nothing else', () => {
  const run = spaceTimeOf(longRun(10_000));
  const part = rowShapes(run, layoutOf(run), 5000, 5010).map(markupOf).join('');
  expect([part.match(/class="dot"/g)?.length, part.match(/class="head"/g)?.length]).toEqual([10, 13]);
});

test('in little room, the text of a row wraps, and the row grows with it', () => {
  const whole = longRun(12);
  const events = whole.events.map((it) => ({
    ...it,
    status: { role: `candidate-${it.n}`, votedFor: `${it.n}`.repeat(30) },
  }));
  const run = spaceTimeOf({ ...whole, events });
  const layout = layoutOf(run, 360);
  expect([layout.width, layout.height > layoutOf(run).height]).toEqual([360, true]);
  for (const [place, row] of run.rows.entries()) {
    const { cause = [row.cause], result = [] } = wrappedText(row, layout) ?? {};
    const letters = (text: string) => text.replace(/[\s⇒]/g, '');
    expect(letters([...cause, ...result].join(''))).toBe(letters(row.cause + row.result));
    expect(rowAt(layout, yOf(layout, place))).toBe(place);
  }
});

test('many nodes share a lifeline, but a marked one keeps its own', () => {
  const nodes = Array.from({ length: 300 }, (_, i) => `n${i}`);
  const events = nodes.map((node, n): TraceEvent => ({ kind: 'crash', n, at: n, node, inHandler: false }));
  const { lanes, rows } = spaceTimeOf({ nodes, events, marks: [7] });
  expect([lanes.length, lanes[0], lanes.at(-1), rows[8]?.cause]).toEqual([12, 'n7', 'others', 'n8: crashes']);
  expect(spaceTimeOf({ nodes, events, marks: [7], because: 'n20 is stale.' }).lanes.slice(0, 2)).toEqual(['n7', 'n20']);
});

test('what a program says is never markup', () => {
  const text = '</script><i>"';
  const event: TraceEvent = {
    kind: 'handler',
    n: 0,
    at: 0,
    node: text,
    cause: { kind: 'deliver', from: 'p', message: { type: text }, sent: -1 },
    effects: [{ kind: 'output', value: text }],
    status: { [text]: text },
  };
  const run = { nodes: [text, 'p'], events: [event], marks: [] };
  expect(svgOf(spaceTimeOf(run), text)).not.toContain('<i>');
});

const boot: HandlerEvent = { kind: 'handler', n: 0, at: 0, node: 'a', cause: { kind: 'start', boot: 1 }, effects: [] };

test('a shortened message keeps the transaction that the violation names', () => {
  const message = { type: 'prepare', attempt: { client: 'c1', coordinator: 'g1', epoch: 1, number: 1, tx: 't7' } };
  const events: TraceEvent[] = [
    { ...boot, cause: { kind: 'request', request: { type: 'transact', id: 't7' } } },
    { ...boot, n: 1, cause: { kind: 'deliver', from: 'a', message, sent: refOf(0, 1) } },
  ];
  const causeWith = (because: string) =>
    spaceTimeOf({ nodes: ['a'], events, marks: [], ...namedIn({ nodes: ['a'], events, because }) }).rows[1]?.cause;
  expect(causeWith('t8 read a stale value.')).not.toContain('t7');
  expect(causeWith('t7 read a stale value.')).toContain('attempt.tx=t7');

  // A long result leaves room for only the start of the message.
  events[1] = {
    ...boot,
    n: 1,
    cause: {
      kind: 'deliver',
      from: 'a',
      message: { type: 'vote', answer: 'y'.repeat(20), tx: 't7' },
      sent: refOf(0, 1),
    },
    status: { log: 'x'.repeat(80) },
  };
  expect(causeWith('t8 read a stale value.')).not.toContain('t7');
  expect(causeWith('t7 read a stale value.')).toContain('tx=t7');
});

test('a row can name a message whose arrival has no row', () => {
  const resultsWith = (namesEverySend: boolean) =>
    spaceTimeOf({ ...longRun(6), shown: new Set([0, 1, 4]), namesEverySend }).rows.map(({ result }) => result);
  expect(resultsWith(false).join()).not.toContain('token');
  expect(resultsWith(true)).toEqual(['token sent to p4', '', 'seen=4; token on its way to p3']);
});

test.each(languages)('a model check shows no times in %s', (language) => {
  const events: TraceEvent[] = [{ ...boot, effects: [{ kind: 'set-timer', name: 'election', ms: 60 }] }];
  const rowWith = (isUntimed: boolean) =>
    spaceTimeOf({ nodes: ['a'], events, marks: [], isUntimed }, diagramWordsIn[language]).rows[0];
  expect(rowWith(false)?.lines.at(-1)).toMatch(/60 ms$/);
  expect(rowWith(true)?.lines.at(-1)).toMatch(/election$/);
});

test('every row is labelled with the number of its event, not with its position', () => {
  const svg = svgOf(spaceTimeOf({ ...longRun(20), shown: new Set([4, 5, 12]) }), '');
  expect(svg.match(/(?<=>)#\d+(?=<)/g)).toEqual(['#4', '#5', '#12']);
});

test('a message is not shortened if its row has room for it', () => {
  const message = { type: 'appendEntries', term: 2, prevLogIndex: 1, prevLogTerm: 1, entries: [], leaderCommit: 3 };
  const events: TraceEvent[] = [{ ...boot, cause: { kind: 'deliver', from: 'a', message, sent: -1 } }];
  const causeIn = (textMax?: number) => spaceTimeOf({ nodes: ['a'], events, marks: [], textMax }).rows[0]?.cause;
  expect(causeIn()).toContain('…');
  expect(causeIn(130)).toMatch(/^[^…]*leaderCommit=3\)$/);
});

test("the row of a test's node does not repeat the message that it has received", () => {
  const message = { type: 'ping' };
  const cause = { kind: 'deliver', from: 'a', message, sent: -1 } as const;
  const events: TraceEvent[] = [{ ...boot, cause, effects: [{ kind: 'output', value: message }] }];
  const resultIf = (played: string[]) => spaceTimeOf({ nodes: ['a'], events, marks: [], played }).rows[0]?.result;
  expect([resultIf([]), resultIf(['a'])]).toEqual([expect.stringContaining('ping'), '']);
});
