/** Wins challenges on a laptop and on a phone. It has hooks, so only one file per tier may import it. */
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Page } from 'playwright-core';
import { afterAll, expect } from 'vitest';
import { accessibilityViolations } from '#dev/axe';
import { launchChromium } from '#dev/chromium';
import { makeTempFolder } from '../../grading/sandbox/process/temp-folder.ts';
import { challengeFile } from '../../web/playground/challenge/page.ts';
import { play, settled, shortestWin } from '../../web/playground/challenge/play.fixture.ts';
import { labelProblems } from '../../web/stage/labels.fixture.ts';
import type { LoadedChallenges } from './every-challenge.fixture.ts';

const folder = makeTempFolder();
const browser = await launchChromium();
const screens = await Promise.all(
  [
    { width: 1366, height: 768 },
    { width: 390, height: 844 },
  ].map((viewport) => browser.newPage({ viewport, offline: true, reducedMotion: 'reduce' })),
);
afterAll(async () => {
  await browser.close();
  rmSync(folder, { recursive: true, force: true });
});

/** Two nodes and the tutorial; a tear; five nodes and logs. The others have no markup that these lack. */
export const SAMPLE = [
  { origin: 'lab 00-warm-up', id: 'report-twice' },
  { origin: 'lab 02-two-phase-commit', id: 'block' },
  { origin: 'lab 07-raft-membership', id: 'split-while-growing' },
] as const;

/** `form` includes the scale. A node's `size` includes its buttons and its outputs. */
function geometryOf(page: Page) {
  return page.locator('.stage-view').evaluate((view) => ({
    scrolls: view.scrollHeight > view.clientHeight + 1,
    form: [...view.querySelectorAll<HTMLElement>('.stage-drawing')]
      .map((it) => `${it.className} ${it.style.scale}`)
      .join(),
    nodes: [...view.querySelectorAll<HTMLElement>('.stage-node')].map((node) => ({
      id: node.dataset.node,
      place: `${node.style.left} ${node.style.top}`,
      size: [node, ...node.querySelectorAll<HTMLElement>(':scope > *')].reduce((sum, it) => sum + it.offsetHeight, 0),
    })),
  }));
}

type Geometry = Awaited<ReturnType<typeof geometryOf>>;

/** A node may move only to make room: for itself on a laptop, and on a phone for one above it. */
function jumps(before: Geometry, after: Geometry, isPhone: boolean): string[] {
  if (after.form !== before.form) return [`The form changes to ${after.form}`];
  const isResized = after.nodes.map(({ size }, i) => size !== before.nodes[i]?.size);
  const mayMove = (i: number) => (isPhone ? isResized.slice(0, i).includes(true) : isResized[i]);
  const moved = after.nodes.filter(({ place }, i) => place !== before.nodes[i]?.place && !mayMove(i));
  return moved.map(({ id }) => `${id} jumps`);
}

/** Plays the shortest win on both screens. Returns whatever was illegible, jumped or was inaccessible on the way. */
export async function problemsWhileWinning(challenges: LoadedChallenges, id: string): Promise<string[]> {
  const { playground, menu, workerCode, graphs } = challenges;
  const text = menu.challenges.find((it) => it.id === id);
  if (text === undefined) throw new Error(`There is no challenge "${id}".`);
  const problems: string[] = [];
  const graph = graphs[id] ?? '';
  const file = join(folder, `${id}.html`);
  writeFileSync(file, await challengeFile({ id, text, workerCode, graph, site: 'test' }));
  const moves = shortestWin(playground, id, graph);
  for (const page of screens) {
    const isPhone = page !== screens[0];
    let before: Geometry | undefined;
    const look = async (made: number) => {
      const found = await labelProblems(page, '.challenge-screen');
      if (await page.evaluate(() => document.documentElement.scrollHeight > innerHeight))
        found.push('The page scrolls');
      const geometry = await geometryOf(page);
      found.push(...jumps(before ?? geometry, geometry, isPhone));
      before = geometry;
      if (geometry.scrolls && !isPhone) found.push('The stage scrolls');
      if (SAMPLE.some((it) => it.id === id) && made >= moves.length - 1)
        found.push(...(await accessibilityViolations(page)));
      problems.push(...found.map((it) => `${id}, ${page.viewportSize()?.width} px, move ${made}: ${it}`));
    };
    await page.goto(pathToFileURL(file).href);
    await settled(page);
    await look(0);
    for (const [nth, move] of moves.entries()) {
      await play(page, move);
      await page.mouse.move(0, 0); // an envelope under the pointer shows its fields
      await look(nth + 1);
    }
    expect(await page.locator('.stage-banner h2').innerText()).toBe(text.headline);
  }
  return problems;
}
