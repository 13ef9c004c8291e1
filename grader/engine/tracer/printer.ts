/** Turns calls of `console` into notes, following the WHATWG Console Standard. */
import type { ConsoleMethod, Listener } from '../simulator/printing.ts';
import type { Note } from '../trace/events.ts';
import { valueText } from '../trace/values.ts';
import { snapshotOf } from './snapshot.ts';

/** The lines of one handler, and the characters of one line. */
const NOTES_MAX = 100;
export const TEXT_MAX = 1_000;

/** Where the program is. See `Note`. */
interface Place {
  readonly at: Note['at'];
  readonly after?: number;
}

export class Printer implements Listener {
  private readonly place: () => Place;
  private readonly now: () => number;
  private readonly counts = new Map<string, number>();
  private readonly startTimes = new Map<string, number>();
  private notes: Note[] = [];
  private indent = '';

  /** `now`: the time for `console.time`, in µs. */
  constructor(place: () => Place, now: () => number = () => 0) {
    this.place = place;
    this.now = now;
  }

  private get isFull(): boolean {
    return this.notes.length > NOTES_MAX;
  }

  /** Returns the notes since the last call, and ends any group. */
  take(): Note[] {
    const { notes } = this;
    this.notes = [];
    this.indent = '';
    return notes;
  }

  print(method: ConsoleMethod, values: readonly unknown[]): void {
    if (this.isFull) return;
    const [first, ...rest] = values;
    const label = typeof first === 'string' ? first : 'default';
    switch (method) {
      case 'debug':
      case 'dirxml':
      case 'error':
      case 'info':
      case 'log':
      case 'trace':
      case 'warn':
        return this.write(formatted(values));
      case 'dir':
        return this.write(printedText(first));
      case 'table':
        return this.table(first);
      case 'assert':
        if (!first) this.write(rest.length === 0 ? 'Assertion failed' : `Assertion failed: ${formatted(rest)}`);
        return;
      case 'count':
        this.counts.set(label, (this.counts.get(label) ?? 0) + 1);
        return this.write(`${label}: ${this.counts.get(label)}`);
      case 'countReset':
        this.counts.delete(label);
        return;
      case 'group':
      case 'groupCollapsed':
        if (values.length > 0) this.write(formatted(values));
        this.indent += '  ';
        return;
      case 'groupEnd':
        this.indent = this.indent.slice(2);
        return;
      case 'time':
        this.startTimes.set(label, this.now());
        return;
      case 'timeLog':
      case 'timeEnd': {
        const micros = this.now() - (this.startTimes.get(label) ?? this.now());
        return this.write(formatted(['%s: %s ms of simulated time', label, micros / 1000, ...rest]));
      }
      case 'clear':
      case 'profile':
      case 'profileEnd':
      case 'timeStamp':
        return;
      default:
        return method satisfies never;
    }
  }

  /** One line for each row, because a diagram is too narrow for columns. */
  private table(data: unknown): void {
    const value = snapshotOf(data);
    if (typeof value === 'string' || value.entries.length === 0 || value.kind === 'set')
      return this.write(printedText(data));
    for (const [key, row] of value.entries) this.write(`${key}: ${valueText(row, TEXT_MAX)}`);
  }

  private write(text: string): void {
    for (const line of text.split('\n', NOTES_MAX + 1)) {
      if (this.isFull) return;
      const { at, after = 0 } = this.place();
      this.notes.push(
        this.notes.length < NOTES_MAX
          ? { ...(at && { at }), after, text: valueText(this.indent + line, TEXT_MAX) }
          : { after, text: `only the first ${NOTES_MAX} lines of an event are kept` },
      );
    }
  }
}

const printedText = (value: unknown): string =>
  typeof value === 'string' ? value : valueText(snapshotOf(value), TEXT_MAX);

/** The values with spaces between them. The first may be a format string, such as "%s has %d votes". */
export function formatted(values: readonly unknown[]): string {
  const [first, ...rest] = values.slice(0, TEXT_MAX);
  if (values.length === 0) return '';
  if (typeof first !== 'string' || rest.length === 0) return [first, ...rest].map(printedText).join(' ');
  const filled = first.replace(/%[sdifjoOc%]/g, (specifier) => {
    if (specifier === '%%') return '%';
    if (rest.length === 0) return specifier;
    const text = printedText(rest.shift());
    if (specifier === '%c') return ''; // a style
    return specifier === '%i' ? String(Number.parseInt(text, 10)) : text;
  });
  return [filled, ...rest.map(printedText)].join(' ');
}
