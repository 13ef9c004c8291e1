import { expect, test } from 'vitest';
import { Node, todo } from '#contract';
import { valueText } from '../../engine/trace/values.ts';
import { fieldsOf } from '../../engine/tracer/snapshot.ts';
import { builtTrial } from '../sandbox/guest/load-trial.fixture.ts';
import { loadUnsandboxed } from '../sandbox/guest/load-unsandboxed.ts';

test('the tracer shows private fields, also those of helpers and base classes, and runs no getter', async () => {
  const { code } = await builtTrial(`
    class Box { #n = 1; static #shared = 0; get #trap() { throw new Error(); } }
    class Heir extends Box { open = 2; #box = new Box(); #method() {} }
    export const main = new Heir();`);
  const { exports } = loadUnsandboxed(code)({ Node, todo, overrun: todo, steps: 1000 });
  const { fields } = fieldsOf(Object(exports['trial.ts']?.main));
  expect(fields.entries.map(([name]) => name)).toEqual(['open', '#n', '#box']);
  expect(valueText(fields, 100)).toMatch(/Box ?\{#n\W+1\}/);
});
