/**
 * The handout of every lab shows its domain and its points: `npx vitest run domains.test -u` writes both tables.
 */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { allTests, domainTable, labFolders, loadDomain, loadManifest, loadSuite } from '#grading';
import { pointsTable } from './points-table.ts';

test.for(labFolders())('%s', async (lab) => {
  const promises = (await loadDomain(lab))?.promises;
  const tables = [
    ['points', 'labs/…/lab.json', pointsTable(loadManifest(lab), allTests(await loadSuite(lab)))],
    ...(promises === undefined ? [] : [['domain', 'labs/…/tests/rules/domain.ts', domainTable(promises)]]),
  ];
  const path = `../../../../labs/${lab}/README.md`;
  let handout = readFileSync(new URL(path, import.meta.url), 'utf8');
  for (const [name, source, table] of tables) {
    const [begin, end] = [`<!-- ${name}: ${source} -->\n`, `<!-- end of ${name} -->`];
    const [before = '', rest = ''] = handout.split(begin);
    expect(rest.includes(end), `labs/${lab}/README.md has no place for the table: ${begin}${end}`).toBe(true);
    handout = `${before}${begin}${table}\n${rest.slice(rest.indexOf(end))}`;
  }
  await expect(handout).toMatchFileSnapshot(path);
});
