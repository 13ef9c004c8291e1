/** Reads the examples in a guide, so that a test runs the very text that people copy. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { kitRoot } from '../../grading/loader/root.ts';

/** The contents of the code blocks in that language. Throws if there are none. `guide` is relative to the kit. */
export function examplesIn(guide: string, language: string): string[] {
  const blocks = [...readFileSync(join(kitRoot, guide), 'utf8').matchAll(/^```(\w*)\n(.*?)^```$/gms)];
  const examples = blocks.flatMap(([, name, text = '']) => (name === language ? text : []));
  if (examples.length === 0) throw new Error(`${guide} has no example in ${language}.`);
  return examples;
}
