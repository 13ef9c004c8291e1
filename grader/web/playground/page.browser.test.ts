/** The playground in Chromium, through the real command. */
import { spawnSync } from 'node:child_process';
import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { get } from 'node:http';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Page } from 'playwright-core';
import { expect, onTestFinished, test } from 'vitest';
import { accessibilityViolations } from '#dev/axe';
import { started } from '#dev/commands';
import { copyCourse, solve } from '#dev/course-copy';
import { isInView } from '#dev/in-view';
import { courseRoot } from '../../grading/loader/root.ts';
import { figure } from '../../teacher/site/figures/figure.ts';
import { simulate } from '../../teacher/site/figures/simulate.ts';
import { type Changes, folder, testPlaygrounds, visit, visitSolution } from './page.fixture.ts';

async function lockstep(...words: string[]) {
  const running = started(courseRoot, words, [], folder);
  return { code: await running.ended, printed: running.printed() };
}

async function served(...words: string[]): Promise<string> {
  const running = started(courseRoot, ['play', ...words, '--no-open'], [], folder);
  onTestFinished(async () => void (await running.kill('SIGINT')));
  await expect.poll(running.printed, { timeout: 100_000 }).toContain('Ctrl-C');
  return /http\S+/.exec(running.printed())?.[0] ?? '';
}

/** Presses a key, and waits until the newest event matches. */
async function press(page: Page, key: string, event: RegExp): Promise<void> {
  await page.keyboard.press(key);
  await page.locator('.events .current', { hasText: event }).waitFor();
}

async function selectMessage(page: Page, link: string): Promise<void> {
  await page.keyboard.press('m');
  await page.locator('.stage-envelope.is-selected', { hasText: link }).waitFor();
}

async function download(page: Page, name: string): Promise<string> {
  if (!(await page.getByRole('button', { name }).isVisible())) await page.getByText('Save', { exact: true }).click();
  const [file] = await Promise.all([page.waitForEvent('download'), page.getByRole('button', { name }).click()]);
  await file.saveAs(join(folder, file.suggestedFilename()));
  return join(folder, file.suggestedFilename());
}

test("the playground and the viewer show a node's fields as a tree, and what it printed", async () => {
  const page = await visitSolution('00-warm-up');
  await page.getByRole('button', { name: 'Step' }).click();
  await press(page, 'r', /changes waiting/);
  await page.getByRole('button', { name: 'Fields of c1' }).click();
  const changed = page.locator('.fields summary .changed');
  await changed.click();
  expect(await page.locator('.fields ul ins').textContent()).toMatch(/^"\w+"$/);
  await page.keyboard.press('t');
  await changed.waitFor({ state: 'detached' });
  expect(await page.locator('.fields ul').isVisible()).toBe(true);
  await page.getByRole('button', { name: 'Events', exact: true }).click();
  await page.locator('.events .current', { hasText: /client.ts:\d+ prints: no answer yet/ }).waitFor();
  const numbers = (await page.locator('.events i').allTextContents()).map((it) => Number.parseInt(it.slice(1), 10));
  expect(numbers, 'time flows down').toEqual(numbers.toSorted((a, b) => a - b));
  const bottomOf = (selector: string) => page.locator(selector).evaluate((it) => it.getBoundingClientRect().bottom);
  expect(await bottomOf('.events .current'), 'the latest is in view').toBeLessThan((await bottomOf('.log')) + 1);

  await lockstep('grade', '00', '--solution', '--test', 'lost-ask', '--format', 'html', '--out', 'passes.html');
  await page.goto(pathToFileURL(join(folder, 'passes.html')).href);
  expect(await page.locator('.event').textContent()).toContain('prints no answer yet');
  await page.locator('svg').getByText('outputs answered').first().click({ force: true });
  await expect.poll(() => page.locator('.fields .changed').textContent()).toBe('waiting: Set{"q1"} → Set{}');
  expect(await accessibilityViolations(page)).toEqual([]);
});

// `page.slow.test.ts` covers all labs. Without a browser, `lockstep check` plays every world and challenge.
testPlaygrounds(['02-two-phase-commit', '06-raft-replication']);

