import { fileURLToPath } from 'node:url';
import { Type } from '@sinclair/typebox';
import { build } from 'esbuild';
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { anyRun } from '#dev/arbitrary-run';
import { halfWay, nodeErrors, skeleton } from '#dev/sample-endings';
import { sampleReport, withDeductions } from '#dev/sample-reports';
import * as checked from './checked.ts';
import { matches } from './checked.ts';

const Events = Type.Array(checked.TraceEvent);
const reports = [skeleton, halfWay, nodeErrors].map((endings) => withDeductions(sampleReport(endings)));

/** The properties that hold a program's own JSON, in which a string may stand anywhere. */
const jsonKeys = new Set(['message', 'request', 'status', 'value', 'data', 'args']);

/** Every copy of a value in which one number outside a program's JSON is replaced. */
function* withOneNumberAs(replacement: unknown, value: unknown): Generator<unknown> {
  if (typeof value === 'number') yield replacement;
  if (typeof value !== 'object' || value === null) return;
  for (const [key, part] of Object.entries(value)) {
    if (jsonKeys.has(key)) continue;
    for (const changed of withOneNumberAs(replacement, part)) {
      yield Object.assign(Array.isArray(value) ? [...value] : { ...value }, { [key]: changed });
    }
  }
}

describe('the strict schemas', () => {
  test('accept reports, and refuse them if any number is replaced by markup', () => {
    for (const report of reports) {
      expect(matches(checked.GradeReport, structuredClone(report))).toBe(true);
      expect([...withOneNumberAs('"><script>', report)].filter((it) => matches(checked.GradeReport, it))).toEqual([]);
    }
  });

  test('accept any run, and refuse it if any number is replaced by a string or is not finite', () => {
    const replacements = fc.constantFrom<unknown>('1', Number.NaN, Number.POSITIVE_INFINITY);
    const property = fc.property(anyRun, replacements, ({ events }, replacement) => {
      fc.pre(events.every((event) => event.kind !== 'clock' || Number.isFinite(event.rate ?? 1)));
      expect(matches(Events, structuredClone(events))).toBe(true);
      expect([...withOneNumberAs(replacement, events)].filter((it) => matches(Events, it))).toEqual([]);
    });
    fc.assert(property, { numRuns: 30 });
  });

  test('leave nothing open but JSON', () => {
    const open: unknown[] = [];
    JSON.stringify(checked.GradeReport, (key, schema) => {
      if (schema?.$id === 'Json') return undefined;
      const isOpenObject = schema?.type === 'object' && schema.additionalProperties !== false;
      if (isOpenObject || (key !== 'properties' && JSON.stringify(schema) === '{}')) open.push(schema);
      return schema;
    });
    expect(open).toEqual([]);
  });

  test('refuse an unknown kind, an extra property, a cycle, and what is not JSON', () => {
    const cycle: unknown[] = [];
    cycle.push(cycle);
    expect(matches(checked.TraceEvent, { n: 0, at: 0, kind: 'healed' })).toBe(true);
    expect(matches(checked.TraceEvent, { n: 0, at: 0, kind: 'other' })).toBe(false);
    expect(matches(checked.TraceEvent, { n: 0, at: 0, kind: 'healed', node: 1 })).toBe(false);
    expect(matches(checked.Json, cycle)).toBe(false);
    expect(matches(checked.Json, { 'two\nlines': 1n })).toBe(false);
  });

  test('are not in a bundle that does not use them', async () => {
    const contents = "export { whereIn } from '../sandbox/guest/where.ts';";
    const stdin = { contents, resolveDir: fileURLToPath(new URL('.', import.meta.url)) };
    const { outputFiles } = await build({ stdin, bundle: true, write: false, format: 'esm' });
    expect(outputFiles[0]?.text).not.toContain('TypeBox');
  });
});
