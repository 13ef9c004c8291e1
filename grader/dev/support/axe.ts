/** Checks a page's accessibility, for tests. */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import type axe from 'axe-core';
import type { Page } from 'playwright-core';

const source = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');

const FINISH_ANIMATIONS = `for (const it of document.getAnimations())
  if (Number.isFinite(it.effect.getComputedTiming().endTime)) it.finish();`;

/** The violations that axe finds of WCAG 2.1 AA. A theme changes only colours. */
export async function accessibilityViolations(page: Page): Promise<string[]> {
  const found: string[] = [];
  // Loading axe takes about as long as checking a small page.
  if (await page.evaluate("typeof axe === 'undefined'")) await page.evaluate(source);
  // Text that is fading in or out has little contrast, so nothing may move while axe looks.
  const wasReduced = await page.evaluate("matchMedia('(prefers-reduced-motion: reduce)').matches");
  await page.emulateMedia({ reducedMotion: 'reduce' });
  await page.evaluate(FINISH_ANIMATIONS);
  for (const [colorScheme, runOnly] of [
    ['light', ['wcag2a', 'wcag2aa', 'wcag21a', 'wcag21aa']],
    ['dark', ['color-contrast', 'link-in-text-block']],
  ] as const) {
    await page.emulateMedia({ colorScheme });
    const options = JSON.stringify({ runOnly, resultTypes: ['violations'], preload: false });
    const violations = await page.evaluate<axe.Result[]>(`axe.run(${options}).then((it) => it.violations)`);
    found.push(
      ...violations.flatMap(({ id, nodes }) => nodes.map(({ html }) => `${colorScheme}: ${id}: ${html.slice(0, 120)}`)),
    );
  }
  if (!wasReduced) await page.emulateMedia({ reducedMotion: 'no-preference' });
  return found;
}
