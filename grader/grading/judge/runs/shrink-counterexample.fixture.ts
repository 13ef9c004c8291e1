/**
 * Tests of the shrinker on real variants. `lockstep check` does the rest for every variant: it records the length of
 * the counterexample, replays it, and runs the correct programs in it.
 */
import { expect, test } from 'vitest';
import { fromBase64 } from '../../../engine/base/base64.ts';
import type { TraceEvent } from '../../../engine/trace/events.ts';
import { decodeTranscript, type Transcript } from '../../../engine/trace/transcript.ts';
import { worldOf } from '../../course/make-world.ts';
import { isRemark } from '../../course/rules-of.ts';
import { allTests } from '../../course/suite.ts';
import { loadManifest } from '../../loader/load-manifest.ts';
import { loadSuite } from '../../loader/load-suite.ts';
import { loadVariants } from '../../loader/load-variants.ts';
import { readProgram } from '../../loader/read-program.ts';
import type { GradeOutcome } from '../api.ts';
import type { Counterexample } from '../report.ts';
import { gradeLocally } from '../workers/grade-locally.ts';
import { REPLAYS_MAX } from './shrink-counterexample.ts';

/** The shortest, if there are several. */
export const shownIn = (outcome: GradeOutcome) =>
  (outcome.kind === 'graded' ? outcome.report.failures : [])
    .flatMap(({ counterexample }) => (counterexample?.events.length ? counterexample : []))
    .sort((a, b) => a.events.length - b.events.length)[0];

/** The counterexample that `grade --variant ID --test TEST` shows. */
export async function shown(lab: string, id: string, test: string): Promise<Counterexample> {
  const counterexample = shownIn(await gradeLocally({ lab, program: readProgram(lab, { kind: 'variant', id }), test }));
  if (counterexample === undefined) throw new Error(`${test} shows no run for ${id}`);
  return counterexample;
}

export function transcriptOf({ transcript }: Counterexample): Transcript {
  const decoded = decodeTranscript(fromBase64(transcript?.base64 ?? '') ?? new Uint8Array());
  if (decoded.kind !== 'transcript') throw new Error(decoded.kind);
  return decoded.transcript;
}

/**
 * Where a run violates the promises of a FIFO world: links preserve order and lose only what a node that is down would
 * get, and lab 01 has no crashes and one request at a time.
 */
export function domainViolations(lab: string, events: readonly TraceEvent[]): string[] {
  const latest = new Map<string, number>();
  const asked = new Map<string, string>();
  return events.flatMap((event) => {
    if (event.kind === 'lost') return event.why === 'down' && lab !== '01-lamport-clock' ? [] : [`#${event.n} lost`];
    if (event.kind !== 'handler') return [];
    const { node, cause } = event;
    if (cause.kind === 'deliver') {
      const link = `${cause.from}>${node}`;
      const before = latest.get(link) ?? -1;
      latest.set(link, cause.sent);
      return cause.sent > before ? [] : [`#${event.n} overtakes on ${link}`];
    }
    if (cause.kind === 'request' && lab === '01-lamport-clock') {
      const { type } = cause.request as { type: string }; // part B has no other requests
      const before = asked.get(node) ?? 'release';
      asked.set(node, type);
      return type === before ? [`#${event.n} ${node} is asked ${type} twice`] : [];
    }
    return event.effects.some((effect) => effect.kind === 'send' && effect.fate !== 'sent')
      ? [`#${event.n} drops`]
      : [];
  });
}

/** Declares a test for each variant that a storm catches, or only for those with these ids. */
export async function shrinkTests(lab: string, only?: readonly string[]): Promise<void> {
  const storms = allTests(await loadSuite(lab)).filter((it) => it.kind === 'storm');
  for (const { id, breaks, caughtBy } of loadVariants(lab).variants) {
    const storm = storms.find((it) => it.id === caughtBy);
    // A remark comes without a counterexample.
    if (storm === undefined || only?.includes(id) === false || isRemark(breaks, loadManifest(lab))) continue;
    test(`variant ${id}: the shrunk run fails as its seed does, and its world allows it`, async () => {
      const counterexample = await shown(lab, id, storm.id);
      const { property, where, events, shrunk } = counterexample;
      const { seed } = transcriptOf(counterexample);
      // With a choice that fits nothing in the run, the seed's own run is shown, not a shrunk one.
      const choices = [{ identity: '', deviation: null }];
      const program = readProgram(lab, { kind: 'variant', id });
      const own = await gradeLocally({ lab, program, test: storm.id, seed, choices, show: { id: property ?? '' } });
      const before = shownIn(own);
      expect([property, where]).toEqual([before?.property, before?.where]);
      if (shrunk !== null) {
        expect(shrunk.replays).toBeLessThanOrEqual(REPLAYS_MAX);
        expect(shrunk.fromEvents).toBe(before?.events.length);
        expect(events.length).toBeLessThanOrEqual(shrunk.fromEvents);
      }
      if (worldOf(storm, seed).plan.network.fifo === true) expect(domainViolations(lab, events)).toEqual([]);
    });
  }
}
