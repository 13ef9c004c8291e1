/** What a challenge's page gets from the site's build, or from `lockstep play`. */
import type { ChallengeText } from '../../../grading/course/playground.ts';

export interface ChallengeData {
  readonly text: ChallengeText;
  /** Gzipped, in base64. */
  readonly graph: string;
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
}
