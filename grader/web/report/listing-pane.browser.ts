/** A Code pane that cannot edit: in a self-contained report, and on a lab's page on the student's own machine. */
import { html, nothing, render } from 'lit-html';
import type { SourceLine } from '../../engine/trace/provenance.ts';
import type { Texts } from '../../grading/work/lab.ts';
import { type CodeMarks, type CodeView, marksIn, noMarks, wantedOffset } from './code-view.ts';
import { listing } from './listing.browser.ts';

export class ListingPane implements CodeView {
  private readonly pane: HTMLElement;
  private readonly remark: string;
  private files: Texts = {};
  private marks = noMarks;
  /** Default: the first. */
  private file: string | undefined;
  private outlined: number | undefined;
  /** The line to scroll to. A hidden pane cannot scroll, so it waits until the pane appears. */
  private wanted: number | undefined;

  /** `remark`: goes beside the names of the files. */
  constructor(pane: HTMLElement, remark = '') {
    this.pane = pane;
    this.remark = remark;
    new ResizeObserver(() => this.scroll()).observe(pane);
  }

  setFiles(files: Texts): void {
    if (!Object.hasOwn(files, this.file ?? '')) this.file = undefined;
    this.files = files;
    this.outlined = undefined;
    this.draw();
  }

  mark(marks: CodeMarks): void {
    this.marks = marks;
    this.draw();
  }

  scrollTo({ file, line }: SourceLine, isOutlined: boolean): void {
    if (Object.hasOwn(this.files, file)) this.show(file, line, isOutlined);
  }

  /** Opens a file, and outlines this line. It says so if the page does not have that file. */
  turnTo(file: string, line?: number): void {
    this.show(file, line, true);
  }

  private show(file: string, line: number | undefined, isOutlined: boolean): void {
    this.file = file;
    this.outlined = isOutlined ? line : undefined;
    this.draw();
    this.wanted = line;
    this.scroll();
  }

  private scroll(): void {
    const source = this.pane.querySelector('.source');
    const element = source?.querySelector(`[data-line="${Number(this.wanted)}"]`);
    if (!element || !source?.clientHeight) return;
    this.wanted = undefined;
    const offset = element.getBoundingClientRect().top - source.getBoundingClientRect().top;
    source.scrollTop += offset - (wantedOffset(offset, source.clientHeight) ?? offset);
  }

  private draw(): void {
    const names = Object.keys(this.files);
    const file = this.file ?? names[0] ?? '';
    const text = Object.hasOwn(this.files, file) ? this.files[file] : undefined;
    const button = (name: string) =>
      html`<button type="button" aria-pressed=${name === file} @click=${() => this.turnTo(name)}>${name}</button>`;
    const missing = file === '' ? nothing : html`<p>This page does not have the file ${file}.</p>`;
    const code =
      text === undefined ? missing : listing(text, { marks: marksIn(this.marks, file, text), current: this.outlined });
    render(
      html`<div class="code-pane">
        <div class="files" role="group" aria-label="Files">${names.map(button)}<small>${this.remark}</small></div>
        <div class="source" tabindex="0" role="group" aria-label=${file}>${code}</div>
      </div>`,
      this.pane,
    );
  }
}
