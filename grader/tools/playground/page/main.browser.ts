/** The script of a page that has only the playground. */
import { Panes, pageData } from '#views/browser';
import type { PageData } from '../page-data.ts';
import { PlaygroundView } from './playground.browser.ts';

const data = pageData<PageData>();

async function graphOf(challenge: string): Promise<Blob> {
  const embedded = data.graphs?.[challenge];
  if (embedded !== undefined) return new Blob([Uint8Array.from(atob(embedded), (it) => it.charCodeAt(0))]);
  const response = await fetch(`graphs/${challenge}`);
  if (!response.ok) throw new Error(await response.text());
  return response.blob();
}

const panes = new Panes();
const view = new PlaygroundView(panes.element('playground'), {
  lab: data.lab,
  menu: data.menu,
  code: async () => data.workerCode,
  graphOf,
  hasFiles: true,
});

if (data.program !== undefined) view.setProgram(data.program);
else {
  const server = new EventSource('programs');
  server.addEventListener('message', (event) => view.setProgram(JSON.parse(event.data)));
  server.addEventListener('error', () => {
    server.close(); // a new server has a new address
    panes.tools.append('The command has ended, so this page no longer updates when you save.');
  });
}

if (data.saved !== undefined) view.openRun(data.saved);
else view.start(Object.fromEntries(new URLSearchParams(location.hash.slice(1) || data.start)));
