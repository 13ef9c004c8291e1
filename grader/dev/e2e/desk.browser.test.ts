/** A short term at the desk, with real commands, real programs and a real exam. Each test continues the one before. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { accessibilityViolations } from '#dev/axe';
import { launchChromium } from '#dev/chromium';
import { type Running, started } from '#dev/commands';
import { copyCourse } from '#dev/course-copy';
import { winningHandIn } from '#dev/hand-in';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { readProgram } from '../../grading/loader/read-program.ts';
import { underFolder, writeFiles } from '../../student/hand-in/files.ts';
import { loadFlaws } from '../../teacher/check/flaws.ts';
import { exclusively } from '../../teacher/class/records/lock.ts';
import { readRecords } from '../../teacher/class/records/store.ts';

const root = copyCourse();
const MARKUP = '<img src=x onerror=alert(1)>';
const write = (files: Record<string, string>) => writeFiles(root, new Map(Object.entries(files)));
const read = (path: string) => readFileSync(join(root, 'results', path), 'utf8');

async function run(command: string): Promise<string> {
  const running = started(root, command.split(' '));
  expect(await running.ended, running.printed()).toBe(0);
  return running.printed();
}

function upload(folder: string, edit = (text: string) => text): void {
  const { files } = readProgram('00-warm-up', { kind: 'solution' });
  writeFiles(root, underFolder(folder, new Map([...files].map(([name, text]) => [name, edit(text)]))));
}

let browser: Browser;
let desk: Running;
let page: Page;
const problems: string[] = [];

async function openTab(hash = ''): Promise<Page> {
  const tab = await (await browser.newContext({ viewport: { width: 1366, height: 768 } })).newPage();
  tab.on('pageerror', ({ message }) => problems.push(message));
  tab.on('dialog', (dialog) => void dialog.dismiss().then(() => problems.push('A dialog was opened.')));
  await tab.goto(`${/http\S+/.exec(desk.printed())}${hash}`);
  return tab;
}

const settled = (tab = page) => tab.waitForSelector('#desk[aria-busy=false]', { timeout: 120_000 });
const textOf = async (selector: string, tab = page) => (await tab.locator(selector).innerText()).replace(/\s+/g, ' ');
const expectText = (selector: string, tab = page) => expect.poll(() => textOf(selector, tab), { timeout: 30_000 });

async function press(name: string | RegExp, tab = page): Promise<void> {
  await tab.getByRole('button', { name }).first().click();
  await settled(tab);
}

/** Runs a job, and returns its output. */
async function job(name: string): Promise<string> {
  await press(name);
  const output = await textOf('.job');
  await press('Close');
  return output;
}

async function openStudent(name: string): Promise<void> {
  await page.getByRole('link', { name: 'Class', exact: true }).click();
  await page.getByRole('searchbox').fill(name);
  await page.keyboard.press('Enter');
  await page.waitForSelector('.student-view');
}

beforeAll(async () => {
  write({
    'course.yaml': `title: Test course
results: results
roster: roster.csv
late: { percentPerDay: 10, days: 3 }
labs: [{ lab: 00, weight: 1, due: 2020-12-20 }, { lab: 04, weight: 0 }]
marks: [{ name: exam 04, weight: 1, file: results/exam-04/marks.csv }]`,
    'roster.csv': `id,name,submitted
s1,${MARKUP} Young,2020-12-20
s2,Bob Stone,2020-12-22
s3,Zoë Müller,2020-12-20`,
  });
  upload('first/s1');
  upload('a/s2', (text) => text.replace('id, ticket });', `id, ticket: ticket % 2 ** 32 || 1 }); // ${MARKUP}`));
  upload('b/Zoe Mueller');
  await run('class 00 first');
  await Promise.all([run('class 00 a --add'), run('class 00 b --add')]);
  desk = started(root, ['desk', '--no-open']);
  await vi.waitUntil(() => desk.printed().includes('Ctrl-C'), 60_000);
  browser = await launchChromium();
  page = await openTab();
}, 300_000);

afterAll(async () => {
  await Promise.all([browser?.close(), desk?.kill('SIGINT')]);
  expect(problems).toEqual([]);
});

