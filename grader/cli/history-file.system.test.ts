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

/** What `grade` gives to the views, as its page has it. */
async function graded(...words: string[]) {
  rmSync(join(root, 'report.html'), { force: true });
  await started(root, ['grade', ...words, '--format', 'html', '--out', 'report.html']).ended;
  const page = readFileSync(join(root, 'report.html'), 'utf8');
  const data = JSON.parse(/<script[^>]*application\/json[^>]*>(.*?)<\/script>/s.exec(page)?.[1] ?? '');
  return { files: data.shown.files, baselines: unpoolBaselines(data.baselines) };
}

async function running(words: string[], sign: RegExp): Promise<string> {
  const command = started(root, words);
  onTestFinished(async () => {
    await command.kill('SIGINT');
  });
  await expect.poll(command.printed, { timeout: 100_000 }).toMatch(sign);
  return sign.exec(command.printed())?.[0] ?? '';
}

test("`grade` compares with what has passed, but only the student's own program", async () => {
  write(good);
  await graded('00');
  write(bad);
  expect(await graded('00')).toMatchObject({ files: bad, baselines: { A1: regression } });
  const history = readFileSync(historyFile, 'utf8');
  expect((await graded('00', '--path', `labs/${LAB}`)).baselines.A1).toEqual([{ files: skeleton }]);
  const files = ownFilesOf(readProgram(LAB, { kind: 'solution' }));
  expect(await graded('00', '--solution')).toEqual({ files, baselines: {} });
  expect(readFileSync(historyFile, 'utf8')).toBe(history);

  writeFileSync(historyFile, history.slice(0, -20));
  expect((await graded('00')).baselines.A1).toEqual([{ files: skeleton }]);
  rmSync(historyFile);
  mkdirSync(historyFile); // so that it can be neither read nor written
  expect((await graded('00')).baselines.A1).toEqual([{ files: skeleton }]);
});

test('what passed in `watch` reaches the page that `play` serves', async () => {
  write(good);
  await running(['watch', '00', '--plain'], /Part A is done/);
  write(bad);
  const address = await running(['play', '00', '--no-open'], /http:\S+(?=\n)/);
  const outcome = JSON.parse(await (await fetch(`${address}grade`, { method: 'POST', body: '{}' })).text());
  expect([outcome.files, unpoolBaselines(outcome.baselines).A1]).toEqual([bad, regression]);
});

test('a lab that continues another starts with the program that was carried over', async () => {
  await started(root, ['start', '06', '--from', 'reference']).ended;
  const { files, baselines } = await graded('06', '--test', 'step-a1');
  expect(files['server.ts']).toContain('requestVote');
  expect(baselines.A1).toEqual([{ files }]);
});
