/**
 * The script of a lab's page on the site. It never runs the program unless asked to, so that a program which exhausts
 * the tab's memory cannot do so again after a reload. Opening a share counts as asking.
 */

import type { Static, TSchema } from '@sinclair/typebox';
import { html, render } from 'lit-html';
import { decodeTranscript } from '../../engine/trace/transcript.ts';
import type { Diagnostics } from '../../grading/diagnostics/type-checker.ts';
import type { Asked } from '../../grading/judge/api.ts';
import { baselinesOf } from '../../grading/work/history.ts';
import { areSameFiles } from '../../grading/work/lab.ts';
import { withWarnings } from '../../views/reports/diagnostics.ts';
import { renderJson } from '../../views/reports/json.ts';
import { plural } from '../../views/reports/style.ts';
import { LabPage } from '../lab/lab-page.browser.ts';
import { askedOf, type Files, type TestsDone } from '../lab/page-data.ts';
import type { LessonProgress } from '../lab/progress.ts';
import { download } from '../page/download.browser.ts';
import { pageData } from '../page/panes.browser.ts';
import { challengePath } from '../playground/challenge/markup.ts';
import { runIn } from '../playground/inputs.ts';
import { CodePane } from './code-pane.browser.ts';
import { backUpCourse, restoreCourse } from './course-backup.ts';
import { filesMenu, formatDateTime, type MenuGroup, type MenuItem } from './files-menu.browser.ts';
import {
  Completions,
  Description,
  EditorDiagnostics,
  programFromFiles,
  type SiteLabData,
  soughtLabOf,
  type TypesQuestion,
  testsIdOf,
} from './lab-data.ts';
import { backedUpNotice, carryOverLabel, labName, restoredNotice } from './notices.ts';
import { isStep, type Passed, Records, type SavedResults, summarise } from './records.ts';
import { SHARE_FORMAT, type Share, shareInFile } from './share.ts';
import { offerShare } from './share-dialog.browser.ts';
import { announceShare, followPastedLinks, goToShare, isShared, keepShareInAddress } from './shared-page.browser.ts';
import { labKey, Store } from './store.ts';
import { Work } from './work.ts';
import { Workers } from './workers.browser.ts';

const data = pageData<SiteLabData>();
const { manifest, skeleton } = data;
const workers = new Workers(data);
/** A page that shows a share is given no way to reach the reader's own work. */
const store = isShared
  ? Store.inMemory()
  : new Store(
      () => localStorage,
      () => sessionStorage,
    );
const course = new URL(data.site, location.href).pathname;
const work = new Work({ ...soughtLabOf(data), course }, store);
const records = new Records(store, course, manifest.id);
const share = isShared ? announceShare(data) : undefined;
if (share !== undefined) work.replace(share.files, 'you opened a share');
const tests = testsIdOf(data);
/** Several times what a browser's storage holds, so no backup is larger. In bytes. */
const OPENED_MAX = 50_000_000;
const MODIFIER = /Mac|iPhone|iPad/.test(navigator.userAgent) ? '⌘' : 'Ctrl+';

/** The last grading, perhaps from an earlier visit. */
let results = records.results;
/** The lesson's screen. */
let step: string | undefined;
/** The files that the playground has. */
let playgroundFiles: Files | undefined;
const diagnosed = new WeakMap<Files, Promise<EditorDiagnostics>>();

const page = new LabPage(data, {
  hasFiles: false,
  welcome: records.progress.done.length === 0 ? 'Not graded yet.' : 'The ticks are from your last grading.',
  code: async () => (await workers.labAsset('playground.js')).text(),
  challengeUrl: (challenge) => data.site + challengePath(challenge),
  async grade(request, signal, onProgress) {
    const files = request.show === undefined ? work.files : (results ?? work).files;
    if (page.panes.isVisible('playground')) updatePlayground();
    const judged = await judge(files, askedOf(request), signal, onProgress);
    return outcomeOf({ ...judged, files });
  },
  diagnose: diagnoseProgram,
  reveal: (place) => code.reveal(place),
  files: () => work.files,
  turnTo: (file, line) => code.turnTo(file, line),
  mark: (marks) => code.mark(marks),
  scrollTo: (place, isOutlined) => code.scrollTo(place, isOutlined),
  onPlayground: updatePlayground,
  onResults: ({ report, engineNotes, files }, request, progress) =>
    saveResults({ report, engineNotes, files, request, tests }, progress),
  onStep(screen) {
    step = screen;
    keepShareInAddress(step);
  },
  shareReport,
  shareRun: (run, position) => shareView({ kind: 'playground', run, position }, playgroundFiles ?? work.files),
  isFinished: (progress) => !isShared && summaryAfter(progress).isFinished,
  linkOnwards:
    data.nextLab === undefined
      ? html`<a class="button" href="${data.site}index.html">See all labs</a>`
      : html`<a class="button primary" href="./${data.nextLab}.html">Go on to ${labName(data.nextLab)}</a>`,
});

