/** Plays a challenge on its screen, as a visitor would. */
import { gunzipSync } from 'node:zlib';
import type { Locator, Page } from 'playwright-core';
import type { PlaygroundLab } from '../lab.ts';

/** `graph`: gzipped, in base64. */
export function shortestWin(playground: PlaygroundLab, id: string, graph: string): string[] {
  return playground.shortestWin(id, JSON.parse(gunzipSync(Buffer.from(graph, 'base64')).toString()));
}

export const settled = (screen: Page | Locator) => screen.locator('.challenge-view[aria-busy=false]').waitFor();

/** The button or the envelope for a move. It may first have to open a node's stack of envelopes, or its "Again". */
export async function controlFor(screen: Page | Locator, move: string): Promise<Locator> {
  await settled(screen);
  const control = screen.locator(`[data-move="${move}"]:visible`).first();
  const [kind, first, receiver] = move.split(' ');
  const openers = kind === 'deliver' ? [`stack ${receiver}`, `received ${receiver}`] : [`node ${first}`];
  for (const name of openers) {
    const opener = screen.locator(`[data-opens="${name}"]`);
    if ((await control.count()) > 0 || (await opener.count()) === 0) continue;
    if ((await screen.locator('[data-opens][aria-expanded=true]').count()) > 0)
      await opener.page().keyboard.press('Escape');
    await opener.click();
  }
  return control;
}

export async function play(screen: Page | Locator, ...moves: readonly string[]): Promise<void> {
  for (const move of moves) await (await controlFor(screen, move)).click();
  await settled(screen);
}
