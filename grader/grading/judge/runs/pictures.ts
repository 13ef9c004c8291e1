/** The pictures of state that a counterexample carries. */

import type { NodePlan } from '../../../engine/simulator/plan.ts';
import { picturesAfter } from '../../../engine/simulator/run-state.ts';
import type { PicturedFailure } from '../../../engine/trace/draw-picture.ts';
import type { TraceEvent } from '../../../engine/trace/events.ts';
import { type Box, type DrawPicture, legendSentences, type Picture } from '../../../engine/trace/picture.ts';
import { mentions } from '../../../engine/trace/text.ts';
import type { Counterexample } from '../report.ts';

/** The picture at the end of the run, unless it has nothing to show. */
export function picturesOf(
  plans: readonly NodePlan[],
  events: readonly TraceEvent[],
  draw?: DrawPicture,
  failure?: PicturedFailure,
): Pick<Counterexample, 'pictures'> {
  const pictures = picturesAfter(new Set(events.slice(-1).map(({ n }) => n)), draw, plans, events, failure);
  return pictures.some(({ picture }) => picture.columns.length > 0) ? { pictures } : {};
}

/** The node of the first fact as it was then, if that state is gone by the end, as a leader's is after a crash. */
export function earlierOf(
  plans: readonly NodePlan[],
  { events, facts, pictures }: Pick<Counterexample, 'events' | 'facts' | 'pictures'>,
  failure: PicturedFailure,
  draw?: DrawPicture,
): Pick<Counterexample, 'earlier'> {
  const last = pictures?.at(-1)?.picture;
  const event = events.find(({ n }) => n === facts[0]?.event);
  // A node that crashes inside a handler reports no new status.
  if (last === undefined || facts.length < 2 || event?.kind !== 'handler' || event.cut !== undefined) return {};
  const [then] = picturesAfter(new Set([event.n]), draw, plans, events.slice(0, events.indexOf(event) + 1), failure);
  const rowIn = ({ rows }: Picture) => rows.find(({ node }) => node === event.node);
  const row = then && rowIn(then.picture);
  if (then === undefined || row === undefined || row.boxes.length === 0) return {};
  const now = rowIn(last);
  const remains = ({ column, text, detail }: Box) =>
    now?.boxes.some(
      (it) =>
        last.columns[it.column] === then.picture.columns[column] && it.detail === detail && mentions(it.text, text),
    );
  if (now !== undefined && !now.isDown && now.summary === row.summary && row.boxes.every(remains)) return {};
  const legend = legendSentences(then.picture)
    .filter((it) => !last.legend.includes(it))
    .join(' ');
  return { earlier: { event: event.n, picture: { ...then.picture, rows: [row], legend } } };
}
