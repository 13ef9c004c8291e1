/** Every challenge of the course. `challenge-wins.browser.test.ts` wins one for each kind of markup. */
import { expect, test } from 'vitest';
import { problemsWhileWinning } from './challenge-wins.fixture.ts';
import { challengeOrigins } from './every-challenge.fixture.ts';

test.for(challengeOrigins)('the challenges of $name stay legible and still until they are won', async ({ load }) => {
  const challenges = await load();
  const problems: string[] = [];
  for (const { id } of challenges.menu.challenges) problems.push(...(await problemsWhileWinning(challenges, id)));
  expect(problems).toEqual([]);
});
