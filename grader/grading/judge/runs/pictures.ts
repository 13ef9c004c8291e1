/** The pictures of state that a counterexample carries. */

import type { NodePlan } from '../../../engine/simulator/plan.ts';
import { picturesAfter } from '../../../engine/simulator/run-state.ts';
import type { TraceEvent } from '../../../engine/trace/events.ts';
import type { DrawPicture } from '../../../engine/trace/picture.ts';
import type { Counterexample } from '../report.ts';

/** Only the end of a long run is drawn, because a picture takes a few kilobytes of the report. */
const EVENTS_MAX = 200;
const PICTURES_MAX = 50;

/** One picture for each event that changes it. There are none if no picture has anything to show. */
export function picturesOf(
  plans: readonly NodePlan[],
  events: readonly TraceEvent[],
  draw?: DrawPicture,
  eventsMax = EVENTS_MAX,
): Pick<Counterexample, 'pictures'> {
  const all = picturesAfter(new Set(events.slice(-eventsMax).map(({ n }) => n)), draw, plans, events);
  const texts = all.map(({ picture }) => JSON.stringify(picture));
  const pictures = all.filter((_, i) => texts[i] !== texts[i - 1]);
  const isEmpty = pictures.every(({ picture }) => picture.columns.length === 0);
  return isEmpty ? {} : { pictures: pictures.slice(-PICTURES_MAX) };
}
