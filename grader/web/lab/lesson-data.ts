/** A lesson as a lab's page gets it, and the screens into which the page divides it. */
import type { Reader } from '../../grading/course/lesson.ts';
import { partOfStep } from '../../grading/course/lesson-steps.ts';

/** In a `LessonData`, a `title` is plain text. The URLs in its HTML are relative to the site's folder `labs/`. */
interface Passage {
  readonly title: string;
  readonly html: string;
}

export interface StepData extends Passage {
  readonly id: string;
  /** The id of its heading, as on GitHub. */
  readonly anchor: string;
  /** The hand-in file that has its todo in the skeleton. */
  readonly file: string | undefined;
  /** HTML: the declarations that it uses; '' for none. */
  readonly uses: string;
  readonly mistakes: readonly Passage[];
  readonly hints: readonly Passage[];
}

/** `title`: its whole heading, "Part A · Terms". */
export interface PartData extends Passage {
  readonly id: string;
  readonly anchor: string;
  readonly isBonus: boolean;
  /** False if the course leaves the part out. */
  readonly isAssigned: boolean;
  /** HTML: links to the sections of the notes that mention the part; '' for none. */
  readonly notes: string;
}

export interface LessonData {
  readonly reader: Reader;
  /** HTML, like `ending`. */
  readonly introduction: string;
  readonly parts: readonly PartData[];
  readonly steps: readonly StepData[];
  readonly ending: string;
}

/** Where the student copy's site has the `LessonData` for the page of `play`. */
export const lessonDataPath = (lab: string): string => `labs/${lab}-lesson.json`;

/** A screen is named by one of these, by the id of a step, or by the id of a part that has no steps. */
export const OVERVIEW = 'overview';
export const ENDING = 'end';
export const WHOLE = 'all';

export const stepsIn = ({ steps }: LessonData, part: string): StepData[] =>
  steps.filter(({ id }) => partOfStep(id) === part);

/** False for a screen of a part that the course leaves out. */
export const isAssigned = (lesson: LessonData, screen: string): boolean =>
  lesson.parts.find(({ id }) => id === partOfStep(screen))?.isAssigned ?? true;

/** The ids of the assigned steps that are not `done`. Bonus steps are optional, unless nothing else is assigned. */
export function stepsLeft(lesson: LessonData, done: readonly string[]): Record<'required' | 'optional', string[]> {
  const assigned = lesson.parts.filter((part) => part.isAssigned);
  const isOptional = (part: PartData) => part.isBonus && assigned.some(({ isBonus }) => !isBonus);
  const leftIn = (part: PartData) => stepsIn(lesson, part.id).flatMap(({ id }) => (done.includes(id) ? [] : id));
  return {
    required: assigned.filter((part) => !isOptional(part)).flatMap(leftIn),
    optional: assigned.filter(isOptional).flatMap(leftIn),
  };
}

/** In reading order, without `WHOLE`. Empty for a lesson without steps, which is only ever shown whole. */
export function screensOf(lesson: LessonData): string[] {
  if (lesson.steps.length === 0) return [];
  const ofParts = lesson.parts.flatMap((part) => {
    const steps = stepsIn(lesson, part.id);
    return steps.length === 0 ? part.id : steps.map(({ id }) => id);
  });
  return [OVERVIEW, ...ofParts, ENDING];
}

/** The screen that a URL's fragment leads to, if any. `fragment`: "step=A2", or an anchor such as "part-a--terms". */
export function screenAt(lesson: LessonData, fragment: string): string | undefined {
  const screens = screensOf(lesson);
  if (screens.length === 0) return WHOLE;
  const named = new URLSearchParams(fragment).get('step')?.toLowerCase();
  if (named !== undefined) return [...screens, WHOLE].find((it) => it.toLowerCase() === named);

  const anchor = anchorIn(fragment);
  const has = (html: string) => html.includes(` id="${anchor}"`);
  const step = lesson.steps.find((it) => it.anchor === anchor || has(it.html));
  if (step !== undefined) return step.id;
  const letter = /^part-([a-z])\b/i.exec(anchor)?.[1]?.toUpperCase();
  const part = lesson.parts.find((it) => it.id === letter || has(it.html));
  if (part !== undefined) return stepsIn(lesson, part.id)[0]?.id ?? part.id;
  if (has(lesson.introduction)) return OVERVIEW;
  return has(lesson.ending) ? ENDING : undefined;
}

/** Decodes a fragment. Unlike `decodeURIComponent`, it never throws. */
export const anchorIn = (fragment: string): string => new URLSearchParams(`id=${fragment}`).get('id') ?? '';
