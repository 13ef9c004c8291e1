/** The script for the home page: `page.browser.ts`, the visitor's progress, and the loading of the cluster. */
import './page.browser.ts';
import { showProgress } from './home-progress.browser.ts';
import { load } from './load.browser.ts';

async function showCluster(): Promise<void> {
  const element = document.querySelector<HTMLElement>('.live-cluster > [data-script]');
  const script = element?.dataset.script;
  if (element === null || script === undefined) return;
  delete element.dataset.script;
  // The simulator must not delay the first paint.
  await new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve)));
  const show = await load<(element: HTMLElement) => void>(script).catch(() => undefined);
  if (show === undefined) element.textContent = 'The simulator could not be loaded. Reload the page to try again.';
  else show(element);
}

void showCluster();
addEventListener('replaced', showCluster);
showProgress();
// Back may bring up this page as it was left, without running its script again.
for (const event of ['replaced', 'storage', 'pageshow']) addEventListener(event, showProgress);
