/** Ending one fault never ends another. In turmoil 0.7.2, random message loss heals a one-way partition. */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { program } from '#dev/model-checking/parts';
import type { Fault, MessageFilter, WorldPlan } from './plan.ts';
import type { Instruction } from './script.ts';
import { simulate } from './simulate.fixture.ts';

const ids = ['a', 'b', 'c'];
const UNTIL = 30;

/** Every node broadcasts once per millisecond, and outputs whatever it sends or receives. */
const beacons = program({
  beacon: {
    start: (node) => node.setTimer('beat', 0.5),
    timer(node) {
      const beat = { type: 'beat', from: node.self, sent: node.now() };
      node.output(beat);
      node.broadcast(beat);
      node.setTimer('beat', 1);
    },
    message: (node, beat) => node.output(beat),
  },
});

function beatsIn(changes: Partial<WorldPlan>, script?: readonly Instruction[]) {
  const plan = { nodes: ids.map((id) => ({ id, role: 'beacon' })), network: { delay: 0.1 }, until: UNTIL, ...changes };
  return simulate(beacons, plan, 1, script).map(({ node, at, value }) => ({
    ...(value as { from: string; sent: number }),
    node,
    at: at / 1000,
  }));
}

/** Whether the fault, on its own, rules out that this beat is output. */
function forbids(fault: Fault, { node, at, from, sent }: ReturnType<typeof beatsIn>[number]): boolean {
  const isDuring = (time: number, length = UNTIL) => fault.at < time && time < fault.at + length;
  if (fault.kind === 'crash') return node === fault.node && isDuring(at, fault.restartAfter);
  if (fault.kind === 'pause') return node === fault.node && isDuring(at, fault.for);
  if (fault.kind !== 'partition') return false;
  const [left, right] = fault.sides;
  const crosses = (one: string, other: string) => left.includes(one) && right.includes(other);
  return isDuring(sent, fault.for) && (crosses(from, node) || (!fault.oneWay && crosses(node, from)));
}

const node = fc.constantFrom(...ids);
const time = fc.integer({ min: 1, max: 12 });
const pause = fc.record({ kind: fc.constant('pause'), node, at: time, for: time });
const partition = fc.record({
  kind: fc.constant('partition'),
  at: time,
  for: time,
  oneWay: fc.boolean(),
  sides: fc.shuffledSubarray(ids, { minLength: 2 }).map((some) => [some.slice(0, 1), some.slice(1)] as const),
});
// One for each node at most, because a node that is down cannot crash.
const crashes = fc.uniqueArray(fc.record({ kind: fc.constant('crash'), node, at: time, restartAfter: time }), {
  selector: (crash) => crash.node,
  maxLength: 2,
});
const filters = fc.subarray<MessageFilter>([
  { chance: 0.3, window: [0, 8], then: { kind: 'drop' } },
  { chance: 0.3, window: [0, 10], then: { kind: 'duplicate', copies: 1, spread: 2 } },
  { chance: 0.3, window: [0, 12], then: { kind: 'hold', until: 12 } },
]);

test('every fault lasts as long as planned, whichever others end meanwhile', () => {
  fc.assert(
    fc.property(fc.array(fc.oneof(pause, partition)), crashes, filters, (others, crashes, filters) => {
      const faults = [...others, ...crashes];
      const beats = beatsIn({ faults, network: { delay: 0.1, filters } });
      expect(beats.filter((beat) => faults.some((fault) => forbids(fault, beat)))).toEqual([]);
      const links = beats.filter(({ sent }) => sent > UNTIL - 3).map(({ from, node }) => from + node);
      expect(new Set(links).size).toBe(ids.length ** 2);
    }),
  );
});

const lastBeatOfA = (...run: Parameters<typeof beatsIn>) => beatsIn(...run).findLast(({ node }) => node === 'a')?.at;

test('a short pause ends neither a longer one nor that of a script', () => {
  const short: Fault = { kind: 'pause', node: 'a', at: 6, for: 1 };
  expect(lastBeatOfA({ faults: [{ ...short, at: 5, for: UNTIL }, short] })).toBeLessThan(5);
  expect(
    lastBeatOfA({ faults: [short] }, [
      { kind: 'wait', ms: 5 },
      { kind: 'pause', node: 'a' },
    ]),
  ).toBeLessThan(5);
});

test('the end of an earlier crash does not restart a node that must stay down', () => {
  const faults: Fault[] = [{ kind: 'crash', node: 'a', at: 2, restartAfter: 10 }];
  expect(lastBeatOfA({ faults, healAt: 5, up: ['b', 'c'] })).toBeLessThan(2);
  const crashAgain: Instruction[] = [
    { kind: 'wait', ms: 5 },
    { kind: 'restart', node: 'a' },
    { kind: 'crash', node: 'a' },
  ];
  expect(lastBeatOfA({ faults }, crashAgain)).toBeLessThan(2);
});
