/** What the scripts of the step checks share. Their times are in periods. */
import { type Json, type Step, steps } from '#course';
import { PERIOD } from '../rules/index.ts';

type Watch = Parameters<typeof steps.expect>[0];

/** How long a message takes, in ms. */
export const DELAY = PERIOD / 20;

/** Long enough for a node that acts only once in a period. */
const SOON = 1.4;

export const expect = (what: Watch, sentence: string, periods = SOON) => steps.expect(what, periods * PERIOD, sentence);
export const never = (what: Watch, sentence: string, periods = SOON) => steps.never(what, periods * PERIOD, sentence);
export const may = (what: Watch, periods = SOON) => steps.may(what, periods * PERIOD);
export const wait = (periods: number) => steps.wait(periods * PERIOD);

/** A scripted node sends a message, and the script goes on once it has arrived. */
export const tells = (from: string, to: string, message: Json): Step[] => [
  steps.ask(from, { type: 'send', to, message }),
  steps.wait(1.2 * DELAY),
];

/** The node crashes in its next handler, after this many effects. */
export const crashAfter = (node: string, keep: number): Step => ({ kind: 'crash-inside', node, keep });
