/** Every challenge of the course, won on a laptop and on a phone. */
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, expect, test } from 'vitest';
import { accessibilityViolations } from '#dev/axe';
import { launchChromium } from '#dev/chromium';
import { makeTempFolder } from '../../grading/sandbox/process/temp-folder.ts';
import { challengeFile } from '../../web/playground/challenge/page.ts';
import { play, settled, shortestWin } from '../../web/playground/challenge/play.fixture.ts';
import { labelProblems } from '../../web/stage/labels.fixture.ts';
import { challengeOrigins } from './every-challenge.fixture.ts';

const folder = makeTempFolder();
const browser = await launchChromium();
const screens = await Promise.all(
  [
    { width: 1366, height: 768 },
    { width: 390, height: 844 },
  ].map((viewport) => browser.newPage({ viewport, offline: true, reducedMotion: 'reduce' })),
);
afterAll(async () => {
  await browser.close();
  rmSync(folder, { recursive: true, force: true });
});

/** Two nodes and the tutorial; a tear; five nodes and logs. The others have nothing that these lack. */
const CHECKED_BY_AXE = ['report-twice', 'block', 'split-while-growing'];

test.for(challengeOrigins)('the challenges of $name stay legible until they are won', async ({ load }) => {
  const { playground, menu, workerCode, graphs } = await load();
  const problems: string[] = [];
  for (const text of menu.challenges) {
    const { id } = text;
    const graph = graphs[id] ?? '';
    const file = join(folder, `${id}.html`);
    writeFileSync(file, await challengeFile({ id, text, workerCode, graph, site: 'test' }));
    const moves = shortestWin(playground, id, graph);
    for (const page of screens) {
      const look = async (made: number) => {
        const found = await labelProblems(page, '.challenge-screen');
        if (await page.evaluate(() => document.documentElement.scrollHeight > innerHeight))
          found.push('The page scrolls');
        if (CHECKED_BY_AXE.includes(id) && made >= moves.length - 1)
          found.push(...(await accessibilityViolations(page)));
        problems.push(...found.map((it) => `${id}, ${page.viewportSize()?.width} px, move ${made}: ${it}`));
      };
      await page.goto(pathToFileURL(file).href);
      await settled(page);
      await look(0);
      for (const [nth, move] of moves.entries()) {
        await play(page, move);
        await page.mouse.move(0, 0); // an envelope under the pointer shows its fields
        await look(nth + 1);
      }
      expect(await page.locator('.stage-banner h2').innerText()).toBe(text.headline);
    }
  }
  expect(problems).toEqual([]);
});
