import { setImmediate as turn } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { eventually } from '#dev/real-cluster';
import { type Effect, REQUEST } from '../../engine/simulator/effects.ts';
import type { NodeError } from '../../engine/trace/events.ts';
import { Runtime } from './runtime.ts';
import { now, Timers } from './timers.ts';

const send = (message: string): Effect => ({ kind: 'send', to: 1, message });
const output = (value: string): Effect => ({ kind: 'output', value });
const write = (lazy = false): Effect => ({ kind: 'write', op: { kind: 'delete', key: 'k' }, lazy });

/** What reaches the outside when these handlers run in one turn of the event loop. */
async function outside(handlers: (Effect[] | NodeError)[], isDiskFull = false): Promise<string[]> {
  const seen: string[] = [];
  const left = [...handlers];
  const runtime = new Runtime(
    { handle: () => left.shift() ?? [], readStatus: () => ({ status: 'status' }) },
    {
      wal: {
        remember() {},
        append(writes, isDurable) {
          if (isDiskFull) throw new Error('full');
          if (writes.length > 0) seen.push(`${isDurable ? 'sync' : 'write'} ${writes.length}`);
        },
      },
      release: (effects) => seen.push(...effects.map((it) => String(it.kind === 'send' ? it.message : it.value))),
      fail: () => seen.push('failed'),
    },
  );
  for (const _ of handlers) runtime.handle(REQUEST, null);
  await turn();
  return seen;
}

test('handlers share one sync, and only what precedes the first durable write leaves before it', async () => {
  const handlers = [[send('early'), write(true)], [write(), send('vote')], [output('reply')], [write()]];
  expect(await outside(handlers)).toEqual(['early', 'sync 3', 'vote', 'reply', 'status']);
});

test('a put to a disk is durable', async () => {
  const put: Effect = { kind: 'put', copy: 0, page: 0, data: 1, fate: 'good', nth: 1 };
  expect(await outside([[put, output('done')]])).toEqual(['sync 1', 'done', 'status']);
});

test('lazy writes are not synced', async () => {
  expect(await outside([[write(true), send('a')]])).toEqual(['write 1', 'a', 'status']);
});

test('nothing is acknowledged after a write has failed, or after a handler has', async () => {
  expect(await outside([[write(), output('reply')]], true)).toEqual(['failed']);
  expect(await outside([[write(), send('a')], { kind: 'threw', text: '' }, [send('b')]])).toEqual(['failed']);
});

test('timers fire in order and never early, unless they are replaced or cancelled', async () => {
  const fired: string[] = [];
  const start = now();
  const timers = new Timers((name) => {
    fired.push(now() - start >= 1000 * Number(name) ? name : `${name} is early`);
    if (name === '0.1') timers.cancel('9');
  });
  timers.set('30', 0);
  for (const ms of [0.1, 9, 2.5, 30, 1e12]) timers.set(`${ms}`, ms);
  await eventually(() => fired.length === 3);
  expect(fired).toEqual(['0.1', '2.5', '30']);
});

test('a handler can replace or cancel a timer that has expired together with its own', async () => {
  const fired: string[] = [];
  const timers = new Timers((name) => {
    fired.push(name);
    if (name !== 'first') return;
    timers.cancel('cancelled');
    timers.set('replaced', 1);
  });
  for (const name of ['first', 'replaced', 'cancelled', 'last']) timers.set(name, 0);
  await eventually(() => fired.length >= 3);
  expect(fired).toEqual(['first', 'last', 'replaced']);
});

test('the status is read once for many handlers, and at once when somebody asks for it', async () => {
  let handled = 0;
  let readings = 0;
  const handle = () => {
    handled++;
    return [];
  };
  const readStatus = () => {
    readings++;
    return { status: handled };
  };
  const released: unknown[] = [];
  const wal = { append() {}, remember() {} };
  const runtime = new Runtime({ handle, readStatus }, { wal, release: (all) => released.push(...all), fail() {} });
  for (let n = 0; n < 1000; n++) runtime.handle(REQUEST, null);
  await turn();
  runtime.handle(REQUEST, null);
  expect([await runtime.currentStatus(), readings]).toEqual([1001, 2]);
  runtime.handle(REQUEST, null);
  await eventually(() => released.length === 3);
  expect(released.at(-1)).toEqual({ kind: 'status', value: 1002 });
});
