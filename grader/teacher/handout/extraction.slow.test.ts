/** Hands in every program in the student copy, its notes and its challenges, in every role of every lab. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { started } from '#dev/commands';
import { courseRoot } from '../../grading/loader/root.ts';
import { makeTempFolder } from '../../grading/sandbox/process/temp-folder.ts';
import type { Files } from '../../student/hand-in/files.ts';
import { graphFiles } from '../../web/playground/load-lab.ts';
import { courseFiles } from './contents.ts';
import { earnings, extract, handInsOf, labs, lookAlikes } from './extraction.fixture.ts';

async function siteFiles(): Promise<Files> {
  const out = makeTempFolder();
  const code = await started(courseRoot, ['lectures', 'build', '--out', out]).ended;
  if (code !== 0) throw new Error('The notes cannot be built.');
  const pages = readdirSync(out, { recursive: true, encoding: 'utf8' }).filter((it) => /\.(html|js|json)$/.test(it));
  return new Map(pages.map((it) => [`lectures/${it.replaceAll('\\', '/')}`, readFileSync(join(out, it))]));
}

const copy = await courseFiles({ labs, solutions: [] }, courseRoot);
const extracted = await extract(new Map([...copy, ...(await graphFiles(labs)), ...(await siteFiles())]));

test.each(labs)('no program in the copy earns points in lab %s', async (lab) => {
  expect(await earnings(lab, handInsOf(lab, extracted), {})).toEqual([]);
});

test("no class in the copy has the members of one of a solution's helpers", () => {
  expect(lookAlikes(extracted)).toEqual([]);
});
