/** What the checks of several parts share: times, likely causes, and the world and script words for your client. */
import {
  type AnyProperty,
  type Finder,
  type Instruction,
  lessonStep,
  type MessageFilter,
  type Script,
  script,
  type Watch,
} from '#course';
import { needlessAsk } from '../causes/asking.ts';
import { secondReport, stuckQuestion } from '../causes/questions.ts';
import type { Run } from '../causes/run.ts';
import { asks, gives, isAbout, partB, promises, reports, WAIT_MAX, world } from '../index.ts';

const { expect, hold, release, sends } = script;

/** The longest `resendMs` of the lab, so that a wait that ignores the option is likely to be too short. */
export const RESEND_MS = promises.resendMs.to;
/** Ample time for a round trip, and too short for a retry, in ms. */
export const SOON = 100;
/** The longest time for which a link is down, in ms. */
export const OUTAGE = 60_000;

/** Like `lessonStep`, but a failed check says what `finder` sees in its run. */
export const explainedStep = (finder: Finder, ...step: Parameters<typeof lessonStep>) =>
  lessonStep(...step).map((check) => ({ ...check, ownRule: { ...check.ownRule, cause: [finder] } }));

/** A check's script fails either because something did not happen, or because something wrong did. */
export const inClient = (run: Run): string | undefined =>
  run.wait ? stuckQuestion(run) : (secondReport(run) ?? needlessAsk(run));

/** Your client c1, and our server. */
export const client = (script: Script, properties: AnyProperty[] = [], filters: MessageFilter[] = []) => ({
  protocol: partB.protocol,
  world: world(1, { filters, until: 3 * OUTAGE }, RESEND_MS),
  properties,
  script,
});

export const asksFor = (id: string): Watch => sends('c1', 's', { type: 'ask', id });
export const expectAsk = (id: string, description: string): Instruction =>
  expect(asksFor(id), WAIT_MAX + 1, description);
export const firstAsk = (id: string): Script => [
  asks('c1', id),
  expectAsk(id, `c1 did not send the server an ask for ${id}.`),
];
export const expectReport = (id: string): Instruction =>
  expect(reports('c1', id), SOON, `c1 did not report the answer to ${id}.`);
export const answerTo = (id: string) => ({ type: 'answer', where: isAbout(id) });

export const overtakenAnswer = [
  hold(answerTo('q1')),
  firstAsk('q1'),
  expect(gives('q1'), SOON, 'No ask for q1 reached the server.'),
  firstAsk('q2'),
  expectReport('q2'),
  release(answerTo('q1')),
  expectReport('q1'),
];
