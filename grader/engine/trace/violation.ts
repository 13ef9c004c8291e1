/**
 * A violation is data: the facts that it cites, and either the value that is wrong or the effect that is absent. Its
 * sentence comes last, and is only for the reader. Likely causes and pictures get the data and never the sentence, so a
 * sentence can be reworded or translated without changing anything else.
 */
import type { NodeId } from '#contract';
import { PORTING_ADVICE } from '../base/porting.ts';
import type { Absence, Awaited, Blame } from './awaited.ts';
import type { ClientLines } from './client-lines.ts';
import type { Cycle } from './cycle.ts';
import type { Ref } from './events.ts';
import type { Quorums } from './quorums.ts';
import type { Description, EffectKind, ExpectedValue, Path } from './violation-data.ts';
import { sentenceOf } from './violation-data.ts';

export type Drawing = ClientLines | Quorums | Cycle;

/** The effect or status that violates a rule, and which part of it is wrong. */
export interface Subject {
  readonly kind: EffectKind;
  /** The effect, or the handler that had it. Default: the last of the cited facts. */
  readonly in?: Ref;
  /**
   * If `in` is a handler: fields that tell this effect from its others of the same kind, or its whole value. Default:
   * its first effect of that kind.
   */
  readonly matching?: unknown;
  /** If `in` is a handler that may send the same message to several nodes: the receiver. Default: any. */
  readonly to?: NodeId;
  /** The field that is wrong, such as `['entries', 0, 'term']`. Default: the effect should not have happened at all. */
  readonly path?: Path;
  /** What that field should have been. Default: the rule does not say. */
  readonly expected?: ExpectedValue;
}

export interface Evidence extends Blame {
  /** One fact, or two that contradict each other, in the order of the run. A report marks them ① and ②. */
  readonly facts: readonly [Ref] | readonly [Ref, Ref];
  /** Default, unless something is `absent`: the last of `facts`, if that is an effect. */
  readonly subject?: Subject | undefined;
  /** What should have happened by now. If it could also have come later, see `Overdue`. */
  readonly absent?: Absence | undefined;
  /** The first and the last handler in which it could have happened. Default: the handler of the last of `facts`. */
  readonly due?: readonly [from: Ref, to: Ref] | undefined;
  /** The nodes that it is about. Default: the node of the subject, or else that of the last of `facts`. */
  readonly nodes?: readonly NodeId[] | undefined;
  /** Other effects that decide the matter, such as a lazy write before a vote. */
  readonly effects?: readonly Ref[] | undefined;
  /** A drawing that shows the violation better than the run does. */
  readonly drawing?: Drawing | undefined;
}

/** In 1.0, the sentence came first. */
const wrongArguments = (start: string): string =>
  `A violation takes its data, and then its sentence: new ${start}, sentence). ${PORTING_ADVICE}`;

/** `new Violation({ facts: [promised.ref, ref], subject: { kind: 'send', path: ['n'] } }, 'a1 breaks its promise.')` */
export class Violation {
  readonly evidence: Evidence;
  readonly description: Description;

  constructor(evidence: Evidence, description: Description) {
    if (!Array.isArray(evidence?.facts)) throw new Error(wrongArguments('Violation({ facts: [first, second] }'));
    this.evidence = evidence;
    this.description = description;
  }

  get first(): Ref {
    return this.evidence.facts[0];
  }

  /** The same as `first` if there is only one fact. */
  get second(): Ref {
    return this.evidence.facts[1] ?? this.first;
  }

  /** The sentence for the report. */
  get because(): string {
    return sentenceOf(this.description);
  }
}

/**
 * A violation in which something did not happen, by a deadline or by the end of the run. It cites where the wait began,
 * and not the fact that happened to reveal it.
 */
export class Overdue extends Violation {
  readonly awaited: Awaited;

  /** `subject`: for a node that should have stopped doing something, the effect in which it does so once more. */
  constructor({ subject, ...awaited }: Awaited & Pick<Evidence, 'subject'>, description: Description) {
    if (awaited.since === undefined || awaited.absent === undefined)
      throw new Error(wrongArguments('Overdue({ nodes, must, absent, since }'));
    const since = typeof awaited.since === 'number' ? awaited.since : 0;
    const { until = since, absent, nodes, blames } = awaited;
    super({ facts: [since, until], subject, absent, nodes, blames }, description);
    this.awaited = awaited;
  }
}
