/** Chooses the hints for what a student is stuck on. */
import type { Manifest } from './manifest.ts';

type Part = Manifest['parts'][number];

export interface Hints {
  readonly part: Part;
  /** Undefined if the hints are for the whole part. */
  readonly rule: string | undefined;
  /** Identifies them in the logbook: "A", or "A/log-matching". */
  readonly id: string;
  /** From the gentlest to the most explicit. */
  readonly texts: readonly string[];
}

const textOf = (hint: Part['hints'][number]): string => (typeof hint === 'string' ? hint : hint.text);

/**
 * The hints about a rule, from `part` or else from another part. Without a rule, or if no hint is about it, all the
 * hints of `part`.
 */
export function hintsOf({ parts }: Pick<Manifest, 'parts'>, part: Part, rule?: string): Hints {
  for (const it of rule === undefined ? [] : [part, ...parts]) {
    const about = it.hints.filter((hint) => typeof hint !== 'string' && hint.about.some((id) => id === rule));
    if (about.length > 0) return { part: it, rule, id: `${it.id}/${rule}`, texts: about.map(textOf) };
  }
  return { part, rule: undefined, id: part.id, texts: part.hints.map(textOf) };
}
