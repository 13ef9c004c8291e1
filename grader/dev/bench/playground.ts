/** The playground's speed, measured in Chromium through the real command. */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { launchChromium } from '#dev/chromium';
import { copyCourse, solve } from '#dev/course-copy';
import { type Benchmark, fixed, median, wallTimeMs } from './timing.ts';

const LAB = '06-raft-replication';
const ROUNDS = 5;

/** Resolves when the page shows that all nodes have booted. The browser is already running, as a student's is. */
async function open(root: string, browser: Browser) {
  const page = await browser.newPage({ viewport: { width: 1366, height: 768 } });
  const from = performance.now();
  const child = spawn('npx', ['lockstep', 'play', '06', '--no-open'], { cwd: root, detached: true });
  const [printed] = await once(child.stdout, 'data');
  await page.goto(/http\S+/.exec(String(printed))?.[0] ?? '');
  await shows(page, 's5 starts');
  const ms = performance.now() - from;
  return { page, ms, close: () => page.close().finally(() => process.kill(-(child.pid ?? Number.NaN), 'SIGINT')) };
}

/** Checks at every frame. Playwright's own waiting backs off, which would add up to half a second. */
const shows = (page: Page, text: string) =>
  page.waitForFunction(`document.querySelector('main')?.textContent.includes(${JSON.stringify(text)})`);

const lastEvent = `Number(/#(\\d+)/.exec(document.querySelector('.events li:last-child').textContent)[1])`;

const framesPerSecond = (page: Page) =>
  page.evaluate<number>(`new Promise((resolve) => {
    let frames = 0;
    let from = performance.now();
    const count = (now) => (now - from < 5000 ? (frames++, requestAnimationFrame(count)) : resolve(frames / 5));
    requestAnimationFrame(count);
  })`);

/** Moves the slider, and resolves to the ms until the page shows that step. */
const seek = (page: Page, step: string) =>
  page.evaluate<number>(`new Promise((resolve) => {
    const slider = document.querySelector('[type=range]');
    const from = performance.now();
    const before = ${lastEvent};
    slider.value = ${step};
    slider.dispatchEvent(new Event('input'));
    const look = () => (${lastEvent} === before ? requestAnimationFrame(look) : resolve(performance.now() - from));
    look();
  })`);

async function medianOf(measure: (round: number) => Promise<number>): Promise<string> {
  const times = [];
  for (let round = 0; round < ROUNDS; round++) times.push(await measure(round));
  return `${fixed(median(times), 0)} ms (at most ${fixed(Math.max(...times), 0)})`;
}

export const playground: Benchmark = {
  what: 'lab 06 in the playground (aims: start 2,000 ms, save 500 ms, 50 frames a second, rewind 200 ms)',
  async run(say) {
    const root = copyCourse();
    const browser = await launchChromium();
    solve(root, LAB);
    const start = async () => {
      const { ms, close } = await open(root, browser);
      await close();
      return ms;
    };
    say(`start, with an empty cache: ${fixed(await start(), 0)} ms`);
    say(`start: ${await medianOf(start)}`);
    const help = () => wallTimeMs(async () => spawnSync('npx', ['lockstep', '--help'], { cwd: root }));
    say(`for comparison, npx lockstep --help: ${await medianOf(help)}`);

    const { page, close } = await open(root, browser);
    await page.getByLabel('World or challenge').selectOption('play-seven-servers');
    say(`seven servers: ${fixed(await framesPerSecond(page), 0)} frames a second`);
    await page.getByLabel('Speed').selectOption('16');
    say(`at 16 times the speed: ${fixed(await framesPerSecond(page), 0)} frames a second`);
    const save = async (round: number) => {
      await page.getByRole('button', { name: 'Back' }).click(); // clears the last notice
      await page.locator('.notice:not(:has(p))').waitFor({ state: 'attached' });
      appendFileSync(join(root, 'labs', LAB, 'server.ts'), `// ${round}\n`);
      return wallTimeMs(() => shows(page, 'Replayed with your new code'));
    };
    say(`save, with ${await page.evaluate(lastEvent)} events: ${await medianOf(save)}`);

    await page.getByLabel('Idle').check(); // the list then ends with the latest event
    await page.getByLabel('Speed').selectOption('256');
    await page.getByRole('button', { name: 'Play', exact: true }).click();
    await page.waitForFunction(`${lastEvent} > 10_010`);
    await page.getByRole('button', { name: 'Pause', exact: true }).click();
    // The worst case: a rewind simulates everything up to its target again.
    say(`rewind to event 10,000: ${await medianOf((round) => seek(page, String(10_005 - round)))}`);
    say(`save, with 10,000 events: ${await medianOf(save)}`);
    await close();
    await browser.close();
    rmSync(root, { recursive: true, force: true });
  },
};
