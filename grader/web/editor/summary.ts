/** What a lab's page leaves in storage for the home page. That page must stay small, so this uses no schemas. */
import { labKey, type Store } from './store.ts';

export interface LabSummary {
  /** How many of the required steps worked when the lab was last graded, and how many there are. */
  readonly done: number;
  readonly of: number;
  /** Whether every required part had all its points then. */
  readonly isFinished: boolean;
  /** The required step to work on. */
  readonly next?: string | undefined;
  /** When it was graded, in ms since 1970. */
  readonly at: number;
}

export const summaryKey = (course: string, lab: string): string => `${labKey(course, lab)} summary`;

export function isSummary(value: unknown): value is LabSummary {
  const { done, of, isFinished, next, at } = Object(value);
  const isNextValid = next === undefined || (typeof next === 'string' && /^[A-Z]\d+$/.test(next));
  return [done, of, at].every(Number.isSafeInteger) && typeof isFinished === 'boolean' && isNextValid;
}

/** Undefined if the lab has never been graded in this browser. */
export function readSummary(store: Store, course: string, lab: string): LabSummary | undefined {
  try {
    const value: unknown = JSON.parse(store.get(summaryKey(course, lab)) ?? 'null');
    return isSummary(value) ? value : undefined;
  } catch {
    return undefined;
  }
}

/**
 * The lab that was graded last or, if that is finished, the first unfinished one after it, and failing that before it.
 * `labs` are in the course's order. Undefined if none has been graded, or all are finished.
 */
export function labToContinue<Lab extends { readonly summary: LabSummary | undefined }>(
  labs: readonly Lab[],
): Lab | undefined {
  const latest = Math.max(...labs.flatMap(({ summary }) => summary?.at ?? []));
  const place = labs.findIndex(({ summary }) => summary?.at === latest);
  if (place < 0) return undefined;
  return [...labs.slice(place), ...labs.slice(0, place)].find(({ summary }) => !summary?.isFinished);
}
