/** The card that states a challenge in a chapter, and leads to its own page. */
import type { ChallengeText } from '../../grading/course/playground.ts';
import { chapterNumber } from '../../grading/loader/chapters.ts';
import { escaped } from '../../views/picture/svg-text.ts';
import { shortLab } from '../../views/reports/commands.ts';
import { withCode } from '../../web/playground/challenge/markup.ts';
import { challengeAnchor, challengePath } from './challenge-paths.ts';
import { labAssets } from './playgrounds.ts';
import { hrefOf } from './rendering.ts';
import type { Source } from './sources.ts';
import { type Words, wordsIn } from './words.ts';

/** The lab or the chapter that defines a challenge. */
export interface ChallengeOrigin {
  readonly kind: 'lab' | 'chapter';
  readonly number: string;
  /** The folder in the site that has its scripts. Undefined if they do not run in this edition. */
  readonly folder: string | undefined;
}

export interface SiteChallenge extends ChallengeText {
  readonly id: string;
  readonly origin: ChallengeOrigin;
}

export const labOrigin = (lab: string, runsChallenges: boolean): ChallengeOrigin => ({
  kind: 'lab',
  number: shortLab(lab),
  folder: runsChallenges ? labAssets(lab) : undefined,
});

export const chapterOrigin = (chapter: string): ChallengeOrigin => ({
  kind: 'chapter',
  number: chapterNumber(chapter),
  folder: chapter,
});

/** What `::challenge` becomes. */
export function embeddedChallenge(challenge: SiteChallenge, { page, language }: Source): string {
  const { id, title, origin } = challenge;
  const words = wordsIn[language];
  const href = hrefOf(page, challengePath(id));
  const button = `<p class="try"><a class="button primary" href="${href}">${words.challenge.start}</a></p>`;
  return `<div class="box challenge" id="${escaped(challengeAnchor(origin.number, id))}">
<p><b>${words.challenge.name} · <a href="${href}" lang="en">${escaped(title)}</a></b></p>
${statementOf(challenge)}${origin.folder === undefined ? playCommand(challenge, words) : button}</div>`;
}

export const statementOf = ({ objective, task }: SiteChallenge): string =>
  `<div class="statement" lang="en"><p data-summary><b>${withCode(objective)}</b></p>
<p>${withCode(task)}</p></div>`;

/** For a lab's challenge that does not run in this edition. */
export function playCommand({ id, origin }: SiteChallenge, words: Words): string {
  const command = escaped(`npx lockstep play ${origin.number} --challenge ${id}`);
  return `<p class="try">${words.challenge.playWith} <code class="command">${command}</code></p>`;
}
