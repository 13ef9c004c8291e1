/**
 * Finds directives in Markdown, in the common form: `:::name argument` … `:::` around blocks, `::name argument` for one
 * line, `:name[argument]` within a sentence. Also citations, `[@key, §5.2]`, and the line of every token.
 */
import type { Token, TokenizerExtension } from 'marked';

export interface Directive {
  readonly type: 'directive';
  readonly raw: string;
  readonly name: string;
  readonly argument: string;
  /** Undefined for a one-line directive. */
  readonly body: string | undefined;
  readonly isClosed: boolean;
  readonly tokens: Token[];
}

export interface Mention {
  readonly type: 'mention';
  readonly raw: string;
  /** '@' for a citation. */
  readonly name: string;
  readonly argument: string;
}

export const directiveSyntax: TokenizerExtension = {
  name: 'directive',
  level: 'block',
  start: (text) => text.match(/\n::+ ?[a-z]|\n:::+ *$/im)?.index,
  tokenizer(text) {
    const [head, colons = '', name = '', argument = ''] = /^(::+) ?([\w-]*)(.*)(?:\n|$)/.exec(text) ?? [];
    if (head === undefined) return undefined;
    const found = { type: 'directive', name, argument: argument.trim() } as const;
    if (colons.length === 2 || name === '')
      return { ...found, raw: head, body: undefined, isClosed: true, tokens: [] } satisfies Directive;
    const end = endOf(text, head.length);
    const body = text.slice(head.length, end?.body ?? head.length);
    const tokens = name === 'facts' ? [] : this.lexer.blockTokens(body, []);
    const raw = text.slice(0, end?.whole ?? head.length);
    return { ...found, raw, body, isClosed: end !== undefined, tokens } satisfies Directive;
  },
};

/** For the home page, which has no other directive. */
export const challengeSyntax: TokenizerExtension = {
  ...directiveSyntax,
  tokenizer(text, tokens) {
    return /^:: ?challenge\s/.test(text) ? directiveSyntax.tokenizer.call(this, text, tokens) : undefined;
  },
};

/** Directives nest like brackets, however many colons they use. Lines of fenced code do not count. */
function endOf(text: string, from: number): { body: number; whole: number } | undefined {
  const signs = /^(```+|~~~+)[\s\S]*?^\1|^:::+ ?([\w-]*).*\n?/gm;
  signs.lastIndex = from;
  let depth = 1;
  for (const { 0: whole, 1: fence, 2: name, index } of text.matchAll(signs)) {
    if (fence === undefined) depth += name ? 1 : -1;
    if (depth === 0) return { body: index, whole: index + whole.length };
  }
  return undefined;
}

export const mentionSyntax: TokenizerExtension = {
  name: 'mention',
  level: 'inline',
  start: (text) => text.match(/:[a-z]+\[|\[@/)?.index,
  tokenizer(text) {
    const [raw, name = '@', argument = ''] = /^(?::([a-z]+)\[|\[@)([^\]]*)\](?!\()/.exec(text) ?? [];
    if (raw === undefined) return undefined;
    return { type: 'mention', raw, name, argument: argument.replace(/\s+/g, ' ').trim() } satisfies Mention;
  },
};

function childrenOf(token: Token): Token[] {
  // Marked and its extensions keep children under these names, but no one type of token has them all.
  const { tokens, items, header, rows, content } = token as { readonly [key: string]: Token[] | undefined };
  const cells = token.type === 'table' ? [header ?? [], rows ?? []].flat(2) : [];
  return [...(tokens ?? []), ...(items ?? []), ...(content ?? []), ...cells.flatMap(childrenOf)];
}

/** The token and everything nested in it. */
export const tokensIn = (token: Token): Token[] => [token, ...childrenOf(token).flatMap(tokensIn)];

/**
 * Every token with its line, in source order. Marked does not record positions, so we search for each token after the
 * previous one. We search only for its first line, because the other lines of a list or a quotation have lost their
 * indentation.
 */
export function tokenLines(tokens: readonly Token[], text: string, firstLine = 1): Map<object, number> {
  const lines = new Map<object, number>();
  let counted = 0;
  let line = firstLine;
  const walk = (token: Token, from: number, end: number): number => {
    const start = token.raw.trimStart().split('\n', 1)[0] ?? '';
    const found = text.indexOf(start, from);
    const isFound = found >= 0 && found < end;
    const at = isFound ? found : from;
    for (; counted < at; counted++) if (text[counted] === '\n') line++;
    lines.set(token, line);
    const isWhole = isFound && text.startsWith(token.raw.trim(), at);
    const last = isWhole ? at + token.raw.trim().length : end;
    const afterChildren = childrenOf(token).reduce((next, child) => walk(child, next, last), at);
    return isWhole ? last : Math.max(afterChildren, at + (isFound ? start.length : 0));
  };
  // The list of footnotes repeats those that appear in the text.
  let position = 0;
  for (const token of tokens) if (token.type !== 'footnotes') position = walk(token, position, text.length);
  return lines;
}
