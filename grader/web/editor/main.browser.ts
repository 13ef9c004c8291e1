/**
 * The script of a lab's page on the site. It never runs the program unless asked to, so that a program which exhausts
 * the tab's memory cannot do so again after a reload.
 */
import type { Static, TSchema } from '@sinclair/typebox';
import { html, nothing, render } from 'lit-html';
import type { Diagnostics } from '../../grading/diagnostics/type-checker.ts';
import type { Asked } from '../../grading/judge/api.ts';
import { withWarnings } from '../../views/reports/diagnostics.ts';
import { renderJson } from '../../views/reports/json.ts';
import { LabPage } from '../lab/lab-page.browser.ts';
import { askedOf, type Files, type TestsDone } from '../lab/page-data.ts';
import { download } from '../page/download.browser.ts';
import { pageData } from '../page/panes.browser.ts';
import { CodePane } from './code-pane.browser.ts';
import { Completions, Found, labOf, programOf, type SiteLabData, Spans, type TypesQuestion } from './lab-data.ts';
import { carryOverLabel } from './notices.ts';
import { Store } from './store.ts';
import { type Backup, Work } from './work.ts';
import { Workers } from './workers.browser.ts';

const data = pageData<SiteLabData>();
const { manifest, skeleton } = data;
const workers = new Workers(data);
const store = new Store(
  () => localStorage,
  () => sessionStorage,
);
const course = new URL(data.site, location.href).pathname;
const work = new Work({ ...labOf(data), course }, store);
const GRADE_KEY = /Mac|iPhone|iPad/.test(navigator.userAgent) ? '⌘S' : 'Ctrl+S';

/** The files of the last report, and those that the playground has. */
let graded = work.files;
let played: Files | undefined;
const diagnosed = new WeakMap<Files, Promise<Found>>();

const page = new LabPage(data, {
  hasFiles: false,
  welcome: 'Not graded yet.',
  code: async () => (await workers.own('playground.js')).text(),
  graphOf: (challenge) => workers.own(`graphs/${challenge}.json.gz`),
  async grade(request, signal, onProgress) {
    const files = request.show === undefined ? work.files : graded;
    if (page.panes.isVisible('playground')) updatePlayground();
    const judged = await judge(files, askedOf(request), signal, onProgress);
    if (!signal.aborted) graded = files;
    return { kind: 'graded', ...judged, files };
  },
  diagnose: diagnoseProgram,
  reveal: (place) => code.reveal(place),
  files: () => work.files,
  turnTo: (file, line) => code.turnTo(file, line),
  onPlayground: updatePlayground,
  onProgress(progress) {
    work.progress = progress;
  },
});

const code = new CodePane(
  page.panes.element('code'),
  data,
  work,
  {
    diagnose: () => diagnose(work.files),
    completions: (file, at) => askTypes(work.files, { kind: 'completions', file, at }, Completions, []),
    typeAt: (file, at) => askTypes(work.files, { kind: 'type', file, at }, Spans, []),
  },
  () => page.markStale(),
);

/** The page works without a type checker, so if that fails, the answer is `otherwise`. */
async function askTypes<Schema extends TSchema>(
  files: Files,
  question: TypesQuestion,
  schema: Schema,
  otherwise: Static<Schema>,
): Promise<Static<Schema>> {
  // It is a large download that no verdict needs, so it waits for the first edit.
  return files === skeleton ? otherwise : workers.askTypes(files, question, schema).catch(() => otherwise);
}

function diagnose(files: Files): Promise<Found> {
  const found = diagnosed.get(files) ?? askTypes(files, { kind: 'diagnose' }, Found, { typeErrors: [], warnings: [] });
  diagnosed.set(files, found);
  return found;
}

/** Leaves out the files that nothing imports. */
async function diagnoseProgram(files: Files): Promise<Diagnostics> {
  const { typeErrors, warnings } = await diagnose(files);
  const program = programOf(data, files);
  const isUsed = ({ file }: { readonly file: string }) => program.files.has(file);
  return { typeErrors: typeErrors.filter(isUsed), warnings: warnings.filter(isUsed) };
}

/** Set while a program runs. If it is set when the page loads, and no other tab has the lab open, a tab has crashed. */
const running = `lockstep ${course} ${manifest.id} running`;
const setRunning = (isRunning: boolean) => store.set(running, isRunning ? 'yes' : '');
/** A new grading starts before the one that it replaces has ended. */
let gradings = 0;

async function judge(files: Files, asked: Asked, signal: AbortSignal, onProgress: (tests: TestsDone) => void) {
  setRunning(++gradings > 0);
  try {
    return await workers.grade(files, asked, signal, onProgress);
  } finally {
    setRunning(--gradings > 0);
  }
}

function updatePlayground(): void {
  const { files } = work;
  if (files === played) return;
  played = files;
  workers.build(files, data.entries.playground).then(
    ({ program, problems, sourceHash }) =>
      page.playground?.setProgram({ label: 'handed in', folder: '', sourceHash, built: program, problems }),
    (error: Error) => {
      played = undefined;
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

function drawTools(): void {
  const item = (label: string, act: () => unknown) => {
    const onClick = () => {
      page.panes.show('code');
      act();
    };
    return html`<button type="button" popovertarget="files-menu" @click=${onClick}>${label}</button>`;
  };
  const backupItem = (backup: Backup) => {
    const time = new Date(backup.at).toLocaleString(undefined, { dateStyle: 'medium', timeStyle: 'short' });
    return item(`From before ${backup.reason} (${time})`, () => code.restore(backup));
  };
  const { backups } = work;
  render(
    html`<button type="button" class="primary" aria-keyshortcuts="Control+S Meta+S" @click=${() => page.gradeAndShow()}
        >Grade<kbd aria-hidden="true">${GRADE_KEY}</kbd></button>
      <button type="button" popovertarget="files-menu">Files</button>
      <div id="files-menu" popover @beforetoggle=${drawTools}>
        ${item('Download a zip to hand in', () => code.downloadZip())}
        ${item('Open a zip or a file …', () => code.chooseFiles())}
        ${item(code.resetLabel, () => code.reset())}
        ${manifest.continues ? item(carryOverLabel(manifest.continues.lab), () => code.carryOver()) : nothing}
        ${item('Download the report as JSON', downloadReport)}
        ${backups.length === 0 ? nothing : html`<p>Restore a backup</p>${backups.map(backupItem)}`}
      </div>`,
    page.panes.tools,
  );
}

addEventListener('keydown', (event) => {
  if (!(event.ctrlKey || event.metaKey) || !['s', 'enter'].includes(event.key.toLowerCase())) return;
  event.preventDefault();
  void page.gradeAndShow();
});
addEventListener('pagehide', () => setRunning(false));

/** Every open tab holds a lock, which the browser releases when the tab crashes. Only secure origins have locks. */
async function noticeCrash(): Promise<void> {
  const wasRunning = store.get(running);
  const { held = [] } = (await navigator.locks?.query()) ?? {};
  void navigator.locks?.request(running, { mode: 'shared' }, () => new Promise(() => {}));
  if (!wasRunning || held.some(({ name }) => name === running)) return;
  setRunning(gradings > 0);
  code.say(
    ...work.notices,
    'The last grading did not finish. If the tab crashed, your program probably used up its memory: ' +
      'look for a list or a string that grows without limit. Your code is safe.',
  );
}

void noticeCrash();
page.openLesson(data.lesson, work.progress);
drawTools();
workers.warmUp();
