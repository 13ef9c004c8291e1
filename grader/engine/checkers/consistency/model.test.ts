import { expect, test } from 'vitest';
import { checkLinearizable, checkSequential } from './check.ts';
import { keyValue } from './models.ts';

const values = [null, 0, '', false, 'initial'];

test.each(values)('after a put of %j, a get may return only that value', (value) => {
  for (const output of values) {
    const history = [
      { client: 'c', input: { kind: 'put', key: 'x', value }, asked: 0, answer: { at: 1, output: null } },
      { client: 'c', input: { kind: 'get', key: 'x' }, asked: 2, answer: { at: 3, output } },
    ] as const;
    for (const check of [checkLinearizable, checkSequential])
      expect(check(history, keyValue('initial')).kind).toBe(output === value ? 'ok' : 'illegal');
  }
});
