/** The home page's cluster, in Chromium. */
import type { BrowserContextOptions } from 'playwright-core';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { accessibilityViolations } from '#dev/axe';
import { launchChromium } from '#dev/chromium';
import { courseWithCluster } from './course.fixture.ts';
import { Publisher } from './publisher.ts';
import { serve } from './serve.ts';

const browser = await launchChromium();
afterAll(() => browser.close());

async function visit(options: BrowserContextOptions = {}) {
  const { root } = courseWithCluster({ 'lectures/index.md': `# Course\n\n${'Welcome.\n\n'.repeat(40)}` });
  const serving = await serve(new Publisher(root), { edition: () => ({ readers: 'instructors', day: '2027-01-01' }) });
  onTestFinished(() => serving.close());
  const page = await browser.newPage({ viewport: { width: 320, height: 600 }, ...options });
  onTestFinished(() => page.close());
  await page.goto(serving.address);
  await page.getByText('is the leader').waitFor();
  return page;
}

test('it fits a phone, and stands still while it is paused or off screen', async () => {
  const page = await visit();
  const isMoving = () =>
    page.locator('svg.cluster').evaluate(async (drawing) => {
      const before = drawing.innerHTML;
      for (let frame = 0; frame < 4; frame++) await new Promise(requestAnimationFrame);
      return drawing.innerHTML !== before;
    });
  const patiently = { timeout: 30_000 };
  await page.getByRole('button', { name: 'Pause' }).click();
  expect(await isMoving()).toBe(false);
  expect(await accessibilityViolations(page)).toEqual([]);
  expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(320);
  await page.getByRole('button', { name: 'Resume' }).click();
  await expect.poll(isMoving, patiently).toBe(true);
  await page.getByText('Welcome.').last().scrollIntoViewIfNeeded();
  await expect.poll(isMoving, patiently).toBe(false);
  await page.locator('svg.cluster').scrollIntoViewIfNeeded();
  await expect.poll(isMoving, patiently).toBe(true);
  await page.getByRole('link', { name: 'Start lab 04' }).click();
  await page.waitForURL(/labs\/04-single-decree-paxos.html$/);
});

test('by keyboard and without motion, a crashed leader is replaced, and returns as a follower', async () => {
  const page = await visit({ reducedMotion: 'reduce' });
  await page.getByRole('button', { name: /^Crash .*leader/ }).press('Enter');
  await page.getByRole('button', { name: /^Restart/ }).waitFor();
  await page.getByText('is the leader').waitFor();
  expect(await page.locator('svg.cluster :is(.message, .timer)').count()).toBe(0);
  await page.keyboard.press('Space');
  expect(await page.locator(':focus').getAttribute('aria-label')).toMatch(/^Crash .*follower/);
});
