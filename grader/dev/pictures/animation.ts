/** Films a shortest win of a challenge on its own page. */
import type { Browser, Page } from 'playwright-core';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { challengePath } from '../../teacher/site/challenge-paths.ts';
import { controlFor, settled, shortestWin } from '../../web/playground/challenge/play.fixture.ts';
import { graphFile, loadLab } from '../../web/playground/load-lab.ts';
import { type Frame, openPage, pngOf } from './camera.ts';

const LAB = '05-raft-election';
const CHALLENGE = 'two-leaders';

/** How long a frame is shown, in ms. */
const SHOWN = { start: 1500, aiming: 450, moving: 70, afterMove: 700, end: 5000 };

export async function challengeAnimation(browser: Browser): Promise<Uint8Array> {
  const lab = await loadLab(loadManifest(LAB));
  const moves = shortestWin(lab.playground, CHALLENGE, (await graphFile(lab, CHALLENGE)).toString('base64'));
  const page = await openPage(browser, challengePath(CHALLENGE), { viewport: { width: 1200, height: 720 } });
  await settled(page);
  // The page's animations stand still until `advance` moves them, so a slow machine takes the same frames.
  const session = await page.context().newCDPSession(page);
  await session.send('Animation.setPlaybackRate', { playbackRate: 0 });
  const shown = async (ms: number): Promise<Frame> => ({ screenshot: await page.screenshot(), ms });

  await advance(page, Number.MAX_SAFE_INTEGER);
  const frames: [Frame, ...Frame[]] = [await shown(SHOWN.start)];
  for (const [nth, move] of moves.entries()) {
    const control = await controlFor(page, move);
    await control.hover();
    await advance(page, Number.MAX_SAFE_INTEGER);
    frames.push(await shown(SHOWN.aiming));
    await control.click();
    await page.mouse.move(0, 0);
    await settled(page);
    while (await advance(page, SHOWN.moving)) frames.push(await shown(SHOWN.moving));
    frames.push(await shown(nth === moves.length - 1 ? SHOWN.end : SHOWN.afterMove));
  }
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
