/** Chooses the hints for what a student is stuck on. */
import { hintsOfStep, type Lesson, type StepText } from './lesson.ts';
import type { Manifest } from './manifest.ts';

type Part = Manifest['parts'][number];

export interface Hints {
  readonly part: Part;
  /** Undefined if the hints are for a step, or for the whole part. */
  readonly rule: string | undefined;
  /** Set if the hints are for a step. Their texts are then Markdown. */
  readonly step?: StepText;
  /** Identifies them in the logbook: "A", "A/log-matching", or "A/A2/keeping-the-old-vote". */
  readonly id: string;
  /** From the gentlest to the most explicit. */
  readonly texts: readonly string[];
}

const hintText = (hint: Part['hints'][number]): string => (typeof hint === 'string' ? hint : hint.text);

/**
 * The hints about a rule, from `part` or else from another part. Without a rule, or if no hint is about it, all the
 * hints of `part`.
 */
export function hintsOf({ parts }: Pick<Manifest, 'parts'>, part: Part, rule?: string): Hints {
  if (rule !== undefined) {
    for (const owner of [part, ...parts]) {
      const about = owner.hints.filter((hint) => typeof hint !== 'string' && hint.about.includes(rule));
      if (about.length > 0) return { part: owner, rule, id: `${owner.id}/${rule}`, texts: about.map(hintText) };
    }
  }
  return { part, rule: undefined, id: part.id, texts: part.hints.map(hintText) };
}

/** The hints of a step, starting with the one that its failing check is `about`. Undefined if the lesson has none. */
export function stepHints(
  lesson: Lesson | undefined,
  part: Part,
  { id, about }: { readonly id: string; readonly about?: string | undefined },
): Hints | undefined {
  const step = lesson?.steps.find((it) => it.id === id);
  if (step === undefined || step.hints.length === 0) return undefined;
  const texts = hintsOfStep(step, about).map(({ title, text }) => `**${title}**\n\n${text}`);
  const subject = about === undefined ? '' : `/${about.toLowerCase().replace(/\s+/g, '-')}`;
  return { part, rule: undefined, step, id: `${part.id}/${id}${subject}`, texts };
}
