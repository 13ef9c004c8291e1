/** Lays out the list of challenges, and each challenge's own page. */
import { escaped } from '../../views/picture/svg-text.ts';
import { dataScript } from '../../web/page/document.ts';
import { challengeMain, withCode } from '../../web/playground/challenge/markup.ts';
import { playCommand, statementOf } from './challenge-box.ts';
import type { ListedChallenge } from './challenge-list.ts';
import { CHALLENGE_LIST, challengePath, graphScript, type OwnPageData, workerScript } from './challenge-paths.ts';
import { documentOf, frame, HOME_PAGE, type Site } from './pages.ts';
import { hrefOf } from './rendering.ts';
import { wordsIn } from './words.ts';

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

/** The script finds the links by their ids, and puts them into the top bar of the challenge's screen. */
function ownPage(site: Site, challenge: ListedChallenge, all: readonly ListedChallenge[]): string {
  const { id, topic, origin } = challenge;
  const page = challengePath(id);
  const title = escaped(challenge.title);
  const index = all.indexOf(challenge);
  const place = `${index + 1} of ${all.length}`;
  const next = all[index + 1];
  const link = (id: string, to: string, text: string) => `<a id="${id}" href="${to}">${text}</a>`;
  const list = link('list', hrefOf(page, CHALLENGE_LIST), TITLE);
  const anchor = topic.anchor === undefined ? '' : `#${topic.anchor}`;
  const turns = [link('reading', hrefOf(page, topic.page) + anchor, `Read “${topic.title}”`)];
  if (next !== undefined)
    turns.push(link('next', hrefOf(page, challengePath(next.id)), `Next: ${escaped(next.title)}`));
  if (origin.folder === undefined) {
    const main = `<p class="forms">${list} · ${place}</p><h1>${title}</h1>
${statementOf(challenge)}${playCommand(challenge, wordsIn.en)}<p class="turns">${turns.join('')}</p>`;
    return frame(site, { page, language: 'en' }, title, main);
  }
  const [worker, graph] = [hrefOf(page, workerScript(origin.folder)), hrefOf(page, graphScript(origin.folder, id))];
  const data: OwnPageData = { id, place, worker, graph };
  const links = [link('home', hrefOf(page, HOME_PAGE), site.home.title), list, ...turns];
  const body = `${challengeMain(challenge, `<nav>${links.join('\n')}</nav>`)}\n${dataScript(data)}`;
  const policy = { loadsFiles: true, runsPrograms: true };
  return documentOf(
    { page, language: 'en' },
    { title: `${title} · ${site.home.title}`, name: 'challenge', policy },
    body,
  );
}
