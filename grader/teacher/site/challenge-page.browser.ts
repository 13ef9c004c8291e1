/** The script of a challenge's own page. */
import { pageData } from '../../web/page/panes.browser.ts';
import type { ChallengeData, Link } from '../../web/playground/challenge/page-data.ts';
import { openChallenge } from '../../web/playground/challenge/player.browser.ts';
import type { FixKit } from '../../web/playground/fix/page-data.ts';
import type { OpenFixer } from './challenge-fixer.browser.ts';
import { FIXER_SCRIPT, type OwnPageData } from './challenge-paths.ts';
import { load } from './load.browser.ts';

const site = new URL('..', (document.currentScript as HTMLScriptElement).src); // a classic script in assets/
const root = document.querySelector('main') as HTMLElement; // `challengeMain` writes it

function linkOf(id: string): Link | undefined {
  const link = document.querySelector<HTMLAnchorElement>(`a#${id}`);
  return link === null ? undefined : { href: link.href, text: link.text };
}

async function fixerOf(id: string, graph: Blob, kitUrl: string) {
  const [openFixer, kit] = await Promise.all([load<OpenFixer>(site + FIXER_SCRIPT), load<FixKit>(kitUrl)]);
  return openFixer(site, id, graph, kit);
}

void openChallenge(root, async () => {
  const { id, place, worker, graph, fixKit } = pageData<OwnPageData>();
  const [workerCode, data] = await Promise.all([load<string>(worker), load<ChallengeData>(graph)]);
  const list = linkOf('list');
  const links = { home: linkOf('home'), list: list && { ...list, place }, reading: linkOf('reading') };
  const onward = { next: linkOf('next'), build: linkOf('build') };
  // A page that is opened from disk cannot load the compiler.
  const canCompile = fixKit !== undefined && location.protocol !== 'file:';
  const loadFixer = canCompile ? (blob: Blob) => fixerOf(id, blob, fixKit) : undefined;
  return { ...data, ...links, ...onward, id, workerCode, site: site.pathname, loadFixer };
});
