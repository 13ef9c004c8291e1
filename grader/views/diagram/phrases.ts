/**
 * Fits the text of an event into a few lines. Each part of it is a phrase, which can be worded in more or less detail.
 * The shortest wordings are always shown, however many lines they take. Any space that is left goes to longer ones.
 */
import { widthOf, wrap } from '../../engine/trace/text.ts';
import type { Stroke } from './canvas.ts';
import type { Row } from './row.ts';

/** What a phrase is about. Spare space goes to the earlier topics first. */
const topics = ['cause', 'changes', 'output', 'write', 'send', 'timer', 'other'] as const;

export interface Phrase {
  readonly topic: (typeof topics)[number];
  /** At least one, from the least detailed to the most. */
  readonly wordings: readonly string[];
  readonly strokes?: readonly Stroke[];
  /** The facts that it states. */
  readonly marks?: readonly number[];
  /** It shares its lines with no other phrase. That is also true of any phrase with a mark. */
  readonly isAlone?: boolean;
}

export interface Space {
  /** In terminal columns. */
  readonly width: number;
  readonly lines: number;
  /** Whether keeping to `lines` is worth breaking a line in the middle of a phrase. */
  readonly isTight: boolean;
  readonly ellipsis: string;
}

/** A phrase is cut off after this many lines. */
const PHRASE_LINES_MAX = 30;

export function fit(phrases: readonly Phrase[], space: Space): Row[] {
  const texts = phrases.map(({ wordings }) => wordings[0] ?? '');
  // Lines that end between phrases are easier to read, so phrases are broken only if that makes the event fit.
  const fits = (isPacked: boolean) => flow(phrases, texts, space, isPacked).length <= space.lines;
  const isPacked = space.isTight && !fits(false) && fits(true);
  let rows = flow(phrases, texts, space, isPacked);
  const linesMax = Math.max(space.lines, rows.length);
  const byTopic = [...phrases.entries()].sort(([, a], [, b]) => topics.indexOf(a.topic) - topics.indexOf(b.topic));
  const levels = Math.max(...phrases.map(({ wordings }) => wordings.length));
  for (let level = 1; level < levels; level++) {
    for (const [place, { topic, wordings }] of byTopic) {
      const wording = wordings[level];
      if (wording === undefined || wording === texts[place]) continue;
      const longer = flow(phrases, texts.with(place, wording), space, isPacked);
      // The details of a routine timer are not worth another line.
      if (longer.length > (topic === 'timer' ? rows.length : linesMax)) continue;
      texts[place] = wording;
      rows = longer;
    }
  }
  return rows;
}

/** Fills lines with the phrases, in order. Unless `isPacked`, only a phrase that is longer than a line is broken. */
function flow(
  phrases: readonly Phrase[],
  texts: readonly string[],
  { width, ellipsis }: Space,
  isPacked: boolean,
): Row[] {
  const rows: Row[] = [];
  let isOpen = false;
  for (const [place, { strokes = [], marks = [], isAlone }] of phrases.entries()) {
    const text = texts[place] ?? '';
    const shares = !isAlone && marks.length === 0;
    const last = rows.at(-1);
    const head = isPacked ? text.split(' ')[0] : text;
    const joins = last !== undefined && isOpen && shares && widthOf(`${last.text}; ${head}`) <= width;
    const lead = joins ? `${last.text}; ` : '';
    const [first = '', ...rest] = wrap(lead + text, width, PHRASE_LINES_MAX, ellipsis);
    if (joins) rows[rows.length - 1] = { ...last, text: first, strokes: together(last.strokes, strokes) };
    else rows.push({ text: first, strokes, marks });
    rows.push(...rest.map((line) => ({ text: line, strokes: [], marks: [] })));
    isOpen = shares;
  }
  return rows;
}

/** Leaves out the later strokes that could cover the earlier ones. */
function together(earlier: readonly Stroke[], later: readonly Stroke[]): Stroke[] {
  const isTick = (stroke: Stroke) => stroke.kind === 'stub' && stroke.fate === 'sent';
  return [...earlier, ...(earlier.every(isTick) ? later : later.filter(isTick))];
}
