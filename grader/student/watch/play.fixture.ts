/** Feeds events to `watch`, for tests. */

import { sampleReport } from '#dev/sample-reports';
import type { Manifest } from '../../grading/course/manifest.ts';
import type { GradeReport } from '../../grading/judge/report.ts';
import type { Graded, View, WatchEffect, WatchEvent, WatchOutcome } from './events.ts';
import { sampleManifest } from './fakes.fixture.ts';
import { open } from './grading.ts';
import { splitKeys } from './keys.ts';
import { next } from './next.ts';
import type { WatchState } from './state.ts';

export const view: View = { width: 80, height: 24, color: false, unicode: true, diagrams: true, keys: true };
const labs: Manifest[] = [sampleManifest, { ...sampleManifest, id: '02-commit', title: 'Commit' }];

/** A string is typed; an outcome finishes the current grading request. */
export type Move = string | WatchEvent | WatchOutcome;

export const quick = (...sample: Parameters<typeof sampleReport>): Graded => ({
  kind: 'graded',
  report: sampleReport(...sample),
  engineNotes: [],
  typeErrors: [],
  asked: { quick: true },
});
export const full = (endings: Parameters<typeof sampleReport>[0], changes: Partial<GradeReport> = {}): WatchOutcome =>
  quick(endings, { seeds: { ...sampleReport({}).seeds, kind: 'local' }, ...changes });
export const save: readonly Move[] = [{ kind: 'saved' }, { kind: 'settled' }];

function eventsOf(move: Move, { latestGrading }: WatchState): WatchEvent[] {
  if (typeof move === 'string') return splitKeys(move).map((text) => ({ kind: 'typed', text }));
  const isOutcome = ['graded', 'course-bug', 'interrupted', 'failed'].includes(move.kind);
  return [
    isOutcome ? { kind: 'finished', grading: latestGrading, outcome: move as WatchOutcome } : (move as WatchEvent),
  ];
}

/** `effects`: those of the last event. */
export function play(
  moves: readonly Move[],
  changes: Partial<View> = {},
  logbook = '',
  { lab, lessons }: Pick<WatchState, 'lab' | 'lessons'> = { lab: sampleManifest },
) {
  let turn = open({ labs, lessons, logbook, view: { ...view, ...changes }, latestGrading: 0 }, lab);
  const states = [turn.state];
  for (const move of moves)
    for (const event of eventsOf(move, turn.state)) {
      turn = next(turn.state, event);
      states.push(turn.state);
    }
  const grading = turn.effects.find((it): it is Extract<WatchEffect, { kind: 'grade' }> => it.kind === 'grade');
  return { ...turn, states, grading };
}
