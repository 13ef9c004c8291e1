/** The keys that are currently active, with their labels and actions. To add a key, add one entry here. */
import { givenFiles } from '../../grading/course/manifest.ts';
import { hintsUsed, partsDone, withEntries } from '../../grading/loader/logbook.ts';
import { isLabDone } from '../../views/reports/milestone.ts';
import { runOfTopic } from '../../views/reports/opened-run.ts';
import type { SideEffect } from './events.ts';
import { nextDepth, open, start } from './grading.ts';
import {
  firstLineOf,
  hintsFor,
  isStale,
  partToPlay,
  passedTestShown,
  reportOf,
  resetChoices,
  showsStepText,
  stepTextOf,
  type Transition,
  topicOf,
  topics,
  type WatchState,
  withHintChecked,
} from './state.ts';

export interface Key {
  readonly typed: readonly string[];
  /** Undefined if another key's label also covers this one. */
  readonly label?: string | undefined;
  readonly press: () => Transition;
}

/** The escape sequences of special keys start with the control sequence introducer, `ESC [`. */
const csi = (...ends: string[]) => ends.map((end) => `\u001b[${end}`);
const up = ['k', ...csi('A'), '\u001bOA'];
const down = ['j', ...csi('B'), '\u001bOB'];
const enter = ['\r', '\n'];
/** Ctrl-C and Ctrl-D, which are ordinary keys in raw mode. */
const interrupt = ['\u0003', '\u0004'];

