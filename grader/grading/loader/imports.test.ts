import { expect, test } from 'vitest';
import { dependenciesOf } from './imports.ts';

function importedBy(text: string, withTypes: boolean): string[] {
  const read = (path: string) => (path === 'main.ts' ? `import './first.ts';\n${text}` : '');
  return [...dependenciesOf(['main.ts'], read, { withTypes }).files.keys()].slice(1);
}

test.each([
  "import { unused } from './a.ts';",
  'export*from"./a.ts"',
  "const later = () => import('./a.ts');",
  'start(new URL("./a.ts", import.meta.url));',
])('%s always counts', (text) => {
  for (const withTypes of [false, true]) expect(importedBy(text, withTypes)).toEqual(['first.ts', 'a.ts']);
});

test.each([
  "import type { A,\n B } from './a.ts'; export type { A };",
  "import type A from './a.ts';",
  "import type * as a from './a.ts';",
  "export type { A } from './a.ts'; export const A = 1;",
  "type B = import('./a.ts').A; // the last line",
])('%s counts only with types', (text) => {
  expect(importedBy(text, true)).toEqual(['first.ts', 'a.ts']);
  expect(importedBy(text, false)).toEqual(['first.ts']);
});

test.each(["// import './a.ts';", `const text = "import type { A } from './a.ts'";`])('%s never counts', (text) => {
  expect(importedBy(text, true)).toEqual(['first.ts']);
});
