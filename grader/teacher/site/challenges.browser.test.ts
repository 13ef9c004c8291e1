/** The site's challenges in Chromium, under a sub-path. `site.browser.test.ts` opens them from disk. */
import type { Page } from 'playwright-core';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { accessibilityViolations } from '#dev/axe';
import { launchChromium } from '#dev/chromium';
import { serveFiles } from '#dev/lab-site';
import { fragmentOf } from './challenge-link.ts';
import { courseWithOwnChallenge, withChallenge } from './course.fixture.ts';
import { Publisher } from './publisher.ts';
import type { Built } from './site-build.ts';

const browser = await launchChromium();
afterAll(() => browser.close());

const OWN_PAGE = 'challenges/double-payment.html';
const win = ['fire client retry', 'deliver client bank pay', 'deliver client bank pay'];

let built: Promise<Built> | undefined;

/** A phone that has never seen the site. */
async function newVisitor() {
  const { root } = courseWithOwnChallenge({
    ...withChallenge(),
    'lectures/index.md': '# Course\n\nWelcome.\n\n::challenge 04 two-values\n',
  });
  built ??= new Publisher(root).build({ readers: 'students', day: '2027-03-01', editor: 'none' });
  const site = await serveFiles((await built).files);
  const page = await browser.newPage({ viewport: { width: 390, height: 800 }, reducedMotion: 'reduce' });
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
  const press = (name: string) => page.getByRole('button', { name }).click();
  return { page, loaded, open, press };
}

async function play(page: Page, moves: readonly string[]): Promise<void> {
  for (const move of moves) {
    await page.locator(`[data-move="${move}"]`).press('Enter');
    await page.locator('.challenge-view[aria-busy=false]').waitFor();
  }
}

const movesShown = (page: Page) => page.getByText(/^Moves: \d+$/).textContent();
const stored = (page: Page) => page.evaluate(() => JSON.stringify(localStorage));

test('a game survives a reload, and a win can be shared, leads on, and stays in the list', async () => {
  const { page, open, press } = await newVisitor();
  await open(OWN_PAGE);
  await play(page, win.slice(0, 1));
  await page.reload();
  await play(page, win.slice(1));
  await press('Share your solution');
  expect(await page.getByLabel('Link to your solution').inputValue()).toBe(page.url() + fragmentOf(win));
  expect(await accessibilityViolations(page)).toEqual([]);
  const next = await page.getByRole('link', { name: 'Next challenge' }).getAttribute('href');
  await open(OWN_PAGE + fragmentOf(win));
  await page.reload();
  await page.locator('.victory').waitFor();
  expect(await page.locator('.received').count(), 'the link is the reader’s own').toBe(0);
  await press('Start again');
  await page.getByText('Moves: 0').waitFor();
  await page.getByRole('link', { name: 'Challenges', exact: true }).click();
  await page.getByText('You have won 1 of 3').waitFor();
  expect(await page.locator('.result').allTextContents()).toEqual(['Won in 3 moves', '', '']);
  expect(next).toContain(`/course/challenges/${await page.locator('h3 a').nth(1).getAttribute('href')}`);
});

test("neither a shared solution nor a broken link changes the recipient's game", async () => {
  const { page, open, press } = await newVisitor();
  await open(OWN_PAGE + fragmentOf(win));
  await play(page, ['deliver client bank pay']);
  const before = await stored(page);
  await press('Step through the solution');
  for (const place of win.keys()) await press(`Next move (${place + 1} of 3)`);
  await page.getByText('Solved in 3 moves').waitFor();
  await press('Try it yourself');
  await open(OWN_PAGE + fragmentOf(win).slice(0, -1));
  await page.getByText('move 3 is not possible').waitFor();
  await open(OWN_PAGE + fragmentOf(win.slice(0, -1)));
  await page.getByText('it ends before it reaches the goal').waitFor();
  await open(OWN_PAGE + fragmentOf(Array(501).fill('crash bank')));
  await page.getByText('it has more than 500 moves').waitFor();
  expect(await movesShown(page)).toBe('Moves: 1');
  expect(await stored(page)).toBe(before);
});

test('of a game that was saved before the challenge changed, only the possible moves remain', async () => {
  const { page, open } = await newVisitor();
  await open(OWN_PAGE);
  await play(page, win);
  await page.evaluate(() => {
    for (const [key, text] of Object.entries(localStorage)) localStorage[key] = text.replaceAll('bank', 'shop');
  });
  await page.reload();
  await page.getByText('This challenge has changed').waitFor();
  expect(await movesShown(page)).toBe('Moves: 1');
  await open('challenges/index.html');
  expect(await page.locator('.result').allTextContents()).toEqual(['', '', '']);
});

test('a challenge can be won and shared without storage or a clipboard', async () => {
  const { page, open, press } = await newVisitor();
  await page.addInitScript(`
    Object.defineProperty(window, 'localStorage', { get() { throw new Error('Blocked'); } });
    delete Navigator.prototype.clipboard;`);
  await open('challenges/index.html');
  await page.getByRole('link', { name: 'Pay twice' }).click();
  await play(page, win);
  await page.getByText('a reload will lose them').waitFor();
  await press('Share your solution');
  expect(await page.locator('.after-win [role=status] p').textContent()).toContain('Copy this link.');
});

test('a chapter loads one graph when asked, even after a failure, and the home page continues its game', async () => {
  const { page, loaded, open, press } = await newVisitor();
  await open('11-heartbeats/index.html');
  expect(loaded.filter((url) => /challenge|assets\/labs/.test(url))).toEqual([]);
  await page.route(/challenges\.js$/, (route) => route.abort(), { times: 1 });
  await page.getByRole('button', { name: 'Try it' }).press('Enter');
  await page.getByText('lockstep play 04 --challenge two-values').waitFor();
  await page.keyboard.press('Enter');
  await play(page, ['request p1']);
  expect(new Set(loaded.join().match(/graphs\/[\w.-]+/g))).toEqual(new Set(['graphs/two-values.js']));
  expect(await accessibilityViolations(page)).toEqual([]);
  await press('Close');
  expect(await page.locator('.challenge-view').isVisible()).toBe(false);
  await press('Try it');
  expect(await movesShown(page)).toBe('Moves: 1');
  await open('index.html');
  expect(await movesShown(page)).toBe('Moves: 1');
});
