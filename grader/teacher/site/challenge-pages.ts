/** Lays out the list of challenges, and each challenge's own page. */
import { escaped } from '../../views/picture/svg-text.ts';
import { standaloneChallenge, withCode } from './challenge-box.ts';
import type { ListedChallenge } from './challenge-list.ts';
import { CHALLENGE_LIST, challengePath } from './challenge-paths.ts';
import { frame, type Site } from './pages.ts';
import { hrefOf } from './rendering.ts';

const TITLE = 'Break the protocol';
const SUMMARY =
  'In these challenges, you decide which messages arrive, which timers fire and which nodes crash. ' +
  'Find a run that goes wrong, in as few moves as you can. You need no code.';

const difficulties = { 1: 'Very easy', 2: 'Easy', 3: 'Medium', 4: 'Hard', 5: 'Very hard' };

/** Path in the site → content. `challenges`: in order. */
export function challengePages(site: Site, challenges: readonly ListedChallenge[]): Map<string, string> {
  const files = new Map<string, string>();
  if (site.hasChallenges || challenges.length > 0) files.set(CHALLENGE_LIST, listPage(site, challenges));
  for (const challenge of challenges) files.set(challengePath(challenge.id), ownPage(site, challenge, challenges));
  return files;
}

/** What the search knows about these pages, as JSON. Hints and explanations would give away the solutions. */
export function challengeSections(challenges: readonly ListedChallenge[]): string[] {
  if (challenges.length === 0) return [];
  const sections = challenges.map((it) => ({
    id: challengePath(it.id),
    page: TITLE,
    title: escaped(it.title),
    text: [escaped(it.objective), escaped(it.task), shippedIn(it)].join(' '),
  }));
  return [{ id: CHALLENGE_LIST, page: TITLE, title: TITLE, text: SUMMARY }, ...sections].map((it) =>
    JSON.stringify(it),
  );
}

const shippedIn = ({ shipped }: ListedChallenge): string =>
  shipped === undefined ? '' : escaped(`Shipped in ${shipped.system} ${shipped.version}`);

const groupOf = ({ tutorial, difficulty }: ListedChallenge): string =>
  tutorial === undefined ? difficulties[difficulty] : 'Start here';

/** `challenges.browser.ts` fills in what this browser has won. */
function listPage(site: Site, challenges: readonly ListedChallenge[]): string {
  const groups = [...new Set(challenges.map(groupOf))];
  const headings = groups.map((text) => ({ level: 2, id: text.toLowerCase().replace(' ', '-'), text }));
  const lists = headings.map(({ id, text }) => {
    const cards = challenges.filter((it) => groupOf(it) === text).map(cardOf);
    return `<h2 id="${id}">${text}</h2><ul class="challenge-list">${cards.join('\n')}</ul>`;
  });
  const main = `<h1>${TITLE}</h1><p class="summary">${SUMMARY}</p><p class="forms" id="challenges-won"></p>
${lists.join('\n') || '<p>This course has no challenges yet.</p>'}`;
  return frame(site, { page: CHALLENGE_LIST, language: 'en' }, TITLE, main, headings);
}

function cardOf(challenge: ListedChallenge): string {
  const { id, title, objective, topic, origin, shipped, tutorial } = challenge;
  const details = [topic.title];
  if (tutorial !== undefined) details.push('Teaches the controls');
  if (shipped !== undefined) details.push(`<b class="shipped">${shippedIn(challenge)}</b>`);
  // Wins under `lockstep play` are not recorded here.
  const result = origin.folder === undefined ? '' : `<p class="result" data-result-of="${id}"></p>`;
  if (origin.folder === undefined) details.push('Needs <code>lockstep play</code>');
  return `<li><h3><a href="${hrefOf(CHALLENGE_LIST, challengePath(id))}">${escaped(title)}</a></h3>
<p>${withCode(objective)}</p><p class="forms">${details.join(' · ')}</p>${result}</li>`;
}

function ownPage(site: Site, challenge: ListedChallenge, all: readonly ListedChallenge[]): string {
  const { id, difficulty, topic } = challenge;
  const page = challengePath(id);
  const title = escaped(challenge.title);
  const place = all.indexOf(challenge);
  const list = `<a href="${hrefOf(page, CHALLENGE_LIST)}">${TITLE}</a>`;
  const reading = hrefOf(page, topic.page) + (topic.anchor === undefined ? '' : `#${topic.anchor}`);
  const turns = [`<a href="${reading}"><small>Read about it</small> ${topic.fullTitle}</a>`];
  const next = all[place + 1];
  if (next !== undefined) {
    const href = hrefOf(page, challengePath(next.id));
    turns.push(`<a href="${href}" rel="next"><small>Next</small> ${escaped(next.title)}</a>`);
  }
  const main = `<p class="forms">${list} · ${place + 1} of ${all.length} · ${difficulties[difficulty]}</p>
<h1>${title}</h1>${standaloneChallenge(challenge)}<p class="turns">${turns.join('')}</p>`;
  return frame(site, { page, language: 'en' }, title, main);
}
