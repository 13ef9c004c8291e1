/** The commands share one history of the student's program, in a copy of the course. */
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeEach, expect, onTestFinished, test } from 'vitest';
import { started } from '#dev/commands';
import { copyCourse } from '#dev/course-copy';
import { ownFilesOf } from '../grading/loader/program.ts';
import { readProgram } from '../grading/loader/read-program.ts';
import type { Texts } from '../grading/work/lab.ts';
import { unpoolBaselines } from '../grading/work/text-pool.ts';

const root = copyCourse();
afterAll(() => rmSync(root, { recursive: true, force: true }));
beforeEach(() => rmSync(join(root, '.lockstep'), { recursive: true, force: true }));

const LAB = '00-warm-up';
const historyFile = join(root, `.lockstep/cache/${LAB}-history.txt`);
const skeleton = ownFilesOf(readProgram(LAB, { kind: 'skeleton' }));
const good = ownFilesOf(readProgram(LAB, { kind: 'after-step', id: 'A1' }));
const bad = { ...good, 'client.ts': good['client.ts']?.replace('ticket: message.ticket', '$& + 1') ?? '' };
const regression = [{ files: good, passed: 'A1' }, { files: skeleton }];

function write(files: Texts): void {
  for (const [name, text] of Object.entries(files)) writeFileSync(join(root, 'labs', LAB, name), text);
}

async function graded(...words: string[]): Promise<string> {
  const command = started(root, ['grade', ...words]);
  await command.ended;
  return command.printed();
}

const CHANGED = /Changed +A1 worked before your last changes/;

async function running(words: string[], sign: RegExp): Promise<string> {
  const command = started(root, words);
  onTestFinished(async () => {
    await command.kill('SIGINT');
  });
  await expect.poll(command.printed, { timeout: 100_000 }).toMatch(sign);
  return sign.exec(command.printed())?.[0] ?? '';
}

/** What the page that `play` serves is given along with a report. */
async function gradedOnPage(lab: string) {
  const address = await running(['play', lab, '--no-open'], /http:\S+(?=\n)/);
  const { files, baselines } = JSON.parse(
    await (await fetch(`${address}grade`, { method: 'POST', body: '{}' })).text(),
  );
  return { files, baselines: unpoolBaselines(baselines) };
}

test("`grade` compares with what has passed, but only the student's own program", async () => {
  write(good);
  await graded('00');
  write(bad);
  expect(await graded('00')).toMatch(CHANGED);
  const history = readFileSync(historyFile, 'utf8');
  const isWithoutHistory = (text: string) => text.includes('Look at') && !CHANGED.test(text);
  expect(await graded('00', '--path', `labs/${LAB}`)).toSatisfy(isWithoutHistory);
  await graded('00', '--solution');
  expect(readFileSync(historyFile, 'utf8')).toBe(history);

  writeFileSync(historyFile, history.slice(0, -20));
  expect(await graded('00')).toSatisfy(isWithoutHistory);
  rmSync(historyFile);
  mkdirSync(historyFile); // so that it can be neither read nor written
  expect(await graded('00')).toSatisfy(isWithoutHistory);
});

test('what passed in `watch` reaches the page that `play` serves', async () => {
  write(good);
  await running(['watch', '00', '--plain'], /1 of 4 steps done/);
  write(bad);
  const outcome = await gradedOnPage('00');
  expect([outcome.files, outcome.baselines.A1]).toEqual([bad, regression]);
});

test('a lab that continues another starts with the program that was carried over', async () => {
  await started(root, ['start', '06', '--from', 'reference']).ended;
  const { files, baselines } = await gradedOnPage('06');
  expect(files['server.ts']).toContain('requestVote');
  expect(baselines.A1).toEqual([{ files }]);
});
