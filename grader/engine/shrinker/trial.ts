/** A run that the shrinker tried, and the choices that made it differ from the drawn one. */
import type { Json } from '#contract';
import type { Offer } from '../base/substitutes.ts';
import type { ChoicePoint } from '../simulator/observer.ts';

export interface Trial {
  /** What went wrong, named so that the same failure has the same name. */
  readonly failure: string;
  readonly events: number;
  /** When the run ended, in virtual µs. */
  readonly end: number;
  readonly choicePoints: readonly ChoicePoint[];
  /** The substitutes that the run has not taken. Default: none. */
  readonly offers?: readonly Offer[];
}

/** Identity of what was drawn → what happens instead (`engine/simulator/deviations.ts`). */
export type Choices = ReadonlyMap<string, Json>;
