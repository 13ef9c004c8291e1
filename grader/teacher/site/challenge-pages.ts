/** The pages in challenges/: their list, and each challenge's own. */
import { escaped } from '../../views/picture/svg-text.ts';
import { dataScript } from '../../web/page/document.ts';
import { challengeMain } from '../../web/playground/challenge/markup.ts';
import { playCommand, statementOf } from './challenge-box.ts';
import type { ListedChallenge } from './challenge-list.ts';
import { LIST_SUMMARY, LIST_TITLE, listPage, shippedIn } from './challenge-list-page.ts';
import {
  CHALLENGE_LIST,
  challengePath,
  fixKitScript,
  graphScript,
  type OwnPageData,
  workerScript,
} from './challenge-paths.ts';
import { documentOf, frame, HOME_PAGE, type Site } from './pages.ts';
import { hrefOf } from './rendering.ts';
import { wordsIn } from './words.ts';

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
    page: LIST_TITLE,
    title: escaped(it.title),
    text: [escaped(it.objective), escaped(it.task), shippedIn(it)].join(' '),
  }));
  return [{ id: CHALLENGE_LIST, page: LIST_TITLE, title: LIST_TITLE, text: LIST_SUMMARY }, ...sections].map((it) =>
    JSON.stringify(it),
  );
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
  const list = link('list', hrefOf(page, CHALLENGE_LIST), LIST_TITLE);
  const anchor = topic.anchor === undefined ? '' : `#${topic.anchor}`;
  const turns = [link('reading', hrefOf(page, topic.page) + anchor, `Read “${topic.title}”`)];
  if (next !== undefined) {
    const href = hrefOf(page, challengePath(next.id));
    turns.push(`<a id="next" href="${href}" rel="next">Next: ${escaped(next.title)}</a>`);
  }
  if (origin.folder === undefined) {
    const main = `<p class="forms">${list} · ${place}</p><h1>${title}</h1>
${statementOf(challenge)}${playCommand(challenge, wordsIn.en)}<p class="turns">${turns.join('')}</p>`;
    return frame(site, { page, language: 'en' }, title, main);
  }
  const worker = hrefOf(page, workerScript(origin.folder));
  const graph = hrefOf(page, graphScript(origin.folder, id));
  const fixKit = site.editor === undefined ? undefined : hrefOf(page, fixKitScript(origin.folder));
  const data: OwnPageData = { id, place, worker, graph, fixKit };
  const { build } = challenge;
  const last =
    build === undefined
      ? link('build', hrefOf(page, topic.page) + anchor, `Read on in chapter ${origin.number}`)
      : link('build', hrefOf(page, build.page) + build.fragment, build.text);
  const links = [link('home', hrefOf(page, HOME_PAGE), site.home.title), list, ...turns, last];
  const body = `${challengeMain(challenge, `<nav>${links.join('\n')}</nav>`)}\n${dataScript(data)}`;
  const policy = { loadsFiles: true, runsPrograms: true };
  return documentOf(
    { page, language: 'en' },
    { title: `${title} · ${site.home.title}`, name: 'challenge', policy },
    body,
  );
}
