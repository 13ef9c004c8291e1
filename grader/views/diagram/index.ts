/**
 * Draws a run as a space-time diagram in text. `excerpt.ts` picks the events that matter, and `diagram.ts` draws them.
 */
export { diagram } from './diagram.ts';
export { drawnEvents } from './key-events.ts';
