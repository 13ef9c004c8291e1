/** What a challenge's page has before its script has run, on the site and in `lockstep play`. */
import type { ChallengeText } from '../../../grading/course/playground.ts';
import { escaped } from '../../../views/picture/svg-text.ts';

export const challengePath = (id: string): string => `challenges/${id}.html`;

/** HTML. As on the screen, what is in backticks is code. */
export const withCode = (text: string): string => escaped(text).replace(/`([^`]+)`/g, '<code>$1</code>');

/** `links`: HTML. */
export const challengeMain = ({ title, objective, task }: ChallengeText, links = ''): string =>
  `<main class="challenge-page"><div class="before-loading"><h1>${escaped(title)}</h1>
<p data-summary><b>${withCode(objective)}</b></p><p>${withCode(task)}</p>
<p role="status">Loading the challenge …</p><noscript><p>It needs JavaScript.</p></noscript>${links}</div></main>`;

/** The last button of a lab's challenge. `lab`: its number. `step`: as in `Challenge`. */
export const buildLabel = (lab: string, step: string | undefined): string =>
  `Build it in lab ${lab}${step === undefined ? '' : `, step ${step}`}`;

/** What follows the address of a lab's page, to open it at this step. */
export const stepFragment = (step: string | undefined): string => (step === undefined ? '' : `#step=${step}`);
