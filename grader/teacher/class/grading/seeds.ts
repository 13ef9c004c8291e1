/** Which of the course key's seeds a class is graded with. */
import { EVERYBODY } from '../../../grading/judge/lab/official.ts';
import { type Assignment, testedParts } from '../../course/assignments.ts';

/** A folder of results records this at its first run, so that a regrade uses the same seeds. */
export interface Seeds {
  /** False only in a folder that version 1.0 or earlier began, in which each student or group keeps their own. */
  readonly sameSeeds: boolean;
  /** Takes the place of every student's id if the seeds are shared. Default: `EVERYBODY`. */
  readonly sharedId?: string | undefined;
}

/** For an assignment that has not been graded yet. */
export function newSeeds(assignment: Assignment): Seeds {
  // The feedback on an earlier part of a split lab has revealed seeds of that part's tests.
  const testsEarlierParts = testedParts(assignment)?.length !== assignment.parts?.length;
  return { sameSeeds: true, ...(testsEarlierParts && { sharedId: `${EVERYBODY}-${assignment.name}` }) };
}

/** The id that a team's seeds are derived from, as `grade --official --student` takes it. */
export const seedIdOf = ({ sameSeeds, sharedId = EVERYBODY }: Seeds, team: string): string =>
  sameSeeds ? sharedId : team;
