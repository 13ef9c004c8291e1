/** The Results pane and the Run pane in Chromium: in a self-contained file, and in a page whose host can act. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build } from 'esbuild';
import type { Browser, BrowserContextOptions, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { accessibilityViolations } from '#dev/axe';
import { launchChromium } from '#dev/chromium';
import { gradingOf } from '#dev/edited-solution';
import { isInView } from '#dev/in-view';
import { longRun } from '#dev/long-run';
import { halfWay, skeleton } from '#dev/sample-endings';
import { reportWithHarm } from '#dev/sample-harm';
import { sampleReport, withDeductions } from '#dev/sample-reports';
import type { Counterexample, GradeReport, OpenedRun, TestResult } from '../../grading/judge/report.ts';
import { leftOut } from '../../grading/judge/verdict.ts';
import { ownFilesOf } from '../../grading/loader/program.ts';
import { labelProblems } from '../stage/labels.fixture.ts';
import { renderHtml, renderOpenedRunPage } from './html.ts';
import type { ShownReport } from './report-host.ts';

const folder = mkdtempSync(join(tmpdir(), 'lockstep-report-'));
let browser: Browser;

beforeAll(async () => {
  browser = await launchChromium();
});
afterAll(async () => {
  await browser?.close();
  rmSync(folder, { recursive: true, force: true });
});

/** The test fails if a script throws, or if the page asks for any other file. */
async function visit(html: string, options: BrowserContextOptions = {}): Promise<Page> {
  const file = join(folder, 'page.html');
  writeFileSync(file, html);
  const context = await browser.newContext({ offline: true, viewport: { width: 1366, height: 700 }, ...options });
  context.setDefaultTimeout(0); // the test's own timeout is enough
  const page = await context.newPage();
  const errors: string[] = [];
  page.on('request', (request) => request.isNavigationRequest() || errors.push(request.url()));
  page.on('pageerror', ({ message }) => errors.push(message));
  onTestFinished(async () => {
    await context.close();
    expect(errors).toEqual([]);
  });
  await page.goto(pathToFileURL(file).href);
  return page;
}

/** `view` is a `ReportView` whose host can do everything, and lists in `calls` what it was asked to do. */
const hostScript = `
  import { ReportView } from './report-view.browser.ts';
  window.calls = [];
  const actions = ['revealRun', 'showFailure', 'openTest', 'openSource', 'continueFrom'];
  const host = Object.fromEntries(actions.map((name) => [name, (...args) => calls.push([name, ...args])]));
  host.hrefOf = (path) => 'https://course.invalid/' + path;
  host.hintsFor = () => ({ id: 'A', all: [{ title: 'First hint' }, { title: 'Second hint' }] });
  window.view = new ReportView(document.getElementById('results'), document.getElementById('pane-run'), host);`;

/** It has no content security policy, so only the view itself keeps a report from running a script. */
async function visitHost(): Promise<Page> {
  const stdin = { contents: hostScript, resolveDir: import.meta.dirname };
  const { outputFiles } = await build({ stdin, bundle: true, write: false });
  const frame = await renderHtml(sampleReport({}));
  const page = await visit(frame, { bypassCSP: true });
  await page.evaluate(outputFiles[0]?.text ?? '');
  return page;
}

const show = (page: Page, shown: ShownReport) => page.evaluate(`view.show(${JSON.stringify(shown)})`);
const callsIn = (page: Page) => page.evaluate('calls.splice(0)');
const chosenEvent = (page: Page) => page.locator('.run-view .event h2').textContent();
const chosenItem = (page: Page) => page.locator('.item.chosen h3 b').textContent();

const source = `export default class Lock {
  onRequest() {
    this.grant();
  }
  grant() {
    console.log('granting');
  }
}`;
const files = { 'lock.ts': source };
const grantLine = { file: 'lock.ts', line: 6, callers: [{ file: 'lock.ts', line: 3 }] };
const linesIn = (page: Page, selector: string) =>
  page.locator(`#pane-code ${selector}`).evaluateAll((all) => all.map((it) => Number(it.getAttribute('data-line'))));

