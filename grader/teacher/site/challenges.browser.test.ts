/** The site's challenges in Chromium, under a sub-path. `site.browser.test.ts` opens them from disk. */
import type { Page } from 'playwright-core';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { accessibilityViolations } from '#dev/axe';
import { launchChromium } from '#dev/chromium';
import { serveFiles } from '#dev/lab-site';
import { fragmentOf } from '../../web/playground/challenge/link.ts';
import { play } from '../../web/playground/challenge/play.fixture.ts';
import { courseWithOwnChallenge, withChallenge } from './course.fixture.ts';
import { Publisher } from './publisher.ts';
import type { Built } from './site-build.ts';

const browser = await launchChromium();
afterAll(() => browser.close());

const OWN_PAGE = 'challenges/double-payment.html';
const win = ['fire client retry', 'deliver client bank pay', 'deliver client bank pay'];

let built: Promise<Built> | undefined;

/** A browser that has never seen the site. */
async function newVisitor() {
  const { root } = courseWithOwnChallenge({
    ...withChallenge(),
    'lectures/index.md': '# Course\n\nWelcome.\n\n::challenge 04 two-values\n',
  });
  built ??= new Publisher(root).build({ readers: 'students', day: '2027-03-01', editor: 'none' });
  const site = await serveFiles((await built).files);
  const page = await browser.newPage({ viewport: { width: 1366, height: 768 }, reducedMotion: 'reduce' });
  page.setDefaultTimeout(0); // the test's own timeout is enough
  const loaded: string[] = [];
  const errors: string[] = [];
  page.on('request', (request) => loaded.push(request.url()));
  page.on('pageerror', ({ message }) => errors.push(message));
  onTestFinished(async () => {
    await page.close();
    site.close();
    expect(errors).toEqual([]);
  });
  const open = (path: string) => page.goto(site.address + path);
  const press = (name: string) => page.getByRole('button', { name, exact: true }).click();
  return { page, loaded, open, press };
}

const movesShown = (page: Page) => page.locator('.score b').textContent();
const stored = (page: Page) => page.evaluate(() => JSON.stringify(localStorage));

test('a game survives a reload, and a win can be shared, leads on, and stays in the list', async () => {
  const { page, open, press } = await newVisitor();
  await open(OWN_PAGE);
  await play(page, ...win.slice(0, 1));
  await page.reload();
  await play(page, ...win.slice(1));
  await press('Share');
  expect(await page.getByLabel('Link', { exact: true }).inputValue()).toBe(page.url() + fragmentOf(win));
  expect(await accessibilityViolations(page)).toEqual([]);
  await press('Close');
  const next = await page.getByRole('link', { name: 'Next challenge' }).getAttribute('href');
  await open(OWN_PAGE + fragmentOf(win));
  await page.reload();
  await page.locator('.stage-banner').waitFor();
  expect(await page.locator('dialog[open]').count(), 'the link is the reader’s own').toBe(0);
  await press('Start over');
  await page.getByText('0 moves.').waitFor();
  await page.getByRole('link', { name: 'Break the protocol', exact: true }).click();
  await page.getByText('You have won 1 of 3').waitFor();
  expect(await page.locator('.result').allTextContents()).toEqual(['Won in 3 moves', '', '']);
  expect(next).toContain(`/course/challenges/${await page.locator('h3 a').nth(1).getAttribute('href')}`);
});

test("neither a shared solution nor a broken link changes the recipient's game", async () => {
  const { page, open, press } = await newVisitor();
  await open(OWN_PAGE + fragmentOf(win));
  await press('Play it yourself');
  await play(page, 'deliver client bank pay');
  const before = await stored(page);
  await press('Shared solution');
  await press('Step through the solution');
  for (const made of win.keys()) {
    await page.getByText(`move ${made} of 3`).waitFor();
    await press('Next move');
  }
  await page.locator('.stage-banner').waitFor();
  await press('Back to your game');
  await open(OWN_PAGE + fragmentOf(win).slice(0, -1));
  await page.getByText('move 3 is not possible').waitFor();
  await open(OWN_PAGE + fragmentOf(win.slice(0, -1)));
  await page.getByText('it ends before it reaches the goal').waitFor();
  await open(OWN_PAGE + fragmentOf(Array(501).fill('crash bank')));
  await page.getByText('it has more than 500 moves').waitFor();
  expect(await movesShown(page)).toBe('1 move.');
  expect(await stored(page)).toBe(before);
});

test('of a game that was saved before the challenge changed, only the possible moves remain', async () => {
  const { page, open } = await newVisitor();
  await open(OWN_PAGE);
  await play(page, ...win);
  await page.evaluate(() => {
    for (const [key, text] of Object.entries(localStorage)) localStorage[key] = text.replaceAll('bank', 'shop');
  });
  await page.reload();
  await page.getByText('This challenge has changed').waitFor();
  expect(await movesShown(page)).toBe('1 move.');
  await open('challenges/index.html');
  expect(await page.locator('.result').allTextContents(), 'the win stays').toEqual([
    'Won in an earlier version',
    '',
    '',
  ]);
});

test('a challenge can be won and shared without storage or a clipboard', async () => {
  const { page, open, press } = await newVisitor();
  await page.addInitScript(`
    Object.defineProperty(window, 'localStorage', { get() { throw new Error('Blocked'); } });
    delete Navigator.prototype.clipboard;`);
  await open('challenges/index.html');
  await page.getByRole('link', { name: 'Pay twice' }).click();
  await play(page, ...win);
  await page.getByText('a reload will lose them').waitFor();
  await press('Share');
  expect(await page.locator('dialog.share p').textContent()).toContain('Copy this link.');
});

test('a chapter only links to its challenge, whose page loads one graph, and explains a failure', async () => {
  const { page, loaded, open } = await newVisitor();
  await open('11-heartbeats/index.html');
  expect(loaded.filter((url) => /challenge|assets\/labs/.test(url))).toEqual([]);
  await page.route(/challenges\.js$/, (route) => route.abort(), { times: 1 });
  await page.getByRole('link', { name: 'Try it' }).click();
  await page.getByText('The challenge did not load').waitFor();
  await page.reload();
  await play(page, 'request p1');
  expect(new Set(loaded.join().match(/graphs\/[\w.-]+/g))).toEqual(new Set(['graphs/two-values.js']));
});
