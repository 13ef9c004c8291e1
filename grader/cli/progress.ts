/** Shows grading progress on one line, which is redrawn in place and removed at the end. Terminals only. */

import { shorten } from '../engine/trace/text.ts';
import type { Progress } from '../grading/judge/api.ts';
import { progressWords } from '../views/reports/progress.ts';
import type { Terminal } from './terminal.ts';

const redrawMs = 80;

/** `now` in milliseconds. Only progress may depend on the time. */
export function progressOn(terminal: Terminal, now: () => number): ((progress: Progress) => void) | undefined {
  if (!terminal.live) return undefined;
  let drawnAt = Number.NEGATIVE_INFINITY;
  return (progress) => {
    const time = now();
    if (time - drawnAt < redrawMs) return;
    drawnAt = time;
    const line = `${progressBar(progress.testsDone / progress.tests, terminal.unicode)} ${progressWords(progress)}`;
    terminal.status(shorten(line, terminal.width - 1, terminal.unicode ? '…' : '...'));
  };
}

const BAR_WIDTH = 20;

/** `share`: from 0 to 1. */
export function progressBar(share: number, unicode: boolean): string {
  const filled = Math.floor(share * BAR_WIDTH);
  return (unicode ? '━' : '#').repeat(filled) + (unicode ? '─' : '.').repeat(BAR_WIDTH - filled);
}
