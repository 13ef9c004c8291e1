/** The script of a self-contained report, and of the page of a single run (`html.ts`). */
import { nothing } from 'lit-html';
import { codeMarks, shownLinesIn } from '../../views/reports/code-marks.ts';
import { Panes, pageData } from '../page/panes.browser.ts';
import { ListingPane } from './listing-pane.browser.ts';
import type { ReportPageData } from './page-data.ts';
import type { ReportHost } from './report-host.ts';
import { ReportView } from './report-view.browser.ts';
import { RunView } from './run-view.browser.ts';
import { explanation } from './topic-details.browser.ts';
import { ErrorBoundary, type GoTo } from './words.browser.ts';

const data = pageData<ReportPageData>();
const { files } = data.kind === 'report' ? data.shown : data;
const panes = new Panes();
const results = document.getElementById('results') as HTMLElement; // the page has it
const code = files && new ListingPane(panes.element('code'));
if (files !== undefined) {
  code?.setFiles(files);
  panes.keepAbove('code', 'run');
  panes.prepare('run');
}

const host: ReportHost = {
  revealRun: () => panes.show('run'),
  ...(code && {
    openSource({ file, line }) {
      if (!panes.isVisible('code')) panes.show('code');
      code.turnTo(file, line);
    },
    scrollCode: (place, isOutlined) => code.scrollTo(place, isOutlined),
  }),
};

if (data.kind === 'report') {
  const onChange = () => code?.mark({ lines: view.marks(), graded: {} });
  const view = new ReportView(results, panes.element('run'), { ...host, onChange, onEvent: onChange });
  view.show(data.shown);
  if (data.chosen !== undefined) view.choose(data.chosen);
  const first = view.firstLine();
  if (first !== undefined) {
    // What stands above the results, such as the grade, is to be read first.
    if (document.querySelector('.lead') === null) view.revealChosen();
    code?.scrollTo(first, false);
  }
} else {
  const lines = shownLinesIn(data.entries.claim);
  const onEvent = () => code?.mark({ lines: runView.marks ?? codeMarks(lines), graded: {} });
  const context = { host: { ...host, onEvent }, files, folder: '' };
  const runView = new RunView(panes.element('run'), context);
  const goTo: GoTo = (event, place) => {
    host.revealRun();
    runView.goTo(event, place);
  };
  const boundary = new ErrorBoundary(results, 'report-view');
  boundary.attempt(() => boundary.draw(explanation(data.entries, data.run, nothing, goTo, context)));
  if (data.run.events.length === 0) {
    runView.clear('This run has no events to draw.');
  } else {
    runView.show(data.run, context, lines);
    host.revealRun(); // a narrow window has room for one pane, and the run is what the reader came for
  }
}
