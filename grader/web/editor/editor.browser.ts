/** The code editor: CodeMirror, with TypeScript's errors, completions and types. Each file has its own undo history. */
import { acceptCompletion, autocompletion, type Completion, type CompletionContext } from '@codemirror/autocomplete';
import { indentWithTab } from '@codemirror/commands';
import { javascript } from '@codemirror/lang-javascript';
import { HighlightStyle, syntaxHighlighting } from '@codemirror/language';
import { type Diagnostic, linter } from '@codemirror/lint';
import { EditorState, Prec, StateEffect, StateField, type Text, type Transaction } from '@codemirror/state';
import {
  activateHover,
  closeHoverTooltips,
  Decoration,
  EditorView,
  hoverTooltip,
  keymap,
  type Tooltip,
} from '@codemirror/view';
import { tags } from '@lezer/highlight';
import { basicSetup } from 'codemirror';
import { html, nothing, render } from 'lit-html';
import { type CodeMarks, marksIn, noMarks, wantedOffset } from '../report/code-view.ts';
import { markAttributes } from '../report/listing.browser.ts';
import { prose } from '../report/words.browser.ts';
import type { Completions, Description, EditorDiagnostics } from './lab-data.ts';

/** What the type checker knows about the files as they are now. `at`: an offset. */
export interface Types {
  diagnose(): Promise<EditorDiagnostics>;
  completions(file: string, at: number): Promise<Completions>;
  /** The name that is there, or the `completion` that could be. */
  describe(file: string, at: number, completion?: string): Promise<Description>;
}

const KEYS = 'Control+Shift+Space describes a name. To leave the editor, press Escape and then Tab.';

const colours = HighlightStyle.define([
  { tag: [tags.keyword, tags.self, tags.bool, tags.null], color: 'var(--code-keyword)' },
  { tag: [tags.string, tags.regexp], color: 'var(--code-string)' },
  { tag: tags.number, color: 'var(--code-number)' },
  { tag: tags.comment, color: 'var(--code-comment)' },
  {
    tag: [tags.typeName, tags.className, tags.function(tags.propertyName), tags.function(tags.variableName)],
    color: 'var(--code-name)',
  },
]);

/** The line with this number, or the nearest one. */
const nearestLine = (doc: Text, number: number) => doc.line(Math.max(1, Math.min(doc.lines, number)));

const setMarks = StateEffect.define<CodeMarks>();
const marksField = StateField.define<CodeMarks>({
  create: () => noMarks,
  update: (marks, { effects }) => effects.findLast((it) => it.is(setMarks))?.value ?? marks,
});

/** They are worked out from the graded text after every edit, so undoing an edit brings a mark back. */
const markedLines = (file: string) =>
  EditorView.decorations.compute(['doc', marksField], (state) => {
    const ranges = marksIn(state.field(marksField), file, state.doc.toString()).map((it) =>
      Decoration.line({ attributes: markAttributes(it) }).range(nearestLine(state.doc, it.line).from),
    );
    return Decoration.set(ranges, true);
  });

/** The offset of the line to outline, until the cursor moves or the text changes. */
const setOutline = StateEffect.define<number | undefined>();
const outlineField = StateField.define<number | undefined>({
  create: () => undefined,
  update(at, { effects, docChanged, selection }) {
    const effect = effects.findLast((it) => it.is(setOutline));
    if (effect !== undefined) return effect.value;
    return docChanged || selection !== undefined ? undefined : at;
  },
  provide: (field) =>
    EditorView.decorations.from(field, (at) =>
      Decoration.set(at === undefined ? [] : [Decoration.line({ class: 'current' }).range(at)]),
    ),
});

export class Editor {
  /** The file that is shown. */
  file = '';
  private readonly view: EditorView;
  /** The files that have been shown, but are not now. */
  private readonly states = new Map<string, EditorState>();
  private readonly types: Types;
  private readonly onEdit: (file: string, text: string) => void;
  private marks = noMarks;
  /** See `unsettle`. */
  private isUnsettled = false;

  constructor(parent: HTMLElement, types: Types, onEdit: Editor['onEdit']) {
    this.view = new EditorView({ parent });
    this.types = types;
    this.onEdit = onEdit;
  }

  /** Shows a file. If its text has changed elsewhere, that does not count as an edit. */
  open(file: string, text: string, isReadOnly: boolean): void {
    if (file === this.file && this.view.state.doc.toString() === text) return;
    this.states.set(this.file, this.view.state);
    const known = this.states.get(file);
    this.file = file;
    this.view.setState(known?.doc.toString() === text ? known : this.createState(file, text, isReadOnly));
    const scroll = EditorView.scrollIntoView(this.view.state.selection.main, { y: 'center' });
    this.view.dispatch({ effects: [scroll, setMarks.of(this.marks), setOutline.of(undefined)] });
    this.unsettle();
  }

  mark(marks: CodeMarks): void {
    this.marks = marks;
    this.view.dispatch({ effects: setMarks.of(marks) });
  }

