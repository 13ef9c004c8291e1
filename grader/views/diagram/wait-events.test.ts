import fc from 'fast-check';
import { expect, test } from 'vitest';
import { anyRun } from '#dev/arbitrary-run';
import { printed, Run, send, store, timer, unsent } from '#dev/run-builder';
import { isFault } from '../../engine/trace/awaited.ts';
import { refOf } from '../../engine/trace/events.ts';
import type { Wait } from '../../grading/judge/report.ts';
import { endRows } from '../reports/wait-words.ts';
import { waitEvents } from './wait-events.ts';

const waiting: Wait = { nodes: ['a'], duty: 'answer', since: null, endMicros: null, timers: [], inFlight: [] };
const drawn = ({ events }: Pick<Run, 'events'>) => ({ events, facts: [], nodes: ['a', 'b', 'c'] });

function heartbeats(run: Run, rounds: number): void {
  for (let i = 0; i < rounds; i++) {
    run.at(run.events.length);
    const sent = run.handler('a', { kind: 'timer', name: 'beat' }, [send('b', { type: 'ping', i }), timer('beat', 3)]);
    run.deliver(run.deliver(sent, 'b', [send('a', { type: 'pong', i })]), 'a');
  }
}

test('however many heartbeats surround them, the steps to a hang are drawn, and one round of heartbeats', () => {
  fc.assert(
    fc.property(fc.integer({ min: 3, max: 40 }), (rounds) => {
      const run = new Run();
      run.start('a', 'b', 'c');
      const story: number[] = [];
      const then = (n: number) => {
        story.push(n);
        heartbeats(run, rounds);
        return n;
      };
      then(run.ask('c', { type: 'save' }, [store('x', 1)]));
      then(run.add({ kind: 'crash', node: 'c', inHandler: false }));
      const since = then(run.ask('a', { type: 'go' }, [send('b', { type: 'question' })]));
      then(run.deliver(since, 'b', [timer('later', 5)]));
      then(run.handler('b', { kind: 'timer', name: 'later' }, [unsent('a', { type: 'answer' }, 'dropped')]));
      const beat = [send('b', { type: 'ping', i: 0 }), timer('beat', 3)];
      then(run.handler('a', { kind: 'timer', name: 'beat' }, beat, printed('still waiting')));
      const { history, round } = waitEvents(drawn(run), {
        ...waiting,
        since,
        timers: [{ node: 'a', name: 'beat', dueMicros: 0 }],
      });
      expect([...history]).toEqual(expect.arrayContaining(story));
      expect(history.size).toBeLessThanOrEqual(story.length + 1);
      expect([...round]).toEqual(run.events.slice(-3).map(({ n }) => n));
    }),
    { numRuns: 15 },
  );
});

test('what has stopped is not said to repeat, and the timer that was not set again is drawn', () => {
  const run = new Run();
  heartbeats(run, 20);
  const last = run.handler('a', { kind: 'timer', name: 'beat' }, []);
  const { history, round } = waitEvents(drawn(run), { ...waiting, endMicros: 1_000_000 });
  expect([[...history], [...round]]).toEqual([[last], []]);
  expect(endRows(drawn(run), waiting)[0]?.sentences).toEqual(['Nothing is in flight. No node has a timer.']);
});

test('of several timeouts, the one about the node that has come back is drawn', () => {
  const run = new Run();
  const [first] = ['w1', 'w2', 'w3', 'w4'].map((node) => {
    run.add({ kind: 'crash', node, inHandler: false });
    return run.handler('a', { kind: 'timer', name: node }, []);
  });
  run.handler('w1', { kind: 'start', boot: 2 }, []);
  heartbeats(run, 20);
  expect(waitEvents(drawn(run), waiting).history).toContain(first);
});

test('the boot of a stuck node that never set a timer is drawn', () => {
  const run = new Run();
  run.start('a', 'b', 'c');
  heartbeats(run, 20);
  expect(waitEvents(drawn(run), { ...waiting, nodes: ['c'] }).history).toContain(2);
});

test('the event that forgets the request is drawn in detail', () => {
  const run = new Run();
  const since = run.ask('a', 'go', [], { changes: [{ path: ['open', '1'], value: 'true', text: 'open[1] = true' }] });
  run.ask('a', 'other', [], { changes: [{ path: ['open', '2'], text: 'open[2] (removed)' }] });
  const forgets = run.ask('a', 'other', [], { changes: [{ path: ['open', '1'], text: 'open[1] (removed)' }] });
  expect([...waitEvents(drawn(run), { ...waiting, since }).detailed]).toEqual([forgets]);
});

