/** The screen of a challenge in Chromium. `teacher/site/challenge-wins.slow.test.ts` wins every challenge on it. */
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { accessibilityViolations } from '#dev/axe';
import { launchChromium } from '#dev/chromium';
import { isInView } from '#dev/in-view';
import { loadManifest } from '../../../grading/loader/load-manifest.ts';
import { makeTempFolder } from '../../../grading/sandbox/process/temp-folder.ts';
import { loadLab } from '../load-lab.ts';
import { challengePage } from './page.ts';
import { controlFor, play, settled } from './play.fixture.ts';

const folder = makeTempFolder();
let browser: Browser;
beforeAll(async () => {
  browser = await launchChromium();
});
afterAll(async () => {
  await browser?.close();
  rmSync(folder, { recursive: true, force: true });
});

const LAPTOP = { width: 1366, height: 768 };
const PHONE = { width: 390, height: 844 };

const lastMove = (page: Page) => page.locator('.last-move').innerText();
const score = (page: Page) => page.locator('.score p').textContent();

async function press(page: Page, name: string): Promise<void> {
  await page.getByRole('button', { name, exact: true }).click();
  await settled(page);
}

/** `edit` changes the page's HTML. */
async function visit(labId: string, id: string, viewport = LAPTOP, edit = (text: string) => text) {
  const lab = await loadLab(loadManifest(labId));
  const file = join(folder, `${id}.html`);
  writeFileSync(file, edit(await challengePage(lab, id)));
  const page = await browser.newPage({ viewport, offline: true, reducedMotion: 'reduce' });
  const errors: string[] = [];
  page.on('pageerror', ({ message }) => errors.push(message));
  onTestFinished(async () => {
    await page.close();
    expect(errors).toEqual([]);
  });
  await page.goto(pathToFileURL(file).href);
  return { page, challenge: lab.playground.menu.challenges.find((it) => it.id === id) };
}

test('a visitor elects two leaders, with a double click, a refused move and a look back on the way', async () => {
  const { page } = await visit('05-raft-election', 'two-leaders');
  const places = () =>
    page
      .locator('.stage-card')
      .evaluateAll((all) => all.map((it) => it.getBoundingClientRect()).map(({ x, y }) => [x, y]));
  await play(page, 'fire s1 election');
  const placesAtFirst = await places();
  await (await controlFor(page, 'deliver s1 s2 requestVote')).press('Enter');
  await settled(page);
  expect(await lastMove(page)).toBe('s2 receives “Vote for me?” from s1. It replies “Vote granted”.');
  await page.keyboard.press('Enter'); // the focus has moved on to the reply
  await settled(page);
  expect(await lastMove(page)).toContain('It is now leader');
  await (await controlFor(page, 'crash s2')).dblclick();
  await settled(page);
  expect(await score(page)).toBe('4 moves. It can be done in 8.');
  await (await controlFor(page, 'deliver s1 s2 requestVote')).press('Enter');
  expect(await lastMove(page)).toBe('Not now. s2 is down. Restart it first.');
  await play(page, 'restart s2');
  expect(await lastMove(page)).toBe('s2 restarts. Its disk says “voted for: s1”, but its memory says “nobody”.');
  expect(await places()).toEqual(placesAtFirst);

  for (const key of ['ArrowLeft', 'ArrowLeft', 'ArrowLeft', 'ArrowRight']) await page.keyboard.press(key);
  await settled(page);
  expect(await lastMove(page)).toContain('It is now leader');
  await play(page, 'crash s2'); // the same move as before
  expect(await score(page)).toContain('5 moves.');
  await page.locator('.handle b').hover({ force: true });
  await page.mouse.down();
  await page.locator('.move-column').nth(1).hover({ force: true });
  await page.mouse.up();
  await settled(page);
  expect(await lastMove(page)).toContain('s1 times out');
  await page.keyboard.press('End');
  await play(page, 'fire s3 election', 'deliver s3 s1 requestVote');
  await press(page, 'Undo');
  expect(await score(page)).toContain('6 moves.');

  await press(page, 'Hint');
  await press(page, 'Another hint');
  expect(await page.locator('.hint:focus').innerText()).toContain('Hint 2 of 3');
  await press(page, 'How to play');
  await page.getByText('Everything that has happened').click();
  expect(await accessibilityViolations(page)).toEqual([]);
  await page.keyboard.press('Escape');

  await play(page, 'deliver s3 s2 requestVote', 'deliver s2 s3 voteReply');
  expect(await page.locator('.narration').innerText()).toMatch(/Two leaders in one term.*At most one leader/s);
  expect(await page.locator('.side-panel').innerText()).toContain('Broken in 8 moves, the fewest possible');
  const blamed = await page.locator('.stage-envelope.is-blamed .stage-paper').allInnerTexts();
  expect(blamed.map((it) => /sent in move \d/.exec(it)?.[0])).toEqual(['sent in move 2', 'sent in move 7']);
});

test('on a phone, the tutorial leads to a win, and takes back a player who strays', async () => {
  const { page, challenge } = await visit('00-warm-up', 'report-twice', PHONE);
  await page.locator('.sheet-strip').click();
  expect(await page.locator('.side-panel').innerText()).toContain(challenge?.task);
  expect(await accessibilityViolations(page)).toEqual([]);
  await page.locator('.sheet-strip').click();
  for (const [i, { move }] of (challenge?.tutorial ?? []).entries()) {
    if (i === 1) {
      await play(page, 'fire c1 q1');
      expect(await page.locator('[data-move="deliver c1 s ask"]:visible').count(), 'two equal messages').toBe(2);
      expect(await page.locator('.is-suggested').count()).toBe(0);
      await press(page, 'Back to the tutorial');
    }
    expect(await page.locator('.is-suggested').getAttribute('data-move')).toBe(move);
    expect(await page.locator('.advice').innerText()).toContain(`Step ${i + 1} of`);
    await play(page, move);
  }
  expect(await page.locator('.stage-banner').isVisible()).toBe(true);
});

test('a phone shows each log at its server', async () => {
  const { page } = await visit('06-raft-replication', 'lose-an-entry', PHONE);
  await settled(page);
  for (const server of ['s1', 's2', 's3']) {
    const log = page.locator(`[data-node=${server}] .stage-disk`).getByText('log', { exact: true });
    expect(await isInView(log), server).toBe(true);
  }
});

test('a damaged state graph is reported', async () => {
  const { page } = await visit('00-warm-up', 'report-twice', LAPTOP, (text) => text.replaceAll('"H4sI', '"AAAA'));
  const notice = page.getByText('The challenge did not load');
  await notice.waitFor(); // the page hides its text for a moment, in case the game arrives
  expect(await notice.innerText()).toContain('The error was');
});
