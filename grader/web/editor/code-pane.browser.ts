/** The Code pane on the site: the files, the editor, and everything that saves, opens or replaces files. */
import { html, nothing, render } from 'lit-html';
import { decodeText } from '../../grading/loader/text-file.ts';
import type { SoughtLab } from '../../grading/work/lab.ts';
import type { Place } from '../lab/lab-page.browser.ts';
import type { Files } from '../lab/page-data.ts';
import { download } from '../page/download.browser.ts';
import type { CodeMarks, CodeView } from '../report/code-view.ts';
import { usableText, versionsInZip, type ZippedVersion, zipOf } from './archive.ts';
import { Editor, type Types } from './editor.browser.ts';
import { earlierLabOf, isOwnPath, type SiteLabData, soughtLabOf } from './lab-data.ts';
import { labName, RESTORE_NOTICE } from './notices.ts';
import type { Passed } from './records.ts';
import type { Backup, Work } from './work.ts';

const storageWarnings = {
  tab: "This browser's storage is full or switched off, so your work will be lost when you close this tab.",
  page: "This browser's storage is full or switched off, so your work will be lost when you reload or leave this page.",
};

/** Which of the programs in an archive to open. Undefined cancels. */
interface VersionQuestion {
  readonly archive: string;
  readonly versions: readonly ZippedVersion[];
  readonly answer: (version: ZippedVersion | undefined) => void;
}

/** What the pane needs from the page around it. */
interface CodeHost {
  /** The files are somebody else's, and are not saved. */
  readonly isShared: boolean;
  /** The files have changed, for whatever reason. */
  onChange(): void;
  /** Opens a share or a saved run. Rejects with an Error whose message is for the student. */
  openOther(file: File): Promise<void>;
}

export class CodePane implements CodeView {
  private readonly data: SiteLabData;
  private readonly work: Work;
  private readonly host: CodeHost;
  private readonly top = document.createElement('div');
  private readonly picker = document.createElement('input');
  private readonly editor: Editor;
  private notices: readonly string[];
  private question: VersionQuestion | undefined;
  private isAdding = false;

  constructor(pane: HTMLElement, data: SiteLabData, work: Work, types: Types, host: CodeHost) {
    this.data = data;
    this.work = work;
    this.host = host;
    this.notices = work.notices;
    const root = Object.assign(document.createElement('div'), { className: 'code-pane' });
    root.append(this.top);
    pane.append(root, this.picker);
    Object.assign(this.picker, { type: 'file', accept: '.zip,.ts,.json,.lockstep', multiple: true, hidden: true });
    this.picker.addEventListener('change', () => {
      void this.openFiles([...(this.picker.files ?? [])]);
      this.picker.value = ''; // or choosing the same file again would not count as a change
    });
    this.editor = new Editor(root, types, (file, text) => {
      work.edit(file, text);
      this.draw();
      host.onChange();
    });
    this.open('');
    const refresh = () => this.refresh();
    addEventListener('storage', refresh);
    addEventListener('focus', refresh); // a tab in the background may have been frozen
    addEventListener('beforeunload', (event) => {
      if (work.lifetime !== 'browser') event.preventDefault();
    });
  }

  get cursor(): Place {
    return { file: this.editor.file, line: this.editor.line };
  }

  reveal({ file, line }: Place): void {
    this.turnTo(file, line);
    if (this.editor.file === file) this.editor.focus();
  }

  /** Like `reveal`, but it leaves the focus alone. Default: the line that the cursor is on. */
  turnTo(file: string, line?: number): void {
    this.open(file);
    if (this.editor.file === file && line !== undefined) this.editor.reveal(line);
  }

  mark(marks: CodeMarks): void {
    this.editor.mark(marks);
  }

  scrollTo({ file, line }: Place, isOutlined: boolean): void {
    if (!this.names.includes(file)) return;
    this.open(file);
    this.editor.scrollTo(line, isOutlined);
  }

  focus(): void {
    this.editor.focus();
  }

  say(...notices: string[]): void {
    this.notices = notices;
    this.draw();
  }

  downloadZip(): void {
    const { id } = this.data.manifest;
    download(`${id}.zip`, zipOf(id, this.work.files));
  }

  /** Lets the student choose a zip archive, single files, or one for `openOther`. */
  chooseFiles(): void {
    this.picker.click();
  }

  /** `accept`: an extension, such as ".zip". `open` may reject with an Error whose message is for the student. */
  chooseFile(accept: string, open: (file: File) => Promise<void>): void {
    const picker = Object.assign(document.createElement('input'), { type: 'file', accept });
    picker.addEventListener('change', () => {
      const file = picker.files?.[0];
      if (file !== undefined) open(file).catch((error) => this.refuse(file, error));
    });
    picker.click();
  }

