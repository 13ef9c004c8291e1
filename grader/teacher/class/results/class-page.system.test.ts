import { expect, onTestFinished, test } from 'vitest';
import { accessibilityViolations } from '#dev/axe';
import { launchChromium } from '#dev/chromium';
import { halfWay } from '#dev/sample-endings';
import { sampleReport } from '#dev/sample-reports';
import { loadManifest } from '../../../grading/loader/load-manifest.ts';
import { classPage } from './class-page.ts';

test('in a browser, the page is accessible, fits a phone, and opens the viewer', async () => {
  const browser = await launchChromium();
  onTestFinished(() => browser.close());
  const page = await browser.newPage({ viewport: { width: 375, height: 700 } });
  const students = [
    { id: 'a', name: 'Ada', team: 'a', isEnrolled: true, score: sampleReport(halfWay) },
    { id: 'b', name: 'Bob', team: 'b', isEnrolled: true, score: sampleReport({}) },
  ];
  await page.setContent(await classPage(loadManifest('00-warm-up'), students, ({ score }) => score));
  expect(await accessibilityViolations(page)).toEqual([]);
  expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(375);
  const [viewer] = await Promise.all([
    page.waitForEvent('popup'),
    page.locator('section', { hasText: '· one-holder' }).getByText('Step through').click(),
  ]);
  await viewer.getByRole('button', { name: 'Previous' }).click();
  expect(await viewer.locator('.event .when').textContent()).toMatch(/^#4 /);
});
