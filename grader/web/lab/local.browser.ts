/** The script of a lab's page on the student's own machine. */
import { unpoolBaselines } from '../../grading/work/text-pool.ts';
import { isLabDone } from '../../views/reports/milestone.ts';
import { pageData } from '../page/panes.browser.ts';
import { challengePath } from '../playground/challenge/markup.ts';
import { ListingPane } from '../report/listing-pane.browser.ts';
import { LabPage } from './lab-page.browser.ts';
import { lessonDataPath } from './lesson-data.ts';
import type { Fragment, LocalData, ServedOutcome, ServerEvent } from './local-data.ts';
import type { Files, TestsDone } from './page-data.ts';

const data = pageData<LocalData>();
const wanted: Fragment = Object.fromEntries(new URLSearchParams(location.hash.slice(1)));
let files: Files = {};
let onProgress = (_tests: TestsDone) => {};

async function fetchFromServer(path: string, options?: RequestInit): Promise<Response> {
  const response = await fetch(path, options).catch(() => {
    throw new Error('The command that serves this page has exited. Run it again, and use the page that it opens.');
  });
  if (!response.ok) throw new Error(await response.text());
  return response;
}

const page = new LabPage(data, {
  hasFiles: true,
  welcome: 'Whenever you save a file, this page grades it.',
  code: async () => (await fetchFromServer('playground.js')).text(),
  challengeUrl: challengePath,
  async grade(request, signal, listener) {
    onProgress = listener;
    const response = await fetchFromServer('grade', { method: 'POST', body: JSON.stringify(request), signal });
    const outcome: ServedOutcome = await response.json();
    return outcome.kind === 'graded' ? { ...outcome, baselines: unpoolBaselines(outcome.baselines) } : outcome;
  },
  isFinished: ({ done }) => isLabDone(data.manifest, done),
  files: () => files,
  reveal: ({ file, line }) => code.turnTo(file, line),
  turnTo: (file, line) => code.turnTo(file, line),
  mark: (marks) => code.mark(marks),
  scrollTo: (place, isOutlined) => code.scrollTo(place, isOutlined),
});
const code = new ListingPane(page.panes.element('code'), 'Edit these files in your own editor.');

/** The lesson is fetched separately, because the kit has to render it first. */
async function loadLesson(): Promise<void> {
  const { id } = data.manifest;
  try {
    page.openLesson(await (await fetchFromServer(data.site + lessonDataPath(id))).json());
  } catch (error) {
    const text = `The lesson cannot be shown here, so read it in labs/${id}/README.md. ${(error as Error).message}`;
    page.panes.element('lesson').querySelector('article')?.replaceChildren(text);
  }
}
const lessonLoaded = loadLesson();

/** Only for the first grading. */
let topic = wanted.topic;

async function onEvent(event: ServerEvent): Promise<void> {
  if (event.kind === 'progress') return onProgress(event);
  if (event.kind === 'unreadable') return page.fail(event.text);
  const isEdit = Object.keys(files).length > 0; // the first event only delivers the files
  if (isEdit) page.markStale();
  files = event.files;
  code.setFiles(files);
  if (!isEdit) page.turnToCode(); // the lesson may have arrived first
  page.playground?.setProgram(event.program);
  const show = topic;
  topic = undefined;
  const report = await page.grade(show === undefined ? {} : { part: wanted.part, test: wanted.test, show });
  await lessonLoaded;
  if (isEdit || wanted.step === undefined) page.resume();
  if (report !== undefined) page.openFailure();
  // This comes last, because turning to a step may hide the run.
  if (report !== undefined && show !== undefined) page.choose(show);
}

let server: EventSource | undefined;
/** The last event that was about the files. */
let lastFilesEvent = '';

/** A browser allows only six connections to a server, so a hidden tab gives up its own. */
function followWhileVisible(): void {
  server?.close();
  if (document.hidden) return;
  server = new EventSource('events');
  let isFirst = true;
  server.addEventListener('message', ({ data }) => {
    const event: ServerEvent = JSON.parse(data);
    // A connection starts with the files as they are now, which this page may have graded already.
    const isKnown = isFirst && data === lastFilesEvent;
    isFirst = false;
    if (event.kind !== 'progress') lastFilesEvent = data;
    if (!isKnown) void onEvent(event);
  });
  server.addEventListener('error', () => {
    server?.close(); // a new server has a new address
    page.fail('The lockstep command has exited, so this page no longer updates when you save.');
  });
}
document.addEventListener('visibilitychange', followWhileVisible);
followWhileVisible();

/** The lesson overwrites the fragment with its step, so the tab remembers what a reload should play. */
const PLAYING = `${location.pathname} playing`;

function playedBeforeReload(): Fragment | undefined {
  try {
    return JSON.parse(sessionStorage.getItem(PLAYING) ?? 'null') ?? undefined;
  } catch {
    return undefined; // storage is unavailable
  }
}

const toPlay = wanted.step === undefined ? wanted : playedBeforeReload();
addEventListener('pagehide', () => {
  const isPlaying = page.panes.selected.includes('playground');
  sessionStorage.setItem(PLAYING, JSON.stringify(isPlaying ? (toPlay ?? {}) : null));
});

const { run } = data;
if (run !== undefined) page.play((playground) => playground.openRun(run));
else if (topic !== undefined) page.panes.show('results');
else if (toPlay !== undefined) page.play((playground) => playground.start(toPlay));
