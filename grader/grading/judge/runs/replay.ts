/**
 * Judges a recorded run again, without student code: the world and the rules come from the course, the answers from the
 * file.
 */

import { withDetails } from '../../../engine/trace/details.ts';
import type { Transcript } from '../../../engine/trace/transcript.ts';
import { boundsOf } from '../../course/make-world.ts';
import { withOnlyGuarantees } from '../../course/rules-of.ts';
import { suiteHash } from '../../loader/hash.ts';
import { loadManifest } from '../../loader/load-manifest.ts';
import { loadSavedTest } from '../../loader/load-playground.ts';
import { loadSuite } from '../../loader/load-suite.ts';
import type { Counterexample, OpenedRun } from '../report.ts';
import { openedRunOf, replayRecorded, stagedCounterexampleOf } from './counterexample.ts';

export type ReplayOutcome =
  /** The run violates its rule again. `stale`: the lab's tests have changed since it was recorded. */
  | { readonly kind: 'fails'; readonly counterexample: Counterexample; readonly stale: boolean }
  | { readonly kind: 'holds'; readonly run: OpenedRun; readonly stale: boolean }
  | { readonly kind: 'unknown-lab' | 'unknown-test' }
  /** The answers do not fit the world any more. */
  | { readonly kind: 'mismatch'; readonly stale: boolean };

export async function replayTranscript(transcript: Transcript, labs: readonly string[]): Promise<ReplayOutcome> {
  const { lab } = transcript;
  if (!labs.includes(lab)) return { kind: 'unknown-lab' };
  const suite = await loadSuite(lab);
  const saved = await loadSavedTest(suite, transcript.test, transcript.property);
  if (saved === undefined) return { kind: 'unknown-test' };
  const test = transcript.violatedStep === undefined ? saved : withOnlyGuarantees(saved);
  const manifest = loadManifest(lab);
  const stale = suiteHash(lab) !== transcript.suiteHash;
  try {
    const { judged, events } = replayRecorded(test, transcript, transcript.answers, {
      ...boundsOf(manifest),
      ...transcript.bounds,
    });
    const replayed = { judged, events: withDetails(events, transcript.details ?? []) };
    const counterexample = stagedCounterexampleOf(test, transcript.seed, replayed, manifest, suite);
    const { diagnosis, needed, violatedStep } = transcript;
    const notes = {
      ...(diagnosis && { diagnosis }),
      ...(needed && { needed: [...needed] }),
      ...(violatedStep && { violatedStep }),
    };
    if (counterexample !== null) return { kind: 'fails', counterexample: { ...counterexample, ...notes }, stale };
    return { kind: 'holds', run: openedRunOf(test, transcript.seed, replayed, suite), stale };
  } catch {
    // The bytes passed their checksum, so it is the world that has changed and needs different answers.
    return { kind: 'mismatch', stale };
  }
}
