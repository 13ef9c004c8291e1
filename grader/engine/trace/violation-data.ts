/** What a violation is about, as likely causes, pictures and reports get it. Rules state it in `violation.ts`. */
import type { Json, NodeId } from '#contract';
import type { Ref, TraceEffect } from './events.ts';

/** What a handler can do that a rule can see. The value of each kind is described at `valueOfEffect`. */
export type EffectKind = Exclude<TraceEffect['kind'], 'get'> | 'status';

/** Leads from a value to one of its parts. */
export type Path = readonly (string | number)[];

/** Every condition that is given must hold. `Value` is JSON data. */
export interface ExpectedValue<Value = unknown> {
  readonly is?: Value;
  readonly isNot?: Value;
  readonly oneOf?: readonly Value[];
  readonly atLeast?: number;
  readonly atMost?: number;
  readonly above?: number;
  readonly below?: number;
}

/** A violation, located in its run. */
export interface ViolationData {
  /** The id of the rule. For an inherited rule, that is its own id. It is null for an exception. */
  readonly rule: string | null;
  /** The student's nodes that may be at fault, the likeliest first. */
  readonly nodes: readonly NodeId[];
  /** The effects that decide the matter, in the order of the run. */
  readonly effects: readonly Ref[];
  readonly subject?: {
    readonly kind: EffectKind;
    readonly node: NodeId;
    /** The effect, or for a status the event after which the node had it. */
    readonly ref: Ref;
    /** Empty if the effect should not have happened at all. */
    readonly path: Path;
    /** What the run has at `path`. Absent if it has nothing there. */
    readonly value?: Json;
    readonly expected?: ExpectedValue<Json>;
  };
  readonly absent?: {
    readonly kind: EffectKind;
    /** The nodes that should have had the effect. Empty if any node could have. */
    readonly nodes: readonly NodeId[];
    /** These three are as in `Absence`. An effect may fit them and yet not be enough, like an attempt that fails. */
    readonly pattern?: Json;
    readonly types?: readonly string[];
    readonly to?: readonly NodeId[];
    /** It was due between the events with these numbers, both included. */
    readonly due: { readonly from: number; readonly to: number };
  };
}

/** A violation with what only likely causes and pictures need. A report has only the `ViolationData`. */
export interface DetailedViolation extends ViolationData {
  /** The nodes that are stuck, or whose effects are wrong, no matter who plays them and who is to blame. */
  readonly concerns: readonly NodeId[];
  /** Undefined if the violation was described by a plain sentence. */
  readonly kind: AnyViolationKind | undefined;
  /** Empty without a `kind`. `kind.detailsOf` returns them with their types. */
  readonly details: { readonly [name: string]: unknown };
}

/** One way to violate a rule. Call it with the details of a violation to get that violation's description. */
export interface ViolationKind<Details> {
  (details: Details): Described;
  /** Undefined unless the violation is of this kind. */
  readonly detailsOf: (violation: Pick<DetailedViolation, 'kind' | 'details'> | undefined) => Details | undefined;
}

/** A kind whose details include these. */
export type KindWith<Details> = Pick<ViolationKind<Details>, 'detailsOf'>;
export type AnyViolationKind = KindWith<unknown>;

export interface Described extends Pick<DetailedViolation, 'details'> {
  readonly kind: AnyViolationKind;
  readonly sentence: string;
}

/** A plain sentence is enough, unless a likely cause or a picture has to know more than `ViolationData` says. */
export type Description = string | Described;

/**
 * Declares one way to violate a rule. `words` turns its details into the sentence. Details are values from the run, and
 * never fragments of a sentence.
 *
 *     const votesTwice = violationKind(({ node, term }: Vote) => `${node} votes twice in term ${term}.`);
 *     new Violation({ facts: [earlier.ref, ref] }, votesTwice({ node, term }));
 */
export function violationKind<Details extends object>(words: (details: Details) => string): ViolationKind<Details> {
  const kind: ViolationKind<Details> = Object.assign(
    (details: Details): Described => ({ kind, details: details as Described['details'], sentence: words(details) }),
    {
      // Only the function above pairs this kind with details.
      detailsOf: (violation?: Pick<DetailedViolation, 'kind' | 'details'>) =>
        violation?.kind === kind ? (violation.details as Details) : undefined,
    },
  );
  return kind;
}

/** For a value that comes from a lab's tests. */
export const isDescription = (value: unknown): value is Description =>
  typeof value === 'string' || typeof (value as Partial<Described> | null | undefined)?.sentence === 'string';

export const sentenceOf = (description: Description): string =>
  typeof description === 'string' ? description : description.sentence;

/** The same kind and details, with a longer sentence. */
export const followedBy = (description: Description, more: string): Description =>
  typeof description === 'string' ? description + more : { ...description, sentence: description.sentence + more };

export const kindAndDetailsOf = (description: Description): Pick<DetailedViolation, 'kind' | 'details'> =>
  typeof description === 'string'
    ? { kind: undefined, details: {} }
    : { kind: description.kind, details: description.details };

/**
 * What a `Path` or a pattern applies to: a message, an output, a `WriteOp`, `{ copy, page, data }` for a put,
 * `{ name, ms }` for a timer that is set, and `{ name }` for one that is cancelled.
 */
export function valueOfEffect(effect: TraceEffect): Json {
  switch (effect.kind) {
    case 'send':
      return effect.message;
    case 'output':
      return effect.value;
    case 'write':
      return effect.op;
    case 'put':
      return { copy: effect.copy, page: effect.page, data: effect.data };
    case 'get':
      return { copy: effect.copy, page: effect.page };
    case 'set-timer':
      return { name: effect.name, ms: effect.ms };
    case 'cancel-timer':
      return { name: effect.name };
    default:
      return effect satisfies never;
  }
}

const hasParts = (value: unknown): value is { readonly [name: string]: unknown } =>
  typeof value === 'object' && value !== null;

/** Whether `value` has all the fields of `pattern`, at any depth. It may have more. */
export const matchesPattern = (pattern: unknown, value: unknown): boolean =>
  pattern === value ||
  (hasParts(pattern) &&
    hasParts(value) &&
    Object.entries(pattern).every(([name, field]) => matchesPattern(field, value[name])));

/**
 * Whether a node, key or id occurs in the violation: among the nodes that it is about, in its details, in the field
 * that is wrong, or in the pattern of what is absent. A picture that cannot show everything keeps what it involves.
 */
export function involves(violation: DetailedViolation | undefined, name: string): boolean {
  if (violation === undefined) return false;
  const { concerns, details, subject, absent } = violation;
  const occursIn = (value: unknown): boolean =>
    value === name || (hasParts(value) && Object.values(value).some(occursIn));
  const wrongField = subject?.path.length ? [subject.path, subject.value, subject.expected] : [];
  return occursIn([concerns, details, wrongField, absent?.pattern, absent?.to]);
}
