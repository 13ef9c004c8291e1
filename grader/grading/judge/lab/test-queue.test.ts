import fc from 'fast-check';
import { expect, test } from 'vitest';
import { STOPS_MAX, TestQueue } from './test-queue.ts';

const kinds = ['storm', 'model-check', 'scenario', 'statistical-test', 'model-check', 'property-test'] as const;
const tests = kinds.map((kind, place) => ({ id: `t${place}`, kind }));
const none = () => false;
const orderOf = (queue: TestQueue<(typeof tests)[number]>) => tests.map(() => queue.take());
const asWorker = (worker: number) => ({ worker, states: new Uint8Array(tests.length) });

test('one worker keeps the order; of two, one starts with storms and the other with model checks', () => {
  expect(orderOf(new TestQueue(tests, none))).toEqual([0, 1, 2, 3, 4, 5]);
  expect(orderOf(new TestQueue(tests, none, asWorker(0)))).toEqual([0, 2, 5, 3, 1, 4]);
  expect(orderOf(new TestQueue(tests, none, asWorker(1)))).toEqual([1, 4, 2, 5, 3, 0]);
});

test.each([0, 1])('worker %i starts with the early tests, whatever their kind', (worker) => {
  expect(orderOf(new TestQueue(tests, ({ id }) => id < 't3', asWorker(worker))).slice(0, 3)).toEqual([0, 1, 2]);
});

test('after two stops, the tests before the second one are still taken, and no others', () => {
  const queue = new TestQueue(tests, none, asWorker(1));
  for (let stops = 0; stops < STOPS_MAX; stops++) queue.ended(queue.take(), 0, true);
  expect(orderOf(queue)).toEqual([2, 3, 0, -1, -1, -1]);
});

test('a stop in a test that turns out to be skipped does not count', () => {
  const queue = new TestQueue(tests, none, asWorker(1));
  for (let stops = 0; stops < STOPS_MAX; stops++) queue.ended(queue.take(), 0, true);
  expect(tests.map(() => queue.take((place) => place === 4))).toEqual([2, 5, 3, 0, -1, -1]);
});

test('however three workers take turns, they judge each test that a single one would, and none twice', () => {
  const turns = fc.array(fc.nat(2), { maxLength: 10 });
  const property = fc.property(fc.subarray([...tests.keys()]), turns, (stalling, workers) => {
    const states = new Uint8Array(tests.length);
    const taken: number[] = [];
    const underWay = [-1, -1, -1];
    for (const worker of [...workers, ...tests.map(() => 0)]) {
      const queue = new TestQueue(tests, none, { worker, states });
      if (stalling.includes(underWay[worker]!)) queue.ended(underWay[worker]!, 0, true);
      underWay[worker] = queue.take();
      if (underWay[worker] >= 0) taken.push(underWay[worker]);
    }
    const last = stalling[STOPS_MAX - 1] ?? tests.length;
    expect(taken).toEqual(expect.arrayContaining([...tests.keys()].filter((place) => place <= last)));
    expect(new Set(taken).size).toBe(taken.length);
  });
  fc.assert(property, { seed: 1, numRuns: 500 });
});
