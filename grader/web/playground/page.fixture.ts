/** Opens playgrounds in Chromium. It has hooks, so only one file per tier may import it. */
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { accessibilityViolations } from '#dev/axe';
import { launchChromium } from '#dev/chromium';
import { gradingOf } from '#dev/edited-solution';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { makeTempFolder } from '../../grading/sandbox/process/temp-folder.ts';
import { loadLab } from './load-lab.ts';
import { pageProgram, standalonePage } from './page.ts';

export const folder = makeTempFolder();
let browser: Browser;
beforeAll(async () => {
  browser = await launchChromium();
});
afterAll(async () => {
  await browser?.close();
  rmSync(folder, { recursive: true, force: true });
});

/** With reduced motion the page starts paused, so that a test decides when time passes. */
export async function visit(address: string): Promise<Page> {
  const context = await browser.newContext({ offline: address.startsWith('file:'), reducedMotion: 'reduce' });
  context.setDefaultTimeout(0); // the test's own timeout is enough
  const page = await context.newPage();
  const errors: string[] = [];
  page.on('pageerror', ({ message }) => errors.push(message));
  onTestFinished(async () => {
    await context.close();
    expect(errors).toEqual([]);
  });
  await page.goto(address);
  await page.waitForSelector('.stage-view, .card.failed');
  return page;
}

export interface Changes {
  /** Replaces the built program. */
  readonly code?: string;
  /** Edits of the solution's files. */
  readonly edits?: { readonly [file: string]: [string, string][] };
  /** Runs first in the worker, and stands for a program that has escaped from the sandbox. */
  readonly intruder?: string;
}

/** A self-contained page with the solution. */
export async function visitSolution(id: string, { code, edits = {}, intruder = '' }: Changes = {}): Promise<Page> {
  const lab = await loadLab(loadManifest(id));
  const program = await pageProgram(lab, gradingOf(id).programOf({ kind: 'solution' }, edits));
  const built = { ...program.built, ...(code && { code }) };
  const file = join(folder, `${id}.html`);
  const page = await standalonePage(lab, { program: { ...program, built } });
  writeFileSync(file, page.replace(`"workerCode":"'use strict';`, `$&${intruder}`));
  return visit(pathToFileURL(file).href);
}

/** Declares a test for each lab. */
export function testPlaygrounds(labs: readonly string[]): void {
  test.for(labs)('%s: every item of the menu opens offline, and is accessible in both themes', async (id) => {
    const page = await visitSolution(id);
    await page.getByLabel('Speed').selectOption('16');
    await page.getByRole('button', { name: 'Play', exact: true }).click();
    await page
      .locator('.events li', { hasText: /receives|is asked/ })
      .first()
      .waitFor();
    await page.getByRole('button', { name: 'Pause', exact: true }).click();
    expect(await accessibilityViolations(page)).toEqual([]);
    const menu = page.getByLabel('World or challenge');
    for (let index = 1; index < (await menu.locator('option').count()); index++) {
      await menu.selectOption({ index });
      await page.locator('.play-area[aria-busy=false], .challenge-card').waitFor();
      expect(await page.locator('.card.failed').allTextContents()).toEqual([]);
    }
    await page.getByText(/lockstep play \d+ --challenge/).waitFor();
    expect(await accessibilityViolations(page)).toEqual([]);
  });
}
