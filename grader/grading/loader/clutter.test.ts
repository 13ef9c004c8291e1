import { expect, test } from 'vitest';
import { courseOf, tiny } from '#dev/tiny-course';
import { listFolder } from './clutter.ts';
import { loadVariants } from './load-variants.ts';

const clutter = [
  '.DS_Store',
  '._one.ts',
  '__MACOSX/one.ts',
  'Thumbs.db',
  'desktop.ini',
  'Desktop.ini',
  '.idea/workspace.xml',
  'one.ts~',
  '#one.ts#',
  '.one.ts.swp',
  'one.ts.bak',
  'one.ts.orig',
  '~$notes.docx',
  'one.ts___jb_tmp___',
];
const filesIn = (folder: string, names: readonly string[]) =>
  Object.fromEntries(names.map((name) => [`${folder}/${name}`, '']));

test('a listing leaves out clutter at any depth, and nothing else', () => {
  const root = courseOf({ ...filesIn('.', [...clutter, 'b #1.ts', 'a~b']), ...filesIn('in', [...clutter, 'bak']) });
  expect(listFolder(root)).toEqual(['a~b', 'b #1.ts', 'in']);
  expect(listFolder(root, { recursive: true })).toEqual(['a~b', 'b #1.ts', 'in', 'in/bak']);
});

test("clutter in an alternative's folder is not one of its files", () => {
  const root = courseOf(tiny(filesIn('solutions/03-tiny/evidence/alternatives/other', clutter)));
  expect(loadVariants('03-tiny', root).alternatives).toMatchObject([{ files: ['two.ts'] }]);
});
