/** The script of a self-contained report, and of the page of a single run (`html.ts`). */
import { nothing } from 'lit-html';
import { unpoolBaselines } from '../../grading/work/text-pool.ts';
import { Panes, pageData } from '../page/panes.browser.ts';
import type { ReportPageData } from './page-data.ts';
import { ReportView } from './report-view.browser.ts';
import { RunView } from './run-view.browser.ts';
import { explanation } from './topic-details.browser.ts';
import { ErrorBoundary } from './words.browser.ts';

const data = pageData<ReportPageData>();
const panes = new Panes();
const results = document.getElementById('results') as HTMLElement; // the page has it
const host = { revealRun: () => panes.show('run') };

if (data.kind === 'report') {
  const view = new ReportView(results, panes.element('run'), host);
  view.show({ ...data.shown, baselines: unpoolBaselines(data.baselines) });
  if (data.chosen !== undefined) view.choose(data.chosen);
} else {
  const context = { host, files: data.files, folder: '' };
  const runView = new RunView(panes.element('run'), context);
  const goTo = (event: number) => {
    host.revealRun();
    runView.goTo(event);
  };
  const boundary = new ErrorBoundary(results, 'report-view');
  boundary.attempt(() => boundary.draw(explanation(data.entries, data.run, nothing, goTo, context)));
  if (data.run.events.length === 0) {
    runView.clear('This run has no events to draw.');
  } else {
    runView.show(data.run, context);
    host.revealRun(); // a narrow window has room for one pane, and the run is what the reader came for
  }
}