test('a student finds a bug by keyboard, saves the run, and fixes the bug', async () => {
  const lab = '00-warm-up';
  const mine = join(folder, 'mine');
  cpSync(join(courseRoot, 'solutions', lab), mine, {
    recursive: true,
    filter: (path) => !/tests|evidence/.test(path),
  });
  const correct = readFileSync(join(mine, 'client.ts'), 'utf8');
  const write = (line: string) =>
    writeFileSync(join(mine, 'client.ts'), correct.replace('if (!this.waiting.delete(id)) return;', line));
  write('this.waiting.delete(id);');
  const address = await served('00', '--path', mine);
  const page = await visit(address);
  await page.getByRole('button', { name: 'Events', exact: true }).click();

  await press(page, 'ArrowRight', /is asked/);
  await page.getByLabel('World or challenge').focus(); // a letter must not search the menu
  await selectMessage(page, 'c1 to s');
  await page.getByLabel('World or challenge').blur();
  await press(page, 'd', /s receives ask/);
  await selectMessage(page, 's to c1');
  await page.keyboard.press('u');
  await expect.poll(() => page.locator('.stage-drawing > .stage-envelope').count()).toBe(2);
  await press(page, 'd', /c1 receives answer.*outputs/);
  await page.keyboard.press('Space');
  const FAILURE = '.playground :is(.stage-banner, .card.failed)';
  const card = page.locator(FAILURE);
  await card.getByText(/c1 reported the answer to \w+ twice/).waitFor();
  expect(await page.locator('.stage-node.is-blamed').getAttribute('data-node')).toBe('c1');
  await page.getByRole('button', { name: 'Explanation' }).click();
  expect(await page.getByRole('group', { name: 'Explanation' }).textContent()).toContain(`labs/${lab}/spec.md#`);
  expect(await accessibilityViolations(page)).toEqual([]);

  const course = copyCourse();
  onTestFinished(() => rmSync(course, { recursive: true, force: true }));
  solve(course, lab);
  cpSync(await download(page, 'Scenario'), join(course, 'labs', lab, 'tests/saved.test.ts'));
  const runScenario = () => {
    cpSync(join(mine, 'client.ts'), join(course, 'labs', lab, 'client.ts'));
    const words = [join(courseRoot, 'node_modules/vitest/vitest.mjs'), 'run', `labs/${lab}/tests/saved`];
    words.push('--testTimeout=600000'); // the copy has no configuration, and the default 5 s fail on a busy machine
    return spawnSync(process.execPath, words, { cwd: course, encoding: 'utf8' });
  };
  expect(runScenario()).toMatchObject({ status: 1, stderr: expect.stringContaining('reported the answer') });

  const file = await download(page, 'Replay');
  const { code, printed } = await lockstep('replay', file, '--format', 'json');
  expect(code).toBe(1);
  expect(await card.textContent()).toContain(JSON.parse(printed).outcome.counterexample.because);
  await page.locator('.lesson[data-screen=B2] + * .step-result[data-state=failed]').waitFor();
  const reopened = await visit(await served(file));
  expect(await reopened.locator(FAILURE).textContent()).toBe(await card.textContent());

  for (const [line, message] of [
    ['oops(;', /client\.ts:\d+:\d+/],
    ["throw new Error('oops');", /oops[\s\S]*client\.ts:\d+/],
    ['for (;;) this.waiting.delete(id);', /took more than/],
  ] as const) {
    write(line);
    await card.filter({ hasText: message }).waitFor();
  }
  write('if (!this.waiting.delete(id)) return;');
  await card.waitFor({ state: 'detached' });
  await page.getByLabel('Filter the events', { exact: true }).fill('c1 receives'); // its letters are not shortcuts
  await page.locator('.events li', { hasText: 'starts' }).first().waitFor({ state: 'detached' });
  expect(await page.locator('.events li', { hasText: 'c1 receives answer' }).count()).toBeGreaterThan(1);
  await page.getByLabel('Filter the events', { exact: true }).clear();
  await page.getByLabel('Filter the events', { exact: true }).blur();
  await press(page, 'ArrowLeft', /./);
  expect(await lockstep('replay', await download(page, 'Replay'))).toMatchObject({ code: 0 });

  expect(runScenario()).toMatchObject({ status: 0 });

  const source = readFileSync(await download(page, 'Figure'), 'utf8').replace(/^import .*/m, '');
  const { problems, run } = await simulate(
    new Function('figure', source.replace(/export const \w+ =/, 'return'))(figure),
  );
  expect([problems, run.marks.length]).toEqual([[], 1]);

  const statusOf = (url: string, host?: string) =>
    new Promise((resolve) =>
      get(url.replace('localhost', '127.0.0.1'), { headers: host ? { host } : {} }, (it) =>
        resolve(it.resume().statusCode),
      ),
    );
  expect([
    await statusOf(address),
    await statusOf(new URL('/', address).href),
    await statusOf(address, 'example.org'),
  ]).toEqual([200, 404, 403]);
});

