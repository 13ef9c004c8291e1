import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Probe } from '../../../grading/compiler/program.ts';
import { hasOptionalParts, isRequiredRule, linesBeyond, probeNames, requiredParts, type Scope } from './required.ts';

/** Each part has one rule, which is named after it, and builds on nothing. */
const scopeOf = (parts: readonly { bonus: boolean; isAssigned: boolean }[]): Scope => ({
  manifest: {
    parts: parts.map(({ bonus }, nth) => ({
      id: `${nth}`,
      title: '',
      hints: [],
      bonus,
      buildsOn: [],
      points: { [`rule ${nth}`]: 1 },
    })),
  },
  parts: parts.flatMap(({ isAssigned }, nth) => (isAssigned ? `${nth}` : [])),
});

test('a quiz uses the tests and the rules of exactly the assigned parts that are not a bonus', () => {
  const anyParts = fc.array(fc.record({ bonus: fc.boolean(), isAssigned: fc.boolean() }), { maxLength: 5 });
  fc.assert(
    fc.property(anyParts, (parts) => {
      const scope = scopeOf(parts);
      const isRequired = parts.map(({ bonus, isAssigned }) => isAssigned && !bonus);
      expect(scope.manifest.parts.map((it) => requiredParts(scope).includes(it))).toEqual(isRequired);
      expect(hasOptionalParts(scope)).toBe(isRequired.includes(false));
      for (const { id } of requiredParts(scope))
        expect(parts.map((_, nth) => isRequiredRule(`rule ${nth}`, { part: id }, scope))).toEqual(isRequired);
    }),
  );
});

test('the rules of a part that was due earlier are still required, if the assigned part builds on it', () => {
  const parts = ['A', 'B', 'C'].map((id) => ({ id, title: '', hints: [], points: { [id]: 1 } }));
  const scope = { manifest: { parts }, parts: ['B'] };
  const rules = ['A', 'B', 'C', "a step's own rule"];
  expect(rules.map((it) => isRequiredRule(it, { part: 'B' }, scope))).toEqual([true, true, false, true]);
});

const probesOn = (...lines: number[]) => lines.map((line) => ({ file: 'a.ts', line }) as Probe);

test('a line may be optional if any of its code is not reached', () => {
  expect([...linesBeyond(new Set([0, 1]), probesOn(1, 2, 2, 3))]).toEqual(['a.ts:2', 'a.ts:3']);
});

test('a probe keeps its name when another line loses one', () => {
  expect(probeNames(probesOn(1, 1, 2, 2)).toSpliced(1, 1)).toEqual(probeNames(probesOn(1, 2, 2)));
  expect(new Set(probeNames(probesOn(1, 1, 2, 2))).size).toBe(4);
});
