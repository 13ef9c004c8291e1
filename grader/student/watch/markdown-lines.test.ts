import { expect, test } from 'vitest';
import { plainPage, styleOf } from '../../views/reports/style.ts';
import { markdownLines } from './markdown-lines.ts';

test('prose is rewrapped, code keeps its lines, and links can be followed from the course folder', () => {
  const markdown = [
    "**Don't** assume that `a < b` & more,\n" +
      'as in [Figure 2](https://example.org/a.pdf) and [the guide](../README.md#points).',
    '1. one\n2. two',
    '```ts\nif (a)\n  b();\n```',
  ].join('\n\n');
  expect(markdownLines('> ', markdown, '05-raft', styleOf({ ...plainPage, width: 60 }))).toEqual([
    "> Don't assume that `a < b` & more, as in Figure 2 [1] and",
    '  the guide [2].',
    '',
    '  1. one',
    '  2. two',
    '',
    '    if (a)',
    '      b();',
    '',
    '[1] https://example.org/a.pdf',
    '[2] labs/README.md#points',
  ]);
});
