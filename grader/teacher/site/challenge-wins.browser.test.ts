/** A challenge for each kind of markup. `challenge-wins.slow.test.ts` wins all of them. */
import { expect, test } from 'vitest';
import { problemsWhileWinning, SAMPLE } from './challenge-wins.fixture.ts';
import { challengeOrigins } from './every-challenge.fixture.ts';

test.for(SAMPLE)('$id stays legible and still until it is won', async ({ origin, id }) => {
  const { load } = challengeOrigins.find(({ name }) => name === origin)!;
  expect(await problemsWhileWinning(await load(), id)).toEqual([]);
});
