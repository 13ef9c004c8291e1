/** How fast the lecture site is built, follows a save, and pans through a long run. Needs Chromium. */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Page } from 'playwright-core';
import { launchChromium } from '../tidy/chromium.ts';
import { runPage } from '../viewer/index.ts';
import { longRun } from '../viewer/long-run.fixture.ts';
import { copyCourse } from './course-copy.ts';
import { type Benchmark, fixed, median, wall } from './timing.ts';

export const lectures: Benchmark = {
  what: 'the lecture site (aims: a build without caches 20 s, from a save to the screen 200 ms, 30 frames a second)',
  async run(say) {
    const root = copyCourse();
    const browser = await launchChromium();
    try {
      const page = await browser.newPage({ viewport: { width: 1400, height: 900 } });
      const command = [join(root, 'grader/cli/bin.mjs'), 'lectures'];
      const build = await wall(() => execFileSync(process.execPath, [...command, 'build'], { cwd: root }));
      const save = median(await saves(page, command, root));
      say(
        `a save is on the screen after ${fixed(save, 0)} ms (median): ${fixed(save / build, 3)} of a first build, ${fixed(build / 1000, 1)} s`,
      );
      const [short, long] = [await frames(page, 200, root), await frames(page, 10_000, root)];
      say(
        `panning through 10,000 events: ${fixed(long, 0)} frames a second, ${fixed(long / short)} of the rate with 200`,
      );
    } finally {
      await browser.close();
      rmSync(root, { recursive: true, force: true });
    }
  },
};

/** Milliseconds from each save until the page has drawn the new text. */
async function saves(page: Page, command: readonly string[], root: string): Promise<number[]> {
  const server = spawn(process.execPath, [...command, '--port', '0'], { stdio: ['ignore', 'pipe', 'ignore'] });
  try {
    const [said] = await once(server.stdout, 'data');
    await page.goto(`${/http\S+/.exec(String(said))}06-raft-replication/`);
    const times: number[] = [];
    for (let i = 0; i < 21; i++) {
      await page.waitForTimeout(500);
      const shown = page.evaluate(
        `new Promise((done) => addEventListener('replaced', () => requestAnimationFrame(() => setTimeout(done))))`,
      );
      await page.waitForTimeout(50);
      appendFileSync(join(root, 'lectures/06-raft-replication/notes.md'), `\nSave ${i}.\n`);
      times.push(await wall(() => shown));
    }
    return times;
  } finally {
    server.kill();
  }
}

/** Frames a second while the diagram moves up and down by 60 pixels in each. */
async function frames(page: Page, events: number, root: string): Promise<number> {
  const file = join(root, 'run.html');
  writeFileSync(file, await runPage('A long run', '', longRun(events)));
  await page.goto(pathToFileURL(file).href);
  return page.evaluate(`(async () => {
    const began = performance.now();
    for (let frame = 0; frame < 300; frame++) {
      document.querySelector('.scroller').scrollBy(0, frame % 120 < 60 ? -60 : 60);
      await new Promise(requestAnimationFrame);
    }
    return 300_000 / (performance.now() - began);
  })()`);
}
