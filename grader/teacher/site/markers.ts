/**
 * Finds mistakes in Markdown that would publish something meant to be withheld. A parser treats what it does not
 * recognise as text, so these checks are deliberately more tolerant than the syntax.
 */
import type { Token } from 'marked';
import { nearest } from '../../engine/base/nearest.ts';
import type { Rendering } from './rendering.ts';

/** What the author sees: full-width characters become ASCII, and invisible ones and escapes disappear. */
const asSeen = (text: string): string =>
  text
    .normalize('NFKC')
    .replace(/[\p{Default_Ignorable_Code_Point}\\]/gu, '')
    .replace(/[∶꞉˸ː]/g, ':');

const isWithheldName = (word: string): boolean =>
  nearest(word, ['answer', 'instructor', 'solution']) !== undefined || /^(参考)?(答案|解答|教师)/.test(word);

/** Whether the line looks like the start of an answer or of a note for instructors. */
function hasMarker(line: string): boolean {
  // A sentence may mention a marker in a code span.
  const seen = asSeen(/^\s*`[^`]*`\s*$/.test(line) ? line : line.replace(/`[^`]+`/g, 'code'));
  return [...seen.matchAll(/((?:[:;]\s*)+)[{[("'.]*\s*(\p{L}+)/gu)].some(
    ({ 0: whole, 1: colons = '', 2: word = '', index }) => {
      if (!isWithheldName(word)) return false;
      if (colons.replace(/\s/g, '').length >= 3) return true;
      // Fewer colons are common in prose and code, so they count only on a line of their own.
      return !/[\p{L}(]/u.test(seen.slice(0, index) + seen.slice(index + whole.length));
    },
  );
}

const closedComments = /<!--[\s\S]*?-->/g;
const isLeaf = (token: Token): boolean => token.type === 'html' || (token.type === 'text' && !('tokens' in token));

/** The number of lines in this token before a directive of any kind that was parsed as text; -1 if there is none. */
function strayDirective(token: Token): number {
  if (!isLeaf(token) && !(token.type === 'code' && token.codeBlockStyle === 'indented')) return -1;
  return withoutComments(token.raw.trim())
    .split('\n')
    .findIndex((line) => /(^|\s)(:::+ ?\p{L}|::snippet|::include|::challenge)/iu.test(asSeen(line)));
}

/** Lines keep their numbers. */
const withoutComments = (html: string): string =>
  html.replace(closedComments, (comment) => comment.replace(/[^\n]/g, ''));

function isOpenFence(token: Token): boolean {
  const [, fence] = (token.type === 'code' && /^ {0,3}(```+|~~~+)/.exec(token.raw)) || [];
  return fence !== undefined && !new RegExp(`\\n\\s*${fence}[~\`]*\\s*$`).test(token.raw);
}

/** `tokens`: all tokens of the source, including nested ones. */
export function refuseLeakyMarkup(tokens: readonly Token[], context: Rendering): void {
  const lines = context.source.text.split('\n');
  const strays = new Set<number>();
  for (const token of tokens) {
    const line = context.lineOf(token);
    const stray = strayDirective(token);
    if (stray >= 0) strays.add(line + stray);
    if (isOpenFence(token)) context.refuse(line, 'This code block is never closed. End it with a line like its first.');
    if (isLeaf(token) && withoutComments(token.raw).includes('<!--'))
      context.refuse(
        line,
        'This comment is never closed. End it with "-->", and start a long one on a line of its own.',
      );
    // The markers that are accounted for: those that are commented out, and those that were parsed.
    if (token.type === 'html' && token.block) {
      const rest = withoutComments(token.raw.trim()).split('\n');
      lines.splice(line - 1, rest.length, ...rest);
    }
    if (token.type === 'directive' && token.name !== '') lines[line - 1] = token.argument;
  }
  for (const [place, line] of lines.entries()) if (hasMarker(line)) strays.add(place + 1);
  const why =
    context.number === undefined
      ? 'Only chapters have directives, apart from ::challenge on the home page.'
      : 'Start it at the left margin, after a blank line, with three ASCII colons and no invisible characters. ' +
        'Close any code block, formula or HTML above it.';
  for (const line of strays) context.refuse(line, `This directive would be published as text. ${why}`);
}