const code = new CodePane(
  page.panes.element('code'),
  data,
  work,
  {
    diagnose: () => diagnose(work.files),
    completions: (file, at) => askTypes(work.files, { kind: 'completions', file, at }, Completions, []),
    describe: (file, at, completion) =>
      askTypes(work.files, { kind: 'describe', file, at, completion }, Description, null),
  },
  { isShared, onChange: () => page.markStale(), openOther },
);

/** The page works without a type checker, so if that fails, the answer is `otherwise`. */
async function askTypes<Schema extends TSchema>(
  files: Files,
  question: TypesQuestion,
  schema: Schema,
  otherwise: Static<Schema>,
): Promise<Static<Schema>> {
  // It is a large download that no verdict needs, so it waits for the first edit, hover or completion.
  if (files === skeleton && question.kind === 'diagnose') return otherwise;
  return workers.askTypes(files, question, schema).catch(() => otherwise);
}

function diagnose(files: Files): Promise<EditorDiagnostics> {
  const found =
    diagnosed.get(files) ?? askTypes(files, { kind: 'diagnose' }, EditorDiagnostics, { typeErrors: [], warnings: [] });
  diagnosed.set(files, found);
  return found;
}

/** Leaves out the files that nothing imports. */
async function diagnoseProgram(files: Files): Promise<Diagnostics> {
  const { typeErrors, warnings } = await diagnose(files);
  const program = programFromFiles(data, files);
  const isUsed = ({ file }: { readonly file: string }) => program.files.has(file);
  return { typeErrors: typeErrors.filter(isUsed), warnings: warnings.filter(isUsed) };
}

/** Set while a program runs. If it is set when the page loads, and no other tab has the lab open, a tab has crashed. */
const runningKey = `${labKey(course, manifest.id)} running`;
const setRunning = (isRunning: boolean) => store.set(runningKey, isRunning ? 'yes' : '');
/** A new grading starts before the one that it replaces has ended. */
let gradingsInProgress = 0;

async function judge(files: Files, asked: Asked, signal: AbortSignal, onProgress: (tests: TestsDone) => void) {
  gradingsInProgress++;
  setRunning(true);
  try {
    return await workers.grade(files, asked, signal, onProgress);
  } finally {
    gradingsInProgress--;
    setRunning(gradingsInProgress > 0);
  }
}

function outcomeOf({ report, engineNotes, files }: Pick<SavedResults, 'report' | 'engineNotes' | 'files'>) {
  const baselines = baselinesOf(records.history, { report, files, skeleton: work.skeleton }, work.start);
  return { kind: 'graded', report, engineNotes, files, baselines } as const;
}

function updatePlayground(): void {
  const { files } = work;
  if (files === playgroundFiles) return;
  playgroundFiles = files;
  workers.build(files, data.entries.playground).then(
    ({ program, problems, sourceHash }) =>
      page.playground?.setProgram({ label: 'handed in', folder: '', sourceHash, built: program, problems }),
    (error: Error) => {
      playgroundFiles = undefined;
      page.fail(error.message);
    },
  );
}

/** The same bytes as `lockstep grade --format json` writes in the student copy. */
async function downloadReport(): Promise<void> {
  code.say('Preparing the report …');
  const asked = { quick: true, failFast: true, showsMore: true };
  try {
    const { files } = work;
    const { signal } = new AbortController();
    const [{ report }, { warnings }] = await Promise.all([
      judge(files, asked, signal, () => {}),
      diagnoseProgram(files),
    ]);
    download(`${manifest.id}-report.json`, renderJson(withWarnings(report, warnings)));
    code.say();
  } catch (error) {
    code.say((error as Error).message); // the workers throw nothing else
  }
}

