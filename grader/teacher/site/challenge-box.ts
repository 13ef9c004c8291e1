/** The markup of a challenge, in a chapter, on the home page and on its own page. `challenges.browser.ts` opens it. */
import type { ChallengeText } from '../../grading/course/playground.ts';
import { chapterNumber } from '../../grading/loader/chapters.ts';
import { escaped } from '../../views/picture/svg-text.ts';
import { shortLab } from '../../views/reports/commands.ts';
import { challengeAnchor, challengePath, graphScript, workerScript } from './challenge-paths.ts';
import { labAssets } from './playgrounds.ts';
import { hrefOf } from './rendering.ts';
import { homeFile, type Source } from './sources.ts';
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

/** What `::challenge` becomes. In a chapter it waits for a click, because most readers have come for the text. */
export function embeddedChallenge(challenge: SiteChallenge, { file, page, language }: Source): string {
  const { id, title, origin } = challenge;
  const words = wordsIn[language];
  const anchor = escaped(challengeAnchor(origin.number, id));
  const startsOpen = file === homeFile ? ' data-starts-open' : '';
  const link = `<a href="${hrefOf(page, challengePath(id))}" lang="en">${escaped(title)}</a>`;
  return `<div class="box challenge" id="${anchor}"${startsOpen}${dataAttributes(challenge, page, words)}>
<p><b>${words.challenge.name} · ${link}</b></p>${challengeBody(challenge, words)}</div>`;
}

/** For the challenge's own page, which has the title. */
export function standaloneChallenge(challenge: SiteChallenge): string {
  const data = dataAttributes(challenge, challengePath(challenge.id), wordsIn.en);
  return `<div class="challenge" data-starts-open data-own-page${data}>${challengeBody(challenge, wordsIn.en)}</div>`;
}

function dataAttributes({ id, origin: { kind, folder } }: SiteChallenge, page: string, words: Words): string {
  if (folder === undefined) return '';
  const data = {
    id,
    worker: hrefOf(page, workerScript(folder)),
    graph: hrefOf(page, graphScript(folder, id)),
    close: words.close,
    loading: words.challenge.loading,
    failed: kind === 'lab' ? words.challenge.failedWithCommand : words.challenge.failed,
  };
  return Object.entries(data)
    .map(([name, value]) => ` data-${name}="${escaped(value)}"`)
    .join('');
}

/** HTML. As in the view, what is in backticks is code. */
export const withCode = (text: string): string => escaped(text).replace(/`([^`]+)`/g, '<code>$1</code>');

/** The script shows the button, and hides the command. */
function challengeBody({ id, objective, task, origin }: SiteChallenge, { challenge: words }: Words): string {
  const statement = `<div class="statement" lang="en"><p data-summary><b>${withCode(objective)}</b></p>
<p>${withCode(task)}</p></div>`;
  const command = `npx lockstep play ${origin.number} --challenge ${id}`;
  const code = origin.kind === 'lab' ? `<code class="command">${escaped(command)}</code>` : '';
  if (origin.folder === undefined) return `${statement}<p class="try">${words.playWith} ${code}</p>`;
  const button = `<button type="button" class="primary" aria-expanded="false" hidden>${words.start}</button>`;
  return `${statement}<p class="try">${button} <span role="status"></span> ${code}</p>
<div class="player" lang="en" hidden></div>`;
}
