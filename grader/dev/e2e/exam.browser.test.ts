/** One exam, from the teacher's command through a student's browser to the gradebook. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { gunzipSync } from 'node:zlib';
import { expect, onTestFinished, test } from 'vitest';
import { accessibilityViolations } from '#dev/axe';
import { launchChromium } from '#dev/chromium';
import { testKey } from '#dev/commands';
import { winningHandIn } from '#dev/hand-in';
import { fakeContext, sampleCourse } from '../../cli/fakes.fixture.ts';
import { main } from '../../cli/main.ts';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { readProgram } from '../../grading/loader/read-program.ts';
import { loadFlaws, type ProvenFlaw } from '../../teacher/check/flaws.ts';
import { flawsAt } from '../../teacher/class/exam/deal.ts';
import { courseWith, graded, uploads, write } from '../../teacher/class/gradebook/fake-class.fixture.ts';
import { movesIn, readAssessment } from '../../teacher/class/marking/assessment.ts';
import { readRecords } from '../../teacher/class/records/store.ts';
import type { ExamData } from '../../web/exam/page-data.ts';
import { renaming } from '../../web/exam/renaming.ts';
import { deadEndOf } from '../../web/playground/challenge/display.ts';
import { play, settled } from '../../web/playground/challenge/play.fixture.ts';

const lab = loadManifest('04-single-decree-paxos');
const root = courseWith({
  'course.yaml': `results: results
roster: roster.csv
labs: [{ lab: 00, weight: 1 }, { lab: 04, weight: 0 }]
marks: [{ name: exam 04, weight: 1, file: results/exam-04/marks.csv }]`,
  'roster.csv': 'id,name\nada,Ada\nbob,Bob\n',
  ...uploads('uploads', { ada: 100, bob: 100 }),
});
const folder = join(root, 'results/exam-04');
const read = (path: string) => readFileSync(join(folder, path), 'utf8');
const urlOf = (path: string) => pathToFileURL(join(folder, path)).href;

async function run(command: string): Promise<string> {
  const course = async () => ({ ...sampleCourse, root, lab: async () => lab });
  const context = fakeContext({ cwd: root, env: { LOCKSTEP_KEY: testKey }, course });
  return `${await main(command.split(' '), context)} ${context.terminal.printed}`.replace(/\s+/g, ' ');
}

function expectNoSecrets(file: string, flaws: readonly ProvenFlaw[], others: readonly string[]): void {
  const data: ExamData = JSON.parse(/id="data">(.*?)<\/script>/s.exec(file)?.[1] ?? '');
  const graphs = data.challenges.map(({ graph }) => gunzipSync(Buffer.from(graph, 'base64')).toString());
  const content = [file, JSON.stringify(data), data.workerCode, ...graphs].join('\n');
  const has = (text: string) => content.includes(text) || content.includes(JSON.stringify(text).slice(1, -1));
  expect(flaws.filter(({ flaw }) => has(flaw))).toHaveLength(2);
  const answers = flaws.flatMap(({ variant, cause, answer }) => [variant, cause, JSON.stringify(answer)]);
  // Minifying keeps the names of methods, so these would reveal the solution in any form.
  const source = [...readProgram(lab.id, { kind: 'solution' }).files.values()].join('\n');
  const methods = source.match(/(?<=this)\.\w{13,}\(/g) ?? [];
  expect(methods).not.toEqual([]);
  expect([...answers, ...methods, ...others].filter(has)).toEqual([]);
}

/** After these, no moves win, although some new ones are still allowed. */
function losingMoves({ game }: ProvenFlaw): string[] {
  for (let seed = 1; seed <= 100; seed++) {
    const moves = game.playAtRandom(seed, 60, { duplicates: false }).moves.slice(0, -1);
    if (game.isProvenLost(moves) && deadEndOf(game.position(moves)) === undefined) return moves;
  }
  throw new Error('No random game was lost.');
}

