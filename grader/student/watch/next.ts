/** The state transition for each event. It is a pure function, so tests can try events in any order. */
import { standingOf } from '../../views/reports/style.ts';
import type { WatchEvent } from './events.ts';
import { finish, showEarly, showTopic, start } from './grading.ts';
import { activeKeys } from './keys.ts';
import { scrollingOf } from './screen.ts';
import type { Transition, WatchState } from './state.ts';

export const next = (state: WatchState, event: WatchEvent): Transition => showTopic(react(state, event));

function react(state: WatchState, event: WatchEvent): Transition {
  const unchanged = { state, effects: [] };
  const { phase } = state;
  switch (event.kind) {
    case 'saved':
      return {
        state: { ...state, phase: { kind: 'saving' }, notice: state.notice?.lasts ? state.notice : undefined },
        effects: [{ kind: 'abort' }, { kind: 'settle' }],
      };
    case 'settled':
      return start(state, 'quick');
    case 'typed': {
      const keys = activeKeys({ ...state, notice: undefined }, scrollingOf(state));
      return keys.find(({ typed }) => typed.includes(event.text))?.press() ?? unchanged;
    }
    case 'resized':
      return { state: { ...state, view: event.view }, effects: [] };
    case 'progress': {
      if (phase.kind !== 'grading' || event.grading !== state.latestGrading) return unchanged;
      const { progress } = event;
      const ended = progress.ended ? { ...phase.ended, [progress.test]: standingOf(progress.ended) } : phase.ended;
      return { state: { ...state, phase: { ...phase, progress, ended } }, effects: [] };
    }
    case 'early':
      if (phase.kind !== 'grading' || event.grading !== state.latestGrading) return unchanged;
      return { state: { ...showEarly(state, event.outcome), phase: { ...phase, isEarly: true } }, effects: [] };
    case 'finished':
      if (phase.kind !== 'grading' || event.grading !== state.latestGrading) return unchanged;
      return finish(state, phase.depth, event.outcome);
    case 'notice':
      return { state: { ...state, notice: { text: event.text, lasts: true } }, effects: [] };
    case 'stop':
      return { state, effects: [{ kind: 'quit' }] };
    default:
      return event satisfies never;
  }
}