test('a short run is drawn whole, except for played nodes, and the cycle of a model check is its round', () => {
  const run = new Run();
  heartbeats(run, 2);
  const { history, round } = waitEvents({ ...drawn(run), played: ['b'] }, { ...waiting, cycleFrom: 3 });
  expect([[...history], [...round]]).toEqual([
    [0, 2],
    [3, 5],
  ]);
});

test('in any run, every fault is drawn, and no event twice', () => {
  fc.assert(
    fc.property(anyRun, ({ events }) => {
      const run = new Run();
      run.events.push(...events);
      heartbeats(run, 12);
      const { history, round } = waitEvents(drawn(run), waiting);
      expect(events.filter((event) => isFault(event) && !history.has(event.n))).toEqual([]);
      expect([...round].filter((n) => history.has(n))).toEqual([]);
    }),
    { numRuns: 30 },
  );
});

test('the final state has the messages in flight, and the timers, last write and fields of each node', () => {
  const run = new Run();
  run.start('a', 'b', 'c');
  run.ask('c', 'save', [store('x', 1)]);
  run.add({ kind: 'crash', node: 'c', inHandler: false });
  for (let i = 0; i < 4; i++) run.ask('a', 'go', [timer('retry', 5)], { changes: [{ path: ['open'], value: `${i}` }] });
  const inFlight = [refOf(run.ask('b', 'go', [send('a', { type: 'ping' })]), 1)];
  const wait = { ...waiting, endMicros: 1000, timers: [{ node: 'a', name: 'retry', dueMicros: 5000 }], inFlight };
  expect(endRows(drawn(run), wait).map(({ term, sentences }) => `${term}: ${sentences.join(' ')}`)).toEqual([
    'Network: In flight: ping from b to a (#9).',
    'a: Timer retry in 4 ms (reset 3 times). Fields: open=3',
    'b: No timer.',
    'c: Down since #4. Last write: #3 stores x = 1.',
  ]);
});

test('all the requests of a run are drawn if there are few', () => {
  const undrawn = (length: number) => {
    const run = new Run();
    const requests = Array.from({ length }, () => run.ask('c', { type: 'save' }, []));
    heartbeats(run, 40);
    const { history } = waitEvents(drawn(run), waiting);
    return requests.filter((n) => !history.has(n));
  };
  expect(undrawn(8)).toEqual([]);
  expect(undrawn(30).length).toBeGreaterThan(20);
});

test('a list in the last write ends with at most one ellipsis', () => {
  const run = new Run();
  const slots = Array(7).fill({ epoch: 1, owner: 'a1' });
  run.ask('a', { type: 'save' }, [store('cluster', { currentEpoch: 4, slots, votedEpoch: 4 })]);
  expect(endRows(drawn(run), waiting)[1]?.sentences[0]).toContain('[{epoch:1,owner:a1},…]');
});

test('a round has every step that repeats, at every node, or else it is not called a round', () => {
  const roundOf = (followers: number) => {
    const run = new Run();
    const ids = Array.from({ length: followers }, (_, i) => `f${i}`);
    for (let i = 0; i < 20; i++) {
      run.at(100 * i);
      const pings = ids.map((id) => send(id, { type: 'ping' }));
      const sent = run.handler('a', { kind: 'timer', name: 'beat' }, pings);
      for (const id of ids) run.deliver(run.deliver(sent, id, [send('a', { type: 'pong' })]), 'a');
    }
    const { round, isWholeRound } = waitEvents({ ...drawn(run), nodes: ['a', ...ids] }, waiting);
    return isWholeRound ? round.size : 'a part';
  };
  expect([1, 4, 11, 12].map(roundOf)).toEqual([3, 9, 23, 'a part']);
});

test('a played peer is drawn if its answer was dropped', () => {
  const run = new Run();
  const asked = run.ask('a', { type: 'go' }, [send('b', { type: 'question' }), send('c', { type: 'question' })]);
  const lost = run.deliver(asked, 'b', [unsent('a', { type: 'answer' }, 'dropped')]);
  run.deliver(asked, 'c');
  expect(waitEvents({ ...drawn(run), played: ['b', 'c'] }, waiting).history).toEqual(new Set([asked, lost]));
});

test('a round has each played peer that a node asks in turn', () => {
  const run = new Run();
  for (let i = 0; i < 40; i++) {
    run.at(i);
    run.handler('a', { kind: 'timer', name: 'ask' }, [send(i % 2 ? 'b' : 'c', { type: 'query' }), timer('ask', 1)]);
  }
  expect([...waitEvents({ ...drawn(run), played: ['b', 'c'] }, waiting).round]).toEqual([38, 39]);
});