test('the class has whoever needs a decision first, and an upload is confirmed without a CSV file', async () => {
  await expectText('tbody').toMatch(/^Zoë Müller s3 00: similar name .*<img src=x onerror=alert\(1\)> Young/);
  expect(await accessibilityViolations(page)).toEqual([]);
  await page.getByRole('link', { name: '00: similar name' }).click();
  await press('dismiss it');
  await page.keyboard.type('A mistake\n');
  await expectText('.case').toContain('counts once you update the lab');
  await page.goBack();
  await page.getByText('1 dismissed upload').click();
  await press(/Undo the dismissal of batch \d\/Zoe Mueller/);
  await page.getByRole('link', { name: '00: similar name' }).click();
  await press(/Zoe Mueller/);
  await page.keyboard.type('Misspelled\n');
  await expectText('.case').toContain('counts once you update the lab');
  expect(read('adjustments.csv')).toMatch(/00,s3,upload,batch \d\/Zoe Mueller,Misspelled/);
  expect(await job('Update lab 00')).toMatch(/done.*npx lockstep class 00 .* --out .* --diff/);
  await expectText('.grade').toBe('100 of 100, and a bonus of 20');
});

test('an appeal starts from a name, and ends with a waived penalty and added points', async () => {
  await openStudent('stone');
  await expectText('.calculation').toMatch(/answer-matches: violated.*Capped.*2 days late, which costs 20 %/);
  await page.frameLocator('iframe').locator('.listing').getByText(MARKUP).first().waitFor({ state: 'attached' });
  const rule = await page.getByRole('link', { name: 'answer-matches' }).first().getAttribute('href');
  await (await openTab(rule ?? '')).waitForSelector('#answer-matches');
  expect(await job('Grade it again')).toContain('which is the same as the recorded result');
  expect(await accessibilityViolations(page)).toEqual([]);

  const late = Number.parseFloat(await textOf('.grade'));
  const other = await openTab('#student?id=s2');
  await other.getByLabel('Points', { exact: true }).fill('+5');
  await press('Waive the late penalty');
  await page.keyboard.type('Ill\n');
  await expectText('.grade').toMatch(`${late / 0.8} of 100`);
  await other.getByLabel('Reason').fill('Typo');
  await press('Save', other);
  await expectText('[role=alert]', other).toContain('Not saved');
  await press('Save', other);
  await expectText('.grade', other).toMatch(`${late / 0.8 + 5} of 100`);
  await press('Undo submitted', other);
  await expectText('.grade', other).toMatch(`${late + 5} of 100`);
});

test('similar programs are shown side by side', async () => {
  await openStudent('young');
  await page.locator('li', { hasText: 'Zoë Müller' }).getByRole('button', { name: 'Compare' }).click();
  await expect.poll(() => page.locator('.files .current').count()).toBe(2);
});

