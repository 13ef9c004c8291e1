/** Blind trials: programs written from the handout alone, by authors who never saw the tests. */
import { join } from 'node:path';
import { CourseError } from '../../../grading/course/errors.ts';
import { readText } from '../../../grading/loader/read-text.ts';

/** The first trial is the one that counts: the tests were improved after each, so later ones flatter them. */
export interface Trial {
  /** The first line of the report. */
  readonly result: string;
  readonly caught: number;
  readonly wrong: number;
  readonly accepted: number;
  readonly correct: number;
}

/** The path of the report, relative to the root of the course. */
export const trialFile = (lab: string): string => `solutions/${lab}/evidence/trial.md`;

const FIRST_LINE =
  /^First blind trial: (\d+) of (\d+) wrong programs caught, (\d+) of (\d+) correct programs accepted$/;

export function loadTrial(lab: string, root: string): Trial | undefined {
  const file = readText(join(root, trialFile(lab)));
  if (file.kind !== 'text') return undefined;
  const [result = ''] = file.text.trim().split(/\r?\n/);
  const numbers = FIRST_LINE.exec(result)?.slice(1).map(Number);
  if (numbers === undefined) {
    const form = FIRST_LINE.source.slice(1, -1).replaceAll('(\\d+)', 'N');
    throw new CourseError(`The first line of ${trialFile(lab)} must have the form "${form}".`);
  }
  const [caught = 0, wrong = 0, accepted = 0, correct = 0] = numbers;
  return { result, caught, wrong, accepted, correct };
}
