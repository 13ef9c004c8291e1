/**
 * Whatever the lab and the program, no label on the playground's stage overlaps another or is cut off. The runs are
 * simulated here, and one page draws their frames, because a worker for each lab would take much longer to build.
 */
import { Type } from '@sinclair/typebox';
import { build } from 'esbuild';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { launchChromium } from '#dev/chromium';
import { gradingOf } from '#dev/edited-solution';
import { matches } from '../../grading/judge/checked.ts';
import { labFolders } from '../../grading/loader/labs.ts';
import { loadPlayground } from '../../grading/loader/load-playground.ts';
import { bundle } from '../page/bundle.ts';
import { singleFilePage } from '../page/document.ts';
import { labelProblems } from '../stage/labels.fixture.ts';
import { Frame } from './frame.ts';
import { framesUnderFaults, labWith } from './lab.fixture.ts';
import { PlaygroundLab } from './lab.ts';
import { buildFor } from './load-lab.ts';

const pageScript = `
  import { render } from 'lit-html';
  import { playgroundContent } from './page/content.browser.ts';
  import { Player } from './page/player.browser.ts';
  const player = new Player({ menu: { worlds: [], challenges: [] } }, () => {});
  let area;
  window.show = (frame, isNew) => {
    if (isNew) {
      area = Object.assign(document.createElement('div'), { className: 'playground' });
      area.style.cssText = 'height: 100dvh; grid-template-rows: minmax(0, 1fr) auto';
      document.body.replaceChildren(area);
    }
    render(playgroundContent(Object.assign(player, { frame, now: frame.at })), area);
  };`;

/** Below the bars of a laptop's window, of a pane of the lab's page in it, and of a phone. */
const SCREENS = [
  { width: 1366, height: 680 },
  { width: 846, height: 600 },
  { width: 390, height: 660 },
];

let browser: Browser;
let page: Page;

beforeAll(async () => {
  const stdin = { contents: pageScript, resolveDir: import.meta.dirname };
  const { outputFiles } = await build({ stdin, bundle: true, write: false, minify: true });
  const style = await bundle(new URL('./page/main.css', import.meta.url));
  browser = await launchChromium();
  page = await browser.newPage({ reducedMotion: 'reduce' });
  await page.setContent(
    await singleFilePage({ title: '', body: '', style, script: outputFiles[0]?.text ?? '', data: {} }),
  );
});
afterAll(() => browser?.close());

async function problemsIn(frames: readonly Frame[]): Promise<string[]> {
  expect(frames.every((frame) => matches(Frame, structuredClone(frame)))).toBe(true);
  const problems = new Set<string>();
  for (const screen of SCREENS) {
    await page.setViewportSize(screen);
    for (const [place, frame] of frames.entries()) {
      await page.evaluate(`document.fonts.ready.then(() => show(${JSON.stringify(frame)}, ${place === 0}))`);
      for (const problem of await labelProblems(page)) problems.add(`${screen.width} px: ${problem}`);
    }
  }
  return [...problems];
}

/** The most crowded moment, and the first with a crash and with a partition. */
function hardest(frames: readonly Frame[]): Frame[] {
  const crowded = frames.toSorted((a, b) => b.messageCount - a.messageCount)[0];
  const crashed = frames.find(({ nodes }) => nodes.some(({ isUp, hasStarted }) => hasStarted && !isUp));
  const torn = frames.find(({ cuts }) => cuts.length > 0);
  return frames.filter((it) => [crowded, crashed, torn].includes(it));
}

test.for(labFolders())('%s: its first and its largest world stay readable under random faults', async (id) => {
  const { playground, built } = await labWith(id);
  const problems = [];
  const open = (test: string) => playground.open({ test, seed: 1, actions: [] }, built);
  const worlds = playground.menu.worlds.map(({ test }) => ({ test, size: open(test).frame().nodes.length }));
  const largest = worlds.toSorted((a, b) => a.size - b.size).at(-1);
  for (const { test } of worlds.filter((it) => it === worlds[0] || it === largest)) {
    const frames = framesUnderFaults(open(test), 11);
    const last = frames.at(-1);
    expect([last?.ending, last?.outsideModel, frames.flatMap((it) => it.refusal ?? [])]).toEqual([undefined, [], []]);
    problems.push(...(await problemsIn(hardest(frames))).map((it) => `${test}, ${it}`));
  }
  expect(problems).toEqual([]);
});

const oddState = `
  const deep = Array.from({ length: 20 }).reduce((inner) => ({ inner: [inner] }), null);
  this.storage.set('W'.repeat(200), 'W'.repeat(5000));
  this.storage.set('', deep as never);
  this.storage.set('<b>\\n\\u202e', '漢字😀'.repeat(99));
  for (let i = 0; i < 40; i++) this.storage.log('log ' + (i % 9)).append({ i, numbers: [1e300, -1e-300] });`;

test('a lab that describes nothing stays readable, even if a program stores and reports odd values', async () => {
  const id = '00-warm-up';
  const lab = await labWith(id);
  const bounds = { stepsMax: 1e6, effectsMax: 1e4 };
  const worlds = ((await loadPlayground(id))?.worlds ?? []).map(({ protocol, ...world }) => {
    const roles = Object.entries(protocol.roles).map(([name, role]) => [name, { ...role, status: Type.Unknown() }]);
    return { ...world, protocol: { ...protocol, roles: Object.fromEntries(roles) } };
  });
  const bare = new PlaygroundLab({ playground: { worlds }, tests: [], manifest: lab.manifest, bounds });
  const oddStatus = `{ tickets: this.tickets.size, role: 'M'.repeat(99), ['m'.repeat(99)]: [[[{}]], Array(999).fill('')] }`;
  const program = gradingOf(id).programOf(
    { kind: 'solution' },
    {
      'server.ts': [
        ['onStart(): void {', `onStart(): void {${oddState}`],
        ['{ tickets: this.tickets.size }', oddStatus],
      ],
    },
  );
  const { built, problems } = await buildFor(lab, program);
  const frames = framesUnderFaults(bare.open({ test: 'play-your-server', seed: 1, actions: [] }, built), 3);
  expect(problems).toEqual([]);
  expect(JSON.stringify(frames.at(-1)?.nodes.map(({ state }) => state))).toMatch(/MMMM.*mmmm.*WWWW/);
  expect(await problemsIn(hardest(frames))).toEqual([]);
});
