/** The nodes of a dynamic dependence graph (Agrawal and Horgan, 1990): one for each time that a site is evaluated. */
import type { NodeId } from '#contract';
import type { Place, SourceLine } from '../trace/provenance.ts';
import type { Site, Use } from './sites.ts';

export interface Evaluation {
  /** Counts the evaluations of a run in the order in which they begin. */
  readonly order: number;
  readonly site: Site;
  readonly frame: Frame;
  readonly parent: Evaluation | undefined;
  /** In the order in which they began. */
  readonly operands: Evaluation[];
  /** The condition that let its statement run. */
  readonly guard: Evaluation | undefined;
  /** False while it runs, and forever if it throws. */
  isFinished: boolean;
  value: unknown;
  /** For an object: its text at the time, because it may change later. Absent if nothing would show it. */
  text?: string;
  /** For a read: what put the value there. For `+=`, that is the old value. */
  source?: Evaluation | undefined;
  /** For a read: the spread that has copied the value since. */
  copier?: Evaluation | undefined;
  /** For an object, or a call that reads one from the storage: the last changes to it. */
  writes?: readonly Evaluation[] | undefined;
  /** What the functions that it called have returned. Absent if it called none of the program's. */
  returns?: Evaluation[];
  /** Set if it changes an object. */
  isWrite?: boolean;
  /** For a call that has effects: the first of them, in words. */
  effect?: string;
  /** For a loop: whether its body never ran. */
  isEmpty?: boolean;
}

/** One call of a function, or the code outside all functions. */
export interface Frame {
  /** The number of the function's site. */
  readonly fn: number;
  /** Where that function begins. */
  readonly start: SourceLine | undefined;
  readonly handler: Handler;
  /** The evaluation that called it. Undefined if the simulator or a host did. */
  readonly call: Evaluation | undefined;
  /** By `Variable.number`. */
  readonly variables: Map<number, Origin>;
  /** The latest evaluation of each condition, by the number of its site. */
  readonly conditions: Map<number, Evaluation>;
  /** How many evaluations were open when it was entered. */
  readonly depth: number;
}

export interface Handler {
  readonly event: number;
  readonly node: NodeId;
  /** The send of its message, or the call that set its timer. */
  readonly trigger: Evaluation | undefined;
  /** Set if this is not the handler, but the read of the node's status after it. */
  readonly isStatus: boolean;
}

/** Where a value comes from. */
export interface Origin {
  readonly by: Evaluation | undefined;
  /** The spread that last copied it into a new object. */
  readonly copier?: Evaluation | undefined;
  /** For a copy of an object, such as a message: where its parts come from. */
  readonly parts?: ReadonlyMap<unknown, Origin> | undefined;
}

export const operandOf = (it: Evaluation, use: Use['kind']): Evaluation | undefined =>
  it.operands.find(({ site }) => site.use.kind === use);

export const argumentsOf = (it: Evaluation): Evaluation[] =>
  it.operands.filter(({ site }) => site.use.kind === 'argument');

/** The evaluation of the whole statement. */
export const rootOf = (it: Evaluation): Evaluation => (it.parent === undefined ? it : rootOf(it.parent));

/** The evaluation and all those inside it, each before its operands. */
export const evaluationsIn = (it: Evaluation): Evaluation[] => [it, ...it.operands.flatMap(evaluationsIn)];

export const lineOf = ({ site: { file, line } }: Evaluation): SourceLine => ({ file, line });

export const isSameLine = (a: SourceLine, b: SourceLine): boolean => a.line === b.line && a.file === b.file;

/** A deep recursion lists only its innermost calls. */
const CALLERS_MAX = 5;

export function placeOf(it: Evaluation): Place {
  const callers: SourceLine[] = [];
  for (let { call } = it.frame; call !== undefined && callers.length < CALLERS_MAX; call = call.frame.call)
    if (!isSameLine(call.site, callers.at(-1) ?? it.site)) callers.push(lineOf(call));
  return { ...lineOf(it), ...(callers.length > 0 && { callers }) };
}

export const isObject = (value: unknown): value is object => typeof value === 'object' && value !== null;
