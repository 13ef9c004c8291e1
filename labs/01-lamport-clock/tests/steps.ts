/** The checks of the lesson's steps. They earn no points, and tell you which step is next. */
import {
  type AnyProperty,
  entry,
  type Json,
  lessonStep,
  type Ref,
  type Step,
  steps,
  testNamed,
  times,
  typed,
  Violation,
} from '#course';
import { publicTests } from './public.suite.ts';
import * as clocks from './rules/index.ts';

const { asks, calm, expectReceipt } = clocks;
const { expect, hold, never, output, releaseAll, sends, sent, status, wait } = steps;

const named = (id: string) => testNamed(publicTests, id);

const outputs = (node: string, kind: string, id: string) =>
  expect(output(node, { type: 'event', kind, id }), 20, `${node} did not output an event of kind '${kind}' for ${id}.`);

/** By the id of a send: the stamp of its message or of its output, whichever came first. */
type Stamps = { [id: string]: { readonly stamp: number; readonly ref: Ref } };

function withStamp(stamps: Stamps, { id, stamp }: { id: string; stamp: number }, ref: Ref): Stamps | Violation {
  const first = entry(stamps, id, { stamp, ref });
  if (first.stamp === stamp) return stamps;
  return new Violation(`The send of ${id} has two stamps: ${first.stamp} and ${stamp}.`, first.ref, ref);
}

const oneStamp = typed<clocks.ClockTypes>().property<Stamps>({
  id: 'one-stamp',
  kind: 'always',
  class: 'convention',
  rule: 'The message and the output of a send carry the same stamp.',
  source: 'the lesson',
  cause: 'A send is one event. Advance the clock once, before you build either of them.',
  goal: 'a message is sent',
  exercised: (stamps) => Object.keys(stamps).length > 0,
  initial: () => ({}),
  on: {
    send: (stamps, { message, ref }) => withStamp(stamps, message, ref),
    output: (stamps, { value, ref }) => (value.kind === 'send' ? withStamp(stamps, value, ref) : stamps),
  },
});

const logical = (script: Step[]) => ({
  protocol: clocks.clockProtocol,
  world: calm(clocks.named(2), 500),
  properties: [clocks.clockCondition, oneStamp, clocks.oneOutputPerEvent],
  script,
});

const partA = [
  ...lessonStep('A1', 'Local events', 'lamport-clock.ts', [
    logical(['e1', 'e2'].flatMap((id) => [asks('p1', 'local', id), outputs('p1', 'local', id)])),
  ]),
  ...lessonStep('A2', 'Sends', 'lamport-clock.ts', [
    logical([
      hold({}),
      ...['m1', 'm2'].flatMap((id) => [
        asks('p1', 'send', id, 'p2'),
        expect(sends('p1', 'p2', { type: 'event', id }), 20, `p1 was asked to send ${id} to p2, but did not.`),
        outputs('p1', 'send', id),
      ]),
    ]),
  ]),
  ...lessonStep('A3', 'Receives', 'lamport-clock.ts', [
    // The receiver's clock equals the first stamp, and is ahead of the second.
    logical([
      asks('p2', 'local', 'e1'),
      asks('p1', 'send', 'm1', 'p2'),
      expectReceipt('p2', 'm1'),
      asks('p2', 'local', 'e2'),
      asks('p1', 'send', 'm2', 'p2'),
      expectReceipt('p2', 'm2'),
    ]),
    named('relay'),
  ]),
  ...lessonStep('A4', 'The total order', 'lamport-clock.ts', [named('before-table'), named('ties-table')]),
];

const mutex = (script: Step[], count = 3) => ({
  protocol: clocks.mutexProtocol,
  world: calm(clocks.named(count), 500, { network: { delay: 5, fifo: true } }),
  properties: [clocks.gc1OneHolder, clocks.clockAndStatus],
  script,
});

const granted = (node: string) => output(node, { type: 'granted' });
const isIdle = (it: Json) => Object(it).requested === null && !Object(it).holding;
const hasRequested = (it: Json) => Object(it).requested !== null;

const partB = [
  ...lessonStep('B1', 'Fields and status', 'mutual-exclusion.ts', [
    mutex([expect(status('p1', isIdle), 20, 'At the start, `requested` should be null, and `holding` false.')]),
  ]),
  ...lessonStep('B2', 'Request', 'mutual-exclusion.ts', [
    mutex([
      hold({}),
      asks('p1', 'request', 'r1'),
      ...['p2', 'p3'].map((to) => expect(sends('p1', to, { type: 'request' }), 20, `p1 sent ${to} no request.`)),
      expect(status('p1', hasRequested), 20, "p1's status does not show the time of its request."),
    ]),
  ]),
  ...lessonStep('B3', 'Receive', 'mutual-exclusion.ts', [
    mutex([
      asks('p1', 'request', 'r1'),
      expect(
        sent({ from: 'p2', to: 'p1', type: 'acknowledge', where: (it) => Object(it).time > 1 }),
        20,
        'p1 was asked for the resource, but p2 sent it no acknowledgement with a time later than 1.',
      ),
      wait(10),
    ]),
  ]),
  ...lessonStep('B4', 'Enter', 'mutual-exclusion.ts', [
    mutex([
      hold({ from: 'p3' }),
      asks('p1', 'request', 'r1'),
      asks('p2', 'request', 'r2'),
      never(output('p1'), 20, 'p1 entered before it had heard from p3.'),
      releaseAll,
      expect(
        output('p1', { type: 'granted', id: 'r1' }),
        20,
        'p1 was asked first, and no message is held back any more, but it did not output `granted` for r1.',
      ),
      wait(20),
    ]),
    mutex([asks('p1', 'request', 'r1'), expect(granted('p1'), 20, 'p1 is alone, but did not output `granted`.')], 1),
  ]),
  ...lessonStep('B5', 'Release', 'mutual-exclusion.ts', [
    mutex([
      asks('p1', 'request', 'r1'),
      asks('p2', 'request', 'r2'),
      expect(granted('p1'), 50, 'p1 did not enter.'),
      asks('p1', 'release', 'r1'),
      expect(sends('p1', 'p2', { type: 'release' }), 20, 'p1 released the resource, but did not tell p2.'),
      expect(granted('p2'), 20, 'p1 sent p2 a release, but p2 did not enter.'),
    ]),
    named('equal-times'),
  ]),
];

