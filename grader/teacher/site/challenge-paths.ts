/** Where the site keeps its challenges. The browser's scripts use this file too. */

export { challengePath } from '../../web/playground/challenge/markup.ts';

export const CHALLENGE_LIST = 'challenges/index.html';

/** The id of a challenge's box in a chapter. `number`: that of the lab or the chapter that defines it. */
export const challengeAnchor = (number: string, id: string): string => `challenge-${number}-${id}`;

/** The script with the code of a lab's or a chapter's worker. `folder`: `labAssets`, or the chapter's. */
export const workerScript = (folder: string): string => `${folder}/challenges.js`;

/** The script with one challenge's `ChallengeData`. */
export const graphScript = (folder: string, id: string): string => `${folder}/graphs/${id}.js`;

/** The script with the `FixKit` of a lab or a chapter. */
export const fixKitScript = (folder: string): string => `${folder}/fixes.js`;

/** The script that uses it. */
export const FIXER_SCRIPT = 'assets/editor/fixer.js';

/** What a challenge's own page tells its script. */
export interface OwnPageData {
  readonly id: string;
  /** "9 of 27" */
  readonly place: string;
  /** The addresses of its `workerScript` and its `graphScript`. */
  readonly worker: string;
  readonly graph: string;
  /** The address of its `fixKitScript`. Undefined if this edition has no compiler. */
  readonly fixKit: string | undefined;
}
