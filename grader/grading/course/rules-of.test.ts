import { expect, test } from 'vitest';
import type { Manifest } from './manifest.ts';
import { basesOf, establishes, isRemark, partOf, rulesOf, withOnly, withoutRemarks } from './rules-of.ts';
import type { Test } from './suite.ts';

const manifest = {
  parts: [
    { id: 'A', points: { safe: 5, style: 0 } },
    { id: 'B', bonus: true, points: { safe: 0, live: 5 } },
    { id: 'C', points: {} },
    { id: 'D', buildsOn: ['C'], points: {} },
  ],
} as unknown as Manifest;
const safe = { id: 'safe' };
const style = { id: 'style' };
const own = { id: 'own' };
const testOf = (kind: Test['kind'], rest: object) => ({ kind, protocol: {}, ...rest }) as unknown as Test;

test.each<[Test['kind'], object, object[]]>([
  ['storm', { properties: [safe] }, [safe]],
  ['model-check', { properties: [safe] }, [safe]],
  ['scenario', { properties: [safe], ownRule: own }, [own, safe]],
  ['property-test', { ownRule: own }, [own]],
  ['statistical-test', { metrics: [{}, ...[own, own, safe].map((rule) => ({ held: { rule } }))] }, [own, safe]],
])('the rules of a %s', (kind, rest, rules) => {
  expect(rulesOf(testOf(kind, rest))).toEqual(rules);
});

test("a test judges its liberties' conventions, but establishes only its own scored rules", () => {
  const properties = [safe, { ...own, isUnscored: true }];
  const storm = testOf('storm', { properties, protocol: { liberties: [{ convention: safe }, { convention: style }] } });
  expect(rulesOf(storm)).toEqual([...properties, { ...style, isUnscored: true }]);
  expect(['safe', 'own', 'style'].filter((id) => establishes(storm, id))).toEqual(['safe']);
});

test("a rule counts towards the test's part, or else the first that lists it", () => {
  expect(partOf('safe', { part: 'B' }, manifest)).toBe('B');
  expect(['safe', 'live', 'unlisted'].map((id) => partOf(id, { part: 'C' }, manifest))).toEqual(['A', 'B', 'C']);
});

test('a rule is a remark only if it has no points in any part', () => {
  const storm = testOf('storm', { properties: [safe, style] });
  const table = testOf('property-test', {});
  expect(['safe', 'style', 'unlisted'].filter((id) => isRemark(id, manifest))).toEqual(['style']);
  expect(withoutRemarks(storm, manifest)).toEqual({ ...storm, properties: [safe] });
  expect(withOnly(storm, 'style')).toEqual({ ...storm, properties: [style] });
  expect([withoutRemarks(table, manifest), withOnly(table, null)]).toEqual([table, table]);
});

test('by default, a part builds on all earlier parts that are not a bonus', () => {
  expect(['A', 'B', 'C', 'D'].map((id) => basesOf(id, manifest).join(''))).toEqual(['', 'A', 'A', 'AC']);
});
