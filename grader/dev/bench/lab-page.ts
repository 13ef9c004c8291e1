/** Times a lab's page in Chromium beside `lockstep grade` in a student copy, on the same wrong programs. */
import type { Page } from 'playwright-core';
import { labFolders } from '../../grading/loader/labs.ts';
import { loadVariants } from '../../grading/loader/load-variants.ts';
import { launchChromium } from '../support/chromium.ts';
import { started } from '../support/commands.ts';
import { handInFiles, labFiles, openFiles, serveFiles, studentCopy } from '../support/lab-site.ts';
import { type Benchmark, fixed, median, wallTimeMs } from './timing.ts';

/** The places in a lab's list of the variants that are timed. */
const VARIANTS = [1, 7, 13];

async function grade(page: Page): Promise<void> {
  await page.keyboard.press('Control+s');
  // Playwright's own waiting backs off, which would add up to half a second.
  await page.evaluate(`new Promise((resolve) => {
    const look = () => (document.querySelector('[data-standing=busy]') ? setTimeout(look, 10) : resolve());
    look();
  })`);
}

/** Types during a full run, and resolves to the ms from a key to the next frame, for the slowest key. */
async function slowestKey(page: Page): Promise<number> {
  await page.getByRole('button', { name: 'Full run' }).click();
  await page.locator('.cm-line').first().click();
  await page.evaluate(`slowest = 0;
    new PerformanceObserver((list) => list.getEntries().forEach((it) => (slowest = Math.max(slowest, it.duration))))
      .observe({ type: 'event', durationThreshold: 16 });`);
  await page.keyboard.type('\nconst sample = [1, 2].map((it) => it.toFixed());', { delay: 80 });
  return page.evaluate<number>('slowest');
}

export const labPage: Benchmark = {
  what: "from an edit to the counterexample, on a lab's page and with `grade` (aim: a ratio of at most 1)",
  async run(say) {
    const files = new Map<string, string | Uint8Array>();
    const [browser, site, copy] = await Promise.all([launchChromium(), serveFiles(files), studentCopy(labFolders())]);
    const ratios: number[] = [];
    for (const lab of labFolders()) {
      for (const [path, content] of await labFiles(lab)) files.set(path, content);
      const page = await browser.newPage();
      const command = () => started(copy.folder, ['grade', lab]).ended;
      await page.goto(`${site.address}labs/${lab}.html`);
      const first = await wallTimeMs(() => grade(page));
      await command(); // fills the bundle cache
      const pairs: string[] = [];
      for (const { id } of VARIANTS.flatMap((place) => loadVariants(lab).variants[place] ?? [])) {
        const program = handInFiles(lab, { kind: 'variant', id });
        await openFiles(page, program);
        const inPage = await wallTimeMs(() => grade(page));
        copy.write(lab, program);
        const inTerminal = await wallTimeMs(command);
        ratios.push(inPage / inTerminal);
        pairs.push(`${fixed(inPage / 1000, 1)} / ${fixed(inTerminal / 1000, 1)}`);
      }
      const key = await slowestKey(page);
      say(`${lab}: ${pairs.join(', ')} s; first verdict ${fixed(first / 1000, 1)} s; slowest key ${key} ms`);
      await page.close();
    }
    say(`ratio: median ${fixed(median(ratios))}, at most ${fixed(Math.max(...ratios))}`);
    await browser.close();
    site.close();
  },
};