/** `halfWay`, in which the nodes are the student's, and the last handler prints and changes a field. */
function tracedReport(): GradeReport {
  const report = structuredClone(sampleReport(halfWay));
  const run = report.failures[0]?.counterexample as Counterexample; // the sample has one
  const details = {
    notes: [{ text: 'granting', at: { file: 'lock.ts', line: 6 }, after: 0 }],
    changes: [{ path: ['holds'], value: 'true', text: 'holds false → true', at: grantLine }],
    ran: [
      { name: 'Lock.onRequest', file: 'lock.ts', from: 2, to: 4, lines: [3] },
      { name: 'Lock.grant', file: 'lock.ts', from: 5, to: 7, lines: [6], values: [[6, 'holds = true'] as const] },
    ],
  };
  run.events = run.events.map((it) => ({ ...it, ...(it.n < 2 && { file: 'lock.ts' }), ...(it.n === 5 && details) }));
  return report;
}

test('a report is one file, opens at the contradiction, and works by keyboard', async () => {
  const page = await visit(await renderHtml(tracedReport(), { files }));
  expect(await page.locator('.report-view').textContent()).toMatch(/p2 was granted.*granting.*npx lockstep grade/s);
  expect(await chosenEvent(page)).toContain('#5 ');
  expect(await page.locator('.account').textContent()).toMatch(/holds false → true.*prints granting.*Fields of p2/s);
  expect(await linesIn(page, '.ran')).toEqual([3, 6]);
  expect(await page.locator('[data-line="6"] code').getAttribute('data-value')).toBe('holds = true');
  const change = page.locator('.event li', { hasText: 'holds false' });
  expect(await change.innerText()).toContain('lock.ts:6, called from 3');
  await change.getByRole('button', { name: '3', exact: true }).press('Enter');
  expect(await linesIn(page, '.current')).toEqual([3]);
  await page.locator('.fact').first().press('Enter');
  expect([await chosenEvent(page), await linesIn(page, '.ran')]).toEqual([expect.stringContaining('#4 '), []]);
  await page.keyboard.press('ArrowUp');
  expect(await chosenEvent(page)).toContain('#3 ');
  await page.getByRole('searchbox').fill('granting');
  expect([await chosenEvent(page), await page.locator('svg.rows .dot').count()]).toEqual([
    expect.stringContaining('#5 '),
    1,
  ]);
  await page.locator('.fact').first().click();
  expect([await chosenEvent(page), await page.getByRole('searchbox').inputValue()]).toEqual([
    expect.stringContaining('#4 '),
    '',
  ]);
  for (const summary of await page.locator('.section > summary').all()) await summary.click();
  expect(await accessibilityViolations(page)).toEqual([]);

  await page.setViewportSize({ width: 390, height: 800 });
  await page.getByRole('tab', { name: 'Run' }).click();
  const drawnWidth = async () => Number(await page.locator('svg.rows').getAttribute('width'));
  await expect.poll(drawnWidth, { timeout: 60_000 }).toBeLessThan(390);
  expect(await page.locator('#pane-run').evaluate((it) => it.scrollWidth - it.clientWidth)).toBe(0);
});

async function visitVariant(lab: string, id: string, test: string): Promise<Page> {
  const { programOf, reportOf } = gradingOf(lab);
  const program = programOf({ kind: 'variant', id }, {});
  return visit(await renderHtml(await reportOf({ program, test, quick: true }), { files: ownFilesOf(program) }));
}

/** Steps back to the latest event whose account matches. */
async function stepBackTo(page: Page, wanted: RegExp): Promise<void> {
  const previous = page.getByRole('button', { name: 'Previous event' });
  while (!wanted.test(await page.locator('.event').innerText())) {
    expect(await previous.isEnabled(), `an event matches ${wanted}`).toBe(true);
    await previous.click();
  }
}