function summaryAfter(progress: LessonProgress) {
  const steps = data.lesson.steps.map(({ id }) => id);
  const required = manifest.parts.filter(({ id, bonus }) => !bonus && data.parts.includes(id)).map(({ id }) => id);
  return summarise(progress, steps, required.length > 0 ? required : data.parts, Date.now());
}

function saveResults(latest: SavedResults, progress: LessonProgress): void {
  results = latest;
  records.keep(latest, progress, summaryAfter(progress), work.skeleton);
}

function savePosition(): void {
  records.position = { step, panes: page.panes.selected, cursor: code.cursor, report: page.reportView.position };
}

/** Opens the page as the student left it, unless its address leads to another step. */
function resume(): void {
  const { position, progress } = records;
  page.openLesson(data.lesson, progress, position?.step ?? progress.next);
  if (results !== undefined) {
    page.reportView.waitForReader();
    page.restore(outcomeOf(results), results.request, results.tests !== tests);
    if (!areSameFiles(results.files, work.files)) page.markStale();
  }
  if (position === undefined || position.step !== step) return;
  // Not the playground, which would run the program.
  for (const pane of position.panes) if (['lesson', 'results', 'code', 'run'].includes(pane)) page.panes.show(pane);
  page.reportView.moveTo(position.report ?? {});
  code.turnTo(position.cursor.file, position.cursor.line);
}

/** `files` and `testsId`: those that made the run. */
function shareView(view: Share['view'], files: Files, testsId = tests): void {
  offerShare(
    { format: SHARE_FORMAT, lab: manifest.id, tests: testsId, step, view, files },
    !areSameFiles(files, work.files),
  );
}

function shareReport(): void {
  const view = { kind: 'report', request: results?.request ?? {}, position: page.reportView.position } as const;
  shareView(view, (results ?? work).files, results?.tests);
}

/** Shares the files as they are now, even if they have no report because they hang. */
function shareCode(): void {
  if (results !== undefined && areSameFiles(results.files, work.files)) shareReport();
  else shareView({ kind: 'report', request: {}, position: {} }, work.files);
}

async function showShare(): Promise<void> {
  page.openLesson(data.lesson, undefined, share?.step);
  addEventListener('hashchange', () => keepShareInAddress(step));
  if (share === undefined) return;
  const { view } = share;
  if (view.kind === 'playground') return page.play((playground) => playground.openRun(view.run, view.position));
  page.panes.show('results');
  if ((await page.grade(view.request)) === undefined) return;
  if (view.position.event !== undefined) page.panes.show('run');
  page.reportView.moveTo(view.position);
}

function backUpAll(): void {
  const { text, labs } = backUpCourse(store, course);
  const name = `labs-backup-${new Date().toISOString().slice(0, 10)}.json`;
  if (labs.length > 0) download(name, text);
  code.say(labs.length > 0 ? backedUpNotice(name, labs) : 'You have not edited any lab in this browser yet.');
}

async function restoreAll(file: File): Promise<void> {
  if (file.size > OPENED_MAX) throw new Error('It is far too large for a backup.');
  const text = await file.text();
  const { restored, skipped } = restoreCourse(text, store, { id: manifest.id, course }, work);
  code.changed();
  code.say(restoredNotice(restored, skipped), ...work.notices);
  if (restored.includes(manifest.id)) void page.gradeAndShow();
}

/** See `CodeHost`. */
async function openOther(file: File): Promise<void> {
  if (file.size > OPENED_MAX) throw new Error('It is far too large for a share or a saved run.');
  const decoded = decodeTranscript(new Uint8Array(await file.arrayBuffer()));
  if (decoded.kind === 'transcript') {
    const { transcript } = decoded;
    if (transcript.lab !== manifest.id) throw new Error(`Open it on the page of ${labName(transcript.lab)}.`);
    code.say(`${file.name} contains no code, so the playground repeats its run with your program.`);
    return page.play((playground) => playground.openRun(runIn(transcript)));
  }
  const opened = shareInFile(await file.text());
  if (!data.labs.includes(opened.lab)) throw new Error(`It is for lab ${opened.lab}, which this site does not have.`);
  goToShare(opened);
}