test('an exam is set, sat offline, marked and counted', async () => {
  expect(await run('quiz 04')).toMatch(/^2 .*submissions/);
  expect(await run('quiz 04 --exam')).toMatch(/^0 .*2 students/);
  const record = readRecords(folder)?.exam;
  const ada = record?.exams.find(({ id }) => id === 'ada');
  const bob = record?.exams.find(({ id }) => id === 'bob');
  if (!record || !ada || !bob) throw new Error('The exam was not recorded.');
  const flaws = await loadFlaws(lab);
  const moves = winningHandIn(ada, record, flaws).answers[0]?.moves ?? [];
  expectNoSecrets(read('students/Ada-ada.html'), flaws, [testKey, bob.code, JSON.stringify(moves)]);

  const browser = await launchChromium();
  onTestFinished(() => browser.close());
  const page = await browser.newPage({ offline: true, reducedMotion: 'reduce' });
  const errors: Error[] = [];
  page.on('pageerror', (error) => errors.push(error));
  const first = page.locator('#flaw-1');
  const handIn = async () => {
    const started = page.waitForEvent('download');
    await page.getByRole('button', { name: 'Download hand-in' }).click();
    const download = await started;
    await download.saveAs(join(root, 'hand-ins', download.suggestedFilename()));
  };
  await page.goto(urlOf('students/Ada-ada.html'));
  await first.getByRole('textbox').fill('It <b>forgets</b>.');
  for (const [nth, move] of moves.entries()) {
    if (nth === 2) await page.reload();
    await play(first, move);
  }
  await first.getByText('The guarantee is broken').waitFor();
  expect(await page.locator('main').textContent()).not.toMatch(/\b[a-z]\d\b/i);
  await first.getByRole('button', { name: 'Undo' }).click();
  await settled(first);
  expect(await accessibilityViolations(page)).toEqual([]);

  // A public challenge would say that this position is lost.
  const flaw = flaws.find(({ variant }) => variant === flawsAt(ada.seat, record)[0]?.variant) as ProvenFlaw; // was set
  const lost = renaming(flaw.nodes, ada.numbers)(losingMoves(flaw));
  await first.getByRole('button', { name: 'Start over' }).click();
  await play(first, ...lost);
  expect(await first.innerText()).toContain(`${lost.length} moves.`);
  expect(await first.locator('.advice').count()).toBe(0);

  // Bob uses the same browser, whose storage has filled up.
  await page.addInitScript("if (location.href.includes('Bob')) Storage.prototype.setItem = () => { throw Error(); }");
  await page.goto(urlOf('students/Bob-bob.html'));
  expect(await page.locator('#hand-in').innerText()).toMatch(/cannot save your work.*Flaw 1: not won, not explained/s);
  await first.getByRole('textbox').fill('No idea.');
  await handIn();
  expect(await page.locator('#hand-in').innerText()).toMatch(/unfinished exam.*exam-04-Bob-bob\.json/s);
  await page.goto(urlOf('students/Ada-ada.html'));
  await handIn();

  expect(await run('quiz 04 --exam hand-ins')).toMatch(/^0 .*2 of 2 students.*1 of their 4 flaws.*complete: 2 rows/);
  // Her hand-in has the win, and also the attempt that she made afterwards.
  const assessment = readAssessment(folder, root);
  const [run1, cause1] = assessment.questions.flatMap((it) => it.answers).filter(({ student }) => student.id === 'ada');
  expect(cause1?.texts).toEqual(['It <b>forgets</b>.']);
  expect(run1 && movesIn(assessment, run1)).toMatchObject({ runs: [{ moves, isWon: true }], attempts: [moves, lost] });
  expect(errors).toEqual([]);
  write(folder, { 'marks.csv': read('marks.csv').replace('ada,Ada,3,,', 'ada,Ada,3,1,') });
  expect(await run('gradebook')).toMatch(/^0 .*Ada 40 40 .*See results.exam-04.marks\.csv/);
  await graded(root, { submissions: 'uploads' });
  expect(await run('gradebook')).toMatch(/^0 .*Ada 100 40 70 .*Bob 100 pending -/);
});
