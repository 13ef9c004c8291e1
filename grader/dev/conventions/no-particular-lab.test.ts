/** A teacher may drop, renumber or add any lab, so what is special about one belongs in its own folder. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { labFolders } from '../../grading/loader/labs.ts';
import { courseRoot } from '../../grading/loader/root.ts';

/** A lab's id anywhere, or a string that is only its number or its name. */
const labName = new RegExp(
  labFolders()
    .map((id) => `${id}|['"\`](${id.slice(0, 2)}-?|${id.slice(3)})['"\`]`)
    .join('|'),
);

/** Comments and help texts may give a lab as an example. */
const examples = /^\s*(\/\*|\*).*|(^|\s)\/\/ .*|such as [\w/-]+|^const example = .*/g;

const namesLab = (line: string): boolean => labName.test(line.replace(examples, ''));

test('the product code of grader/ names no lab', () => {
  const grader = join(courseRoot, 'grader');
  const files = readdirSync(grader, { recursive: true, encoding: 'utf8' }).filter(
    (file) => /\.(ts|mjs)$/.test(file) && !/^dev\b|\.(test|fixture)\.ts$/.test(file),
  );
  const found = files.flatMap((file) => {
    const lines = readFileSync(join(grader, file), 'utf8').split('\n');
    return lines.filter(namesLab).map((line) => `${file}: ${line.trim()}`);
  });
  expect(files).not.toEqual([]);
  expect(found).toEqual([]);
});

test.each([
  ["if (lab.id === '03-gossip') return;", true],
  ["read('labs/03-gossip/lab.json');", true],
  ["id.startsWith('06')", true],
  ["resolveLab('raft-election')", true],
  ["const id = lab.id; // '03-gossip'", false],
  ["argument('<lab>', 'a folder such as lectures/03-gossip')", false],
])('%s names a lab: %s', (line, wanted) => {
  expect(namesLab(line)).toBe(wanted);
});
