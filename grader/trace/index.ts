/**
 * Trace: a run as data, and the ways to write it down. `events.ts` has the vocabulary that all rooms share, `TraceEvent`;
 * `facts.ts` has the same as properties see it. Of the other files, `excerpt.ts` and `diagram.ts` draw a run, `describe.ts`
 * and `short.ts` put it into words, and `transcript.ts` saves it. This room never judges a run and touches no file.
 * A new kind of event begins in `events.ts`: the compiler then names every place that needs a word or a sign for it.
 * `reports/index.ts` describes how a failing run reaches the screen.
 */
export { type ClientLines, clientLines } from './client-lines.ts';
export { describeEvent, describeFact, describeInFull, timeOf } from './describe.ts';
export { type DiagramOptions, diagram } from './diagram.ts';
export { effectOf, eventOf, type Ref, refOf, type TraceEffect, type TraceEvent, type Trouble } from './events.ts';
export { excerpt } from './excerpt.ts';
export type { FactKind, Facts } from './facts.ts';
export { quorumLines } from './quorums.ts';
export { type Choice, decodeTranscript, encodeTranscript, type Transcript } from './transcript.ts';
export { explainTranscript, transcriptName } from './transcript-words.ts';
