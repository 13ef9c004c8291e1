/**
 * The handout of every lab shows its domain: `npx vitest run grader/tools/tests/check/domains.test.ts -u` writes the
 * table.
 */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { domainTable, labFolders, loadDomain } from '#grading';

const BEGIN = '<!-- domain: labs/…/tests/rules/domain.ts -->\n';
const END = '<!-- end of domain -->';

test.for(labFolders())('%s', async (lab, { skip }) => {
  const promises = await loadDomain(lab);
  if (promises === undefined) return skip('the lab declares no domain');
  const file = new URL(`../../../../labs/${lab}/README.md`, import.meta.url);
  const [before = '', rest = ''] = readFileSync(file, 'utf8').split(BEGIN);
  const after = rest.slice(rest.indexOf(END));
  expect(after.startsWith(END), `labs/${lab}/README.md has no place for the table: ${BEGIN}${END}`).toBe(true);
  await expect(`${before}${BEGIN}${domainTable(promises)}\n${after}`).toMatchFileSnapshot(
    `../../../../labs/${lab}/README.md`,
  );
});