  /** Takes the file that is shown back to how the lab starts, or deletes it if it is the student's own. */
  reset(): void {
    const { file } = this.editor;
    if (!(file in this.work.files)) return this.say(`${file} belongs to the lab, and cannot be changed.`);
    const { [file]: _, ...others } = this.work.files;
    const start = this.work.start[file];
    const done = start === undefined ? 'deleted' : 'reset';
    this.replace(start === undefined ? others : { ...this.work.files, [file]: start }, `you ${done} ${file}`);
    this.say(
      `${file} was ${done}. To get your version back, restore a backup from the Files menu.`,
      ...this.work.notices,
    );
  }

  get resetLabel(): string {
    const { file } = this.editor;
    const isOwnFile = file in this.work.files && !(file in this.work.start);
    return `${isOwnFile ? 'Delete' : 'Reset'} ${file}`;
  }

  restore(backup: Backup): void {
    this.work.restore(backup);
    this.changed();
    this.say('The backup was restored. The files it replaced were saved as a new backup.', ...this.work.notices);
  }

  goBackTo({ files, skeleton }: Passed): void {
    this.work.replace(files, 'you went back to a version that passed', skeleton);
    this.changed();
    this.say('This is the last version that passed.', RESTORE_NOTICE, ...this.work.notices);
  }

  /** Shows the files again after something other than the editor has changed them. */
  changed(): void {
    this.open(this.editor.file);
    this.host.onChange();
  }

  carryOver(): void {
    const before = this.work.files;
    this.say(this.work.carryOver());
    if (this.work.files !== before) this.changed();
  }

  /** A notice that the student has dismissed does not come back with every change of focus. */
  private refresh(): void {
    const known = this.work.notices;
    if (this.work.refresh()) this.changed();
    if (this.work.notices.some((it) => !known.includes(it))) this.say(...this.work.notices);
  }

  private async openFiles(chosen: readonly File[]): Promise<void> {
    if (chosen.length === 0) return;
    this.question?.answer(undefined);
    let opened: Files = {};
    const notes: string[] = [];
    for (const file of chosen) {
      try {
        if (/\.(json|lockstep)$/i.test(file.name)) {
          if (chosen.length > 1) throw new Error('Open it on its own.');
          return await this.host.openOther(file);
        }
        const read = await this.read(file);
        if (read === undefined) return;
        opened = { ...opened, ...read.files };
        notes.push(...read.notes);
      } catch (error) {
        return this.refuse(file, error);
      }
    }
    this.replace({ ...this.work.files, ...opened }, `you opened ${chosen[0]?.name}`);
    this.say(`Opened ${Object.keys(opened).join(', ')}.`, ...notes, RESTORE_NOTICE, ...this.work.notices);
  }

  /** Starts this lab from a zip of the lab that it continues. That lab's own page is left as it is. */
  private chooseEarlierZip(earlier: SoughtLab): void {
    this.chooseFile('.zip', async (file) => {
      const read = await this.read(file, earlier);
      if (read === undefined) return;
      this.say(this.work.carryOver({ files: read.files, handIn: earlier.handIn }), ...read.notes);
      this.changed();
    });
  }

  private refuse({ name }: File, error: unknown): void {
    const { message } = error as Error; // nothing else is thrown
    this.say(`${name} cannot be opened, so nothing was changed. ${message}`);
  }

  /** Undefined if the student cancels. Throws an Error whose message is for the student. */
  private async read(file: File, lab = soughtLabOf(this.data)) {
    const { name } = file;
    const bytes = new Uint8Array(await file.arrayBuffer());
    if (!name.endsWith('.ts')) {
      const versions = await versionsInZip(bytes, lab);
      const version = versions.length > 1 ? await this.ask(name, versions) : versions[0];
      return version?.open();
    }
    if (!lab.handIn.includes(name) && !lab.isOwnPath(name))
      throw new Error(`Rename it to one of this lab's files: ${lab.handIn.join(', ')}.`);
    return { files: { [name]: usableText('It', decodeText(bytes)) }, notes: [] };
  }

  private async ask(archive: string, versions: readonly ZippedVersion[]): Promise<ZippedVersion | undefined> {
    const version = await new Promise<ZippedVersion | undefined>((answer) => {
      this.question = { archive, versions, answer };
      this.say();
      this.top.querySelector<HTMLElement>('.versions')?.focus();
    });
    this.question = undefined;
    this.draw();
    return version;
  }

