import { expect, test } from 'vitest';
import { type Fate, refOf, type TraceEvent } from './events.ts';
import { cutLinks, messagesInFlight, messagesLostIn } from './traffic.ts';

const send = (message: string, fate: Fate, copies: number) =>
  ({ kind: 'send', to: 'b', message, fate, copies }) as const;
const sends: TraceEvent = {
  n: 0,
  at: 0,
  kind: 'handler',
  node: 'a',
  cause: { kind: 'start', boot: 1 },
  effects: [send('twice', 'sent', 2), send('dropped', 'dropped', 0), send('held', 'held', 0), send('again', 'sent', 1)],
};
const arrival = (n: number, effect: number): TraceEvent => ({
  n,
  at: n,
  kind: 'handler',
  node: 'b',
  cause: { kind: 'deliver', from: 'a', message: '', sent: refOf(0, effect) },
  effects: [],
});

test('each copy of a message is in flight until it arrives or is lost', () => {
  const lost: TraceEvent = { n: 2, at: 2, kind: 'lost', node: 'b', from: 'a', message: 'twice', sent: 1, why: 'down' };
  const events = [sends, arrival(1, 1), lost, arrival(3, 4), arrival(4, 4)];
  expect(
    events.map(({ n }) =>
      messagesInFlight(events, n)
        .map(({ message }) => message)
        .join(' '),
    ),
  ).toEqual(['twice twice held again again', 'twice held again again', 'held again again', 'held again', 'held']);
  expect(events.flatMap(messagesLostIn).map(({ message }) => message)).toEqual(['dropped', 'twice']);
});

test("a link stays cut until all of a test's partitions have ended, or a person heals it", () => {
  const change = (n: number, kind: 'partition' | 'heal', others: string[], oneWay = false): TraceEvent => ({
    n,
    at: n,
    kind,
    sides: [['a'], others],
    oneWay,
  });
  const events = [
    change(0, 'partition', ['b', 'c'], true),
    change(1, 'partition', ['b']),
    change(2, 'heal', ['b']),
    change(3, 'heal', ['c']),
  ];
  const cutsAfter = ({ n }: TraceEvent) => cutLinks(events, n).map((link) => link.join(''));
  expect(events.map(cutsAfter)).toEqual([['ab', 'ac'], ['ab', 'ac', 'ba'], ['ab', 'ac'], ['ab']]);
});