const vector = (script: Step[], properties: AnyProperty[] = []) => ({
  protocol: clocks.vectorProtocol,
  world: calm(clocks.named(3), 500),
  properties: [clocks.vectorExactness, clocks.oneOutputPerEvent, ...properties],
  script,
});

const delivers = (node: string, id: string) =>
  expect(output(node, { type: 'deliver', id }), 20, `${node} did not deliver ${id}.`);

const partC = [
  ...lessonStep('C1', 'Events', 'vector-clock.ts', [
    vector([
      asks('p2', 'local', 'e1'),
      outputs('p2', 'local', 'e1'),
      asks('p1', 'send', 'm1', 'p2'),
      outputs('p1', 'send', 'm1'),
      expect(sends('p1', 'p2', { type: 'event' }), 20, 'p1 was asked to send m1 to p2, but did not.'),
      expectReceipt('p2', 'm1'),
      asks('p2', 'send', 'm2', 'p3'),
      expectReceipt('p3', 'm2'),
    ]),
  ]),
  ...lessonStep('C2', 'Comparisons', 'vector-clock.ts', [named('happened-before-table'), named('concurrent-table')]),
  ...lessonStep('C3', 'Broadcast', 'vector-clock.ts', [
    vector([
      hold({}),
      asks('p1', 'broadcast', 'b1'),
      ...['p2', 'p3'].map((to) => expect(sends('p1', to, { type: 'broadcast' }), 20, `p1 did not send b1 to ${to}.`)),
      outputs('p1', 'send', 'b1'),
      delivers('p1', 'b1'),
    ]),
  ]),
  ...lessonStep('C4', 'Deliver', 'vector-clock.ts', [
    vector(
      [
        hold({ from: 'p1', to: 'p3' }),
        asks('p1', 'local', 'e1'),
        asks('p1', 'broadcast', 'b1'),
        delivers('p2', 'b1'),
        asks('p2', 'broadcast', 'b2'),
        expectReceipt('p3', 'b2'),
        releaseAll,
        delivers('p3', 'b1'),
        delivers('p3', 'b2'),
      ],
      [clocks.causalDelivery],
    ),
  ]),
];

const TAU = 100;
const MU = 20;

const clock = (id: string, neighbour: string, offset: number) => ({
  id,
  role: 'process',
  options: { neighbours: [neighbour], tau: TAU, mu: { [neighbour]: MU }, xi: 1, kappa: 0.01 },
  clock: { offset, rate: 0.991 },
});

/** Both clocks are slow, and p1's is 1,000 ms ahead of p2's. */
const physical = (script: Step[]) => ({
  protocol: clocks.physicalProtocol,
  world: { plan: { nodes: [clock('p1', 'p2', 1000), clock('p2', 'p1', 0)], network: { delay: MU }, until: 10 * TAU } },
  properties: [clocks.neverSetBack],
  script,
});

const readsAbout = (node: string, time: number, why: string) => [
  asks(node, 'read', `at ${node}`),
  expect(
    { kind: 'output', node, where: (it) => Math.abs(Object(it).time - time) < 5, fields: { type: 'reading' } },
    1,
    `${node} did not output a reading of about ${time}, ${why}.`,
  ),
];

const partD = [
  ...lessonStep('D1', 'Send the time', 'physical-clock.ts', [
    physical(
      times(3, () =>
        expect(
          sends('p1', 'p2', { type: 'sync' }),
          TAU,
          'p1, whose clock is slow, sent p2 nothing for τ of real time.',
        ),
      ),
    ),
  ]),
  ...lessonStep('D2', 'Read', 'physical-clock.ts', [
    physical([wait(10), ...readsAbout('p1', 1010, 'which is what its local clock shows')]),
  ]),
  ...lessonStep('D3', 'Set forward', 'physical-clock.ts', [
    physical([wait(250), ...readsAbout('p2', 1248, "which is what p1's local clock shows")]),
    physical([
      expect(
        sent({ from: 'p2', where: (it) => Object(it).time > 1000 }),
        3 * TAU,
        "p1's local clock started at 1000, but p2 sent no message with a time above that.",
      ),
    ]),
  ]),
];

export const stepChecks = [...partA, ...partB, ...partC, ...partD];
