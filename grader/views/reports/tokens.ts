/** Splits TypeScript into tokens, well enough to colour it and to match its brackets. It accepts any text. */

export interface Token {
  /** `name`: that of a function or a type. */
  readonly kind: 'comment' | 'string' | 'number' | 'keyword' | 'name' | 'plain';
  readonly text: string;
}

const KEYWORDS =
  'abstract as break case catch class const continue default delete do else enum export extends false finally for ' +
  'function if implements import in instanceof interface let new null of override private protected public readonly ' +
  'return satisfies static super switch this throw true try typeof undefined var void while yield';

const patterns = {
  comment: /\/\/.*|\/\*[\s\S]*?(?:\*\/|$)/,
  string: /'(?:\\.|[^\\'\n])*'|"(?:\\.|[^\\"\n])*"|`(?:\\[\s\S]|[^\\`])*`/,
  number: /\b\d[\w.]*/,
  // `type` and `from` are also common names for a message's fields.
  keyword: new RegExp(`(?<![.\\w$])(?:(?:${KEYWORDS.replaceAll(' ', '|')})(?![\\w$])|type(?= [\\w{])|from(?= ['"]))`),
  name: /[A-Z][\w$]*|[\w$]+(?=\()/,
  plain: /[\w$]+|[\s\S]/,
};

/** The tokens of each line. */
export function tokensOf(source: string): Token[][] {
  const kinds = Object.keys(patterns) as Token['kind'][]; // as listed above
  const anyToken = new RegExp(kinds.map((kind) => `(${patterns[kind].source})`).join('|'), 'g');
  let line: Token[] = [];
  const lines = [line];
  for (const [whole, ...groups] of source.replaceAll('\r\n', '\n').matchAll(anyToken)) {
    const kind = kinds[groups.findIndex((group) => group !== undefined)] ?? 'plain';
    for (const [i, text] of whole.split('\n').entries()) {
      if (i > 0) {
        line = [];
        lines.push(line);
      }
      const last = line.at(-1);
      if (last?.kind === kind) line[line.length - 1] = { kind, text: last.text + text };
      else if (text !== '') line.push({ kind, text });
    }
  }
  return lines;
}
