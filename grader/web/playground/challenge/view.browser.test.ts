/** The view of a challenge in Chromium, on a phone's screen. Its host is the playground's self-contained page. */
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { accessibilityViolations } from '#dev/axe';
import { launchChromium } from '#dev/chromium';
import { loadManifest } from '../../../grading/loader/load-manifest.ts';
import { readProgram } from '../../../grading/loader/read-program.ts';
import { makeTempFolder } from '../../../grading/sandbox/process/temp-folder.ts';
import { loadLab } from '../load-lab.ts';
import { pageProgram, standalonePage } from '../page.ts';

const folder = makeTempFolder();
let browser: Browser;
beforeAll(async () => {
  browser = await launchChromium();
});
afterAll(async () => {
  await browser?.close();
  rmSync(folder, { recursive: true, force: true });
});

const settled = (page: Page) => page.locator('.challenge-view[aria-busy=false]:not(:has(.ignores-taps))').waitFor();
const buttonFor = (page: Page, move: string) => page.locator(`[data-move="${move}"]`);
const score = (page: Page) => page.locator('.score-bar p').textContent();

/** Opens the lab's first challenge. `edit` changes the page's HTML. */
async function visit(id: string, edit = (text: string) => text) {
  const lab = await loadLab(loadManifest(id));
  const [challenge] = lab.playground.menu.challenges;
  const program = await pageProgram(lab, readProgram(id, { kind: 'solution' }));
  const file = join(folder, `${id}.html`);
  writeFileSync(file, edit(await standalonePage(lab, { program, start: `challenge=${challenge?.id}` })));
  const page = await browser.newPage({ viewport: { width: 390, height: 740 }, offline: true, reducedMotion: 'reduce' });
  const errors: string[] = [];
  page.on('pageerror', ({ message }) => errors.push(message));
  onTestFinished(async () => {
    await page.close();
    expect(errors).toEqual([]);
  });
  await page.clock.install();
  await page.goto(pathToFileURL(file).href);
  await settled(page);
  return { page, challenge };
}

async function play(page: Page, ...moves: string[]): Promise<void> {
  for (const move of moves) {
    await buttonFor(page, move).click();
    await settled(page);
  }
}

test('a visitor elects two leaders, with a double tap, a refused move and a detour on the way', async () => {
  const { page, challenge } = await visit('05-raft-election');
  await play(page, 'fire s1 election');
  await buttonFor(page, 'fire s1 election').press('Enter');
  const lastMove = page.getByRole('status', { name: 'The last move' });
  expect(await lastMove.innerText()).toContain('That goes beyond this challenge');

  const request = buttonFor(page, 'deliver s1 s2 requestVote');
  await request.hover();
  const place = await request.boundingBox();
  await page.clock.pauseAt(Date.now() + 60_000); // so that two taps are a double tap on any machine
  for (let taps = 0; taps < 2; taps++) {
    await page.mouse.down();
    await page.mouse.up();
    await page.locator('.challenge-view[aria-busy=false]').waitFor();
  }
  await page.clock.resume();
  await settled(page);
  expect(await score(page)).toBe('Moves: 2 · fewest possible: 8');
  expect((await buttonFor(page, 'deliver s2 s1 voteReply').boundingBox())?.y).toBe(place?.y);
  expect(await request.isVisible(), 'it is under "Deliver again"').toBe(false);
  expect(await lastMove.innerText()).toMatch(/s2 receives requestVote from s1.*votedFor: null → s1.*sends voteReply/s);

  await page.keyboard.press('Enter'); // the focus has moved on to the reply
  await settled(page);
  expect(await lastMove.innerText()).toContain('role: candidate → leader');
  await play(page, 'crash s3', 'restart s3');
  await page.getByRole('button', { name: 'Undo' }).dblclick();
  await settled(page);
  expect(await score(page)).toContain('Moves: 3');

  await page.getByRole('button', { name: 'Show a hint' }).click();
  expect(await page.locator('.hint').allInnerTexts()).toEqual([expect.stringContaining('Hint 1 of')]);
  for (const summary of await page.locator('.challenge-view summary').all()) await summary.click();
  expect(await accessibilityViolations(page)).toEqual([]);

  await page.getByLabel('World or challenge').selectOption({ index: 0 });
  await page.locator('.stage[aria-busy=false]').waitFor();
  await page.getByLabel('World or challenge').selectOption('two-leaders');
  await play(page, 'crash s2', 'restart s2', 'fire s3 election', 'deliver s3 s2 requestVote');
  await page.locator('svg [data-message="deliver s2 s3 voteReply"]').click();
  const victory = await page.locator('.victory:focus').innerText();
  expect(victory).toMatch(/8 moves.*cannot be done in fewer.*s1 and s3 .*leader/s);
  expect(victory).toContain(challenge?.fix);
  expect(await page.locator('svg.cluster text', { hasText: 'leader' }).count()).toBe(2);
  expect(await accessibilityViolations(page)).toEqual([]);
});

test('the tutorial leads to a win, and takes back a player who strays', async () => {
  const { page, challenge } = await visit('00-warm-up');
  for (const [i, { move }] of (challenge?.tutorial ?? []).entries()) {
    if (i === 1) {
      await page.locator('[data-move][aria-disabled=false]:not(.suggested)').first().click();
      await settled(page);
      expect(await page.locator('.suggested').count()).toBe(0);
      await page.getByRole('button', { name: 'Back to the tutorial' }).click();
    }
    expect(await page.locator('.suggested').getAttribute('data-move')).toBe(move);
    expect(await page.locator('.tutorial').innerText()).toMatch(new RegExp(`^${i + 1} of`));
    await play(page, move);
  }
  expect(await page.locator('.victory').isVisible()).toBe(true);
});

test('a damaged state graph is reported', async () => {
  const { page } = await visit('00-warm-up', (text) => text.replaceAll('"H4sI', '"AAAA'));
  expect(await page.locator('.loading').innerText()).toContain('The challenge has stopped working');
});
