/**
 * The space-time diagram of a run in a terminal. Time flows down and every node has a lifeline. An arrow is drawn where
 * its message arrives. The text goes next to the lifelines: `rows.ts` words it, and `phrases.ts` fits it into lines.
 */

import type { NodeId } from '#contract';
import { name, STEP_MARK } from '../../engine/trace/describe.ts';
import { eventOf, type HandlerEvent, type Ref, type TraceEvent } from '../../engine/trace/events.ts';
import { asciiOf, shortenMiddle, takeColumns, widthOf } from '../../engine/trace/text.ts';
import { asciiPen, drawRow, type Pen, type Scene, unicodePen } from './canvas.ts';
import { type DiagramItem, isQuietStart } from './excerpt.ts';
import { flightsOf } from './flights.ts';
import { idsIn } from './ids.ts';
import { type Layout, Lifelines, lifelineLayout, timeText } from './lifelines.ts';
import { Past } from './past.ts';
import { fit, type Phrase } from './phrases.ts';
import { isCited, type RowContext } from './row.ts';
import { briefPhrasesOf, phrasesOf, startsPhrase } from './rows.ts';

export interface DiagramOptions {
  /** The maximum width of a line, in terminal columns. Default: 80. */
  readonly width?: number;
  /** The two facts that contradict each other: marked ① and ②. */
  readonly facts?: readonly Ref[];
  /** The protocol step that an earlier event violates. That event gets a marked line which names it. */
  readonly violatedStep?: { readonly id: string; readonly event: number } | undefined;
  /** false: only ASCII. Default true. */
  readonly unicode?: boolean;
  /** The nodes that the test plays. */
  readonly played?: readonly NodeId[] | undefined;
  /** The sentence that says what went wrong. The fields that it names are shown in preference to others. */
  readonly because?: string | undefined;
  /** The numbers of further events that get as much detail as those of the facts. */
  readonly detailed?: ReadonlySet<number> | undefined;
  /** Every effect on a line of its own, with all its fields, and exact times. Default false. */
  readonly verbose?: boolean | undefined;
  /** Only why each handler ran, and how the status changed. For a reader who has not seen the program. */
  readonly isBrief?: boolean | undefined;
  /** The events have no times, as in a model check. */
  readonly isUntimed?: boolean | undefined;
}

/** The lines that an event may fill with optional details. */
const linesMax = { usual: 2, cited: 5 };

/** `items` is a run, or an `excerpt` of it. `nodes` lists all nodes in order. */
export function diagram(
  items: readonly DiagramItem[],
  nodes: readonly NodeId[],
  options: DiagramOptions = {},
): string[] {
  const { width = 80, facts = [], unicode = true, played = [], because = '', verbose = false } = options;
  const pen = unicode ? unicodePen : asciiPen;
  const { isBrief = false, isUntimed = false, violatedStep } = options;
  const layout = lifelineLayout(items, nodes, { facts, width, verbose, isUntimed, because }, pen);
  // "commits" also names the field `commitIndex`.
  const named = new Set(
    because
      .toLowerCase()
      .split(/\W+/)
      .flatMap((word) => [word, word.replace(/s$/, '')]),
  );
  const past = new Past();
  const { detailed = new Set<number>() } = options;
  const context: RowContext = {
    nodes,
    played,
    facts,
    because,
    detailed,
    named,
    ids: idsIn(because, items, nodes),
    verbose,
    isUntimed,
    flights: flightsOf(items),
    past,
  };
  const marked = [...facts.map(eventOf), violatedStep?.event];
  const lifelines = new Lifelines(items, layout);
  const lines = [header(layout, pen)];
  for (let i = 0; i < items.length;) {
    const item = items[i];
    if (item === undefined) break;
    if (item.kind === 'hidden') {
      // A gap needs no line, because it shows in the numbers of the events.
      for (const event of item.events) {
        lifelines.enter(event);
        lifelines.leave(event);
        past.add(event, false);
      }
      i++;
      continue;
    }
    const starts = quietStarts(items, i, marked);
    const events = starts.length > 0 ? starts : [item];
    const describe = isBrief ? briefPhrasesOf : phrasesOf;
    const phrases = starts.length > 0 ? [startsPhrase(starts, nodes)] : describe(item, context);
    if (item.n === violatedStep?.event)
      phrases.push({ topic: 'other', wordings: [`violates ${violatedStep.id}`], marks: [0] });
    for (const event of events) lifelines.enter(event);
    lines.push(...eventLines(phrases, item, lifelines.scene(), layout, pen, context));
    for (const event of events) {
      lifelines.leave(event);
      past.add(event, true);
    }
    i += events.length;
  }
  return lines.map((text) => takeColumns(text, width).trimEnd());
}

