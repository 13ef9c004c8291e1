import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { Manifest } from '../../grading/course/manifest.ts';
import { courseRoot } from '../../grading/loader/root.ts';
import { MAIN_GUIDE, releasedGuide } from './guides.ts';

function released(guide: string, ...numbers: string[]): string {
  const labs = numbers.map((number) => ({ id: `${number}-lab`, title: 'A lab' }) as Manifest);
  return releasedGuide(MAIN_GUIDE, guide, labs);
}

test('the commands of a guide name only released labs, whatever their numbers are', () => {
  const example = '| `npx lockstep grade 41` | grades; from lab 46 on, it takes longer |\n';
  const special = '| `npx lockstep start 46` | starts |\n| `npx lockstep etcd` | runs your lab 46 server |\n';
  expect(released(example + special, '40', '41', '46')).toBe(example + special);
  expect(released(example + special, '40', '41')).toBe(example);
  expect(released(example + special, '40')).toBe(example.replace('41', '40'));
});

test('in our guide, only `start` and `etcd` wait for a lab', () => {
  const guide = readFileSync(join(courseRoot, MAIN_GUIDE), 'utf8');
  const commandsIn = (text: string): string[] => text.match(/(?<=^\| `npx lockstep )\w+/gm) ?? [];
  const all = commandsIn(guide);
  expect(commandsIn(released(guide, '06'))).toEqual(all);
  expect(commandsIn(released(guide, '00'))).toEqual(all.filter((it) => it !== 'start' && it !== 'etcd'));
});
