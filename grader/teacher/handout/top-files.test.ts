import { marked } from 'marked';
import { expect, test } from 'vitest';
import { courseRoot } from '../../grading/loader/root.ts';
import { topFiles } from './top-files.ts';

test.each([
  [undefined, 'Lockstep'],
  ['CS 1: R&D', 'CS 1: R&amp;D'],
  ['*a* _b_ `c` ~d~ [e](f) <i> \\. #', '*a* _b_ `c` ~d~ [e](f) &lt;i&gt; \\. #'],
])('the title %j heads the README as it is written', (title, html) => {
  const readme = String(topFiles([], courseRoot, title).get('README.md'));
  expect(marked.parse(readme, { async: false }).split('\n')[0]).toBe(`<h1>${html}</h1>`);
});
