/** The pictures that stand still. */
import type { Browser, Page } from 'playwright-core';
import type { ProgramSource } from '../../grading/loader/read-program.ts';
import { HOME_PAGE } from '../../teacher/site/pages.ts';
import { handInFiles, openFiles } from '../support/lab-site.ts';
import { openPage, pngOf } from './camera.ts';

const LAB = '05-raft-election';
const STEP = 'A6';
const MISTAKE = 'A6: Counting refusals';

async function lastPicture(page: Page): Promise<Uint8Array> {
  await page.mouse.move(0, 0);
  const screenshot = await page.screenshot({ animations: 'disabled' });
  await page.close();
  return pngOf([{ screenshot, ms: 0 }]);
}

/** A student has finished the steps before `STEP`, and then makes a mistake. */
export async function labPagePicture(browser: Browser): Promise<Uint8Array> {
  const viewport = { width: 1366, height: 768 };
  const page = await openPage(browser, `labs/${LAB}.html#step=${STEP}`, { viewport, reducedMotion: 'reduce' });
  await page.locator('.cm-content').waitFor();
  const grade = async (source: ProgramSource) => {
    await openFiles(page, handInFiles(LAB, source));
    for (const button of await page.getByRole('button', { name: 'OK', exact: true }).all()) await button.click();
    await page.keyboard.press('Control+s');
    await page.locator('.status [data-standing=busy]').waitFor();
    await page.locator('.status [role=status]:not([data-standing=busy])').waitFor();
  };
  await grade({ kind: 'before-step', id: STEP });
  await grade({ kind: 'mistake', id: MISTAKE });
  await page.evaluate(`location.hash = 'step=${STEP}'`);
  await page.getByRole('tab', { name: 'Lesson' }).click();
  await page.getByRole('button', { name: 'Show the run' }).first().click();
  await page.locator('#pane-run .event').waitFor();
  return lastPicture(page);
}

/** The top of the home page. Every course's site uses this picture, so it gets words that fit them all. */
export async function linkPreview(browser: Browser): Promise<Uint8Array> {
  const page = await openPage(browser, HOME_PAGE, { viewport: { width: 1200, height: 630 } });
  await page.addStyleTag({
    content: `body > header, figcaption, .pause, .sentence, .ways-in, .promise, .hero ~ *, aside { display: none }
      .hero { height: 100vh; padding: 0 }
      .brand { font-size: 4rem }
      .live-cluster { margin: 0; & > div { grid-template-rows: 31rem; padding: 0 } }`,
  });
  await page.evaluate(`document.querySelector('h1').textContent = 'Distributed systems';
    document.querySelector('.pitch > p').innerText = 'Build the protocols.\\nThen break them.'`);
  const follower = page.getByRole('group', { name: /, follower$/ }).first();
  await follower.getByRole('button', { name: 'Crash' }).click();
  await page.waitForFunction(`{
    const isReady = document.querySelectorAll('[data-message]').length >= 3;
    if (isReady) document.querySelector('.pause').click();
    isReady;
  }`);
  return lastPicture(page);
}
