/** What a report says about where a failure comes from: the edit, the deciding event, and the lines of the program. */
import { citedEvents, describeFact, name } from '../../engine/trace/describe.ts';
import { hasGap } from '../../engine/trace/details.ts';
import { effectOf, eventOf, type HandlerEvent } from '../../engine/trace/events.ts';
import { ineffectiveDeliveries } from '../../engine/trace/ineffective.ts';
import type { Place } from '../../engine/trace/provenance.ts';
import { message, short, typeOf, word } from '../../engine/trace/short.ts';
import { listOf } from '../../engine/trace/text.ts';
import type { Path } from '../../engine/trace/violation-data.ts';
import type { Counterexample } from '../../grading/judge/report.ts';
import { type Entry, entry, placeText } from './entries.ts';
import { asCode, listed } from './executed.ts';
import { type Versions, whereToLook } from './where-to-look.ts';

export interface FailureLines {
  /** That an edit has broken a step. It comes before everything else. */
  readonly regression: Entry[];
  /** These follow the violation. */
  readonly evidence: Entry[];
}

const IDLE_MAX = 3;
/** In columns. A value is cut only if it would not fit on a screen. */
const VALUE_MAX = 300;

/** `step`: the one that fails, if any does. */
export function failureLines(run: Counterexample, versions: Versions = {}, step?: string): FailureLines {
  const { lines, baseline, isRegression, idle } = whereToLook(run, versions, step);
  const { where } = run;
  const hasWhere = lines.some(({ file, line }) => file === where?.file && line === where.line);
  const since = baseline?.passed !== undefined && lines.some(({ isEdited }) => isEdited) ? baseline.passed : undefined;
  const never = `${listed(idle.map(asCode), IDLE_MAX)}, which you have edited, never ran in this run.`;
  return {
    regression: isRegression ? entry.sentence('Changed', `${step} worked before your last changes.`, 'violated') : [],
    evidence: [
      ...entry.sentence('Repeats', repeatWords(run)),
      ...entry.sentence('Event', decidingWords(run)),
      ...(hasWhere ? [] : entry.source('Where', where)),
      ...(lines.length === 0 ? [] : [{ kind: 'lines', label: 'Look at', lines, since } as const]),
      ...(idle.length === 0 ? [] : entry.sentence('Not run', never)),
    ],
  };
}

/** The event in which the run goes wrong, with the value that the violation is about. */
function decidingWords({ events, violation, facts, wait }: Counterexample): string | undefined {
  const last = events.at(-1);
  if (last?.kind === 'handler' && last.nodeError !== undefined)
    return `#${last.n}: ${describeFact(last, 0)}.${callerWords(last.errorPlace)}`;
  const { subject } = violation ?? {};
  const ref = subject?.ref ?? facts.at(-1)?.ref;
  const event = events.find(({ n }) => ref !== undefined && n === eventOf(ref));
  // What a script got instead is its deciding event. Any other wait has only its beginning.
  if (ref === undefined || event === undefined || (subject === undefined && wait !== undefined)) return undefined;
  const happens = citedEvents(wait?.instead ?? '').includes(event.n)
    ? []
    : [`#${event.n}: ${describeFact(event, effectOf(ref))}.`];
  // The event's description already names the effect's type.
  const isSaid = subject?.kind !== 'status' && happens.length > 0 && subject?.path.join('.') === 'type';
  if (subject === undefined || subject.path.length === 0 || isSaid) return happens[0];
  const field = asCode(pathText(subject.path));
  const owner = subject.kind === 'status' ? `Afterwards, the status of ${name(subject.node)}` : 'It';
  const has = subject.value === undefined ? `no ${field}` : `${field} = ${short(subject.value, VALUE_MAX)}`;
  return [...happens, `${owner} has ${has}.`].join(' ');
}

const pathText = (path: Path): string =>
  path
    .map((key, i) =>
      /^[a-z_$][\w$]*$/i.test(String(key)) ? `${i === 0 ? '' : '.'}${key}` : `[${JSON.stringify(key)}]`,
    )
    .join('');

function callerWords(place: Place | undefined): string {
  if (place?.callers === undefined) return '';
  const { callers, file, line } = place;
  if (callers.some((it) => it.file !== file))
    return ` ${placeText(place, '')} was reached through ${listOf(callers.map((it) => placeText(it, '')))}.`;
  const lines = listOf(callers.map((it) => String(it.line)));
  return ` Line ${line} was reached through ${callers.length === 1 ? 'line' : 'lines'} ${lines}.`;
}

/**
 * For a run that is stuck although messages keep arriving. Nothing is said unless the run has every change of a field.
 */
function repeatWords(run: Counterexample): string | undefined {
  const { events } = run;
  const handlers = events.filter((it): it is HandlerEvent => it.kind === 'handler');
  if (handlers.some(hasGap)) return undefined;
  const series = ineffectiveDeliveries(run);
  const [first] = series;
  if (first?.cause.kind !== 'deliver' || !series.every(({ ran }) => ran !== undefined)) return undefined;
  const { from, message: received } = first.cause;
  return (
    `From #${first.n} on, ${name(first.node)} receives ${word(typeOf(received) || 'a message')} from ${name(from)} ` +
    `${series.length} times. None of these makes it store, output or change anything. ` +
    `The first is ${message(received, VALUE_MAX)}.`
  );
}
