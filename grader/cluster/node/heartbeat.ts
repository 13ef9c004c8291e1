/**
 * Tells the launcher's watchdog that this process does not hang. A timer is not enough for that: with a backlog of
 * messages, one turn of the event loop can outlast the watchdog's patience, although every handler returns.
 */
import type { NodeEvent } from '../control.ts';

const BEAT_MS = 1000;
/** After this many beats in one turn of the event loop, the user is told. */
const BEATS_BEHIND = 5;

const BEHIND =
  `has been working through a backlog for ${(BEATS_BEHIND * BEAT_MS) / 1000} s, so its timers are late. Usually its ` +
  'log is very long, or it gets messages faster than it can handle them. If this goes on, reduce the load.';

/** Returns a function to call whenever a piece of work has ended. */
export function startHeartbeat(tellLauncher: (event: NodeEvent) => void): () => void {
  let beatAt = performance.now();
  let beatsWithoutTimer = 0;
  const beat = () => {
    beatAt = performance.now();
    tellLauncher({ kind: 'alive' });
  };
  setInterval(() => {
    beatsWithoutTimer = 0;
    beat();
  }, BEAT_MS);
  return () => {
    if (performance.now() - beatAt < BEAT_MS) return;
    beat();
    if (++beatsWithoutTimer === BEATS_BEHIND) tellLauncher({ kind: 'notice', text: BEHIND });
  };
}
