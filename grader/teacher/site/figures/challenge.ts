/** A challenge that belongs to a chapter instead of a lab. The playground's worker runs this file too. */
import { boundsOf } from '../../../grading/course/make-world.ts';
import type { Challenge, Repair } from '../../../grading/course/playground.ts';
import type { Protocol } from '../../../grading/course/suite.ts';
import type { LabDefinitions } from '../../../web/playground/lab.ts';
import { ownProgram, type Roles, untypedProtocol } from './own-program.ts';

/** A chapter's `challenges.ts` exports a list of these as `challenges`. */
export type ChapterChallenge = Omit<Challenge, 'protocol' | 'variant' | 'repair' | 'step'> &
  (
    | {
        /** The program, as in a figure. Its nodes must keep their state as plain data, in fields without a `#`. */
        readonly roles: Roles;
        readonly repair?: never;
      }
    | {
        /** Role → the name of a class that the chapter's flawed/ID.ts exports. Each class needs a `status`. */
        readonly roles: { readonly [role: string]: string };
        readonly repair: Repair;
      }
  );

export const protocolOf = (challenge: ChapterChallenge): Protocol =>
  challenge.repair === undefined ? ownProgram(challenge.roles).protocol : untypedProtocol(challenge.roles);

/** To the playground, a chapter is a lab that has nothing but challenges. `chapter`: its folder. */
export const definitionsOf = (chapter: string, challenges: readonly ChapterChallenge[]): LabDefinitions => ({
  playground: { worlds: [], challenges: challenges.map((it) => ({ ...it, protocol: protocolOf(it) })) },
  tests: [],
  bounds: boundsOf({}),
  manifest: { id: chapter, parts: [] },
});