/** The keys in one chunk of input, which may contain several. */
export const splitKeys = (chunk: string): string[] =>
  // biome-ignore lint/suspicious/noControlCharactersInRegex: an arrow key is an escape sequence
  (chunk.match(/\u001b(?:\[[0-9;]*[A-Za-z~]|O[A-Z])|[\s\S]/g) ?? []).map((key) =>
    key.length === 1 ? key.toLowerCase() : key,
  );

const key = (typed: readonly string[], label: string | undefined, press: () => Transition): Key => ({
  typed,
  label,
  press,
});
const become = (state: WatchState): Transition => ({ state, effects: [] });
const send = (state: WatchState, sideEffect: SideEffect): Transition => ({
  state,
  effects: [{ kind: 'side-effect', sideEffect }],
});
const quit = (state: WatchState) => (): Transition => ({ state, effects: [{ kind: 'quit' }] });

/** How far the report can be scrolled, and how many lines of it the window shows. */
export interface Scrolling {
  readonly offsetMax: number;
  readonly room: number;
}

export function activeKeys(state: WatchState, scrolling: Scrolling): readonly Key[] {
  if (state.menu !== undefined) return [...menuKeys(state, state.menu), key(interrupt, undefined, quit(state))];
  const { lab, labs } = state;
  const place = labs.findIndex(({ id }) => id === lab.id);
  const isDone = isLabDone(lab, partsDone(state.logbook, lab.id));
  const cursor = isDone ? Math.min(place + 1, labs.length - 1) : place;
  const file = Math.max(0, lab.handIn.indexOf(topicOf(state)?.where?.file ?? ''));
  return [
    ...scrollKeys(state, scrolling),
    ...topicKeys(state),
    ...passedRunKeys(state),
    key(['p'], 'p playground', () => send(state, { kind: 'page', lab, part: partToPlay(state) })),
    ...gradingKeys(state),
    key(['l'], 'l labs', () => become({ ...state, menu: { kind: 'labs', cursor } })),
    key(['x'], 'x reset', () => become({ ...state, menu: { kind: 'reset', cursor: file } })),
    key(['q', ...interrupt], 'q quit', quit(state)),
  ];
}

function scrollKeys(state: WatchState, { offsetMax, room }: Scrolling): Key[] {
  if (offsetMax === 0) return [];
  const from = Math.min(state.offset, offsetMax);
  const to = (offset: number) => () => become({ ...state, offset: Math.max(0, Math.min(offsetMax, offset)) });
  const page = Math.max(1, room - 1);
  return [
    key(down, `${state.view.unicode ? '↑↓' : 'up/down'} scroll`, to(from + 1)),
    key(up, undefined, to(from - 1)),
    key([' ', ...csi('6~')], undefined, to(from + page)),
    key(['b', ...csi('5~')], undefined, to(from - page)),
    key([...csi('H', '1~', '7~'), '\u001bOH'], undefined, to(0)),
    key([...csi('F', '4~', '8~'), '\u001bOF'], undefined, to(offsetMax)),
  ];
}

function topicKeys(state: WatchState): Key[] {
  const all = topics(state);
  const topic = topicOf(state);
  const { lab } = state;
  if (topic === undefined) return [];
  const keys = hintKeys(state);
  if (stepTextOf(state) !== undefined) {
    const switched = { ...state, isSwitched: !state.isSwitched, hint: undefined, milestone: undefined, offset: 0 };
    keys.push(key(['s'], showsStepText(state) ? 's see result' : 's read step', () => become(switched)));
  }
  if (all.length > 1) {
    const place = all.findIndex(({ id }) => id === topic.id);
    const turn = (by: number) => () => {
      const next = all.at((place + by) % all.length);
      return become(
        withHintChecked({ ...state, chosen: next?.id, isSwitched: false, offset: 0, milestone: undefined }),
      );
    };
    keys.push(key(['n', ...csi('C')], 'n next', turn(1)), key(csi('D'), undefined, turn(-1)));
  }
  const where = firstLineOf(state) ?? topic.where;
  if (where && !givenFiles(lab).includes(where.file)) {
    const line = Math.max(1, where.line);
    keys.push(key(['e'], 'e edit', () => send(state, { kind: 'edit', lab, file: where.file, line })));
  }
  const report = reportOf(state);
  if (report !== undefined && runOfTopic(report, topic)?.events.length && passedTestShown(state) === undefined) {
    const { part, test } = state;
    keys.push(key(['v'], 'v view run', () => send(state, { kind: 'page', lab, topic: topic.id, part, test })));
  }
  return keys;
}

function passedRunKeys(state: WatchState): Key[] {
  const passed = passedTestShown(state);
  if (passed === undefined) return [];
  const { lab, part } = state;
  return [key(['v'], 'v view run', () => send(state, { kind: 'page', lab, topic: passed, part }))];
}

/** Starts at the last hint that was used, so rereading it reveals nothing new. */
function hintKeys(state: WatchState): Key[] {
  const hints = hintsFor(state);
  if (hints === undefined) return [];
  const { id, texts } = hints;
  const used = Math.min(hintsUsed(state.logbook, state.lab.id, id), texts.length);
  const level = state.hint === undefined ? Math.max(1, used) : state.hint.level + 1;
  if (level > texts.length)
    return [key(['h'], 'h first hint', () => become({ ...state, hint: { id, level: 1 }, offset: 0 }))];
  const show = () => {
    const entries = [{ kind: 'hints', lab: state.lab.id, hints: id, used: Math.max(used, level) } as const];
    const logbook = withEntries(state.logbook, entries);
    const hint = { id, level };
    return send({ ...state, logbook, hint, offset: 0, milestone: undefined }, { kind: 'log', entries });
  };
  return [key(['h'], state.hint === undefined ? 'h hint' : 'h next hint', show)];
}

function gradingKeys(state: WatchState): Key[] {
  const topic = topicOf(state);
  const again = (only: Partial<Pick<WatchState, 'part' | 'test'>>) => () => start({ ...state, ...only }, 'quick');
  const keys: Key[] = [];
  if (state.test === undefined && topic?.kind === 'failure')
    keys.push(key(['t'], 't this test only', again({ test: topic.failure.test })));
  if (topic?.kind === 'next-step') keys.push(key(['t'], 't this check only', again({ test: topic.step.check.id })));
  if (state.test === undefined && state.part === undefined && topic?.part !== undefined)
    keys.push(key(['o'], `o part ${topic.part.id} only`, again({ part: topic.part.id })));
  if (state.test !== undefined || state.part !== undefined)
    keys.push(key(['a'], 'a all tests', again({ part: undefined, test: undefined })));
  return [...keys, ...moreKeys(state), key(['r', ...enter], 'r rerun', again({}))];
}

function moreKeys(state: WatchState): Key[] {
  const depth = nextDepth(state);
  if (depth === undefined || isStale(state)) return [];
  if (state.more.isWanted) {
    const stopped: WatchState = { ...state, phase: { kind: 'idle' }, more: { ...state.more, isWanted: false } };
    return [key(['m'], 'm stop', () => ({ state: stopped, effects: [{ kind: 'abort' }] }))];
  }
  const wanted = { ...state, more: { ...state.more, isWanted: true } };
  return [key(['m'], 'm more seeds', () => (state.phase.kind === 'idle' ? start(wanted, depth) : become(wanted)))];
}

function menuKeys(state: WatchState, menu: NonNullable<WatchState['menu']>): Key[] {
  const { lab, labs } = state;
  const choices = resetChoices(lab);
  const size = menu.kind === 'labs' ? labs.length : choices.length;
  const move = (by: number) => () => become({ ...state, menu: { ...menu, cursor: (menu.cursor + by + size) % size } });
  const closed = { ...state, menu: undefined };
  const files = choices[menu.cursor] ?? [];
  return [
    ...(size === 1
      ? []
      : [key(down, `${state.view.unicode ? '↑↓' : 'up/down'} choose`, move(1)), key(up, undefined, move(-1))]),
    menu.kind === 'labs'
      ? key(enter, 'Enter watch this lab', () => open(state, labs[menu.cursor] ?? lab))
      : key(['y'], 'y yes, reset', () => send(closed, { kind: 'reset', lab, files })),
    key(['\u001b', 'q', 'n', menu.kind === 'labs' ? 'l' : 'x'], 'Esc back', () => become(closed)),
  ];
}
