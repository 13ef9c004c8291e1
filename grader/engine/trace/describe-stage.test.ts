import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Json } from '#contract';
import { nodeStatesOf, OUTPUTS_MAX, phraseOf, requestLabel, timerLabel } from './describe-stage.ts';
import type { NodeView, StorageView } from './picture.ts';
import type { StageDescription, StageField } from './stage.ts';
import { FIELDS_MAX, namedFields } from './stage-words.ts';
import { harmless, widthOf } from './text.ts';

type Named<T> = { readonly [name: string]: T };

const storageOf = (keys: Named<Json>, logs: Named<readonly Json[]> = {}): StorageView => ({
  keys: () => Object.keys(keys),
  stored: (key) => keys[key],
  logs: () => Object.keys(logs),
  log: (name) => logs[name] ?? [],
  first: () => 1,
});

const nodeWith = (status: Json, durable: StorageView, more: Partial<NodeView> = {}): NodeView => ({
  node: 's1',
  role: 'server',
  options: {},
  isUp: true,
  boot: 1,
  status,
  durable,
  ...durable,
  pages: new Map(),
  damage: [new Map(), new Map()],
  requests: [],
  outputs: [],
  sent: [],
  received: [],
  ...more,
});

const stateOf = (node: NodeView, lab?: StageDescription) => nodeStatesOf([node], lab)[0];

test('without a description, a field and a key with one name share a column, and a crash leaves the disk', () => {
  const node = nodeWith({ role: 'leader', term: 2, log: 1 }, storageOf({ term: 1 }, { log: ['a'] }));
  const log = { label: 'log', disk: { kind: 'tiles', tiles: [{ text: 'a' }] } };
  expect(stateOf(node)).toMatchObject({
    role: { word: 'leader' },
    fields: [{ label: 'term', memory: '2', disk: '1' }, { label: 'log', memory: '1' }, log],
  });
  const { role, fields } = stateOf({ ...node, isUp: false }) ?? {};
  expect([role, fields]).toEqual([{ word: 'server' }, [{ label: 'term', disk: '1' }, log]]);
});

test('a description sees only the durable storage', () => {
  const node = nodeWith(null, storageOf({ vote: 's2' }), storageOf({ vote: 's3' }));
  const lab: StageDescription = { fields: ({ stored }) => [{ label: 'vote', disk: `${stored('vote')}` }] };
  expect(stateOf(node, lab)?.fields).toEqual([{ label: 'vote', disk: 's2' }]);
});

test('outputs that the description leaves out do not crowd out the others', () => {
  const outputs = [1, 2, 0, 0, 0, 0].map((value) => ({ boot: 1, at: 0, value }));
  const lab: StageDescription = { output: (ticket) => (ticket === 0 ? '' : `ticket ${ticket}`) };
  expect(stateOf(nodeWith(null, storageOf({}), { outputs }), lab)?.outputs).toEqual(['ticket 1', 'ticket 2']);
});

const promised = { label: 'promised', memory: 'n2' };

test.each<[string, Named<Json>, StageField[]]>([
  ['a key', { n: 1 }, [{ ...promised, disk: 'n1' }]],
  [
    'a field of a record',
    { saved: { n: 1, x: 7 } },
    [
      { ...promised, disk: 'n1' },
      { label: 'x', disk: '7' },
    ],
  ],
  ['no value of another shape', { n: 'two' }, [promised, { label: 'n', disk: 'two' }]],
  [
    'neither of two namesakes',
    { n: 1, old: { n: 0 } },
    [promised, { label: 'n', disk: '1' }, { label: 'old', disk: '{n:0}' }],
  ],
])('a named field shares its column with %s', (_, keys, expected) => {
  const show = (value: Json) => (typeof value === 'number' ? `n${value}` : undefined);
  expect(namedFields(nodeWith({ n: 2 }, storageOf(keys)), { n: { label: 'promised', show } })).toEqual(expected);
});

const text = fc.oneof(fc.string({ unit: 'binary' }), fc.constantFrom('\u001b[2J', 'x'.repeat(10_000), ''));
const json = fc.oneof(fc.jsonValue({ maxDepth: 2, stringUnit: 'binary' }) as fc.Arbitrary<Json>, text);
const many = <T>(item: fc.Arbitrary<T>) => fc.array(item, { maxLength: 12, size: 'max' });

/** Often nearly right, because plain junk is rejected before most of it is looked at. */
const junk = fc.oneof(
  fc.anything({ maxDepth: 1, withBigInt: true }),
  fc.constantFrom(-0, Symbol('\n'), () => '\n'),
  text,
);
const orJunk = (right: fc.Arbitrary<unknown>) =>
  fc.oneof({ weight: 9, arbitrary: right }, { weight: 1, arbitrary: junk });
const number = fc.oneof(fc.double(), fc.integer(), junk);
const tile = fc.record({ term: number, text: junk, isCommitted: junk }, { requiredKeys: [] });
const value = fc.oneof(
  junk,
  fc.record({ kind: fc.constant('term'), number, text: junk }),
  fc.record({ kind: fc.constant('seats'), filled: orJunk(fc.sparseArray(junk, { maxLength: 12 })), needed: number }),
  fc.record({ kind: fc.constant('tiles'), tiles: orJunk(many(tile)), omitted: number }),
);

function fail(): never {
  throw new Error('The status has no such field.');
}

const returning = (result: fc.Arbitrary<unknown>) =>
  fc.oneof(
    orJunk(result).map((it) => () => it),
    fc.constantFrom(fail, undefined),
  );

const description = fc.record({
  role: returning(fc.record({ word: junk, authority: junk })),
  fields: returning(many(fc.record({ label: junk, memory: value, disk: value }))),
  message: returning(fc.record({ words: junk, seal: number })),
  request: returning(junk),
  timer: returning(junk),
  output: returning(junk),
}) as fc.Arbitrary<StageDescription>;

const node = fc
  .tuple(
    json,
    fc.dictionary(text, json),
    fc.dictionary(text, fc.array(json), { maxKeys: 2 }),
    fc.array(json),
    fc.boolean(),
  )
  .map(([status, keys, logs, outputs, isUp]) =>
    nodeWith(status, storageOf(keys, logs), { isUp, outputs: outputs.map((value) => ({ boot: 1, at: 0, value })) }),
  );

const partsOf = (value: unknown): unknown[] =>
  typeof value === 'object' && value !== null ? [value, ...Object.values(value).flatMap(partsOf)] : [value];

test('any data and any description give bounded and harmless JSON', () => {
  const property = fc.property(node, json, text, description, (node, message, timer, lab) => {
    const state = stateOf(node, lab);
    const shown = [state, phraseOf(message, lab), requestLabel(message, lab), timerLabel(timer, lab)];
    expect(JSON.parse(JSON.stringify(shown))).toStrictEqual(shown);
    expect(state?.fields.length).toBeLessThanOrEqual(FIELDS_MAX);
    expect(state?.outputs.length).toBeLessThanOrEqual(OUTPUTS_MAX);
    const isUnfit = (part: unknown) =>
      typeof part === 'string' ? harmless(part) !== part || widthOf(part) > 36 : Array.isArray(part) && part.length > 9;
    expect(partsOf(shown).filter(isUnfit)).toEqual([]);
  });
  fc.assert(property, { seed: 1, numRuns: 150 });
});
