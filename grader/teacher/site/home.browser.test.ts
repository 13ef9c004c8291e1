/** The home page's cluster and map, in Chromium. */
import fc from 'fast-check';
import type { BrowserContextOptions } from 'playwright-core';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { accessibilityViolations } from '#dev/axe';
import { launchChromium } from '#dev/chromium';
import { bundle } from '../../web/page/bundle.ts';
import { inlineFont } from '../../web/page/font.ts';
import { labelProblems } from '../../web/stage/labels.fixture.ts';
import { courseWithCluster } from './course.fixture.ts';
import { mapMarkup } from './home-map.ts';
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
    page.locator('.stage-view').evaluate(async (drawing) => {
      const before = drawing.innerHTML;
      for (let frame = 0; frame < 4; frame++) await new Promise(requestAnimationFrame);
      return drawing.innerHTML !== before;
    });
  const patiently = { timeout: 30_000 };
  await page.getByRole('button', { name: 'Pause' }).click();
  await expect.poll(isMoving, patiently).toBe(false); // an envelope may still be arriving
  expect(await accessibilityViolations(page)).toEqual([]);
  expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(320);
  expect((await page.locator('.live-cluster').boundingBox())?.height).toBeLessThan(600);
  await page.getByRole('button', { name: 'Resume' }).click();
  await expect.poll(isMoving, patiently).toBe(true);
  await page.getByText('Welcome.').last().scrollIntoViewIfNeeded();
  await expect.poll(isMoving, patiently).toBe(false);
  await page.locator('.stage-view').scrollIntoViewIfNeeded();
  await expect.poll(isMoving, patiently).toBe(true);
  await page.getByRole('link', { name: 'Start the first lab' }).click();
  await page.waitForURL(/labs\/04-single-decree-paxos.html$/);
});

test('by keyboard and without motion, a crashed leader is replaced, and returns as a follower', async () => {
  const page = await visit({ reducedMotion: 'reduce' });
  await page
    .getByRole('group', { name: /, leader$/ })
    .getByRole('button', { name: 'Crash' })
    .press('Enter');
  await page.getByText('You crashed').waitFor();
  expect(await page.locator('[data-message]').count()).toBe(0);
  await page.keyboard.press('Space');
  await page.getByText('is the leader').waitFor();
  expect(await page.locator('[data-node]:focus-within').getAttribute('aria-label')).toMatch(/, follower$/);
});

test('no label of a map overlaps another or is cut off, whatever the course', async () => {
  const words = fc.constantFrom(
    'Raft',
    'and',
    'Two-phase commit',
    'Uncharacteristically',
    '共识算法',
    'in real systems',
  );
  const text = fc.array(words, { minLength: 1, maxLength: 3 }).map((it) => it.join(' '));
  const ids = Array.from({ length: 18 }, (_, nth) => String(10 + nth));
  const station = (id: string) =>
    fc.record({
      id: fc.constant(id),
      label: text,
      route: fc.constantFrom(undefined, 'Order', 'Consensus', 'Storage', 'A route with a very long name'),
      needs: fc.subarray(ids, { maxLength: 2 }),
      page: fc.constant('#'),
    });
  const courses = fc.tuple(...ids.map(station)).chain((all) => fc.shuffledSubarray(all, { minLength: 1 }));
  const maps = fc.sample(courses, { numRuns: 12, seed: 1 }).map((stations) => {
    const withLabs = stations.map((it, nth) => (nth % 3 === 0 ? it : { ...it, lab: `${it.id}-lab` }));
    return mapMarkup(withLabs);
  });
  const inOneLine = ids.map((id) => ({ id, label: 'Uncharacteristically', route: undefined, needs: [], page: '#' }));
  maps.push(mapMarkup(inOneLine), mapMarkup(inOneLine.slice(0, 11)));
  expect(new Set(maps.map((it) => it.includes('fits-across'))).size).toBe(2);
  const page = await browser.newPage();
  onTestFinished(() => page.close());
  const style = inlineFont() + (await bundle(new URL('./home.css', import.meta.url)));
  await page.setContent(`<style>${style}</style><div class="columns"><main>${maps.join('')}</main></div>`);
  await page.addStyleTag({ content: '.map { max-width: none }' });
  for (const width of [320, 1010, 1366]) {
    await page.setViewportSize({ width, height: 800 });
    expect(await labelProblems(page, '.map'), `${width} pixels`).toEqual([]);
  }
});
