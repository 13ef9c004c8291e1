/** Fixing a challenge in Chromium: on the site, which compiles in a worker, and under `lockstep play`. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Page } from 'playwright-core';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { accessibilityViolations } from '#dev/axe';
import { launchChromium } from '#dev/chromium';
import { serveFiles } from '#dev/lab-site';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { courseRoot } from '../../grading/loader/root.ts';
import { serveChallengePages } from '../../web/playground/challenge/page.ts';
import { play } from '../../web/playground/challenge/play.fixture.ts';
import { loadLab } from '../../web/playground/load-lab.ts';
import { courseWithOwnChallenge, withChallenge } from './course.fixture.ts';
import { Publisher } from './publisher.ts';

const browser = await launchChromium();
afterAll(() => browser.close());

async function newPage(options: Parameters<typeof browser.newPage>[0]) {
  const page = await browser.newPage({ ...options, reducedMotion: 'reduce' });
  page.setDefaultTimeout(0); // the test's own timeout is enough
  const errors: string[] = [];
  page.on('pageerror', ({ message }) => errors.push(message));
  onTestFinished(async () => {
    await page.close();
    expect(errors).toEqual([]);
  });
  return page;
}

const heading = (page: Page, name: string) => page.getByRole('heading', { name, exact: true }).waitFor();

test('on the site, a fix is compiled, attacked again, saved, and leads on', async () => {
  const names = ['challenges.ts', 'at-most-once.ts', 'rpc.ts', 'stage.ts', 'flawed/pay-twice.ts'];
  const read = (name: string) => readFileSync(join(courseRoot, 'lectures/00c-rpc-and-time', name), 'utf8');
  const { root } = courseWithOwnChallenge({
    ...withChallenge('::challenge 11 pay-twice'),
    ...Object.fromEntries(names.map((name) => [`lectures/11-heartbeats/${name}`, read(name)])),
  });
  const publisher = new Publisher(root);
  const edition = { readers: 'students', day: '2027-03-01', labs: [] } as const;
  const isForFixing = (path: string) => /compiler|esbuild|fixer|fixes/.test(path);
  expect([...(await publisher.build(edition)).files.keys()].filter(isForFixing)).toEqual([]);
  const { files, problems } = await publisher.build({ ...edition, editor: 'none' });
  expect(problems).toEqual([]);
  const site = await serveFiles(files);
  onTestFinished(() => void site.close());

  const page = await newPage({ viewport: { width: 1366, height: 768 } });
  const loaded: string[] = [];
  page.on('request', (request) => loaded.push(request.url()));
  await page.goto(`${site.address}challenges/pay-twice.html`);
  await play(page, 'request c', 'deliver c s call', 'crash s', 'restart s', 'deliver c s call', 'deliver s c refused');
  expect(await page.locator('.ran').innerText()).toBe('Just ran on c');
  await play(page, 'deliver c s call 2');
  expect(loaded.filter(isForFixing)).toEqual([]);

  const submit = async (lines: string) => {
    await page.getByLabel('Your code').fill(lines);
    await page.keyboard.press('Control+Enter');
  };
  await submit('this.report(;');
  await heading(page, 'That does not compile');
  expect(await page.locator('.outcome p').innerText()).toMatch(/^Line 3: /);
  await submit('while (true) {}');
  await heading(page, 'Your code fails');
  await submit("this.report('succeeded');");
  await heading(page, 'Safe, but it does not work');
  expect(await accessibilityViolations(page)).toEqual([]);

  await page.getByLabel('Your code').fill("this.report('unknown');");
  await page.reload();
  await page.getByRole('button', { name: 'Replay my attack' }).click();
  await heading(page, 'Your fix holds');
  await heading(page, 'Your attack fails at move 6');
  expect(await page.locator('.stage-banner').innerText()).toContain('Move 7 can no longer be made.');
  expect(await accessibilityViolations(page)).toEqual([]);
  const onward = page.getByRole('link', { name: 'Read on in chapter 11' });
  expect(await onward.getAttribute('href')).toContain('11-heartbeats/index.html#challenge-11-pay-twice');
  // The verdict holds only for the lines that were checked.
  await page.getByLabel('Your code').fill('');
  expect(await onward.count()).toBe(0);
  await page.goto(`${site.address}challenges/index.html`);
  await page.getByText('Won in 7 moves, and fixed').waitFor();
});

test("under `lockstep play`, a phone watches the model checker's attack, and uses the hints", async () => {
  const server = await serveChallengePages(await loadLab(loadManifest('00-warm-up')), 0);
  onTestFinished(() => server.close());
  const page = await newPage({ viewport: { width: 390, height: 844 }, hasTouch: true });
  const tap = (name: string | RegExp) => page.getByRole('button', { name }).tap();
  await page.goto(`${server.address}challenges/report-twice.html`);
  await play(
    page,
    'request c1',
    'deliver c1 s ask',
    'deliver s c1 answer',
    'deliver c1 s ask',
    'deliver s c1 answer 2',
  );
  await tap(/Continue/);
  await page.getByLabel('Your code').fill('const key = id + (ticket > 2);');
  await tap('Replay my attack');
  await heading(page, 'Your attack fails at move 5');
  await heading(page, 'Another attack works');

  await tap(/Continue/);
  await page.locator('.fix-links').getByRole('button', { name: 'Hint' }).tap();
  for (const name of ['Show a fix', 'Use this fix', 'Replay my attack', /Your fix holds/]) await tap(name);
  expect(await page.locator('.build-command').innerText()).toMatch(/lab 00, step B2:\s+npx lockstep play 00/);
});
