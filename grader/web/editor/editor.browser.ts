/** The code editor: CodeMirror, with TypeScript's errors, completions and types. Each file has its own undo history. */
import { acceptCompletion, autocompletion, type CompletionContext } from '@codemirror/autocomplete';
import { indentWithTab } from '@codemirror/commands';
import { javascript } from '@codemirror/lang-javascript';
import { HighlightStyle, syntaxHighlighting } from '@codemirror/language';
import { type Diagnostic, linter } from '@codemirror/lint';
import { EditorState, Prec, type Text } from '@codemirror/state';
import { EditorView, hoverTooltip, keymap, type Tooltip } from '@codemirror/view';
import { tags } from '@lezer/highlight';
import { basicSetup } from 'codemirror';
import type { Completions, Found, Spans } from './lab-data.ts';

/** What the type checker knows about the files as they are now. `at`: an offset. */
export interface Types {
  diagnose(): Promise<Found>;
  completions(file: string, at: number): Promise<Completions>;
  typeAt(file: string, at: number): Promise<Spans>;
}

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
const lineOf = (doc: Text, number: number) => doc.line(Math.max(1, Math.min(doc.lines, number)));

export class Editor {
  /** The file that is shown. */
  file = '';
  private readonly view: EditorView;
  /** The files that have been shown, but are not now. */
  private readonly states = new Map<string, EditorState>();
  private readonly types: Types;
  private readonly onEdit: (file: string, text: string) => void;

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
    this.view.setState(known?.doc.toString() === text ? known : this.stateOf(file, text, isReadOnly));
    this.view.dispatch({ effects: EditorView.scrollIntoView(this.view.state.selection.main, { y: 'center' }) });
  }

  /** The line that the cursor is on, counted from 1. */
  get line(): number {
    const { doc, selection } = this.view.state;
    return doc.lineAt(selection.main.head).number;
  }

  /** Puts the cursor on this line, counted from 1. */
  reveal(number: number): void {
    const line = lineOf(this.view.state.doc, number);
    const anchor = line.from + Math.max(0, line.text.search(/\S/));
    this.view.dispatch({ selection: { anchor }, effects: EditorView.scrollIntoView(anchor, { y: 'center' }) });
  }

  focus(): void {
    this.view.focus();
  }

  private stateOf(file: string, doc: string, isReadOnly: boolean): EditorState {
    return EditorState.create({
      doc,
      extensions: [
        // Ctrl-Enter is the page's key for grading. CodeMirror would also insert a line.
        Prec.highest(keymap.of([{ key: 'Mod-Enter', run: () => true }])),
        basicSetup,
        keymap.of([{ key: 'Tab', run: acceptCompletion }, indentWithTab]),
        javascript({ typescript: true }),
        syntaxHighlighting(colours),
        EditorView.lineWrapping,
        EditorState.readOnly.of(isReadOnly),
        EditorView.contentAttributes.of({
          'aria-label': `${file}. To leave the editor, press Escape and then Tab.`,
          tabindex: '0',
        }),
        EditorView.updateListener.of(({ docChanged, state }) => docChanged && this.onEdit(file, state.doc.toString())),
        linter(({ state }) => this.diagnosticsIn(file, state), { delay: 500 }),
        autocompletion({ override: [(context) => this.completionsIn(file, context)] }),
        hoverTooltip((_, at) => this.tooltipAt(file, at)),
      ],
    });
  }

  private async diagnosticsIn(name: string, { doc }: EditorState): Promise<Diagnostic[]> {
    const { typeErrors, warnings } = await this.types.diagnose();
    /** Without a length, it reaches to the end of the line. */
    const rangeOf = (it: { readonly line: number; readonly column: number; readonly length?: number }) => {
      const line = lineOf(doc, it.line);
      const from = Math.min(line.from + it.column - 1, line.to);
      return { from, to: it.length === undefined ? line.to : Math.min(from + it.length, doc.length) };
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
    return { from: word.from, options: await this.types.completions(file, context.pos), validFor: /^[\w$]*$/ };
  }

  private async tooltipAt(file: string, at: number): Promise<Tooltip | null> {
    const [type, documentation] = await this.types.typeAt(file, at);
    if (type === undefined) return null;
    const dom = Object.assign(document.createElement('div'), { className: 'type-info' });
    dom.append(Object.assign(document.createElement('code'), { textContent: type.text }), documentation?.text ?? '');
    return { pos: type.from, end: type.to, above: true, create: () => ({ dom }) };
  }
}
