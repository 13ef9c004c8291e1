import { Ajv } from 'ajv';
import { expect, test } from 'vitest';
import { Manifest } from './manifest.ts';

test('the schema of a manifest fits the meta-schema, which commands do not check', () => {
  expect(new Ajv().validateSchema(Manifest)).toBe(true);
});
