/** The script of a challenge's self-contained page. */
import { pageData } from '../../page/panes.browser.ts';
import type { ChallengePageData } from './page-data.ts';
import { openChallenge } from './player.browser.ts';

const root = document.querySelector('main') as HTMLElement; // `challengeMain` writes it
void openChallenge(root, async () => pageData<ChallengePageData>());
