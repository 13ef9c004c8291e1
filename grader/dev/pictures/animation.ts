/** Films a shortest win of a challenge on its own page. */
import type { Browser, Page } from 'playwright-core';
import { challengePath } from '../../teacher/site/challenge-paths.ts';
import { controlFor, settled } from '../../web/playground/challenge/play.fixture.ts';
import { type Frame, openPage, pngOf } from './camera.ts';

const CHALLENGE = 'two-leaders';

/** Of the shortest wins, this one ends with both leaders on the stage. */
const MOVES = [
  'fire s1 election',
  'deliver s1 s2 requestVote',
  'deliver s2 s1 voteReply',
  'crash s2',
  'restart s2',
  'fire s3 election',
  'deliver s3 s2 requestVote',
  'deliver s2 s3 voteReply',
];

/** How long a frame is shown, in ms. */
const SHOWN = { start: 1500, aiming: 450, moving: 70, afterMove: 700, end: 5000 };

export async function challengeAnimation(browser: Browser): Promise<Uint8Array> {
  const page = await openPage(browser, challengePath(CHALLENGE), { viewport: { width: 1366, height: 768 } });
  await settled(page);
  // The page's animations stand still until `advance` moves them, so a slow machine takes the same frames.
  const session = await page.context().newCDPSession(page);
  await session.send('Animation.setPlaybackRate', { playbackRate: 0 });
  const shown = async (ms: number): Promise<Frame> => ({ screenshot: await page.screenshot(), ms });

  await advance(page, Number.MAX_SAFE_INTEGER);
  const frames: [Frame, ...Frame[]] = [await shown(SHOWN.start)];
  for (const [nth, move] of MOVES.entries()) {
    const control = await controlFor(page, move);
    await control.hover();
    await advance(page, Number.MAX_SAFE_INTEGER);
    frames.push(await shown(SHOWN.aiming));
    await control.click();
    await page.mouse.move(0, 0);
    await settled(page);
    while (await advance(page, SHOWN.moving)) frames.push(await shown(SHOWN.moving));
    frames.push(await shown(nth === MOVES.length - 1 ? SHOWN.end : SHOWN.afterMove));
  }
  await page.locator('.stage-view[data-outcome=violated]').waitFor();
  await page.close();
  return pngOf(frames);
}

/** Moves all animations that have an end on by this many ms. Returns whether any has further to go. */
const advance = (page: Page, ms: number): Promise<boolean> =>
  page.evaluate(`document.getAnimations().filter((animation) => {
    const { endTime } = animation.effect.getComputedTiming();
    if (endTime === Infinity) return false;
    const time = animation.currentTime + ${ms};
    if (time < endTime) animation.currentTime = time;
    else animation.finish();
    return time < endTime;
  }).length > 0`);
