/**
 * No committed page presents a stale number as current. After changing a lab, refresh the marks (this grades nothing):
 * `npx vitest run grader/tools/tests/strength/published.test.ts -u`.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { courseRoot, labFolders } from '#grading';
import { strengthFile } from '../../strength/page.ts';
import { withStaleMark } from '../../strength/staleness.ts';
import { summaryFile, withTable } from '../../strength/summary.ts';

const pageOf = (lab: string) => join(courseRoot, strengthFile(lab));
const measured = labFolders().filter((lab) => existsSync(pageOf(lab)));

test.each(measured)(
  '%s: the page is marked as stale if and only if it is stale (-u refreshes the mark)',
  async (lab) => {
    await expect(withStaleMark(readFileSync(pageOf(lab), 'utf8'), lab)).toMatchFileSnapshot(pageOf(lab));
  },
);

test('the table agrees with the pages and the blind trials, and marks what is stale (-u refreshes it)', async () => {
  expect(measured, 'labs with a page').not.toEqual([]);
  const file = join(courseRoot, summaryFile);
  await expect(withTable(readFileSync(file, 'utf8'))).toMatchFileSnapshot(file);
});
