/** Passes on what a real node prints. */

import { listening } from '../../engine/simulator/printing.ts';
import type { Standalone } from '../../engine/simulator/standalone.ts';
import { describeNote } from '../../engine/trace/describe.ts';
import { Printer } from '../../engine/tracer/printer.ts';
import { now } from './timers.ts';

/** A real node handles thousands of events per second, so its output would soon bury everything else. */
const LINES_MAX = 200;

/** The same node, but the first lines that it prints go to `say`. */
export function printing(node: Standalone, say: (text: string) => void): Pick<Standalone, 'handle' | 'readStatus'> {
  const printer = new Printer(() => ({ at: node.where }), now);
  let lines = 0;
  return {
    readStatus: () => node.readStatus(),
    handle(...event) {
      if (lines >= LINES_MAX) return node.handle(...event);
      const effects = listening(printer, () => node.handle(...event));
      for (const note of printer.take()) {
        say(describeNote(note));
        lines++;
      }
      if (lines >= LINES_MAX) say(`has printed ${lines} lines. No more are shown until it restarts.`);
      return effects;
    },
  };
}
