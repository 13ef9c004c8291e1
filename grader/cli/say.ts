/** Formats text for the terminal: wrapped, and with control characters made harmless. */
import { hang } from '../views/reports/layout.ts';
import { sanitised } from '../views/reports/style.ts';
import type { Terminal } from './terminal.ts';

/** `lead` precedes the first line, and the other lines are indented to match. */
export const paragraph = ({ width, unicode }: Terminal, text: string, lead = ''): string =>
  `${hang(sanitised(lead, unicode), sanitised(text, unicode), width).join('\n')}\n`;

/** Names and their descriptions, in two columns. */
export function listing(terminal: Terminal, rows: readonly (readonly [name: string, words: string])[]): string {
  const width = Math.max(...rows.map(([name]) => name.length));
  return rows.map(([name, words]) => paragraph(terminal, words, `  ${name.padEnd(width)}  `)).join('');
}