/** The consecutive first boots, starting at `at`, in which nothing else happens. */
function quietStarts(
  items: readonly DiagramItem[],
  at: number,
  marked: readonly (number | undefined)[],
): HandlerEvent[] {
  const starts: HandlerEvent[] = [];
  for (let i = at; i < items.length; i++) {
    const event = items[i];
    if (event?.kind !== 'handler' || !isQuietStart(event)) break;
    if (marked.includes(event.n)) break;
    starts.push(event);
  }
  return starts;
}

/** The lines of one event. The first has its number and time. */
function eventLines(
  phrases: readonly Phrase[],
  event: TraceEvent,
  scene: Scene,
  layout: Layout,
  pen: Pen,
  context: RowContext,
): string[] {
  // When nodes share a lifeline, the text names the node.
  const isShared = layout.others && 'node' in event && layout.columnOf(event.node) === layout.columns.length;
  const spelled = phrases.map((phrase, i) => {
    const wordings = phrase.wordings.map((text) => (i === 0 && isShared ? `${name(event.node)}: ${text}` : text));
    return {
      ...phrase,
      wordings: pen === asciiPen ? wordings.map(asciiOf) : wordings,
      isAlone: phrase.isAlone || context.verbose,
    };
  });
  // A print statement should not push other details out.
  const printed = event.kind === 'handler' ? (event.notes?.length ?? 0) : 0;
  const isTight = !isCited(event, context);
  const lines = printed + (isTight ? linesMax.usual : linesMax.cited);
  return fit(spelled, { width: layout.textWidth, lines, isTight, ellipsis: pen.ellipsis }).map((row, i) => {
    const number = i === 0 ? String(event.n) : '';
    const time = i === 0 ? timeText(event.at, layout.decimals) : '';
    return composeLine(layout, pen, number, time, row.marks, drawRow(row.strokes, scene, pen), row.text);
  });
}

function composeLine(
  layout: Layout,
  pen: Pen,
  number: string,
  time: string,
  marks: readonly number[],
  picture: string,
  words: string,
) {
  const mark = marks.map((which) => [STEP_MARK, ...pen.marks][which] ?? '').join('');
  const times = layout.timeWidth === 0 ? '' : ` ${time.padStart(layout.timeWidth)}`;
  const gutter = mark.padEnd(layout.markWidth) + number.padStart(layout.numberWidth) + times;
  return `${gutter}  ${picture}  ${words}`;
}

function header(layout: Layout, pen: Pen): string {
  const names = [...layout.columns.map(name), ...(layout.others ? ['others'] : [])];
  const cells = names.map((text, i) => {
    const spelling = pen === asciiPen ? asciiOf(text) : text;
    const fitted = i === names.length - 1 ? spelling : shortenMiddle(spelling, layout.gap - 1, pen.ellipsis);
    return fitted + ' '.repeat(Math.max(0, layout.gap - widthOf(fitted)));
  });
  return composeLine(layout, pen, '#', 'ms', [], cells.join('').trimEnd(), '');
}
