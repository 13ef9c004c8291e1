/** What a challenge's page gets from the site's build, or from `lockstep play`. */
import type { ChallengeText } from '../../../grading/course/playground.ts';
import type { ShownRepair } from '../fix/page-data.ts';

export interface ChallengeData {
  readonly text: ChallengeText;
  /** Gzipped, in base64. */
  readonly graph: string;
  readonly repair?: ShownRepair | undefined;
}

export interface Link {
  readonly href: string;
  readonly text: string;
}

export interface ChallengePageData extends ChallengeData {
  readonly id: string;
  readonly workerCode: string;
  /** Keeps this course's saved games apart from those of others on the same host. */
  readonly site: string;
  /** The pages around this one, as far as there are any. */
  readonly home?: Link | undefined;
  readonly list?: (Link & { readonly place: string }) | undefined;
  readonly reading?: Link | undefined;
  readonly next?: Link | undefined;
  /** Where a finished challenge leads: its step of the lab, or else its chapter. Without a page, it is a command. */
  readonly build?: Link | { readonly text: string; readonly command: string } | undefined;
}

/** The data of a self-contained page. */
export interface ChallengeFileData extends ChallengePageData {
  /** Its server answers at `FIX_WORKER` and `compilePath`. */
  readonly isServed?: boolean;
}

/** Both are relative to the challenge's page. A POST to the second has the player's lines, and gets `Compiled`. */
export const FIX_WORKER = 'fix-worker.js';
export const compilePath = (challenge: string): string => `${challenge}.compiled.json`;