test("the lab's page opens a saved failure at its line, and marks the lines of an event there", async () => {
  const mine = join(folder, 'throws');
  const filter = (path: string) => !/tests|evidence/.test(path);
  cpSync(join(courseRoot, 'solutions/00-warm-up'), mine, { recursive: true, filter });
  const correct = readFileSync(join(mine, 'client.ts'), 'utf8');
  const page = await visit(await served('00', '--path', mine));
  await page.locator('.status [data-standing=passed]').waitFor();
  const broken = correct.replace('this.waiting.add(', "throw new Error('oops');\n$&");
  writeFileSync(join(mine, 'client.ts'), '//\n'.repeat(60) + broken);
  const line = page.locator('#pane-code .cited', { hasText: 'oops' });
  await line.waitFor({ state: 'attached' });
  await page.getByRole('tab', { name: 'Code' }).click();
  await expect.poll(() => isInView(line)).toBe(true);
  expect(await page.locator('#pane-code .ran').count()).toBe(0);

  await page.locator('.source').evaluate((it) => it.scrollTo(0, 0));
  await page.getByRole('tab', { name: 'Run' }).click();
  await expect.poll(() => isInView(line.and(page.locator('.ran')))).toBe(true);
  expect(await accessibilityViolations(page)).toEqual([]);
});

test('a finished lab runs under faults until the student takes over, and Heal ends a partition', async () => {
  const page = await visit(await served('05', '--solution'));
  await page.getByRole('tab', { name: 'Results' }).click();
  await page.getByRole('button', { name: 'Watch it run under faults' }).click();
  await page.locator('.play-area[aria-busy=false]').waitFor();
  await page.getByLabel('Speed').selectOption('8');
  await page.getByRole('button', { name: 'Play', exact: true }).click();
  await page.locator('.stage-card.is-down').waitFor();
  await page.locator('[data-move=heal]').waitFor();
  await page.getByRole('button', { name: 'Take over' }).click();
  await page.getByRole('button', { name: 'Play', exact: true }).waitFor();
  await page.keyboard.press('i');
  await page.locator('[data-move=heal]').click();
  await page.locator('.play-sentence', { hasText: 'The network heals.' }).waitFor();
});

test('a program that never returns is stopped, and the page stays usable', async () => {
  const page = await visitSolution('00-warm-up', { code: '() => () => { for (;;); }' });
  await page.getByText('did not return').waitFor();
  await page
    .getByLabel('World or challenge')
    .selectOption({ index: (await page.locator('.toolbar option').count()) - 1 });
  await page.locator('.challenge-card').waitFor();
  expect(await page.locator('.card.failed').count()).toBe(0);
});

