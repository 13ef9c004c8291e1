/**
 * The short form of a lab, in which nothing is written twice (`labs/README.md`). It has no lab.json: the front matter of its
 * handout holds the manifest. Its variants are comments in the solution, and it needs no hidden tests.
 */
import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { CourseError } from './errors.ts';
import type { Entry } from './program-edits.ts';
import { readText } from './read-text.ts';

/** The lines between the two `---` with which a Markdown text begins, and the text after them. */
export function frontMatterOf(text: string): { readonly yaml: string | undefined; readonly body: string } {
  const [head = '', yaml] = /^---\n((?:[\s\S]*?\n)??)---(?:\n|$)/.exec(text) ?? [];
  return { yaml, body: text.slice(head.length) };
}

function handoutOf(lab: string, root: string): string {
  const file = readText(join(root, 'labs', lab, 'README.md'));
  return file.kind === 'text' ? file.text : '';
}

export const isShort = (lab: string, root: string): boolean =>
  !existsSync(join(root, 'labs', lab, 'lab.json')) && handoutOf(lab, root).startsWith('---');

/** What lab.json would hold; not checked yet. `points` and `hints` outside `parts` make the only part. Throws a CourseError. */
export function shortManifest(lab: string, root: string): unknown {
  const { yaml, body } = frontMatterOf(handoutOf(lab, root));
  if (yaml === undefined)
    throw new CourseError(`labs/${lab}/README.md: the front matter begins in line 1, but no line "---" ends it.`);
  // Loaded here, because most courses have no short lab, and every command would start later.
  const { parseDocument }: typeof import('yaml') = createRequire(import.meta.url)('yaml');
  const document = parseDocument(`\n${yaml}`); // so that errors count the line "---"
  const [error] = document.errors;
  if (error !== undefined)
    throw new CourseError(
      `labs/${lab}/README.md: the front matter is not YAML in or before line ${error.linePos?.[0].line}. Look for a bracket that is not closed, and put a text that holds ": " or " #" into quotes.`,
    );
  const { points, hints, ...fields } = document.toJS() ?? {};
  const title = fields.title ?? /^# +(.+)$/m.exec(body)?.[1];
  const parts = [{ id: 'A', title, points, hints }];
  return { format: 1, id: lab, title, order: Number(lab.slice(0, 2)), parts, ...fields };
}

/** A comment `// variant ID breaks RULE in TEST: CODE` puts CODE in place of the last line of code above it. */
export function variantsIn(file: string, text: string): Entry[] {
  const lines = text.split('\n');
  const found = lines.map((line) => /^(\s*)\/\/ variant (\S+ breaks \S+ in \S+): ?(.*)$/.exec(line));
  return found.flatMap((match, place) => {
    if (match === null && /\/\/\s*variant \S+ (breaks|in) /.test(lines[place] ?? ''))
      throw new CourseError(
        `The solution's ${file}:${place + 1} must be a line of its own: // variant ID breaks RULE in TEST: CODE`,
      );
    if (match === null) return [];
    const [, indent, head, code] = match;
    const above = found.findLastIndex((other, before) => before < place && other === null);
    const find = `${lines.slice(above, place + 1).join('\n')}\n`;
    const description = `has \`${code}\` in place of \`${lines[above]?.trim()}\``;
    return [{ head: `${head} (${file})`, description, edits: [{ file, find, put: `${indent}${code}\n` }] }];
  });
}
