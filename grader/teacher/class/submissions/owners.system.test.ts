import '../gradebook/fake-class.fixture.ts'; // its mocks need a process of their own
import fc from 'fast-check';
import { test } from 'vitest';
import { ownWorkOnly, platforms } from './owners.fixture.ts';

test.each(platforms)('in many classes from %s, students get only their own work', async (platform) => {
  await fc.assert(ownWorkOnly(platform), { numRuns: 50 });
});
