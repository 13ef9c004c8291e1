/** Chooses, among the usual causes of a rule's violations, those that fit one violation in one run. */
import type { Ref, TraceEffect, TraceEvent } from '../trace/events.ts';
import type { ProtocolTypes } from '../trace/facts.ts';
import { typeOf } from '../trace/short.ts';
import type { AnyViolationKind, KindWith } from '../trace/violation-data.ts';
import type { FailingRun } from './failing-run.ts';

/**
 * Something that a run contains.
 *
 * - `loss`: a message is dropped, or meets a cut link or a node that is down.
 * - `reordering`: a message overtakes another on the same link.
 * - `clock drift`: a clock runs fast or slow, or jumps.
 * - `disk fault`: a put fails, a get looks bad, or a page changes by itself.
 * - `request T`, `message T`: a request with the `type` T arrives, or such a message is sent.
 * - `second T`: at least two messages of that type are sent.
 * - `duplicate T`: a node receives the same such message twice, whether the network or the sender repeated it.
 */
export type Circumstance = (typeof faultCircumstances)[number] | `${(typeof typedCircumstances)[number]} ${string}`;

export const faultCircumstances = [
  'crash',
  'restart',
  'pause',
  'partition',
  'loss',
  'reordering',
  'clock drift',
  'disk fault',
] as const;

/** Each is followed by a space and a type. */
export const typedCircumstances = ['request', 'message', 'second', 'duplicate'] as const;

/**
 * Looks for evidence in the run, and describes what it finds. A finding is shown alone, without any guess. Annotate
 * `run` as a `FailingRun` of your protocol's types.
 */
export type Finder<Details = unknown> = Question<Details, string | undefined>;

/** This is a method's type, so that it accepts a function that knows the types of its protocol. */
type Question<Details, Answer> = { ask(run: FailingRun<ProtocolTypes>, details: Details): Answer }['ask'];

export interface Conditions<Details = unknown> {
  /** The run must contain at least one of these … */
  readonly when?: readonly Circumstance[];
  /** … and none of these. */
  readonly unless?: readonly Circumstance[];
  /** Any other condition. It must be false if the run refutes the cause. */
  readonly if?: Question<Details, boolean>;
}

export interface LikelyCause extends Conditions {
  /** A string is a guess: one or two sentences, which must read well after "Or" if another guess can come first. */
  readonly text: string | Finder;
  /** It explains only violations of these kinds. The causes without `kinds` explain all the others. See `causeOf`. */
  readonly kinds?: readonly AnyViolationKind[];
}

/** The most likely comes first. A string or a function is a cause without conditions. */
export type LikelyCauses = string | readonly (string | Finder | LikelyCause)[];

/** A cause of violations of these kinds. Its functions get the violation's details as their second argument. */
export function causeOf<Details, Run extends FailingRun<ProtocolTypes> = FailingRun<ProtocolTypes>>(
  kinds: KindWith<Details> | readonly KindWith<Details>[],
  text: string | ((run: Run, details: Details) => string | undefined),
  conditions: Omit<Conditions, 'if'> & { readonly if?: (run: Run, details: Details) => boolean } = {},
): LikelyCause {
  return { ...conditions, kinds: [kinds].flat(), text };
}

export const listOfCauses = (causes: LikelyCauses): LikelyCause[] =>
  [causes].flat().map((it) => (typeof it === 'object' ? it : { text: it }));

/**
 * The first finding, or else the guesses that fit as one paragraph; null if there is neither. `kind`: that of the
 * violation. A cause that depends on `circumstances` or on the `run` does not fit without them.
 */
export function likelyCause(
  causes: LikelyCauses,
  kind: AnyViolationKind | undefined,
  circumstances?: ReadonlySet<Circumstance>,
  run?: FailingRun,
): string | null {
  const all = listOfCauses(causes);
  const specific = all.filter(({ kinds }) => kind !== undefined && kinds?.includes(kind));
  const candidates = specific.length > 0 ? specific : all.filter(({ kinds }) => kinds === undefined);
  const fitting = candidates.filter((it) => fits(it, circumstances) && (it.if === undefined || askSafely(run, it.if)));
  const guesses: string[] = [];
  for (const { text } of fitting) {
    const finding = typeof text === 'string' ? undefined : askSafely(run, text);
    if (finding !== undefined) return finding;
    if (typeof text === 'string') guesses.push(guesses.length === 0 ? text : asAlternative(text));
  }
  return guesses.length === 0 ? null : guesses.join(' ');
}

function fits({ when, unless }: LikelyCause, circumstances: ReadonlySet<Circumstance> | undefined): boolean {
  if (circumstances === undefined) return when === undefined && unless === undefined;
  if (unless?.some((it) => circumstances.has(it))) return false;
  return when === undefined || when.some((it) => circumstances.has(it));
}

/** A wrong program may do what the question's author never expected. That must not cost the student the report. */
function askSafely<Answer>(run: FailingRun | undefined, question: Question<unknown, Answer>): Answer | undefined {
  try {
    return run && question(run, run.violation.details);
  } catch {
    return undefined;
  }
}

/** A word such as "WAIT" keeps its capitals. */
const asAlternative = (text: string): string => `Or ${text.replace(/^[A-Z](?=[a-z ])/, (it) => it.toLowerCase())}`;

/** `nodes`: their plans, because a clock may drift from the start. */
export function circumstancesOf(
  events: readonly TraceEvent[],
  nodes: readonly { readonly clock?: { readonly rate?: number } }[],
): Set<Circumstance> {
  const found = new Set(deliveryCircumstances(events));
  if (nodes.some(({ clock }) => (clock?.rate ?? 1) !== 1)) found.add('clock drift');
  for (const event of events) {
    const fault = faults[event.kind];
    if (fault !== undefined) found.add(fault);
    if (event.kind !== 'handler') continue;
    const { cause, effects } = event;
    if (cause.kind === 'start' && cause.boot > 1) found.add('restart');
    if (cause.kind === 'request') found.add(`request ${typeOf(cause.request)}`);
    for (const effect of effects) addEffect(found, effect);
  }
  return found;
}

const faults: { readonly [kind in TraceEvent['kind']]?: Circumstance } = {
  crash: 'crash',
  pause: 'pause',
  partition: 'partition',
  lost: 'loss',
  clock: 'clock drift',
  disk: 'disk fault',
};

function addEffect(found: Set<Circumstance>, effect: TraceEffect): void {
  if (effect.kind === 'get' || (effect.kind === 'put' && effect.fate !== 'good')) found.add('disk fault');
  if (effect.kind !== 'send') return;
  const type = typeOf(effect.message);
  found.add(found.has(`message ${type}`) ? `second ${type}` : `message ${type}`);
  if (effect.fate === 'dropped' || effect.fate === 'cut') found.add('loss');
}

function* deliveryCircumstances(events: readonly TraceEvent[]): Iterable<Circumstance> {
  const received = new Set<string>();
  const lastOnLink = new Map<string, Ref>();
  for (const event of events) {
    if (event.kind !== 'handler' || event.cause.kind !== 'deliver') continue;
    const { from, message, sent } = event.cause;
    const link = JSON.stringify([from, event.node]);
    const delivery = link + JSON.stringify(message);
    if (received.has(delivery)) yield `duplicate ${typeOf(message)}`;
    if (sent < (lastOnLink.get(link) ?? sent)) yield 'reordering';
    received.add(delivery);
    lastOnLink.set(link, sent);
  }
}
