/** Sentences for the terminal: wrapped, and without anything in them that it would obey. */
import { hang, shown } from '../reports/index.ts';
import type { Terminal } from './terminal.ts';

/** `lead` stands before the first line, and the others are indented as far. */
export const paragraph = ({ width, unicode }: Terminal, text: string, lead = ''): string =>
  `${hang(shown(lead, unicode), shown(text, unicode), width).join('\n')}\n`;

/** Names with what they are, in two columns. */
export function listing(terminal: Terminal, rows: readonly (readonly [name: string, words: string])[]): string {
  const width = Math.max(...rows.map(([name]) => name.length));
  return rows.map(([name, words]) => paragraph(terminal, words, `  ${name.padEnd(width)}  `)).join('');
}