test('the lines that ran are marked, and the card says which nodes the test plays', async () => {
  const page = await visitVariant('05-raft-election', 'refusals-count', 'both-refuse');
  expect(await chosenEvent(page)).toMatch(/receives voteReply.*granted=false/);
  expect(await page.locator('#pane-code .ran', { hasText: 'backers.add(' }).count()).toBe(1);
  const [, first] = (await page.locator('.shown-lines button').first().innerText()).split(':');
  await expect.poll(() => isInView(page.locator(`#pane-code .ran.cited[data-line="${first}"]`))).toBe(true);
  expect(await page.locator('#pane-code .line:not(.ran)', { hasText: 'this.handleRequestVote' }).count()).toBe(1);
  expect(await page.locator('#pane-run .listing').count()).toBe(0);
  expect(await page.locator('.small-print').innerText()).toMatch(/Setup.*The test plays/s);
});

test('a message and a field lead to the event and the line that produced them', async () => {
  const page = await visitVariant('05-raft-election', 'refusals-count', 'both-refuse');
  const current = page.locator('#pane-code .current');
  await page.locator('.fields .has-origin', { hasText: /^votedFor/ }).click();
  expect(await chosenEvent(page)).toContain('timer election fires');
  expect([await current.innerText(), await isInView(current)]).toEqual([expect.stringMatching(/votedFor = /), true]);

  await page.getByRole('button', { name: /^All / }).or(page.locator('.filters > p')).click();
  await page.getByRole('slider').press('End');
  await stepBackTo(page, /receives requestVote/);
  expect(await page.locator('.event').innerText()).toContain('is part of the test');
  await page
    .locator('.event')
    .getByRole('button', { name: /sent in #/ })
    .press('Enter');
  expect(await chosenEvent(page)).toContain('timer election fires');
  expect([await current.innerText(), await isInView(current)]).toEqual([expect.stringMatching(/send|broadcast/), true]);
});

test('the violation and its lines are on the first screen, and each line leads to its event', async () => {
  const page = await visitVariant('05-raft-election', 'refusals-count', 'both-refuse');
  const lines = page.locator('.item.chosen .shown-lines');
  expect([await isInView(page.locator('.item.chosen .verdict')), await isInView(lines)]).toEqual([true, true]);
  const last = lines.locator('li:has([title="Go to this event"])').last();
  const [place = '', event = ''] = await last.getByRole('button').allInnerTexts();
  await last.getByTitle('Go to this event').click();
  expect(await chosenEvent(page)).toContain(`${event.split(' ')[0]} `);
  expect(await linesIn(page, '.current.cited')).toEqual([Number(place.split(':')[1])]);
  expect(await accessibilityViolations(page)).toEqual([]);
});

test('a handler that a crash cuts short shows nothing that may come after the crash', async () => {
  const page = await visitVariant('02-two-phase-commit', 'decided-is-said-once', 'output-cut-off');
  expect(await chosenEvent(page), 'a wait opens at what happened instead').toContain('p1 receives decision');
  for (const event of [/p1 crashes/, /crashes after 1 of 3 effects/]) {
    await stepBackTo(page, event);
    expect(await page.locator('.account').innerText()).toMatch(/Fields of p1 before #\d+.*outcomes: \{\}/s);
    expect(await page.locator('.account .changed, #pane-code .ran').count()).toBe(0);
  }
  expect(await page.locator('.event').innerText()).toContain('crashes partway');
});

test('a restart says what the crash has lost', async () => {
  const page = await visitVariant('04-single-decree-paxos', 'promise-in-memory', 'after-a-crash');
  await stepBackTo(page, /restarts/);
  expect(await page.locator('.event').innerText()).toMatch(/across the crash: \S*promised/);
  await stepBackTo(page, /crashes/);
  expect(await page.locator('.account').innerText()).toContain('before the crash');
});

test('a model check shows no times, with or without scripts', async () => {
  const page = await visitVariant('05-raft-election', 'vote-not-restored', 'three-terms');
  await stepBackTo(page, /sets timer election/);
  expect(await page.locator('.run-view').innerText()).not.toMatch(/\d ms\b/);
  expect(await page.locator('noscript').textContent()).not.toMatch(/timer election for/);
});

test('the earlier picture is there when the pane opens before the end of the run', async () => {
  const page = await visitVariant('02-two-phase-commit', 'reader-in-phase-two', 'cost-of-reading');
  const captions = await page.locator('.account h3', { hasText: 'State' }).allTextContents();
  expect(captions).toEqual([expect.stringContaining('State at the end'), 'State after #5']);
});

test('the stage shows a counterexample at the chosen event, and the blame only from the violation on', async () => {
  const page = await visitVariant('05-raft-election', 'vote-not-restored', 'three-terms');
  await page.getByRole('button', { name: 'See it on the stage' }).click();
  expect(await page.locator('.stage-banner').innerText()).toMatch(/This run violates \S+\s+s\d/);
  expect(await page.locator('.stage-node.is-blamed').count()).toBeGreaterThan(0);
  expect((await page.locator('.stage-view').boundingBox())?.height).toBeGreaterThan(400);
  expect(await labelProblems(page)).toEqual([]);
  expect(await accessibilityViolations(page)).toEqual([]);

  await stepBackTo(page, /crashes/);
  expect(await page.locator('.stage-banner, .is-blamed').count()).toBe(0);
  expect(await page.locator('.stage-card.is-down').count()).toBe(1);
  expect(await page.locator('.stage-envelope').first().innerText()).toContain('Vote for me?');
  await page.getByRole('button', { name: 'Diagram' }).click();
  expect([await page.locator('svg.rows').isVisible(), await page.locator('.stage-view').count()]).toEqual([true, 0]);
});

test('a run opens at the handler that broke the rule, even if a fact comes later', async () => {
  const report = tracedReport();
  Object.assign(report.failures[0]?.counterexample ?? {}, { focus: 3 });
  expect(await chosenEvent(await visit(await renderHtml(report)))).toContain('#3 ');
});

test('a cap is explained once, and a mark uses an everyday word', async () => {
  const capped = await visit(await renderHtml(sampleReport({}, withDeductions(sampleReport({})))));
  expect((await capped.locator('.report-view').textContent())?.match(/safety violation/g)).toHaveLength(1);
  const open = await visit(await renderHtml(sampleReport(halfWay)));
  expect(await open.locator('.standing.is-open').first().getAttribute('aria-label')).toBe('inconclusive');
});

test('without scripts, a report is the text of a terminal', async () => {
  const page = await visit(await renderHtml(sampleReport(halfWay)), { javaScriptEnabled: false });
  expect(await page.locator('pre.text-report').innerText()).toContain('p2 was granted while p1 still held');
});

test("a report has the experiments' tables, and draws what a scenario demonstrates", async () => {
  const report = structuredClone(sampleReport({}));
  const table = { title: 'Times', caption: 'In ms.', rows: [['', 'ours'], ['Sentinel'], ['failover', '12']] };
  Object.assign(report.tests[0] ?? {}, { table, demonstration: tracedReport().failures[0]?.counterexample });
  const page = await visit(await renderHtml(report));
  expect(await page.locator('.run-view').textContent()).toContain('No test failed');
  await page.getByText('Times').click();
  expect(await page.getByRole('table', { name: 'In ms.' }).innerText()).toMatch(/failover\s+12/);
  await page.locator('.item h3 button').click();
  expect(await chosenEvent(page)).toContain('#5 ');
});

test('a mean is plotted next to the published one, with its number of runs', async () => {
  const { programOf, reportOf } = gradingOf('03-gossip');
  const report = await reportOf({ program: programOf({ kind: 'solution' }), test: 'table-1-k3', quick: true });
  const [measured] = report.tests as [TestResult];
  const skipped = { ...measured, ...leftOut(), id: 'table-1-k5', measured: null };
  const page = await visit(await renderHtml({ ...report, tests: [measured, skipped] }));
  const residue = page.getByRole('table', { name: 'Residue' });
  expect(await residue.innerText()).toMatch(/k = 3\s+\d runs\s+0\.\d+\s+published\s+0\.011\b/);
  const widthOf = async (row: string) => (await residue.locator(`${row} .box`).boundingBox())?.width ?? 0;
  const ratio = (await widthOf('.measured')) / (await widthOf('.published'));
  expect(ratio).toBeCloseTo((measured.measured?.[0]?.mean ?? 0) / 0.011);
  expect(await page.locator('.comparison').innerText()).toMatch(/Not measured: table-1-k5\..*--part C --full/s);
  expect(await accessibilityViolations(page)).toEqual([]);
});

test('runs that were cut off are plotted as beyond the axis, and not as a time', async () => {
  const report = structuredClone(sampleReport(halfWay));
  const result = report.tests.find(({ measured }) => measured !== null) as TestResult; // the sample has one
  const published = { p5: 100, p50: 1000, p90: 2000, p99: 3000, max: 4000, mean: 1200 };
  const found = { p5: 500, p50: 10_000, p90: 10_000, p99: 10_000, max: 10_000, mean: 9000 };
  const row = { table: 'Figure 16', name: '150–155', found, published, cutOff: 10_000 };
  Object.assign(result, { reproduces: row.table, measured: [{ ...result.measured?.[0], row }] });
  const page = await visit(await renderHtml(report));
  expect(await page.locator('.plot .measured').innerText()).toMatch(/>10,000\s+→/);
  expect(await page.locator('.measured .median').count()).toBe(0);
  const tick = await page.locator('.plot thead').getByText('1,000').getAttribute('style');
  expect(await page.locator('.published .median').getAttribute('style')).toBe(tick);
});

test('in a short pane, the details are beside the diagram, and neither figure shrinks', async () => {
  const page = await visitVariant('05-raft-election', 'refusals-count', 'both-refuse');
  await page.locator('#pane-run').evaluate((it) => Object.assign(it.style, { width: '800px', height: '330px' }));
  const scales = () =>
    page
      .locator('svg.rows, .state svg')
      .evaluateAll((all) => all.map((it) => it.clientWidth / Number(it.getAttribute('width'))));
  await expect.poll(scales, { timeout: 60_000 }).toEqual([expect.closeTo(1), expect.closeTo(1)]);
  for (const part of ['.scroller', '.account'])
    expect((await page.locator(part).boundingBox())?.height).toBeGreaterThan(240);
  const cited = await page.locator('.fact b').innerText();
  expect(await page.locator('svg.rows .now .n').textContent()).toBe(cited);
});

test('of 10,000 events, only those in view are drawn', async () => {
  const { nodes, events } = longRun(10_000);
  const run = { test: 'long', seed: 1, isNamed: true, ending: 'It ends.', nodes, events, transcript: null };
  const page = await visit(await renderOpenedRunPage(run as OpenedRun, { title: 'Long' }));
  await page.getByRole('slider').press('End');
  await page.locator('svg').getByText('seen=9999').waitFor();
  await page.locator('.scroller').evaluate((it) => it.scrollTo(0, it.scrollHeight / 2));
  await page.locator('svg').getByText('seen=5005').waitFor();
  expect(await page.locator('svg .dot').count()).toBeLessThan(100);
});

test('a host that can act gets requests instead of commands', async () => {
  const page = await visitHost();
  await show(page, { report: sampleReport(skeleton) });
  expect(await page.locator('.report-view').textContent()).toContain('Welcome');
  expect(await page.locator('.item.is-failed').count()).toBe(0);

  const report = tracedReport();
  await show(page, { report, files });
  expect(await page.locator('.report-view').textContent()).not.toMatch(/npx|--full|--verbose|labs\//);
  await page.getByRole('button', { name: 'Hint', exact: true }).click();
  expect(await page.locator('.hints').textContent()).toMatch(/^(?!.*Second).*First hint/s);
  await page.locator('.event').getByRole('button', { name: 'lock.ts:6' }).first().click();
  await page.getByRole('button', { name: 'Previous event' }).click();
  await page.getByRole('button', { name: 'Continue in the playground' }).click();
  expect(await callsIn(page)).toEqual([
    ['openSource', { file: 'lock.ts', line: 6 }],
    ['continueFrom', report.failures[0]?.counterexample?.transcript, 4],
  ]);
  await show(page, { report, files, typeErrors: [{ file: 'lock.ts', line: 3, column: 1, text: 'A type error.' }] });
  expect(await chosenEvent(page), 'the reader keeps their place').toContain('#4 ');

  // The host is asked for a missing run once, even if it finds none.
  const [first] = report.failures;
  const other = { ...first, id: 'other', counterexample: null };
  const both = { ...report, failures: [first, other] } as GradeReport;
  await show(page, { report: both });
  await page.getByRole('button', { name: /other/ }).click();
  expect(await page.locator('.run-view').textContent()).toContain('Looking for a short run');
  await show(page, { report: both });
  expect([await chosenItem(page), await callsIn(page)]).toEqual(['other', [['showFailure', 'other']]]);
  expect(await page.locator('.run-view').textContent()).toContain('No single run');
  await show(page, { report });
  expect(await chosenItem(page)).toBe(first?.id);

  await page.getByText('Tests').last().click();
  await page.getByRole('button', { name: 'Show a run of clock-storm' }).click();
  const { nodes, events } = longRun(5);
  const run = { test: 'clock-storm', seed: 1, isNamed: true, ending: 'It ends.', nodes, events, transcript: null };
  await show(page, { report: { ...report, run: run as OpenedRun } });
  expect(await callsIn(page)).toEqual([['openTest', 'clock-storm'], ['revealRun']]);
  expect([await chosenItem(page), await chosenEvent(page)]).toEqual([
    'Test clock-storm · seed 1',
    expect.stringContaining('p1 starts'),
  ]);
});

test('a forged report adds no element, and at worst gets an error card', async () => {
  const page = await visitHost();
  const outcomes = await page.evaluate(
    ([report, sources]) => {
      const { view } = window as unknown as { view: { show(shown: unknown): void } };
      const markup = '"><img class="forged" src="x" onerror="window.isHacked = true"></svg>';
      const template = { _$litType$: 1, strings: Object.assign([markup], { raw: [markup] }), values: [] };
      const shape = { tag: 'image', attributes: [['class', 'forged']], children: [] };
      // These fields select what is drawn, so forging them would hide the others.
      const selecting = ['kind', 'verdict', 'id', 'part', 'test'];
      const forge = (value: unknown, replace: (leaf: unknown) => unknown): unknown => {
        if (Array.isArray(value)) return value.map((it) => forge(it, replace));
        if (typeof value !== 'object' || value === null) return replace(value);
        const entries = Object.entries(value).map(([key, it]) => [
          key,
          selecting.includes(key) ? it : forge(it, replace),
        ]);
        return Object.fromEntries(entries);
      };
      const forgeries = [
        ...[markup, template, shape].flatMap((fake) =>
          ['string', 'number'].map((type) => forge(report, (leaf) => (typeof leaf === type ? fake : leaf))),
        ),
        { ...(report as object), failures: null },
        report,
      ];
      return forgeries.map((forged) => {
        view.show({ report: forged, files: sources });
        return {
          isInjected: document.querySelector('.forged, [onerror]') !== null,
          isDrawn: document.querySelector('svg.rows text') !== null,
          hasCard: document.querySelector('[role=alert]') !== null,
        };
      });
    },
    [tracedReport(), files] as unknown[],
  );
  expect(outcomes.filter(({ isInjected, isDrawn, hasCard }) => isInjected || !(isDrawn || hasCard))).toEqual([]);
  expect([outcomes[0]?.isDrawn, outcomes.at(-2)?.hasCard, outcomes.at(-1)]).toEqual([
    true,
    true,
    { isInjected: false, isDrawn: true, hasCard: false },
  ]);
});

test('a violated step leads to its consequence, in whose run both are marked', async () => {
  const page = await visit(await renderHtml(reportWithHarm(), { runsFolder: 'runs' }));
  const titles = await page.locator('.item h3 b').allTextContents();
  expect(titles.slice(0, 3)).toEqual(['grant-order', 'Consequence: one-holder', 'every-request-granted']);
  await page.getByRole('button', { name: 'See the consequence' }).click();
  expect(await page.locator('.item.chosen').textContent()).toContain('replay runs/harm.lockstep');
  expect(await page.locator('svg.rows .number').allTextContents()).toEqual(['!', '1', '2']);
  await page.locator('.fact', { hasText: 'violates grant-order' }).click();
  expect(await chosenEvent(page)).toMatch(/^!1#4 /);
  expect(await accessibilityViolations(page)).toEqual([]);
});
