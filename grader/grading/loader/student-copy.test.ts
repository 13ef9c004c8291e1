import { rmSync } from 'node:fs';
import { join } from 'node:path';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { courseOf, type Files, manifest } from '#dev/tiny-course';
import { loadSuite, pictureEntry, publicEntry, suiteEntries } from './load-suite.ts';
import { readProgram } from './read-program.ts';
import { builtTests, recordPath } from './student-copy.ts';

const lab = manifest.id;
const steps = `labs/${lab}/tests/steps/index.ts`;
const filesAt = (paths: readonly string[]): Files => Object.fromEntries(paths.map((path) => [path, `// ${path}\n`]));

/** `more` is handed out with the lab, and `strays` are not. */
function studentCopy(more: readonly string[], strays: readonly string[] = []): string {
  const files = {
    [`labs/${lab}/lab.json`]: JSON.stringify({ ...manifest, reference: ['one.ts'] }),
    ...filesAt([`labs/${lab}/one.ts`, `labs/${lab}/two.ts`, publicEntry(lab), builtTests(lab), ...more]),
  };
  const record = { labs: [lab], solutions: [], suites: {}, files };
  return courseOf({ ...filesAt(strays), ...files, [recordPath]: JSON.stringify(record) });
}

test('a stray file changes neither the tests nor the nodes that they run', () => {
  const optional = [steps, `labs/${lab}/tests/picture.ts`, `solutions/${lab}/one.ts`];
  const whatRuns = (root: string) => [
    suiteEntries(lab, root),
    pictureEntry(lab, root),
    readProgram(lab, { kind: 'handed-in' }, root, root).files,
  ];
  const anyStrays = fc.subarray([...optional, `solutions/${lab}/tests/index.ts`]);
  const property = fc.property(fc.subarray(optional), anyStrays, (more, strays) => {
    expect(whatRuns(studentCopy(more, strays))).toEqual(whatRuns(studentCopy(more)));
  });
  fc.assert(property, { numRuns: 25 });
});

test.each([builtTests(lab), steps])('the lab is not graded without %s', async (path) => {
  const root = studentCopy([steps]);
  rmSync(join(root, path));
  await expect(loadSuite(lab, root)).rejects.toThrow(`${path} is missing from your copy`);
});

test("built tests in a teacher's course are ignored", () => {
  expect(suiteEntries(lab, courseOf(filesAt([builtTests(lab)])))).toEqual([publicEntry(lab)]);
});
