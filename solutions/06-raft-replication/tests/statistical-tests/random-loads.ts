/** What commands cost when nothing goes wrong, under loads of any shape. */
import {
  type AnyProperty,
  type Draw,
  type PlannedWorld,
  pickSize,
  statisticalTest,
  type Test,
  Violation,
} from '#course';
import * as raft from '#lab/06-raft-replication';

const { put, servers } = raft;

/**
 * Commands of all sizes arrive in bursts, in streams and singly. The leader’s election timeout lasts from 2 to 55
 * heartbeat intervals.
 */
function commandsOnly(draw: Draw): PlannedWorld {
  const size = pickSize(draw, [1, 2, 2, 3, 3, 5], 'servers');
  const [interval, timeout] = draw.pick(
    [
      [100, 200],
      [20, 90],
      [20, 1100],
      [20, 1000],
      [500, 1100],
    ] as const,
    'times',
  );
  const setup = { heartbeatInterval: interval, maxEntries: draw.pick([1, 2, 5, raft.promises.maxEntries.to], 'batch') };
  const nodes = servers([{ ...setup, ...raft.timeout(timeout) }, ...Array(size - 1).fill(setup)]);
  const gaps = draw.pick([[0], [0, 0, 0, 0.3], [0.01, 0.05], [0, 0.05, 0.6]], 'pace');
  let at = timeout + draw.between(1, 2, 'start') * interval;
  const requests = Array.from({ length: draw.integer(2, 14, 'commands') }, (_, i) => {
    at += 0.001 + draw.between(0, draw.pick(gaps, 'pace', i) * interval, 'gap', i);
    return { at, node: 's1', request: put(`c${i + 1}`, 1, 'a'.repeat(draw.pick([0, 1, 1, 200], 'size', i))) };
  });
  return raft.calm(nodes, at + 2 * interval, { requests, network: { delay: interval / 50, fifo: true } });
}

const LOADS = 300;

/** The rule's own causes need a single run to look at. */
const waitsForTimer =
  'Appending, sending and counting a command must not wait for the next heartbeat. If you batch with a timer, it ' +
  'must be shorter than half a heartbeatInterval, and later requests must not postpone it.';

const limits: readonly (readonly [AnyProperty, string])[] = [
  [{ ...raft.commandsNotDeferred, cause: waitsForTimer }, '% with a deferred command'],
  [raft.messagesPerCommand, '% with too many messages'],
  [raft.bytesPerCommand, '% with too many bytes'],
];

/** Folds each of the `limits`. A violation replaces its state. */
const foldAll = (kind: string) => (states: unknown[], fact: never) => {
  for (const [index, [rule]] of limits.entries()) {
    const onFact = rule.on[kind as keyof typeof rule.on];
    if (onFact !== undefined && !(states[index] instanceof Violation)) states[index] = onFact(states[index], fact);
  }
  return states;
};

export const randomLoads: readonly Test[] = [
  statisticalTest({
    id: 'random-loads',
    title: 'commands of all sizes arrive in bursts, in streams and singly; nothing goes wrong',
    part: 'B',
    protocol: raft.protocol,
    runs: LOADS,
    world: commandsOnly,
    fold: {
      initial: (context) => limits.map(([rule]) => rule.initial(context)),
      on: Object.fromEntries(limits.flatMap(([rule]) => Object.keys(rule.on)).map((kind) => [kind, foldAll(kind)])),
    },
    metrics: limits.map(([rule, unit], index) => ({
      of: (states: unknown[]) => (states[index] instanceof Violation ? 100 : 0),
      unit,
      held: { rule, reference: { mean: 0, tolerance: 0, runs: LOADS, atMost: true } },
    })),
  }),
];
