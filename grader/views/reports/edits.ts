/** Finds what a student has changed since an earlier version, apart from comments, layout and prints. */
import { diffIndices } from 'node-diff3';
import type { Baseline } from '../../grading/work/history.ts';
import type { Texts } from '../../grading/work/lab.ts';
import { type Token, tokensOf } from './tokens.ts';

/** A line that is new or changed, or the one next to code that was deleted. */
export interface EditedLine {
  readonly file: string;
  readonly line: number;
  /** The line itself is as it was. */
  readonly isNeighbour: boolean;
  /** The code that it replaces, or that was deleted next to it. */
  readonly removed: readonly string[];
}

/** The time of a comparison grows with the square of the lines that differ. */
const LINES_MAX = 3000;

interface CodeLine {
  readonly line: number;
  /** Without comments, white space, semicolons and commas, and with one kind of quote. */
  readonly tokens: string;
  readonly text: string;
}

/** Whether a line only prints: it has no second statement, and assigns nothing. */
function isPrint(line: readonly Token[]): boolean {
  const code = line.map(({ kind, text }) => (kind === 'comment' || kind === 'string' ? '' : text)).join('');
  return /^\s*(console\.\w+|this\.note)\([^;]*\);?\s*$/.test(code) && !/\+\+|--|[^=!<>]=[^=>]/.test(code);
}

/** In a skeleton, an unused parameter is called `_id`. Every student renames it to `id`, which changes nothing. */
function withoutUnusedMarks(line: string): string {
  const isSignature = /\)(:.*)? *\{\s*$/.test(line);
  return isSignature ? line.replace(/([(,] *)_(?=\w)/g, '$1') : line;
}

function codeLinesOf(source: string): CodeLine[] {
  const texts = source.split(/\r?\n/);
  return tokensOf(texts.map(withoutUnusedMarks).join('\n'))
    .map((line, place) => {
      const words = line.map(({ kind, text }) => {
        if (kind === 'comment') return '';
        return kind === 'string' ? text.replace(/^"|"$/g, "'") : text.replace(/[\s;,]/g, '');
      });
      return { line: place + 1, tokens: isPrint(line) ? '' : words.join(''), text: texts[place]?.trim() ?? '' };
    })
    .filter(({ tokens }) => tokens !== '');
}

/** A line of nothing but brackets and `else` does nothing by itself. */
const isCode = ({ tokens }: CodeLine): boolean => /[^{}()[\]]/.test(tokens.replace('else', ''));

/** `watch` draws its screen many times for each save. By the name of a file: its latest text, and the comparisons. */
const known = new Map<string, { readonly text: string; readonly byOld: Map<string, readonly EditedLine[]> }>();

export function editsBetween(before: Texts, after: Texts): readonly EditedLine[] {
  return Object.entries(after).flatMap(([file, text]) => {
    const old = (Object.hasOwn(before, file) && before[file]) || '';
    if (old === text) return [];
    const latest = known.get(file);
    const byOld = latest?.text === text ? latest.byOld : new Map<string, readonly EditedLine[]>();
    const edits = byOld.get(old) ?? merged(editsIn(file, codeLinesOf(old), codeLinesOf(text)));
    known.set(file, { text, byOld: byOld.set(old, edits) });
    return edits;
  });
}

function editsIn(file: string, before: readonly CodeLine[], after: readonly CodeLine[]): EditedLine[] {
  if (Math.max(before.length, after.length) > LINES_MAX) return [];
  const tokensIn = (lines: readonly CodeLine[]) => lines.map(({ tokens }) => tokens);
  return diffIndices(tokensIn(before), tokensIn(after)).flatMap(({ buffer1: [from, count], buffer2: [at, length] }) => {
    const old = before.slice(from, from + count);
    const now = after.slice(at, at + length);
    // Only the line breaks differ.
    if (tokensIn(old).join('') === tokensIn(now).join('')) return [];
    // Nobody needs to be told that their code has replaced a todo.
    const removed = old.filter((it) => isCode(it) && !it.tokens.includes('todo('));
    // If only a brace has moved, that is the edit.
    const added = now.some(isCode) || old.some(isCode) ? now.filter(isCode) : now;
    const neighbours = [after.slice(at + length).find(isCode), after.slice(0, at).findLast(isCode)];
    const lines = added.length > 0 ? added : neighbours.filter((it) => it !== undefined);
    const successorOf = (it: CodeLine) => (added.length === 0 ? lines[0] : mostSimilar(it, lines));
    const successors = removed.map(successorOf);
    return lines.map((it) => ({
      file,
      line: it.line,
      isNeighbour: added.length === 0,
      removed: removed.filter((_, place) => successors[place] === it).map(({ text }) => text),
    }));
  });
}

/** One edit for each line of a file. A line may be next to two deletions. If it is new itself, only that counts. */
function merged(edits: readonly EditedLine[]): EditedLine[] {
  const byLine = new Map<number, EditedLine>();
  for (const it of edits) {
    const other = byLine.get(it.line);
    if (other?.isNeighbour && it.isNeighbour)
      byLine.set(it.line, { ...it, removed: [...other.removed, ...it.removed] });
    else if (other === undefined || other.isNeighbour) byLine.set(it.line, it);
  }
  return [...byLine.values()];
}

/** The first of the lines that has the longest beginning and end in common with `old`. */
function mostSimilar({ tokens: old }: CodeLine, lines: readonly CodeLine[]): CodeLine | undefined {
  const common = ({ tokens }: CodeLine) => {
    const most = Math.min(old.length, tokens.length);
    let start = 0;
    let end = 0;
    while (start < most && old[start] === tokens[start]) start++;
    while (start + end < most && old.at(-1 - end) === tokens.at(-1 - end)) end++;
    return start + end;
  };
  const lengths = lines.map(common);
  return lines[lengths.indexOf(Math.max(...lengths))];
}

export interface Edits {
  readonly baseline: Baseline;
  readonly edits: readonly EditedLine[];
}

/** The edits since the first of these baselines from which the program differs. Undefined if there is none. */
export function editsSince(baselines: readonly Baseline[], files: Texts): Edits | undefined {
  for (const baseline of baselines) {
    const edits = editsBetween(baseline.files, files);
    if (edits.length > 0) return { baseline, edits };
  }
  return undefined;
}
