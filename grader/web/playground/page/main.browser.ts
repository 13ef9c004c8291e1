/** The script of a page that has only the playground. */
import { Panes, pageData } from '../../page/panes.browser.ts';
import type { PlaygroundPageData } from '../page-data.ts';
import { PlaygroundView } from './playground.browser.ts';

const data = pageData<PlaygroundPageData>();

const panes = new Panes();
const view = new PlaygroundView(panes.element('playground'), {
  lab: data.lab,
  menu: data.menu,
  code: async () => data.workerCode,
  hasFiles: true,
});

view.setProgram(data.program);
if (data.saved !== undefined) view.openRun(data.saved);
else view.start(Object.fromEntries(new URLSearchParams(location.hash.slice(1) || data.start)));
