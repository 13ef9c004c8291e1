/** The pictures of state that a counterexample carries. */
import { type DrawPicture, type NodePlan, RunState, type TraceEvent } from '#engine';
import type { Counterexample } from '../report.ts';

/** Only the end of a long run is drawn, because a picture takes a few kilobytes of the report. */
const EVENTS_MAX = 200;
const PICTURES_MAX = 50;

/** One picture for each event that changes it. There are none if no picture has anything to show. */
export function picturesOf(
  plans: readonly NodePlan[],
  events: readonly TraceEvent[],
  draw?: DrawPicture,
): Pick<Counterexample, 'pictures'> {
  const state = new RunState(plans);
  const pictures: NonNullable<Counterexample['pictures']> = [];
  let previous = '';
  for (const [place, event] of events.entries()) {
    state.add(event);
    if (place < events.length - EVENTS_MAX) continue;
    const picture = state.picture(draw);
    const text = JSON.stringify(picture);
    if (text !== previous) pictures.push({ event: event.n, picture });
    previous = text;
  }
  const isEmpty = pictures.every(({ picture }) => picture.columns.length === 0);
  return isEmpty ? {} : { pictures: pictures.slice(-PICTURES_MAX) };
}