  private replace(files: Files, reason: string): void {
    this.work.replace(files, reason);
    this.changed();
  }

  private get names(): string[] {
    const { manifest, readOnly } = this.data;
    return [...new Set([...manifest.handIn, ...Object.keys(this.work.files), ...Object.keys(readOnly)])];
  }

  /** Falls back to the first file. */
  private open(wanted: string): void {
    const { names } = this;
    const file = names.includes(wanted) ? wanted : (names[0] ?? '');
    const own = this.work.files[file];
    this.editor.open(file, own ?? this.data.readOnly[file] ?? '', own === undefined);
    this.draw();
  }

  private add(event: SubmitEvent): void {
    event.preventDefault();
    const form = event.target as HTMLFormElement; // only a form fires `submit`
    const typed = String(new FormData(form).get('name')).trim();
    const name = typed.endsWith('.ts') ? typed : `${typed}.ts`;
    if (typed !== '' && !this.names.includes(name)) {
      if (!isOwnPath(this.data, name))
        return this.say(`A file cannot be called ${name}. Use the letters A to Z, digits, - and _, as in util.ts.`);
      this.work.edit(name, '');
    }
    this.isAdding = false;
    this.say();
    if (typed !== '') this.reveal({ file: name, line: 1 });
  }

  /** The ways to get the program that this lab continues, while it is missing. */
  private earlierLabCard() {
    const { manifest, labs } = this.data;
    const { continues } = manifest;
    if (continues === undefined || this.host.isShared || !this.work.lacksEarlierLab) return nothing;
    // A lab that only uses the earlier program has other work to start with.
    if (continues.unchanged && !continues.files.includes(this.editor.file)) return nothing;
    const name = labName(continues.lab);
    const link = html`<a class="button primary" href="./${continues.lab}.html">Go to ${name}</a>`;
    return html`<p class="card earlier-lab">
      <span>This ${continues.unchanged ? 'file comes' : 'lab starts'} from your code for ${name}, which this browser
        does not have.</span>
      ${labs.includes(continues.lab) ? link : nothing}
      <button type="button" @click=${() => this.chooseEarlierZip(earlierLabOf(continues, labs))}
        >Open a zip of ${name} …</button></p>`;
  }

  /** Empty if storage is full or switched off, because a warning says so. */
  private savingStatus(): string {
    if (!(this.editor.file in this.work.files)) return 'Read only';
    if (this.host.isShared) return 'Not saved';
    return this.work.lifetime === 'browser' ? 'Saved in this browser' : '';
  }

  private draw(): void {
    const { lifetime } = this.work;
    const fileButton = (name: string) =>
      html`<button type="button" aria-pressed=${name === this.editor.file} @click=${() => this.open(name)}
        >${name.replaceAll('../', '')}</button>`;
    const startAdding = () => {
      this.isAdding = true;
      this.draw();
      this.top.querySelector('input')?.focus();
    };
    const adding = this.isAdding
      ? html`<form @submit=${(event: SubmitEvent) => this.add(event)}>
          <input name="name" aria-label="The name of the new file" placeholder="util.ts" size="12"><button>Add</button></form>`
      : html`<button type="button" aria-label="Add a file" title="Add a file" @click=${startAdding}>+</button>`;
    const warning =
      lifetime === 'browser'
        ? nothing
        : html`<p class="card failed"><span>${storageWarnings[lifetime]}</span>
            <button type="button" @click=${() => this.downloadZip()}>Download it now</button></p>`;
    const notice =
      this.notices.length === 0
        ? nothing
        : html`<p class="card warning"><span>${this.notices.join(' ')}</span>
            <button type="button" @click=${() => this.say()}>OK</button></p>`;
    const state = this.savingStatus();
    render(
      html`<div class="files" role="group" aria-label="Files">${this.names.map(fileButton)}${adding}<small>${state}</small></div>
        ${this.earlierLabCard()}
        <div role="alert">${warning}${notice}${this.question ? questionCard(this.question) : nothing}</div>`,
      this.top,
    );
  }
}

function questionCard({ archive, versions, answer }: VersionQuestion) {
  const button = (label: string, version?: ZippedVersion) =>
    html`<button type="button" @click=${() => answer(version)}>${label}</button>`;
  return html`<p class="card warning versions" tabindex="-1">
    <span>${archive} contains ${versions.length} versions of your program. Which one do you want to open?
      The files that belong with it are opened too.</span>
    ${versions.map((it) => button(it.label, it))}${button('Cancel')}</p>`;
}
