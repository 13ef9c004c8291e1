/** What the scripts of the step checks share. Their times are in periods. */
import { type Instruction, type Json, script } from '#course';
import { PERIOD } from '../index.ts';

type Watch = Parameters<typeof script.expect>[0];

/** How long a message takes, in ms. */
export const DELAY = PERIOD / 20;

/** Long enough for a node that acts only once in a period. */
const SOON = 1.4;

export const expect = (what: Watch, sentence: string, periods = SOON) =>
  script.expect(what, periods * PERIOD, sentence);
export const never = (what: Watch, sentence: string, periods = SOON) => script.never(what, periods * PERIOD, sentence);
export const may = (what: Watch, periods = SOON) => script.may(what, periods * PERIOD);
export const wait = (periods: number) => script.wait(periods * PERIOD);

/** A scripted node sends a message, and the script goes on once it has arrived. */
export const tells = (from: string, to: string, message: Json): Instruction[] => [
  script.ask(from, { type: 'send', to, message }),
  script.wait(1.2 * DELAY),
];

/** The node crashes in its next handler, after this many effects. */
export const crashAfter = (node: string, keep: number): Instruction => ({ kind: 'crash-inside', node, keep });
