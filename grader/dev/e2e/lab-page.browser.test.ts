/** A lab's page on the published site, as a student who has only a browser uses it. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Browser, BrowserContext, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { accessibilityViolations } from '#dev/axe';
import { launchChromium } from '#dev/chromium';
import { started } from '#dev/commands';
import { coursePublisher } from '#dev/course-publisher';
import { isInView } from '#dev/in-view';
import { chooseInMenu, downloadFromMenu, handInFiles, openFiles, serveFiles } from '#dev/lab-site';
import { loadSuite } from '../../grading/loader/load-suite.ts';
import { courseRoot } from '../../grading/loader/root.ts';
import { makeTempFolder } from '../../grading/sandbox/process/temp-folder.ts';
import type { Edition } from '../../teacher/site/edition.ts';
import { zipOf } from '../../web/editor/archive.ts';
import { Records } from '../../web/editor/records.ts';
import { MemoryArea, Store } from '../../web/editor/store.ts';

const LAB = '00-warm-up';
const labs = [LAB, '05-raft-election', '06-raft-replication', '07-raft-membership'];
const edition: Edition = { readers: 'students', day: '2027-01-01', labs, editor: 'all-tests' };
const built = await coursePublisher.build(edition);
const files = new Map(built.files);
const site = await serveFiles(files);
const solution = handInFiles(LAB, { kind: 'solution' });
const withLine = (line: string) => solution['client.ts']?.replace('this.waiting.add(', `${line} $&`) ?? '';

let browser: Browser;
beforeAll(async () => {
  browser = await launchChromium();
});
afterAll(async () => {
  await browser?.close();
  site.close();
});

/** A new browser, unless `context` is given. The test fails if a script throws, or the page asks another host. */
async function visit(lab = LAB, context?: BrowserContext) {
  const own =
    context ?? (await browser.newContext({ viewport: { width: 1366, height: 700 }, reducedMotion: 'reduce' }));
  own.setDefaultTimeout(0); // the test's own timeout is enough
  const page = await own.newPage();
  // Only lab 00 is graded here. In every other tab, starting the compiler and the type checker would waste seconds.
  if (lab !== LAB) await page.route(/esbuild\.wasm/, (route) => route.abort());
  const loaded: string[] = [];
  const errors: string[] = [];
  page.on('request', (request) => /^http/.test(request.url()) && loaded.push(request.url()));
  page.on('pageerror', ({ message }) => errors.push(message));
  onTestFinished(async () => {
    if (context === undefined) await own.close();
    expect([errors, loaded.filter((url) => !url.startsWith(site.address))]).toEqual([[], []]);
  });
  await page.goto(`${site.address}labs/${lab}.html`);
  await page.locator('.cm-content').waitFor();
  return { page, context: own };
}

const status = (page: Page) => page.locator('.status [role=status]');
const shows = (page: Page, text: string) => page.locator('.cm-line', { hasText: text }).first().waitFor();
const ticks = (page: Page) => page.locator('#step-list a:has([data-state=done])').allTextContents();
const result = (page: Page) => page.getByRole('region', { name: 'Result' });
const isAt = (page: Page, step: string) => page.locator(`.lesson[data-screen=${step}]`).waitFor();

async function historyIn(page: Page) {
  const area = new MemoryArea();
  for (const [key, value] of await page.evaluate<[string, string][]>('Object.entries(localStorage)'))
    area.setItem(key, value);
  return new Records(
    new Store(
      () => area,
      () => new MemoryArea(),
    ),
    new URL(site.address).pathname,
    LAB,
  ).history;
}

/** Grades by keyboard, and returns the status line. */
async function grade(page: Page): Promise<string> {
  await page.keyboard.press('Control+s');
  await page.locator('.status [role=status]:not([data-standing=busy])').waitFor();
  return (await status(page).textContent()) ?? '';
}

async function typeOver(page: Page, line: string, text: string): Promise<void> {
  await page.locator('.cm-line', { hasText: line }).click();
  for (const key of ['End', 'Shift+Home']) await page.keyboard.press(key);
  await page.keyboard.type(text);
}

