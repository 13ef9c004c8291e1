/** Checks the events of a run against a figure's claims, and selects the events to draw. */
import { describeInFull } from '../../../engine/trace/describe.ts';
import type { TraceEvent } from '../../../engine/trace/events.ts';
import type { Figure, Pattern } from './figure.ts';

export interface Selection {
  /** Event numbers, in the order of the figure's marks. */
  readonly marks: readonly number[];
  readonly shown: ReadonlySet<number>;
  /** The claims that the run does not satisfy, as sentences. */
  readonly problems: readonly string[];
}

/** `term=1` is not found in `term=12`, nor `s1` in `s10`. */
function expressionOf(pattern: Pattern): RegExp {
  if (/^#\d+$/.test(pattern)) return new RegExp(`^${pattern} `);
  const pieces = pattern.split(/…|\.\.\./).map((piece) =>
    piece
      .trim()
      .replace(/[\\^$.*+?()[\]{}|]/g, '\\$&')
      .replace(/^(?=\w)|(?<=\w)$/g, '\\b'),
  );
  return new RegExp(`^#\\d+ \\S+ ms ${pieces.join('.*')}`);
}

/**
 * A claim that something never happens holds for every misspelt pattern, so check at least the start of the pattern.
 */
function canMatch(pattern: Pattern, nodes: readonly string[]): boolean {
  const [subject = '', verb] = (pattern.split(/…|\.\.\./)[0] ?? '').trim().split(/:? +|:$/);
  if (!nodes.includes(subject)) return subject === '' || /^(partition|the healed)|\blost\b/.test(pattern);
  return !verb || /^(receives|is|timer|starts|restarts|crashes|pauses|resumes|clock|the|\d)\b/.test(verb);
}

export function selectEvents(figure: Figure, nodes: readonly string[], events: readonly TraceEvent[]): Selection {
  const lines = events.map(describeInFull);
  const problems: string[] = [];
  const find = (pattern: Pattern, from: number) => {
    const expression = expressionOf(pattern);
    return lines.findIndex((line, place) => place >= from && expression.test(line));
  };
  const must = (what: string, pattern: Pattern, from: number) => {
    const place = find(pattern, from);
    const after = from === 0 ? '' : ` after #${events[from - 1]?.n}`;
    if (place < 0) problems.push(`no event${after} matches ${what}, "${pattern}"`);
    return place;
  };
  const mustNot = (patterns: readonly Pattern[], from: number) => {
    for (const pattern of patterns) {
      if (!canMatch(pattern, nodes)) problems.push(`"${pattern}" seems to be misspelt: it cannot match any event`);
      const line = lines[find(pattern, from)];
      if (line !== undefined) problems.push(`"${pattern}" should not happen, but it does: ${line}`);
    }
  };

  const first = figure.from === undefined ? 0 : Math.max(0, must('`from`', figure.from, 0));
  const marks: number[] = [];
  for (const [i, pattern] of figure.marks.entries()) {
    const place = must(`mark ${i + 1}`, pattern, (marks.at(-1) ?? first - 1) + 1);
    if (place < 0) break;
    marks.push(place);
  }
  const lastMark = marks.at(-1) ?? events.length - 1;
  const last = figure.to === undefined ? lastMark : Math.max(lastMark, must('`to`', figure.to, lastMark + 1));
  mustNot(figure.never ?? [], 0);
  mustNot(figure.thenNever ?? [], lastMark + 1);

  const hidden = (figure.hide ?? []).map(expressionOf);
  const isShown = (event: TraceEvent, place: number) => {
    if (marks.includes(place)) return true;
    if (hidden.some((it) => it.test(lines[place] ?? ''))) return false;
    return isQuietStart(event) ? figure.starts === true : place >= first && place <= last;
  };
  return {
    marks: marks.flatMap((place) => events[place]?.n ?? []),
    shown: new Set(events.filter(isShown).map(({ n }) => n)),
    problems,
  };
}

/** A first boot in which the node sends and outputs nothing. */
const isQuietStart = (event: TraceEvent): boolean =>
  event.kind === 'handler' &&
  event.cause.kind === 'start' &&
  event.cause.boot === 1 &&
  !event.effects.some(({ kind }) => kind === 'send' || kind === 'output');
