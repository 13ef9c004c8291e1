/** What the checks of several parts share: their worlds, and the script words about events. */

import { type AnyProperty, type Json, type NodeId, type Protocol, type Script, script, times, withHint } from '#course';
import * as clocks from '../index.ts';

const { local, send } = clocks;

const { ask, expect, hold, never, output, sends, sendsMatching, wait } = script;

/** In ms. A message takes 1 ms, and the specification gives a delivery 40. */
export const SOON = 45;

/** Makes a request, and waits until the messages that it causes have arrived. */
export const handles = (node: NodeId, request: Json): Script => [ask(node, request), wait(SOON)];

export const checksOf =
  (protocol: Protocol, fifo = false) =>
  (hint: string, script: Script, properties: AnyProperty[] = [], nodes = clocks.named(3)) =>
    withHint(hint, {
      protocol,
      world: clocks.calm(nodes, 5000, { network: { delay: 1, fifo } }),
      properties,
      script,
    });

export const reports = (node: string, kind: string, id: string) =>
  expect(
    output(node, { type: 'event', kind, id }),
    SOON,
    `${node} should output an event of kind '${kind}' for ${id}.`,
  );
export const locals = (node: string, count: number) => times(count, (i) => handles(node, local(`${node}.${i + 1}`)));
export const sendsOnce = [
  hold({}),
  handles('p1', send('m1', 'p3')),
  expect(sends('p1', 'p3', { type: 'event', id: 'm1' }), SOON, 'p1 should send the message m1 to p3.'),
  never(sendsMatching({}), SOON, 'p1 should send just one message, to p3.'),
];

export const tellsOthers = (type: string) => [
  ['p1', 'p3'].map((to) => expect(sends('p2', to, { type }), SOON, `p2 should send ${to} a \`${type}\`.`)),
  never(sendsMatching({ from: 'p2', to: ['p1', 'p3'] }), SOON, 'p2 should send each of the others just one message.'),
];