test('a student finishes lab 00, reloading midway, and `class` gives the zip the same points', {
  timeout: 300_000,
}, async () => {
  const { page } = await visit();
  expect(await page.locator('.lesson').textContent()).not.toMatch(/npx|terminal/);
  await page.getByRole('link', { name: 'Start', exact: true }).press('Enter');
  await result(page).getByText('Not tried yet').waitFor();
  expect(await page.locator('.cm-activeLine').textContent()).toContain('todo("A1');
  expect(await page.locator('.uses').textContent()).toContain('ticket: number');
  expect(await accessibilityViolations(page)).toEqual([]);
  await typeOver(page, 'todo("A1', 'this.outp');
  await page.getByRole('option', { name: 'output' }).waitFor();
  await page.locator('.cm-completionInfo', { hasText: 'up to the application' }).waitFor();
  await page.keyboard.type("ut({ type: 'answered', id: message.id, ticket: message.tiket });");
  expect(await page.locator('.cm-lintRange-error', { hasText: /^tiket$/ }).textContent()).toBe('tiket');
  await page.locator('.cm-line', { hasText: 'tiket' }).getByText('output', { exact: true }).click();
  await page.mouse.move(0, 0); // so that only the key can show the description
  await page.keyboard.press('Control+Shift+Space');
  await page.locator('.cm-tooltip-hover', { hasText: 'output(value: Output): void' }).waitFor();
  await page.keyboard.press('Escape');
  expect(await grade(page)).toContain('output.ticket is missing');
  await result(page).getByText('Type error').waitFor();
  await typeOver(page, 'tiket', "this.output({ type: 'answered', id: message.id, ticket: message.tiket };");
  expect(await grade(page)).toContain('cannot run yet');
  expect(await page.locator('#pane-results .report-view').textContent()).not.toMatch(/Part [A-Z]|Next|failed|\d of \d/);
  await typeOver(page, 'tiket', "this.output({ type: 'answered', id: message.id, ticket: message.ticket });");
  expect(await grade(page)).toContain('Next: B1');
  await result(page).getByText('A1 works').waitFor();
  await page.getByRole('tab', { name: 'Results' }).click();
  await page.getByRole('link', { name: 'Open the lesson' }).click();
  await isAt(page, 'B1');
  await page.goBack();
  await isAt(page, 'A1');
  await page.getByRole('link', { name: 'Next step' }).press('Enter');
  await isAt(page, 'B1');

  await page.reload();
  await shows(page, 'message.ticket');
  expect([await ticks(page), await status(page).getAttribute('data-standing')]).toEqual([
    ['A1 · Report the answer'],
    'todo',
  ]);
  await page.getByRole('button', { name: 'Run the test lost-ask' }).click();
  await result(page).getByText('The test lost-ask fails').waitFor();
  await page.getByRole('link', { name: 'Previous step' }).click();
  await result(page).getByText('A1 works').waitFor();
  await result(page).getByRole('link', { name: 'Next' }).click();
  await result(page).getByRole('button', { name: 'Grade everything' }).waitFor();

  const mistake = 'Setting the timer only once';
  const { 'client.ts': client = '' } = handInFiles(LAB, { kind: 'mistake', id: `B1: ${mistake}` });
  await openFiles(page, { 'client.ts': client.replace('this.waiting.add(', "console.log('asking'); $&") });
  expect(await grade(page)).toContain('B1 does not work yet');
  // The version from before the reload and before this attempt is there for the report to compare with.
  const { passes } = await historyIn(page);
  const versions = passes.filter(({ id }) => id === 'A1').map(({ kind, files }) => [kind, files['client.ts']]);
  expect(versions).toEqual([
    ['first', expect.stringMatching(/ticket: message\.ticket.*todo\('B1/s)],
    ['last', expect.stringContaining("console.log('asking')")],
  ]);
  await result(page).locator('.printed').getByText('asking').first().waitFor();
  const reason = await result(page).locator('.verdict').boundingBox();
  expect(Number(reason?.y) + Number(reason?.height)).toBeLessThan(Number((await status(page).boundingBox())?.y));
  await result(page).getByRole('button', { name: 'Hint' }).press('Enter');
  expect(await page.locator('.hints .hint > b').allTextContents()).toEqual([mistake, mistake]); // also in the results

  await result(page).getByRole('button', { name: 'Show the run' }).press('Enter');
  const codeHeight = async () => Number((await page.locator('#pane-code').boundingBox())?.height);
  const before = await codeHeight();
  await page.getByRole('separator', { name: 'Height of the upper pane' }).press('ArrowDown');
  expect(await codeHeight()).toBeGreaterThan(before);
  expect(await accessibilityViolations(page)).toEqual([]);
  await page.getByRole('button', { name: 'Continue in the playground' }).click();
  await page.locator('.playground').getByText('This is the schedule of the test').waitFor();
  expect(await accessibilityViolations(page)).toEqual([]);

  await page.getByRole('tab', { name: 'Code' }).click();
  await page.getByRole('button', { name: 'Add a file' }).click();
  await page.keyboard.type('util\nexport const one = 1;');
  await openFiles(page, {
    ...solution,
    'client.ts': `import { one } from './util.ts';\n${withLine('if (!one) return;')}`,
  });
  expect(await grade(page)).toContain('No test failed. 100 of 100 points, and 20 of 20 bonus points');
  expect(await ticks(page)).toHaveLength(6);
  await page.locator('.playground').getByRole('button', { name: 'Take over', exact: true }).waitFor();

  const zip = await downloadFromMenu(page, 'Download a zip');
  const folder = makeTempFolder();
  mkdirSync(join(folder, 'uploads'));
  writeFileSync(join(folder, 'uploads/ada.zip'), zip);
  await started(courseRoot, ['class', '00', 'uploads', '--out', 'results'], [], folder).ended;
  const report = JSON.parse(readFileSync(join(folder, 'results/feedback/ada/report.json'), 'utf8'));
  expect(report).toMatchObject({ points: 100, bonus: 20 });

  const { page: elsewhere } = await visit();
  await openFiles(elsewhere, { 'work.zip': zip });
  expect(await grade(elsewhere)).toContain('100 of 100 points');
});

test('a failure opens at its line, the editor follows the run in its place, and marks follow edits', {
  timeout: 300_000,
}, async () => {
  const { page } = await visit();
  const editor = page.locator('.cm-content');
  const hasFocus = () => editor.evaluate((it) => it === document.activeElement);
  const place = async () => ({ ...(await page.locator('#pane-code').boundingBox()), height: 0 });
  for (const key of ['Tab', 'Enter']) await page.keyboard.press(key);
  expect(await hasFocus()).toBe(true);

  await page.getByRole('link', { name: 'Start', exact: true }).click();
  await isAt(page, 'A1');
  const first = await place();

  // The slip is far below the start of the file, where the cursor is.
  const slip = 'this.send(this.id, { type: "ask", id: String(JSON.parse("{")) } as never);';
  await openFiles(page, { 'client.ts': '//\n'.repeat(60) + withLine(`${slip}\n`) });
  await page.getByRole('button', { name: 'OK', exact: true }).click();
  await page.keyboard.press('Control+e');
  await grade(page);
  const line = page.locator('.cm-line', { hasText: 'JSON.parse' });
  await expect.poll(() => isInView(line)).toBe(true);
  expect(await line.getAttribute('class')).toMatch(/^(?=.*cited)(?=.*cm-activeLine)(?!.*\bran)/);
  expect([await hasFocus(), await place()]).toEqual([true, first]);

  await page.keyboard.press('Control+Home');
  await result(page).getByRole('button', { name: 'Show the run' }).click();
  await expect.poll(() => isInView(line.and(page.locator('.ran')))).toBe(true);
  expect([await hasFocus(), await place()]).toEqual([false, first]);
  expect(await accessibilityViolations(page)).toEqual([]);

  // The cursor has stayed at the start. New lines move the marks and the links, and an edited line loses its mark.
  await page.keyboard.press('Control+e');
  await page.keyboard.type('\n\n');
  await page.locator('.event .is-failed').getByRole('button').first().click();
  await expect.poll(() => line.getAttribute('class')).toMatch(/^(?=.*\bran)(?=.*cm-activeLine)/);
  await page.keyboard.type('1;');
  expect(await line.getAttribute('class')).not.toMatch(/\bran|cited/);
  await page.keyboard.press('Control+z');
  expect(await line.getAttribute('class')).toContain('ran');

  // A student who types on while the program is being graded is left alone.
  await page.keyboard.press('Control+Home');
  await editor.evaluate((it) => {
    it.dispatchEvent(new KeyboardEvent('keydown', { key: 's', ctrlKey: true, bubbles: true }));
    document.execCommand('insertText', false, '// still');
  });
  await page.getByText('Before your last edit').waitFor();
  await page.keyboard.type(' typing');
  expect(await page.locator('.cm-activeLine').textContent()).toBe('// still typing');
});

test('progress is kept, a share shows the same event and touches nothing, and a backup moves all labs', {
  timeout: 300_000,
}, async () => {
  const { page } = await visit();
  const press = (on: Page, name: string) => on.getByRole('button', { name, exact: true }).press('Enter');
  const eventIn = (on: Page) => on.locator('#pane-run .event h2').innerText();
  await page.goto(`${site.address}index.html`);
  await page.getByRole('link', { name: 'Start the first lab' }).click();
  await page.locator('.lesson[data-screen=A1]').waitFor();
  await openFiles(page, solution);
  await grade(page);
  await page.reload();
  expect(await status(page).textContent()).toContain('100 of 100 points');
  await page.locator('.status').getByRole('link', { name: 'Go on to lab 05' }).waitFor();

  const broken = withLine("console.log('<i>asking</i>');").replace('if (!this.waiting.delete(id)) return;', '');
  await openFiles(page, { 'client.ts': broken });
  await page.reload();
  await page.getByText('Before your last edit').waitFor();
  const verdict = await grade(page);
  await page.getByRole('tab', { name: 'Run' }).click();
  await press(page, 'Previous event');
  const event = await eventIn(page);
  await page.reload();
  expect([await status(page).textContent(), await eventIn(page)]).toEqual([verdict, event]);

  await press(page, 'Share');
  await page.getByText('Both contain your code').waitFor();
  expect(await accessibilityViolations(page)).toEqual([]);
  const link = await page.getByRole('textbox', { name: 'Link' }).inputValue();
  await page.keyboard.press('Escape');
  await press(page, 'Continue in the playground');
  await page.locator('.playground').getByText('This is the schedule of the test').waitFor();
  const clock = await page.locator('.clock').innerText();
  expect(Number.parseFloat(clock)).toBeGreaterThan(0);
  await press(page, 'Share');
  const [download] = await Promise.all([page.waitForEvent('download'), press(page, 'Download the file')]);
  const shared = { ...JSON.parse(readFileSync(await download.path(), 'utf8')), tests: 'older' };
  await page.keyboard.press('Escape');

  const { page: reader, context } = await visit();
  await openFiles(reader, { 'client.ts': '// my own' });
  await context.addInitScript(`keys = [];
    for (const name of ['getItem', 'setItem', 'removeItem'])
      Storage.prototype[name] = new Proxy(Storage.prototype[name], {
        apply: (method, area, args) => (keys.push(args[0]), method.apply(area, args)),
      });`);
  const labKeysUsed = () => reader.evaluate("keys.filter((key) => key.includes('/course/'))");
  await reader.evaluate((href) => location.assign(href), link);
  await reader.locator('#pane-run .event').waitFor();
  expect([await status(reader).textContent(), await eventIn(reader)]).toEqual([verdict, event]);
  expect(await reader.locator('#pane-results').textContent()).toContain('<i>asking</i>');
  expect(await reader.locator('.shared-banner').textContent()).not.toContain('other tests');
  expect(await accessibilityViolations(reader)).toEqual([]);
  await reader.locator('.cm-content').press('x');
  expect(await labKeysUsed()).toEqual([]);
  await reader.goBack();
  await shows(reader, 'my own');
  expect(await labKeysUsed()).not.toEqual([]);
  const file = { name: 'share.json', mimeType: '', buffer: Buffer.from(JSON.stringify(shared)) };
  await reader.locator('input[type=file]').setInputFiles(file);
  await reader.getByText('The sender had other tests').waitFor();
  await reader.locator('.clock').getByText(clock, { exact: true }).waitFor();
  await reader.getByRole('link', { name: 'Next step' }).click();
  await reader.waitForURL(/#step=B1&share=/);

  await chooseInMenu(page, /Go back to the last version that passed/);
  await page.locator('.status [data-standing=passed]').waitFor();
  const backup = await downloadFromMenu(page, 'Back up all labs');
  await chooseInMenu(page, /From before you went back/);
  await shows(page, '<i>asking');
  const path = `labs/${LAB}.html`;
  const published = String(files.get(path));
  onTestFinished(() => void files.set(path, published));
  files.set(path, published.replace('"suiteHash":"', '$&new'));
  await page.reload();
  await page.getByText('Before the tests or the grader changed').waitFor();

  await reader.route(/esbuild\.wasm/, (route) => route.abort());
  await reader.goto(`${site.address}labs/06-raft-replication.html`);
  await reader.getByRole('link', { name: 'Go to lab 05' }).waitFor();
  expect(await reader.locator('.shell').innerText()).not.toContain('npx');
  const [chooser] = await Promise.all([reader.waitForEvent('filechooser'), press(reader, 'Open a zip of lab 05 …')]);
  const zip = Buffer.from(zipOf('05-raft-election', { 'server.ts': 'export const fromMyZip = 1;' }));
  await chooser.setFiles({ name: '05.zip', mimeType: '', buffer: zip });
  await shows(reader, 'fromMyZip');
  const [restorer] = await Promise.all([reader.waitForEvent('filechooser'), chooseInMenu(reader, 'Restore all labs')]);
  await restorer.setFiles({ name: 'backup.json', mimeType: '', buffer: backup });
  await reader.getByText('Restored lab').waitFor();
  await reader.goto(`${site.address}index.html`);
  await reader.getByRole('link', { name: 'Start lab 05' }).waitFor();
  expect(await reader.locator(`[data-lab="${LAB}"] .standing`).innerText()).toBe('Finished');
  expect(await accessibilityViolations(reader)).toEqual([]);
});

test('work survives a second tab, a reset and full storage, and goes on to the next lab', async () => {
  const { page, context } = await visit('05-raft-election');
  const { page: other } = await visit('05-raft-election', context);
  await typeOver(page, "'#contract'", '// first tab');
  await typeOver(other, 'first tab', '// both tabs');
  await shows(page, 'both tabs');
  await chooseInMenu(page, 'Reset server.ts');
  await shows(other, '#contract');
  await chooseInMenu(other, /From before you reset server.ts/);
  await shows(page, 'both tabs');

  const { page: next } = await visit('06-raft-replication', context);
  await next.getByText('starts from your code for lab 05').waitFor();
  await shows(next, 'both tabs');

  await page.evaluate(() => {
    for (let size = 2 ** 23, n = 0; size >= 1; n++)
      try {
        localStorage.setItem(`filler ${n}`, 'x'.repeat(size));
      } catch {
        size /= 2;
      }
  });
  await typeOver(page, 'both tabs', `// ${'no room '.repeat(8)}`);
  await page.getByText('will be lost when you close this tab').waitFor();
  expect(await accessibilityViolations(page)).toEqual([]);
  page.on('dialog', (dialog) => dialog.accept());
  await page.reload();
  await shows(page, 'no room');
});

test('the page asks which version in a zip to open, and explains why a program is not carried over', async () => {
  const { page, context } = await visit('05-raft-election');
  const versions = { 'old/server.ts': '// first try', 'final/server.ts': "import './log.ts';", 'final/log.ts': '' };
  const choose = async (name: string) => {
    await openFiles(page, { 'work.zip': Buffer.from(zipOf('05-raft', versions)) });
    expect(await accessibilityViolations(page)).toEqual([]);
    await page.locator('.versions').getByRole('button', { name }).click();
  };
  await choose('Cancel');
  await shows(page, '#contract');
  await choose('final/server.ts');
  await shows(page, './log.ts');

  const { page: next } = await visit('06-raft-replication', context);
  await next.getByText('comes with a file called log.ts').waitFor();
  await typeOver(next, "'#contract'", '// too early');
  await choose('old/server.ts');
  await shows(page, 'first try');
  await next.waitForFunction(() => localStorage.getItem('lockstep /course/ 05-raft-election')?.includes('first try'));
  await chooseInMenu(next, 'Carry over your code from lab 05');
  await shows(next, 'first try');
  await chooseInMenu(next, /From before you carried over/);
  await shows(next, 'too early');
});

test('a program that hangs is terminated, and after a crash the page only compiles the skeleton', async () => {
  const { page, context } = await visit();
  await openFiles(page, { 'client.ts': withLine("/^(a+)+$/.test('a'.repeat(60) + '!');") });
  expect(await grade(page)).toContain('Your program stopped responding');

  // Records what the next tab sends to its workers.
  await context.addInitScript(`commands = [];
    Worker.prototype.postMessage = new Proxy(Worker.prototype.postMessage, {
      apply(post, worker, [command]) {
        commands.push(command);
        post.call(worker, command);
      },
    });`);
  await page.keyboard.press('Control+s');
  await page.locator('.status progress').waitFor();
  await Promise.all([page.waitForEvent('crash'), page.goto('chrome://crash').catch(() => {})]);
  const { page: again } = await visit(LAB, context);
  await again.getByText('The last grading did not finish').waitFor();
  await shows(again, '(a+)+');
  expect(await status(again).textContent()).not.toContain('Grading');
  const sent = () => again.evaluate("commands.flatMap(({ program }) => program?.files.get('client.ts') ?? [])");
  await expect.poll(sent, { timeout: 200_000 }).toEqual([expect.stringContaining('todo(')]);
  // A resource is listed once its download has ended.
  const downloaded = () => again.evaluate("performance.getEntriesByType('resource').map(({ name }) => name).join()");
  await expect.poll(downloaded, { timeout: 200_000 }).toContain('/judge.js');
  await again.route(/^http/, (route) => route.abort()); // it has fetched everything that a verdict needs
  await openFiles(again, solution);
  expect(await grade(again)).toContain('No test failed');
});

test('the page believes nothing malformed from a worker, and runs no script but its own', async () => {
  const path = `assets/labs/${LAB}/judge.js`;
  onTestFinished(() => void files.set(path, built.files.get(path) ?? ''));
  files.set(
    path,
    "onmessage = () => postMessage({ kind: 'done', reply: { engineNotes: [], report: { points: '<b>' } } })",
  );
  const { page } = await visit();
  expect(await grade(page)).toContain('malformed');
  await expect(page.addScriptTag({ content: 'document.title = "changed"' })).rejects.toThrow('Content Security Policy');
});

test("on demand, a lab's page matches the whole build, and each of its assets is found", async () => {
  const own: Edition = { ...edition, readers: 'instructors', labs: [LAB] };
  const onDemand = coursePublisher.open(own);
  const paths = [...built.files.keys()].filter((path) => path.includes(`labs/${LAB}`) || path.includes('/editor/'));
  const early = await Promise.all(paths.map((path) => onDemand.file(path)));
  const whole = (await coursePublisher.build(own)).files;
  expect(paths.filter((path, place) => early[place] === undefined || early[place] !== whole.get(path))).toEqual([]);
});

test('the site has no solution and no unreleased lab, and hidden tests only if the teacher allows them', async () => {
  const textOf = (all: typeof built.files) => [...all.values()].filter((it) => typeof it === 'string').join();
  const [hidden] = (await loadSuite(LAB)).hidden;
  const siteWith = async (editor: Edition['editor']) =>
    (await coursePublisher.build({ ...edition, labs: [LAB], editor })).files;
  const onlyPublic = await siteWith('public-tests');
  const withoutEditor = await siteWith('none');
  const hasHidden = (all: typeof built.files) => textOf(all).includes(hidden?.title ?? '');
  expect([built.files, onlyPublic, withoutEditor].map(hasHidden)).toEqual([true, false, false]);
  expect(textOf(built.files)).not.toContain('no answer yet'); // what the solution's client prints
  expect(textOf(built.files)).not.toContain(courseRoot);
  expect([...built.files.keys()].filter((path) => /^(assets\/)?labs\/0[1-489]/.test(path))).toEqual([]);
  // A challenge needs the compiler for its fix, but no editor and no judge.
  const forFixes = ['compiler.js', 'esbuild.wasm.gz', 'fixer.js'].map((name) => `assets/editor/${name}`);
  expect([...withoutEditor.keys()].filter((path) => /assets\/editor|judge\.js/.test(path)).sort()).toEqual(forFixes);

  for (const [path, content] of onlyPublic) files.set(path, content);
  onTestFinished(() => {
    for (const [path, content] of built.files) files.set(path, content);
  });
  const { page } = await visit();
  await page.getByText('only the public tests').waitFor();
  await openFiles(page, solution);
  expect(await grade(page)).toContain('No test failed');
});

test('a step that works offers the run of its check', async () => {
  const { page } = await visit();
  await page.getByRole('link', { name: 'Start', exact: true }).click();
  await typeOver(page, 'todo("A1', "this.output({ type: 'answered', id: message.id, ticket: message.ticket });");
  await grade(page);
  await result(page).getByRole('button', { name: 'See it run' }).click();
  await page.locator('#pane-run').waitFor();
  expect(await page.locator('#pane-run').textContent()).toContain('answered');
});
