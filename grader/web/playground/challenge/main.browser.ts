/** The script of a challenge's self-contained page. */
import { pageData } from '../../page/panes.browser.ts';
import { Fixer } from '../fix/fixer.browser.ts';
import { type ChallengeFileData, compilePath, FIX_WORKER } from './page-data.ts';
import { openChallenge } from './player.browser.ts';

const root = document.querySelector('main') as HTMLElement; // `challengeMain` writes it
const data = pageData<ChallengeFileData>();

async function askServer(path: string, request?: RequestInit): Promise<string> {
  const response = await fetch(path, request).catch(() => {
    throw new Error('The page cannot reach `lockstep play`. Start it again, and open the address that it prints.');
  });
  const text = await response.text();
  if (!response.ok) throw new Error(text);
  return text;
}

const loadFixer = async (graph: Blob) =>
  new Fixer(data.id, graph, {
    workerCode: () => askServer(FIX_WORKER),
    compile: async (lines) => JSON.parse(await askServer(compilePath(data.id), { method: 'POST', body: lines })),
  });

void openChallenge(root, async () => ({ ...data, loadFixer: data.isServed ? loadFixer : undefined }));
