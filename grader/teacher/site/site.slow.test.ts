/** Checks the accessibility of every page. `site.browser.test.ts` checks a page for each kind of markup. */
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { accessibilityViolations } from '#dev/axe';
import { launchChromium } from '#dev/chromium';
import { serveFiles } from '#dev/lab-site';
import { courseRoot } from '../../grading/loader/root.ts';
import { Publisher } from './publisher.ts';

const { files } = await new Publisher(courseRoot).build({ readers: 'instructors', day: '2027-01-01' });
const site = await serveFiles(files);
const browser = await launchChromium();
afterAll(async () => {
  await browser.close();
  site.close();
});

test.each([...files.keys()].filter((path) => path.endsWith('.html')))('%s is accessible', async (path) => {
  const page = await browser.newPage({ viewport: { width: 1280, height: 720 } });
  onTestFinished(() => page.close());
  page.setDefaultTimeout(0); // the test's own timeout is enough
  await page.goto(site.address + path);
  if (path.includes('/slides')) await page.waitForSelector('.reveal.ready');
  expect(await accessibilityViolations(page)).toEqual([]);
});
