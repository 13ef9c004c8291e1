/** The Code pane on the site: the files, the editor, and everything that saves, opens or replaces files. */
import { html, nothing, render } from 'lit-html';
import { decodeText } from '../../grading/loader/text-file.ts';
import type { Place } from '../lab/lab-page.browser.ts';
import type { Files } from '../lab/page-data.ts';
import { download } from '../page/download.browser.ts';
import { textOf, versionsInZip, type ZippedVersion, zipOf } from './archive.ts';
import { Editor, type Types } from './editor.browser.ts';
import { isOwnPath, labOf, type SiteLabData } from './lab-data.ts';
import { RESTORE_NOTICE } from './notices.ts';
import type { Backup, Work } from './work.ts';

const storageWarnings = {
  tab: "This browser's storage is full or switched off, so your work will be lost when you close this tab.",
  page: "This browser's storage is full or switched off, so your work will be lost when you reload or leave this page.",
};

/** Which of the programs in an archive to open. Undefined cancels. */
interface Question {
  readonly archive: string;
  readonly versions: readonly ZippedVersion[];
  readonly answer: (version: ZippedVersion | undefined) => void;
}

export class CodePane {
  private readonly data: SiteLabData;
  private readonly work: Work;
  private readonly onChange: () => void;
  private readonly top = document.createElement('div');
  private readonly picker = document.createElement('input');
  private readonly editor: Editor;
  private notices: readonly string[];
  private question: Question | undefined;
  private isAdding = false;

  /** `onChange` is called when the files have changed, for whatever reason. */
  constructor(pane: HTMLElement, data: SiteLabData, work: Work, types: Types, onChange: () => void) {
    this.data = data;
    this.work = work;
    this.onChange = onChange;
    this.notices = work.notices;
    const root = Object.assign(document.createElement('div'), { className: 'code-pane' });
    root.append(this.top);
    pane.append(root, this.picker);
    Object.assign(this.picker, { type: 'file', accept: '.zip,.ts', multiple: true, hidden: true });
    this.picker.addEventListener('change', () => {
      void this.openFiles([...(this.picker.files ?? [])]);
      this.picker.value = ''; // or choosing the same file again would not count as a change
    });
    this.editor = new Editor(root, types, (file, text) => {
      work.edit(file, text);
      this.draw();
      onChange();
    });
    this.open('');
    const refresh = () => this.refresh();
    addEventListener('storage', refresh);
    addEventListener('focus', refresh); // a tab in the background may have been frozen
    addEventListener('beforeunload', (event) => work.lifetime !== 'browser' && event.preventDefault());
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

  say(...notices: string[]): void {
    this.notices = notices;
    this.draw();
  }

  downloadZip(): void {
    const { id } = this.data.manifest;
    download(`${id}.zip`, zipOf(id, this.work.files));
  }

  /** Lets the student choose a zip archive, or single files. */
  chooseFiles(): void {
    this.picker.click();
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
    return `${file in this.work.start || !(file in this.work.files) ? 'Reset' : 'Delete'} ${file}`;
  }

  restore(backup: Backup): void {
    this.work.restore(backup);
    this.changed();
    this.say('The backup was restored. The files it replaced were saved as a new backup.', ...this.work.notices);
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
        const read = await this.read(file);
        if (read === undefined) return;
        opened = { ...opened, ...read.files };
        notes.push(...read.notes);
      } catch (error) {
        const { message } = error as Error; // nothing else is thrown
        return this.say(`${file.name} cannot be opened, so nothing was changed. ${message}`);
      }
    }
    this.replace({ ...this.work.files, ...opened }, `you opened ${chosen[0]?.name}`);
    this.say(`Opened ${Object.keys(opened).join(', ')}.`, ...notes, RESTORE_NOTICE, ...this.work.notices);
  }

  /** Undefined if the student cancels. Throws an Error whose message is for the student. */
  private async read(file: File) {
    const { name } = file;
    const lab = labOf(this.data);
    const bytes = new Uint8Array(await file.arrayBuffer());
    if (!name.endsWith('.ts')) {
      const versions = await versionsInZip(bytes, lab);
      const version = versions.length > 1 ? await this.ask(name, versions) : versions[0];
      return version?.open();
    }
    if (!lab.handIn.includes(name) && !lab.isOwnPath(name))
      throw new Error(`Rename it to one of this lab's files: ${lab.handIn.join(', ')}.`);
    return { files: { [name]: textOf('It', decodeText(bytes)) }, notes: [] };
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

  private changed(): void {
    this.open(this.editor.file);
    this.onChange();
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
    const typed = String(new FormData(event.target as HTMLFormElement).get('name')).trim(); // a form submits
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

  private draw(): void {
    const { lifetime, files } = this.work;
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
    const state = !(this.editor.file in files) ? 'Read only' : lifetime === 'browser' ? 'Saved in this browser' : '';
    render(
      html`<div class="files" role="group" aria-label="Files">${this.names.map(fileButton)}${adding}<small>${state}</small></div>
        <div role="alert">${warning}${notice}${this.question ? questionCard(this.question) : nothing}</div>`,
      this.top,
    );
  }
}

function questionCard({ archive, versions, answer }: Question) {
  const button = (label: string, version?: ZippedVersion) =>
    html`<button type="button" @click=${() => answer(version)}>${label}</button>`;
  return html`<p class="card warning versions" tabindex="-1">
    <span>${archive} contains ${versions.length} versions of your program. Which one do you want to open?
      The files that belong with it are opened too.</span>
    ${versions.map((it) => button(it.label, it))}${button('Cancel')}</p>`;
}
