/** What the scripts of the step checks share. */
import { type Instruction, type Json, type Script, script } from '#course';
import { PERIOD } from '../index.ts';

const { ask, wait } = script;

/** How long a message takes, in ms. */
export const DELAY = PERIOD / 20;

/** In ms: long enough for a node that acts only once in a period. */
export const SOON = 1.4 * PERIOD;

/** A scripted node sends a message. */
export const says = (from: string, to: string, message: Json): Instruction => ask(from, { type: 'send', to, message });

/** The same, and the script goes on once it has arrived. */
export const tells = (from: string, to: string, message: Json): Script => [says(from, to, message), wait(1.2 * DELAY)];
