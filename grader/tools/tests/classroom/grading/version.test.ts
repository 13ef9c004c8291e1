import { expect, test } from 'vitest';
import { courseOf, tiny } from '#dev/tiny-course';
import { loadManifest } from '#grading';
import { testHashesOf } from '../../../classroom/grading/version.ts';

const LAB = '03-tiny';
const hashesIn = (root: string) => testHashesOf(loadManifest(LAB, root), root);
const suite = `solutions/${LAB}/tests`;
const whole = String(tiny()[`${suite}/index.ts`]);
const split = tiny({
  [`${suite}/live.ts`]:
    `import './helper.ts';\n${whole.replace('hiddenTests', 'all').replace('export ', '')}export ` +
    'const live = all[0];',
  [`${suite}/quick.ts`]: `${whole.replace('hiddenTests', 'all').replace('export ', '')}export const quick = [all[1]];`,
  [`${suite}/helper.ts`]: 'export {};',
  [`${suite}/index.ts`]:
    "import { live } from './live.ts';\nimport { quick } from './quick.ts';\n" +
    'export const hiddenTests = [live, ...quick];',
});

test.each([
  [`${suite}/quick.ts`, ['quick-law']],
  [`${suite}/helper.ts`, ['live-law']],
  [`labs/${LAB}/messages.ts`, ['safe-law']],
  [`${suite}/index.ts`, []],
])('a change to %s affects %j', async (path, tests) => {
  const before = await hashesIn(courseOf(split));
  const after = await hashesIn(courseOf({ ...split, [path]: `${split[path]}\n// changed` }));
  expect(Object.keys(before).sort()).toEqual(['live-law', 'quick-law', 'safe-law']);
  expect(Object.keys(before).filter((id) => before[id] !== after[id])).toEqual(tests);
});