test('an exam is marked from the keyboard, without names, and returned', async () => {
  await run('quiz 04 --exam');
  const record = readRecords(join(root, 'results/exam-04'))?.exam;
  const [first, second] = record?.exams ?? [];
  if (!record || !first || !second) throw new Error('The exam was not recorded.');
  const flaws = await loadFlaws(loadManifest('04-single-decree-paxos'));
  const { answers, ...heading } = winningHandIn(first, record, flaws);
  const history = answers[0]?.moves.slice(0, -1) ?? [];
  const handIn = { ...heading, answers: [{ moves: [], history, cause: MARKUP }, answers[1]] };
  write({ 'hand-ins/a.json': JSON.stringify(handIn) });
  await run('quiz 04 --exam hand-ins');

  await page.getByRole('link', { name: 'Class', exact: true }).click();
  await page.getByRole('link', { name: 'Exam 04' }).click();
  await page.getByRole('link', { name: /run 1/ }).click();
  await expectText('.player').toMatch(new RegExp(`${history.length} moves.*It does not win`));
  expect(await page.locator('.stage-view').count()).toBe(1);
  expect(await textOf('main')).not.toMatch(/Young|Stone|Müller/);
  expect(await accessibilityViolations(page)).toEqual([]);
  await page.keyboard.press('ArrowLeft');
  await expect
    .poll(() =>
      page
        .locator('.moves li')
        .nth(history.length - 2)
        .getAttribute('aria-current'),
    )
    .toBe('step');

  // If a save fails on the way to another view, the desk stays where it was.
  await exclusively(
    () => [join(root, 'results/exam-04')],
    { signal: AbortSignal.abort() },
    async () => {
      await page.keyboard.type('1');
      await page.getByRole('link', { name: 'All questions' }).click();
      await settled();
    },
  );
  expect(await textOf('[role=alert]')).toContain('Not saved');
  expect(page.url()).toContain('#mark');
  const type = async (...keys: string[]) => {
    for (const it of keys) {
      await page.waitForSelector('.marking-view');
      await settled();
      await page.keyboard.type(it);
    }
    await settled();
  };
  await type('2');
  expect(await textOf('.grade')).toBe('– of 3');
  await page.keyboard.press('Escape');
  await type('2', 'u', '1', 'n');
  await expectText('.texts').toBe(MARKUP);
  await type('m7\n');
  expect(await textOf('[role=alert]')).toContain('"7" is not a mark');
  expect(await page.getByLabel('Another mark').inputValue()).toBe('7');
  await page.keyboard.press('Escape');
  await type('m0.5\n', 'n');
  await expectText('h1').toContain('cause 2');
  await type('1');
  await page.getByRole('link', { name: 'Settle the rest' }).click();
  await page.getByText('2 students without answers').click();
  await page.locator('.row summary', { hasText: second.id }).click();
  await page.locator('.row[open]').getByRole('button', { name: 'Missing' }).click();
  await expectText('.document').toContain('no mark yet for 1 of 3 students');
  expect(await accessibilityViolations(page)).toEqual([]);
  await press('Set to missing');
  expect(await job('Write the feedback')).toContain('Feedback on exam 04 for 3 students');
  expect(read(`exam-04/feedback/${first.file}/feedback.txt`)).toMatch(
    /7\.5 out of 10.*Run 1: 2 of 3\..*Comment: Your run exploits/s,
  );

  await page.getByRole('link', { name: 'Return results' }).first().click();
  const download = page.waitForEvent('download');
  await page.getByRole('link', { name: 'gradebook.csv' }).click();
  expect(readFileSync(await (await download).path(), 'utf8')).toMatch(new RegExp(`,${first.id},[\\d.]+,75,`));
});

test('keys mean the same while a save is slow, so no mark goes to the wrong sheet', async () => {
  await run('quiz 00 b --add');
  const tab = await openTab(
    `#mark?${new URLSearchParams({ assessment: join('results', 'quiz-00'), question: 'question 1' })}`,
  );
  await tab.waitForSelector('.marking-view');
  let resolve = () => {};
  const promise = new Promise<void>((it) => {
    resolve = it;
  });
  await tab.route('**/api/mark', (route) => promise.then(() => route.continue()));
  // One string for each sheet. Each has a change of mind.
  for (const keys of ['1km1,5\nk4', 'm0.5\nkcGood but short\n', '1u4']) await tab.keyboard.type(keys);
  expect(await textOf('header [role=status]', tab)).toBe('Saving …');
  // The next question cannot take a key yet, so it must not take the one after that either.
  await tab.keyboard.press('n');
  await tab.waitForSelector('main[inert]');
  await tab.keyboard.press('1');
  resolve();
  await expectText('[role=alert]', tab).toContain('while the page was loading');
  await settled(tab);
  await tab.keyboard.press('2');
  await settled(tab);
  expect(await textOf('.marking-view header', tab)).toMatch(/question 2.* 0 marked/is);
  expect(read('quiz-00/marks.csv')).toMatch(
    /,0,+Your answer is not right\.\s+.*,0\.5,+Good but short\s+.*,0,+Your answer is not right\.\s/,
  );
});

test("a reply neither disturbs what is being typed, nor lets a key replace a colleague's mark", async () => {
  const address = new URLSearchParams({ assessment: join('results', 'quiz-00'), question: 'question 3' });
  const [tab, colleague] = await Promise.all([openTab(`#mark?${address}`), openTab(`#mark?${address}`)]);
  await Promise.all([tab, colleague].map((it) => it.waitForSelector('.marking-view')));
  await colleague.keyboard.type('jm1\n');
  await settled(colleague);
  await tab.keyboard.type('m1,5\ncHalf ');
  await settled(tab);
  await tab.keyboard.type('of 12\n');
  await expectText('[role=alert]', tab).toContain('in another tab');
  await settled(tab);
  expect(await textOf('.grade', tab)).toBe('1 of 2');
  expect(await tab.getByLabel('Comment').inputValue()).toBe('Half of 12');
});
