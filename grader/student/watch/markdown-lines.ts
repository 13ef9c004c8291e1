/** Formats the Markdown of a lesson for a terminal. */
import { posix } from 'node:path';
import { Lexer, type MarkedToken, type Token } from 'marked';
import { widthOf } from '../../engine/trace/text.ts';
import { wrap } from '../../views/reports/layout.ts';
import { type Style, sanitised } from '../../views/reports/style.ts';

/** `Token` also covers the tokens of extensions, but this lexer has none. */
const builtIn = (tokens: readonly Token[]) => tokens as readonly MarkedToken[];

/**
 * Wraps prose to the width, with a hanging indent after `lead`. Code and tables keep their lines. The targets of links
 * follow the text, each on a line of its own so that a terminal can open it; paths start at the course's folder.
 */
export function markdownLines(lead: string, markdown: string, lab: string, style: Style): string[] {
  const targets: string[] = [];
  const harmless = (text: string) => sanitised(text, style.unicode);

  function inline(tokens: readonly Token[]): string {
    const texts = builtIn(tokens).map((token) => {
      if (token.type !== 'link' && token.type !== 'image') {
        if ('tokens' in token && token.tokens) return inline(token.tokens);
        return token.type === 'escape' ? token.text : token.raw;
      }
      const { href } = token;
      const target = /^\w+:/.test(href) ? href : posix.join('labs', lab, href.replace(/^#/, 'README.md#'));
      if (!targets.includes(target)) targets.push(target);
      return `${inline(token.tokens)} [${targets.indexOf(target) + 1}]`;
    });
    return texts.join('').replaceAll('\n', ' ');
  }

  function blocks(first: string, tokens: readonly Token[], width: number): string[] {
    const indent = ' '.repeat(widthOf(first));
    return builtIn(tokens)
      .filter(({ type }) => type !== 'space')
      .flatMap((token) => ['', ...block(token, width - indent.length)])
      .slice(1)
      .map((line, place) => ((place === 0 ? first : indent) + line).trimEnd());
  }

  function block(token: MarkedToken, width: number): string[] {
    if (token.type === 'code') return token.text.split('\n').map((line) => `  ${harmless(line)}`);
    if (token.type === 'blockquote') return blocks('  ', token.tokens, width);
    if (token.type === 'list') {
      const bullet = (place: number) => (token.ordered ? `${Number(token.start) + place}. ` : '- ');
      return token.items.flatMap((item, place) => blocks(bullet(place), item.tokens, width));
    }
    if ('tokens' in token && token.tokens) return wrap(harmless(inline(token.tokens)), width);
    return token.raw.trimEnd().split('\n').map(harmless);
  }

  const lines = blocks(lead, Lexer.lex(markdown), style.width);
  const notes = targets.map((target, place) => `[${place + 1}] ${harmless(target)}`);
  return notes.length === 0 ? lines : [...lines, '', ...notes];
}
