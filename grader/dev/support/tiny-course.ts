/** A small course in a temporary folder, for tests. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { onTestFinished } from 'vitest';

export type Files = { readonly [path: string]: string | Uint8Array };

/** Writes the files into a new folder, which is removed after the test. */
export function courseOf(files: Files): string {
  const root = mkdtempSync(join(tmpdir(), 'lockstep-course-'));
  onTestFinished(() => rmSync(root, { recursive: true, force: true }));
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  }
  return root;
}

export const manifest = {
  format: 1,
  id: '03-tiny',
  title: 'Tiny',
  order: 3,
  hours: 1,
  handIn: ['one.ts', 'two.ts'],
  lecture: '03-tiny',
  parts: [
    { id: 'A', title: 'First', points: { safe: 60 }, hints: ['Why?'] },
    { id: 'B', title: 'Second', points: { live: 40 }, hints: ['When?'] },
    { id: 'C', title: 'More', bonus: true, points: { quick: 10 }, hints: ['How fast?'] },
  ],
};

const rule = (id: string) =>
  `{ id: '${id}', class: 'liveness', rule: 'it is ${id}', source: '', cause: '', lecture: '' }`;

/** The source text of a property test. */
export const propertyTest = (id: string, part: string, judges: string, file = 'one.ts'): string =>
  `{ kind: 'property-test', id: '${id}', title: '', part: '${part}', ownRule: ${rule(judges)}, call: { file: ` +
  `'${file}', export: 'f' }, cases: { table: [] }, check() {} }`;

/** A course with one lab and no mistakes. `changes` replaces or adds files. */
export const tiny = (changes: Files = {}): Files => ({
  'labs/03-tiny/lab.json': JSON.stringify(manifest),
  'labs/03-tiny/one.ts': 'export const one = 0;\n',
  'labs/03-tiny/two.ts': 'export const two = 0;\n',
  'labs/03-tiny/messages.ts': 'export const messages = [];\n',
  'labs/03-tiny/tests/public.suite.ts': `import '../messages.ts';\nexport const publicTests = [${propertyTest('safe-law', 'A', 'safe')}];\n`,
  'solutions/03-tiny/tests/index.ts':
    `export const hiddenTests = [${propertyTest('live-law', 'B', 'live')}, ` +
    `${propertyTest('quick-law', 'C', 'quick', 'two.ts')}];\n`,
  'solutions/03-tiny/one.ts': 'export const one = 1;\nexport const more = 1;\n',
  'solutions/03-tiny/two.ts': 'export const two = 2;\n',
  'solutions/03-tiny/evidence/alternatives/other/two.ts': 'export const two = 1 + 1;\n',
  'solutions/03-tiny/evidence/variants.diff': `A comment.

=== off-by-one breaks safe in safe-law (students (2))
One too many
@@ one.ts
-export const one = 1;
-export const more = 1;
+export const one = 2;
+export const more = $&;
@@ two.ts
-export const two = 2;
+export const two = 3;

=== stale breaks safe in safe-law ()
@@ one.ts
-export const one = 7;

=== twice breaks safe in safe-law ()
@@ two.ts
-export const two = 2;
@@ two.ts
 export const two = 2;
+export const three = 3;
`,
  'solutions/03-tiny/evidence/alternatives.diff': '=== other, part B\nA sum\n',
  ...changes,
});
