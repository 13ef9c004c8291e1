/**
 * Every challenge on the site is won and fixed with each input device, in Chromium and in Firefox. Puppeteer drives
 * both, because Playwright needs its own build of Firefox.
 */
import { setTimeout } from 'node:timers/promises';
import { type ElementHandle, launch, type Page } from 'puppeteer-core';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { coursePublisher } from '#dev/course-publisher';
import { findFirefox } from '#dev/firefox';
import { serveFiles } from '#dev/lab-site';
import { onPath } from '#dev/system-program';
import { shortestWin } from '../../web/playground/challenge/play.fixture.ts';
import { challengeOrigins } from './every-challenge.fixture.ts';

const edition = { readers: 'students', day: '2100-01-01', editor: 'none' } as const;
const site = await serveFiles((await coursePublisher.build(edition)).files);
afterAll(() => site.close());

const challenges: { id: string; moves: string[]; reference: string | undefined }[] = [];
for (const { load } of challengeOrigins) {
  const { playground, menu, graphs } = await load();
  for (const { id } of menu.challenges) {
    const reference = playground.challenge(id).repair?.reference;
    challenges.push({ id, moves: shortestWin(playground, id, graphs[id] ?? ''), reference });
  }
}

const browsers = {
  Chromium: () =>
    launch({
      executablePath: process.env.CHROMIUM || (onPath('chromium', 'chromium-browser') ?? 'chromium'),
      args: ['--disable-gpu', ...(process.getuid?.() === 0 ? ['--no-sandbox'] : [])],
    }),
  Firefox: () => launch({ browser: 'firefox', executablePath: findFirefox() ?? 'firefox' }),
};

const TABS_MAX = 100;
/** The stage ignores the second half of a double tap, and a script is fast enough to make one by accident. */
const DOUBLE_TAP_MS = 500;

/** Reaches the element with nothing but Tab and Shift+Tab. */
async function tabTo(page: Page, element: ElementHandle): Promise<void> {
  for (let presses = 0; presses < TABS_MAX; presses++) {
    const position = await element.evaluate((it) => document.activeElement?.compareDocumentPosition(it));
    if (position === 0) return;
    const PRECEDING = 2;
    const isBackwards = ((position ?? 0) & PRECEDING) !== 0;
    if (isBackwards) await page.keyboard.down('Shift');
    await page.keyboard.press('Tab');
    if (isBackwards) await page.keyboard.up('Shift');
  }
  throw new Error(`The Tab key does not reach ${await element.evaluate((it) => it.outerHTML)}`);
}

const laptop = { width: 1366, height: 768 };
const devices = {
  mouse: { viewport: laptop, press: (_: Page, element: ElementHandle) => element.click() },
  touch: {
    viewport: { width: 390, height: 844, hasTouch: true },
    async press(_: Page, element: ElementHandle) {
      await element.tap();
      await setTimeout(DOUBLE_TAP_MS);
    },
  },
  keyboard: {
    viewport: laptop,
    async press(page: Page, element: ElementHandle) {
      await tabTo(page, element);
      if (await element.evaluate((it) => it.tagName === 'BUTTON')) await page.keyboard.press('Enter');
    },
  },
};

describe.for(Object.entries(browsers))('%s', ([, start]) => {
  let browser: Awaited<ReturnType<typeof start>>;
  beforeAll(async () => {
    browser = await start();
    return () => browser.close();
  });

  describe.for(Object.entries(devices))('by %s', ([, device]) => {
    test.for(challenges)('$id', async ({ id, moves, reference }) => {
      const context = await browser.createBrowserContext();
      onTestFinished(() => context.close());
      const page = await context.newPage();
      const errors: unknown[] = [];
      page.on('pageerror', (error) => errors.push(error));
      page.setDefaultTimeout(120_000);
      await page.setViewport(device.viewport);
      const find = async (selector: string) => (await page.waitForSelector(selector)) as ElementHandle; // or it throws
      const press = async (selector: string) => device.press(page, await find(selector));
      const isThere = async (selector: string) => (await page.$(selector)) !== null;

      await page.goto(`${site.address}challenges/${id}.html`);
      for (const [made, move] of moves.entries()) {
        await find(`.challenge-view[aria-busy=false] input[type=range][max="${made}"]`);
        const control = `[data-move="${move}"]:not(.is-unplaced)`;
        for (const list of ['stack', 'received']) {
          const opener = `[data-opens="${list} ${move.split(' ')[2]}"]`;
          if (!(await isThere(control)) && (await isThere(opener))) await press(opener);
        }
        await press(control);
      }
      await find('.stage-banner.is-violated');

      if (reference !== undefined) {
        if (device === devices.touch) {
          await press('.sheet-strip');
          await page.evaluate(() => Promise.allSettled(document.getAnimations().map((it) => it.finished)));
        }
        await press('.excerpt textarea');
        await page.keyboard.down('Control');
        await page.keyboard.press('a');
        await page.keyboard.up('Control');
        await page.keyboard.type(reference);
        await press('.panel-actions .primary');
        await find('.marked.is-fixed');
      }
      expect(errors).toEqual([]);
    });
  });
});
