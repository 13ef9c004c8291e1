/** Where the site keeps its challenges. The browser's scripts use this file too. */

export const CHALLENGE_LIST = 'challenges/index.html';

export const challengePath = (id: string): string => `challenges/${id}.html`;

/** The id of a challenge's box in a chapter. `number`: that of the lab or the chapter that defines it. */
export const challengeAnchor = (number: string, id: string): string => `challenge-${number}-${id}`;

/** The script with the code of a lab's or a chapter's worker. `folder`: `labAssets`, or the chapter's. */
export const workerScript = (folder: string): string => `${folder}/challenges.js`;

/** The script with one challenge's `ChallengeData`. */
export const graphScript = (folder: string, id: string): string => `${folder}/graphs/${id}.js`;
