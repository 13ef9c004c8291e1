/**
 * SES rejects source whose text looks like an HTML comment or a dynamic import, even inside a string, a regular
 * expression or a comment. Those are harmless, so they are rewritten to look different without changing their meaning.
 * (SES's own `__evade…__` options change the values of strings; `@endo/evasive-transform` takes longer to load than a
 * whole build.)
 */
import { type AnyNode, parse } from 'acorn';
import MagicString from 'magic-string';
import { childrenOf } from './syntax.ts';

const suspicious = /<!--|-->|\bimport\s*(?:\(|\/[/*])/;

/** A tagged template can read its own raw text, so that text cannot be rewritten. */
export function cannotEvade(raw: string): boolean {
  return suspicious.test(raw);
}

export function evade(code: string): string {
  if (!suspicious.test(code)) return code;
  const text = new MagicString(code);
  const onComment = (_block: boolean, words: string, start: number) => {
    if (suspicious.test(words)) text.update(start + 2, start + 2 + words.length, words.replace(/[^\n]/g, ' '));
  };
  visit(parse(code, { ecmaVersion: 2022, sourceType: 'module', onComment }), text);
  return text.toString();
}

function visit(node: AnyNode, text: MagicString): void {
  const raw = text.original.slice(node.start, node.end);
  if ((node.type === 'Literal' || node.type === 'TemplateElement') && suspicious.test(raw))
    text.update(node.start, node.end, disguise(raw));
  if ((node.type === 'Identifier' || node.type === 'PrivateIdentifier') && /\bimport$/.test(raw))
    text.update(node.start, node.end, raw.replace(/import$/, 'im\\u0070ort'));
  for (const child of childrenOf(node)) visit(child, text);
}

/**
 * These escapes mean the same in strings, templates and regular expressions. They spare a hyphen that forms a range,
 * as in `[!--]` and `[-->]`.
 */
function disguise(raw: string): string {
  return raw
    .replace(/<!--/g, '<!-\\x2d')
    .replace(/-->/g, '--\\x3e')
    .replace(/\bimport(?=\s*(?:\(|\/[/*]))/g, 'im\\x70ort');
}
