/** The script of a challenge's own page. */
import { pageData } from '../../web/page/panes.browser.ts';
import type { ChallengeData, Link } from '../../web/playground/challenge/page-data.ts';
import { openChallenge } from '../../web/playground/challenge/player.browser.ts';
import type { OwnPageData } from './challenge-paths.ts';
import { load } from './load.browser.ts';

const site = new URL('..', (document.currentScript as HTMLScriptElement).src); // a classic script in assets/
const root = document.querySelector('main') as HTMLElement; // `challengeMain` writes it

function linkOf(id: string): Link | undefined {
  const link = document.querySelector<HTMLAnchorElement>(`a#${id}`);
  return link === null ? undefined : { href: link.href, text: link.text };
}

void openChallenge(root, async () => {
  const { id, place, worker, graph } = pageData<OwnPageData>();
  const [workerCode, data] = await Promise.all([load<string>(worker), load<ChallengeData>(graph)]);
  const list = linkOf('list');
  const links = { home: linkOf('home'), list: list && { ...list, place }, reading: linkOf('reading') };
  return { ...data, ...links, next: linkOf('next'), id, workerCode, site: site.pathname };
});
