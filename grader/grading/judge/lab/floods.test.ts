import { expect, test } from 'vitest';
import { floodingProgram, floods } from '#dev/floods';

test.each(floods)('the flood of $lab still applies to the solution', (flood) => {
  expect(() => floodingProgram(flood)).not.toThrow();
});
