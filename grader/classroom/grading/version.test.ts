import { expect, test } from 'vitest';
import { loadManifest } from '../../course/catalogue.ts';
import { courseOf, tiny } from '../../course/fixture.ts';
import { testHashesOf } from './version.ts';

const LAB = '03-tiny';
const hashesIn = (root: string) => testHashesOf(loadManifest(LAB, root), root);
const suite = `grader/suites/${LAB}`;
const whole = String(tiny()[`${suite}/index.ts`]);
const split = tiny({
  [`${suite}/live.ts`]: `import './helper.ts';\n${whole.replace('hiddenTests', 'all').replace('export ', '')}export const live = all[0];`,
  [`${suite}/quick.ts`]: `${whole.replace('hiddenTests', 'all').replace('export ', '')}export const quick = [all[1]];`,
  [`${suite}/helper.ts`]: 'export {};',
  [`${suite}/index.ts`]:
    "import { live } from './live.ts';\nimport { quick } from './quick.ts';\nexport const hiddenTests = [live, ...quick];",
});

test.each([
  [`${suite}/quick.ts`, ['quick-law']],
  [`${suite}/helper.ts`, ['live-law']],
  [`labs/${LAB}/messages.ts`, ['safe-law']],
  [`${suite}/index.ts`, []],
])('a change in %s concerns %j', async (path, tests) => {
  const before = await hashesIn(courseOf(split));
  const after = await hashesIn(courseOf({ ...split, [path]: `${split[path]}\n// changed` }));
  expect(Object.keys(before).sort()).toEqual(['live-law', 'quick-law', 'safe-law']);
  expect(Object.keys(before).filter((id) => before[id] !== after[id])).toEqual(tests);
});
