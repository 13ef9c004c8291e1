/** What the terminal can display. The caller decides this, which keeps a report a pure function of its arguments. */
import pc from 'picocolors';
import { glue, harmless, spelled } from '../../engine/trace/text.ts';
import type { TestResult, Verdict } from '../../grading/judge/report.ts';

export interface TextOptions {
  /** Columns, at least 60. No line is longer, except a command, a path or a line of source that cannot be wrapped. */
  readonly width: number;
  readonly color: boolean;
  /** false: ASCII only. */
  readonly unicode: boolean;
  /** Diagrams show every detail of an event. */
  readonly verbose?: boolean | undefined;
}

/** For callers that do not know the terminal. */
export const plainPage: TextOptions = { width: 80, color: false, unicode: true };

/** A verdict as displayed. `not-yet` means that too little was run to judge, which says nothing about the program. */
export type Standing = Verdict | 'not-yet';

export const standingOf = ({ verdict, why }: Pick<TestResult, 'verdict' | 'why'>): Standing =>
  why === 'quick' || why === 'skipped' || why === 'waiting' || why === 'cut-short' ? 'not-yet' : verdict;

export interface Style {
  readonly width: number;
  readonly unicode: boolean;
  readonly verbose: boolean;
  readonly ink: ReturnType<typeof pc.createColors>;
  readonly mark: (verdict: Standing) => string;
  readonly ellipsis: string;
  readonly dot: string;
  /** The character that horizontal lines are made of. */
  readonly divider: string;
  readonly arrow: string;
  /** ① ② */
  readonly circled: (n: 1 | 2) => string;
  /** Colours a string according to a verdict. */
  readonly paint: (verdict: Standing, text: string) => string;
}

export function styleOf(options: TextOptions): Style {
  const ink = pc.createColors(options.color);
  const { unicode } = options;
  const paints: Record<Standing, (text: string) => string> = {
    passed: ink.green,
    rejected: ink.red,
    violated: ink.red,
    threw: ink.red,
    stopped: ink.red,
    todo: ink.cyan,
    'not-established': ink.yellow,
    remark: ink.cyan,
    'not-yet': ink.dim,
  };
  const failed = unicode ? '✘' : 'x';
  const marks: Record<Standing, string> = {
    passed: unicode ? '✔' : '+',
    rejected: failed,
    violated: failed,
    threw: failed,
    stopped: failed,
    todo: unicode ? '○' : 'o',
    'not-established': '?',
    remark: 'i',
    'not-yet': unicode ? '·' : '.',
  };
  return {
    width: Math.max(60, options.width),
    unicode,
    verbose: options.verbose ?? false,
    ink,
    mark: (verdict) => marks[verdict],
    ellipsis: unicode ? '…' : '...',
    dot: unicode ? '·' : '-',
    divider: unicode ? '─' : '-',
    arrow: unicode ? '→' : '->',
    circled: (n) => (unicode ? '①②'.charAt(n - 1) : `(${n})`),
    paint: (verdict, text) => paints[verdict](text),
  };
}

/** The words a student reads for a verdict. */
export const verdictWords: Record<Standing, string> = {
  passed: 'passed',
  rejected: 'cannot run',
  violated: 'violated',
  threw: 'exception',
  todo: 'to do',
  'not-established': 'not established',
  'not-yet': 'not judged yet',
  stopped: 'stopped',
  remark: 'remark',
};

export const plural = (n: number, one: string, many = `${one}s`): string => `${count(n)} ${n === 1 ? one : many}`;

/** 12345 → "12,345", in every locale. */
export const count = (n: number): string => String(n).replace(/\B(?=(\d{3})+$)/g, ',');

/** At most three decimals, in every locale: 3.98, 12. */
export function decimal(n: number): string {
  const digits = String(Math.round(Math.abs(n) * 1000)).padStart(4, '0');
  const fraction = digits.slice(-3).replace(/0+$/, '');
  return `${n < 0 ? '-' : ''}${digits.slice(0, -3)}${fraction === '' ? '' : `.${fraction}`}`;
}

/**
 * Returns the value with every string in it made safe for a terminal. Strings may contain output from a student's
 * program, which must not move the cursor, or hide or reorder the text around it. Without Unicode, the result is all
 * ASCII.
 */
export function sanitised<T>(value: T, unicode: boolean): T {
  return sanitisedValue(value, unicode) as T; // the shape stays: only strings change
}

function sanitisedValue(value: unknown, unicode: boolean): unknown {
  if (isPrintableAscii(value)) return value;
  if (typeof value === 'string') return unicode ? harmless(value) : ascii(harmless(value));
  if (Array.isArray(value)) return value.map((item) => sanitisedValue(item, unicode));
  const fields = Object.entries(value as object); // every other primitive counts as printable
  return Object.fromEntries(fields.map(([key, field]) => [key, sanitisedValue(field, unicode)]));
}

/** Whether all its strings are printable ASCII. Copying a long run with large states would take seconds. */
function isPrintableAscii(value: unknown): boolean {
  if (typeof value === 'string') return !/[^ -~]/.test(value);
  if (typeof value !== 'object' || value === null) return true;
  return (Array.isArray(value) ? value : Object.values(value)).every(isPrintableAscii);
}

/** A character without an ASCII spelling becomes `?`. */
const ascii = (text: string): string =>
  text.replace(/[^\0-\x7f]/gu, (sign) => (sign === glue ? ' ' : (spelled[sign] ?? '?')));
