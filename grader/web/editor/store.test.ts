import { expect, test } from 'vitest';
import { FakeArea, storeOf } from './storage.fixture.ts';
import { Store } from './store.ts';

test('the last value is read back from wherever there was room, and other tabs see the last shared one', () => {
  const shared = new FakeArea();
  const own = new FakeArea();
  const store = storeOf(shared, own);
  let lastShared: string | undefined;
  // Each lifetime follows each of the others.
  for (const [nth, lifetime] of ['page', 'tab', 'browser', 'tab', 'page', 'browser', 'page'].entries()) {
    shared.isFull = lifetime !== 'browser';
    own.isFull = lifetime === 'page';
    store.set('key', `${nth}`);
    if (!shared.isFull) lastShared = `${nth}`;
    expect([store.get('key'), store.lifetimeOf('key'), store.keys(), store.shared('key')]).toEqual([
      `${nth}`,
      lifetime,
      ['key'],
      lastShared,
    ]);
  }
});

test('only cached values make room, and no more of them than necessary', () => {
  const store = storeOf(Object.assign(new FakeArea(), { quota: 4 }));
  store.set('work', '1');
  for (const key of ['a', 'b', 'c']) store.cache(key, key);
  expect(store.setShared('more', '12')).toBe(true);
  expect(['a', 'b', 'c'].map((key) => store.cached(key))).toEqual([undefined, undefined, 'c']);
  store.cache('c', undefined);
  expect(store.keys()).toEqual(['work', 'more']);
  expect([store.setShared('more', '1234'), store.get('work'), store.get('more')]).toEqual([false, '1', '12']);
});

test("it works without the browser's storage", () => {
  const forbidden = () => {
    throw new Error('SecurityError');
  };
  const stores = [new Store(forbidden, forbidden), Store.inMemory()];
  for (const store of stores) store.set('key', 'value');
  expect(stores.map((it) => [it.keys(), it.get('key'), it.lifetimeOf('key')].join())).toEqual([
    'key,value,page',
    'key,value,browser',
  ]);
});
