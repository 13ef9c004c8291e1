/** Lays out the list of challenges. `challenge-list.browser.ts` fills in what this browser has won. */
import { escaped } from '../../views/picture/svg-text.ts';
import { withCode } from '../../web/playground/challenge/markup.ts';
import type { ListedChallenge } from './challenge-list.ts';
import { CHALLENGE_LIST, challengePath } from './challenge-paths.ts';
import { frame, type Site } from './pages.ts';
import { hrefOf } from './rendering.ts';

export const LIST_TITLE = 'Break the protocol';
export const LIST_SUMMARY =
  'You decide which messages arrive, which timers fire and which nodes crash. ' +
  'Find a run that goes wrong, in as few moves as you can. Winning takes no code.';

const difficulties = { 1: 'Very easy', 2: 'Easy', 3: 'Medium', 4: 'Hard', 5: 'Very hard' };

const groupOf = ({ tutorial, difficulty }: ListedChallenge): string =>
  tutorial === undefined ? difficulties[difficulty] : 'Start here';

/** `challenges`: in order. */
export function listPage(site: Site, challenges: readonly ListedChallenge[]): string {
  const groups = [...new Set(challenges.map(groupOf))].map((title) => {
    const cards = challenges.flatMap((it, place) => (groupOf(it) === title ? cardOf(it, place + 1) : []));
    return groupMarkup(title, cards);
  });
  const shipped = challenges.filter((it) => it.shipped !== undefined).map(featuredCard);
  // Whoever is new should see the easiest first.
  if (shipped.length > 0) groups.splice(2, 0, groupMarkup('Bugs that shipped', shipped));
  const main = `<div class="challenge-list"><h1>${LIST_TITLE}</h1><p class="summary">${LIST_SUMMARY}</p>
<p id="challenges-won"></p>
${groups.join('\n') || '<p>This course has no challenges yet.</p>'}</div>`;
  return frame(site, { page: CHALLENGE_LIST, language: 'en' }, LIST_TITLE, main);
}

function groupMarkup(title: string, cards: readonly string[]): string {
  const id = title.toLowerCase().replaceAll(' ', '-');
  return `<section><h2 id="${id}">${title}</h2><ul>${cards.join('\n')}</ul></section>`;
}

const linkTo = ({ id }: ListedChallenge, html: string): string =>
  `<a href="${hrefOf(CHALLENGE_LIST, challengePath(id))}">${html}</a>`;

const twistOf = ({ twist, objective }: ListedChallenge): string => `<p>${withCode(twist ?? objective)}</p>`;

export const shippedIn = ({ shipped }: ListedChallenge): string =>
  shipped === undefined ? '' : escaped(`Shipped in ${shipped.system} ${shipped.version}`);

/** Wins under `lockstep play` are not recorded here. */
const resultOf = ({ id, origin }: ListedChallenge): string =>
  origin.folder === undefined
    ? '<span>Needs <code>lockstep play</code></span>'
    : `<b class="result" data-result-of="${id}"></b>`;

/** `number`: its place in the order, which its own page shows too. */
function cardOf(challenge: ListedChallenge, number: number): string {
  const { title, topic, shipped, tutorial } = challenge;
  const details = [`<span>Topic: ${topic.title}</span>`];
  if (shipped !== undefined) details.push(`<b class="shipped">${shippedIn(challenge)}</b>`);
  const link = linkTo(challenge, `${number}. ${escaped(title)}`);
  const guided = tutorial === undefined ? '' : '<p>This one shows you the controls, move by move.</p>';
  return `<li${tutorial === undefined ? '' : ' class="guided"'}><h3>${link}</h3>
${twistOf(challenge)}${guided}<p class="details">${details.join(' ')} ${resultOf(challenge)}</p></li>`;
}

function featuredCard(challenge: ListedChallenge): string {
  const { title, shipped, difficulty } = challenge;
  const system = `${escaped(shipped?.system ?? '')} <small>${escaped(shipped?.version ?? '')}</small>`;
  return `<li class="featured"><h3>${system}</h3>${twistOf(challenge)}
<p class="details">${linkTo(challenge, escaped(title))} <span>${difficulties[difficulty]}</span>
${resultOf(challenge)}</p></li>`;
}