  /** See `CodeView.scrollTo`. */
  scrollTo(number: number, isOutlined: boolean): void {
    const { view } = this;
    const { from } = nearestLine(view.state.doc, number);
    const { top, height } = view.scrollDOM.getBoundingClientRect();
    const offset = this.isUnsettled ? -1 : view.documentTop + view.lineBlockAt(from).top - top;
    const yMargin = wantedOffset(height === 0 ? -1 : offset, height);
    view.dispatch({ effects: setOutline.of(isOutlined ? from : undefined) });
    if (yMargin === undefined) return;
    view.dispatch({ effects: EditorView.scrollIntoView(from, { y: 'start', yMargin }) });
    this.unsettle();
  }

  /** CodeMirror scrolls only at the next frame, so until then it cannot say what will be in view. */
  private unsettle(): void {
    this.isUnsettled = true;
    requestAnimationFrame(() => {
      this.isUnsettled = false;
    });
  }

  /** The line that the cursor is on, counted from 1. */
  get line(): number {
    const { doc, selection } = this.view.state;
    return doc.lineAt(selection.main.head).number;
  }

  /** Puts the cursor on this line, counted from 1. */
  reveal(number: number): void {
    const line = nearestLine(this.view.state.doc, number);
    const anchor = line.from + Math.max(0, line.text.search(/\S/));
    this.view.dispatch({ selection: { anchor } });
    this.scrollTo(number, false);
  }

  focus(): void {
    this.view.focus();
  }

  private createState(file: string, doc: string, isReadOnly: boolean): EditorState {
    return EditorState.create({
      doc,
      extensions: [
        // Ctrl-Enter is the page's key for grading. CodeMirror would also insert a line.
        Prec.highest(keymap.of([{ key: 'Mod-Enter', run: () => true }])),
        keymap.of([
          { key: 'Ctrl-Shift-Space', run: hoverAtCursor },
          { key: 'Escape', run: closeHover },
        ]),
        basicSetup,
        keymap.of([{ key: 'Tab', run: acceptCompletion }, indentWithTab]),
        javascript({ typescript: true }),
        syntaxHighlighting(colours),
        EditorView.lineWrapping,
        marksField,
        markedLines(file),
        outlineField,
        EditorState.readOnly.of(isReadOnly),
        EditorView.contentAttributes.of({
          'aria-label': `${file}. ${KEYS}`,
          tabindex: '0',
        }),
        EditorView.updateListener.of(({ docChanged, state }) => {
          if (docChanged) this.onEdit(file, state.doc.toString());
        }),
        linter(({ state }) => this.diagnosticsIn(file, state), { delay: 500 }),
        autocompletion({
          override: [(context) => this.completionsIn(file, context)],
          // Below the list. Without room at its side, CodeMirror would put the description over the other completions.
          positionInfo: () => ({ style: 'position: static' }),
        }),
        hoverTooltip((_, at) => this.tooltipAt(file, at)),
      ],
    });
  }

  private async diagnosticsIn(name: string, { doc }: EditorState): Promise<Diagnostic[]> {
    const { typeErrors, warnings } = await this.types.diagnose();
    /** Without a length, it reaches to the end of the line. */
    const rangeOf = (finding: { readonly line: number; readonly column: number; readonly length?: number }) => {
      const line = nearestLine(doc, finding.line);
      const from = Math.min(line.from + finding.column - 1, line.to);
      return { from, to: finding.length === undefined ? line.to : Math.min(from + finding.length, doc.length) };
    };
    const isHere = ({ file }: { readonly file: string }) => file === name;
    return [
      ...warnings
        .filter(isHere)
        .map((it): Diagnostic => ({ ...rangeOf(it), severity: 'warning', message: it.message })),
      ...typeErrors.filter(isHere).map((it): Diagnostic => ({ ...rangeOf(it), severity: 'error', message: it.text })),
    ];
  }

  private async completionsIn(file: string, context: CompletionContext) {
    const word = context.matchBefore(/[\w$]*/);
    const isAfterDot = context.matchBefore(/[\w$)\]]\??\./) !== null;
    if (word === null || (word.text === '' && !isAfterDot && !context.explicit)) return null;
    const info = async ({ label }: Completion) => {
      const description = await this.types.describe(file, word.from, label);
      return description && descriptionElement(description);
    };
    const options = (await this.types.completions(file, context.pos)).map((it) => ({ ...it, info }));
    return { from: word.from, options, validFor: /^[\w$]*$/ };
  }

  private async tooltipAt(file: string, at: number): Promise<Tooltip | null> {
    const description = await this.types.describe(file, at);
    if (description === null) return null;
    const dom = descriptionElement(description);
    dom.role = 'alert'; // the focus stays in the code, so a screen reader would not notice it otherwise
    return { pos: description.from, end: description.to, above: true, create: () => ({ dom }) };
  }
}

function descriptionElement({ signature, text }: NonNullable<Description>): HTMLElement {
  const element = Object.assign(document.createElement('div'), { className: 'type-info' });
  render(html`<code>${signature}</code>${text === '' ? nothing : html`<p>${prose(text)}</p>`}`, element);
  return element;
}

/** Shows what hovering over the cursor would, until the cursor moves. */
function hoverAtCursor(view: EditorView): boolean {
  const until = ({ docChanged, selection }: Transaction) => docChanged || selection !== undefined;
  activateHover(view, view.state.selection.main.head, 1, { until });
  return true;
}

/** Returns false, because Escape must also keep its other uses, such as letting Tab leave the editor. */
function closeHover(view: EditorView): boolean {
  view.dispatch({ effects: closeHoverTooltips });
  return false;
}