test('a move that the world rules out is disabled, and a program has only the built-ins of the course', async () => {
  const edits: Changes['edits'] = { 'client.ts': [['this.ask(id);', "Object(Math)['sin'](1);"]] };
  const page = await visitSolution('00-warm-up', { edits });
  await page.locator('[data-opens="node c1"]').click();
  expect(await page.getByRole('button', { name: 'Crash' }).isDisabled()).toBe(true);
  await page.keyboard.press('c');
  await page.getByText('This world assumes that no node crashes.').waitFor();
  // Pressing the button closes the node's menu. A person releases it only some frames later.
  const insist = page.getByRole('button', { name: 'Do it anyway' });
  await insist.hover();
  await page.mouse.down();
  await page.evaluate('new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))');
  expect([await page.locator('.play-menu').count(), await insist.count()]).toEqual([0, 1]);
  await page.mouse.up();
  await page.locator('.card.warning').waitFor();
  await page.keyboard.press('2');
  await page.getByRole('button', { name: 'Fields of c2' }).waitFor();
  await press(page, 'r', /c2 is asked/);
  await page.keyboard.press('t');
  expect(await page.locator('.card.failed').textContent()).toMatch(/threw a TypeError.*is not a function/s);
});

test("a node's menu works with the mouse: a refusal stays on screen, and a written request is sent", async () => {
  const page = await visitSolution('00-warm-up');
  const node = page.locator('[data-opens="node c1"]');
  await node.click();
  await page.getByRole('button', { name: 'Crash' }).click({ force: true });
  expect(await page.locator('.notice p').textContent()).toContain('This world assumes that no node crashes.');

  await page.getByRole('button', { name: 'Events', exact: true }).click();
  await node.click();
  await page.getByText('Write a request').click();
  const field = page.getByLabel('The request, as JSON');
  await field.fill((await field.inputValue()).replace(/"id":"\w+"/, '"id":"written"'));
  await page.getByRole('button', { name: 'Send' }).click();
  await page.locator('.events li', { hasText: /c1 is asked.*written/ }).waitFor();
});

test('a worker that forges a frame, floods the page or dies is replaced', async () => {
  // It misbehaves in one way for each of three commands.
  const intruder = `const post = postMessage; let kind;
    addEventListener('message', ({ data }) => { kind = data.command.kind; });
    self.postMessage = (reply) => {
      if (kind === 'forward') post({ ...reply, frame: { ...reply.frame, step: { markup: true } } });
      else if (kind === 'back') for (;;) post({ kind: 'working' });
      else if (kind === 'act') setTimeout(() => { throw new Error('dead'); });
      else post(reply);
    };`.replaceAll('\n', ' ');
  const page = await visitSolution('00-warm-up', { intruder });
  for (const [key, text] of [
    ['ArrowRight', 'sent something unexpected'],
    ['ArrowLeft', 'did not return'],
    ['r', 'crashed'],
  ] as const) {
    await page.keyboard.press(key);
    expect(await page.locator('.card.failed').textContent()).toContain(text);
    await page.getByRole('button', { name: 'Start again' }).click();
    await page.locator('.play-area[aria-busy=false]:not(:has(.card.failed))').waitFor();
  }
});

test('play --challenge shows the challenge alone, and keeps its game', async () => {
  const page = await visit(await served('00', '--challenge', 'report-twice'));
  await page.locator('.is-suggested').click();
  await page.getByText('1 move.').waitFor();
  await page.reload();
  await page.getByText('1 move.').waitFor();
  expect(await page.locator('body').innerText()).not.toMatch(/Lesson|Grading/);
  expect(await page.locator('.challenge-view').boundingBox()).toEqual({ x: 0, y: 0, ...page.viewportSize() });
  await page.goto(new URL('two-tickets.html', page.url()).href);
  await page.getByText('0 moves.').waitFor();
});

test("the playground's menu leads to a challenge's own page", async () => {
  const page = await visit(await served('00'));
  await page.getByLabel('World or challenge').selectOption('two-tickets');
  await page.goto(await page.getByRole('link', { name: 'Play it' }).evaluate((it: HTMLAnchorElement) => it.href));
  await page.locator('[data-move="request c1"]').waitFor();
  expect(await page.title()).toContain('Get two tickets');
});

test('--out names no path of this machine, and mistakes in the command are explained', async () => {
  expect(await lockstep('play', '00', '--solution', '--out', 'page.html')).toMatchObject({ code: 0 });
  expect(readFileSync(join(folder, 'page.html'), 'utf8')).not.toContain(courseRoot);
  expect(await lockstep('play', '00', '--challenge', 'x')).toEqual({
    code: 2,
    printed: expect.stringContaining('Its challenges:'),
  });
});
