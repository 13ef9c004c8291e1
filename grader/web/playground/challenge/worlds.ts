/** The worlds of a lab's public challenges and of its exam. */
import { CourseError } from '../../../grading/course/errors.ts';
import type { Challenge, ChallengeWorld, Playground } from '../../../grading/course/playground.ts';

interface Definitions {
  readonly playground?: Playground;
  readonly examWorlds?: readonly ChallengeWorld[];
}

export const challengeWorlds = ({ playground, examWorlds = [] }: Definitions): ChallengeWorld[] => [
  ...(playground?.challenges ?? []),
  ...examWorlds,
];

/** Throws a CourseError. */
export function publicChallenge({ playground }: Definitions, id: string): Challenge {
  const found = playground?.challenges?.find((it) => it.id === id);
  if (found === undefined) throw new CourseError(`This lab has no public challenge called "${id}".`);
  return found;
}

/** Throws a CourseError. */
export function challengeWorld(definitions: Definitions, id: string): ChallengeWorld {
  const found = challengeWorlds(definitions).find((it) => it.id === id);
  if (found === undefined) throw new CourseError(`This lab has no challenge called "${id}".`);
  return found;
}