/** An item that reports in the Code pane. */
const item = (label: string, act: () => unknown): MenuItem => ({
  label,
  act() {
    page.panes.show('code');
    act();
  },
});

function passedItem(passed: Passed): MenuItem {
  const steps = passed.done.filter(isStep).length;
  const what = steps > 0 ? plural(steps, 'step') : plural(passed.done.length, 'part');
  return item(`Go back to the last version that passed ${what} (${formatDateTime(passed.at)})`, () => {
    code.goBackTo(passed);
    void page.gradeAndShow();
  });
}

function menuGroups(): MenuGroup[] {
  const forAnyCode = [
    { label: 'Share this code …', act: shareCode },
    item('Download the report as JSON', downloadReport),
  ];
  if (isShared) return [{ items: [item('Download a zip of this code', () => code.downloadZip()), ...forAnyCode] }];
  const { passed } = records;
  const { continues } = manifest;
  return [
    {
      items: [
        item('Download a zip to hand in', () => code.downloadZip()),
        item('Open a zip or a file …', () => code.chooseFiles()),
        item(code.resetLabel, () => code.reset()),
        ...(passed === undefined || areSameFiles(passed.files, work.files) ? [] : [passedItem(passed)]),
        ...(continues === undefined ? [] : [item(carryOverLabel(continues.lab), () => code.carryOver())]),
        ...forAnyCode,
      ],
    },
    {
      heading: 'All labs',
      items: [
        item('Back up all labs', backUpAll),
        item('Restore all labs …', () => code.chooseFile('.json', restoreAll)),
      ],
    },
    {
      heading: 'Restore a backup of this lab',
      items: work.backups.map((it) =>
        item(`From before ${it.reason} (${formatDateTime(it.at)})`, () => code.restore(it)),
      ),
    },
  ];
}

function drawTools(): void {
  render(
    html`<button type="button" class="primary" aria-keyshortcuts="Control+S Meta+S" @click=${() => page.gradeAndShow()}
        >Grade<kbd aria-hidden="true">${MODIFIER}S</kbd></button>
      ${filesMenu(menuGroups)}`,
    page.panes.tools,
  );
}

function goToEditor(): void {
  if (!page.panes.isVisible('code')) page.panes.show('code');
  code.focus();
}

/** The first stop of the Tab key. The editor comes after every link of the lesson. */
function addSkipLink(): void {
  const holder = document.createElement('div');
  document.querySelector('.bar')?.prepend(holder);
  holder.className = 'skip';
  render(
    html`<button type="button" class="primary" aria-keyshortcuts="Control+E Meta+E" @click=${goToEditor}
      >Go to the editor<kbd aria-hidden="true">${MODIFIER}E</kbd></button>`,
    holder,
  );
}

addEventListener('keydown', (event) => {
  // On a Mac, the editor has its own use for Ctrl+E.
  if (!(event.ctrlKey || event.metaKey) || event.key !== 'e' || event.defaultPrevented) return;
  event.preventDefault();
  goToEditor();
});
addEventListener('keydown', (event) => {
  if (!(event.ctrlKey || event.metaKey) || !['s', 'enter'].includes(event.key.toLowerCase())) return;
  event.preventDefault();
  void page.gradeAndShow();
});
addEventListener('pagehide', () => setRunning(false));
addEventListener('pagehide', savePosition);
document.addEventListener('visibilitychange', savePosition); // a phone may discard a hidden tab without `pagehide`

/** Every open tab holds a lock, which the browser releases when the tab crashes. Only secure origins have locks. */
async function noticeCrash(): Promise<void> {
  const wasRunning = store.get(runningKey);
  const { held = [] } = (await navigator.locks?.query()) ?? {};
  void navigator.locks?.request(runningKey, { mode: 'shared' }, () => new Promise(() => {}));
  if (!wasRunning || held.some(({ name }) => name === runningKey)) return;
  setRunning(gradingsInProgress > 0);
  code.say(
    ...work.notices,
    'The last grading did not finish. If the tab crashed, your program probably used up its memory: ' +
      'look for a list or a string that grows without limit. Your code is safe.',
  );
}

followPastedLinks();
drawTools();
addSkipLink();
if (isShared) void showShare();
else {
  void noticeCrash();
  resume();
}
workers.warmUp();
