/** Makes a quiz, and checks its key with the ordinary grader, which shares neither its guest nor its probes. */
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';
import { launchChromium } from '#dev/chromium';
import { testKey } from '#dev/commands';
import { correctClass, writeUploads } from '#dev/correct-class';
import { describeEffect } from '../../../engine/trace/describe.ts';
import type { HandlerEvent } from '../../../engine/trace/events.ts';
import { isIdleEvent } from '../../../engine/trace/idle.ts';
import { short } from '../../../engine/trace/short.ts';
import { decodeTranscript } from '../../../engine/trace/transcript.ts';
import { noFields, type Value, valueText, withChanges } from '../../../engine/trace/values.ts';
import type { Asked } from '../../../grading/judge/api.ts';
import { replayTranscript } from '../../../grading/judge/runs/replay.ts';
import { gradeLocally } from '../../../grading/judge/workers/grade-locally.ts';
import { openJudge } from '../../../grading/judge/workers/open-judge.ts';
import { loadManifest } from '../../../grading/loader/load-manifest.ts';
import type { Program } from '../../../grading/loader/program.ts';
import { makeTempFolder } from '../../../grading/sandbox/process/temp-folder.ts';
import { withMutation } from './make-quiz.ts';
import { runPath, type Sheet } from './pages.ts';
import type { Binding, EventQuestion } from './questions.ts';
import { openQuiz, writeQuiz } from './quiz.ts';

export function classOf(programs: Iterable<readonly [string, Program]>): string {
  const root = makeTempFolder();
  onTestFinished(() => rmSync(root, { recursive: true }));
  writeUploads(join(root, 'class'), programs);
  return root;
}

export async function quizIn(
  root: string,
  lab: string,
  { key = testKey, out = 'quiz', jobs = 1, replace = false } = {},
) {
  const opened = await openQuiz(loadManifest(lab), { submissions: 'class', out, replace }, { root, cwd: root });
  const { signal } = new AbortController();
  const made = await writeQuiz({
    ...opened,
    key,
    jobs,
    signal,
    openJudge: async (options) => openJudge(options),
    onProgress() {},
  });
  if (made === undefined) throw new Error('interrupted');
  return { ...made, folder: opened.folder };
}

/** Replays each saved run, and runs the program itself on the same schedule. */
export async function confirm(lab: string, program: Program, sheet: Sheet, folder: string): Promise<void> {
  const reportOf = async (graded: Program, asked: Asked) => {
    const outcome = await gradeLocally({ lab, program: graded, ...asked });
    return outcome.kind === 'graded' ? outcome.report : expect.unreachable(outcome.kind);
  };
  for (const [nth, question] of sheet.questions.entries()) {
    const saved = decodeTranscript(readFileSync(join(folder, runPath(sheet, nth))));
    if (saved.kind !== 'transcript') throw new Error(saved.kind);
    const { test, seed, choices } = saved.transcript;
    const replayed = await replayTranscript(saved.transcript, [lab]);
    if (question.kind === 'mutation') {
      const { property, because } = question.counterexample;
      expect(replayed).toMatchObject({ kind: 'fails', counterexample: { property, because } });
      const failuresOf = async (it: Program) =>
        (await reportOf(it, { test, seed, choices, show: 'none' })).failures.map(({ id }) => id);
      expect(await failuresOf(withMutation(program, question.mutation))).toContain(property);
      expect(await failuresOf(program)).not.toContain(property);
      continue;
    }
    const { run, failures } = await reportOf(program, { test, seed, opensRun: true });
    const handlers = (run?.events ?? [])
      .filter((it) => it.kind === 'handler')
      .filter(({ node, n }) => node === question.node && n <= question.event);
    expect(failures).toEqual([]);
    expect(replayed).toHaveProperty(`run.events.${question.event}.effects`, handlers.at(-1)?.effects);
    confirmEvent(question, handlers);
  }
}

/** `handlers`: the node's, up to the one in question. */
function confirmEvent(question: EventQuestion, handlers: readonly HandlerEvent[]): void {
  const event = handlers.at(-1) ?? expect.unreachable();
  const fieldsAfter = (some: readonly HandlerEvent[]) =>
    new Map(
      partsOf(
        '',
        withChanges(
          noFields,
          some.flatMap(({ changes = [] }) => changes),
        ),
      ),
    );
  const before = fieldsAfter(handlers.slice(0, -1));
  const after = fieldsAfter(handlers);
  for (const [name, value] of question.fields) expect(before.get(name), name).toBe(value);
  for (const [name, value] of question.kind === 'handler' ? question.changes : question.after)
    if (value !== '(random)') expect(after.get(name) ?? '(removed)', name).toBe(value);
  const effects = event.effects
    .filter(({ kind }) => !kind.endsWith('timer'))
    .map((it) => (it.kind === 'send' ? `sends ${short(it.message, 999)} to ${it.to}` : describeEffect(it, 999)));
  const separate = question.effects.flatMap((text) => {
    const [, start, receivers] = /^(sends .* to )(.*)$/.exec(text) ?? [];
    return receivers?.split(', ').map((to) => start + to) ?? text;
  });
  expect(separate).toEqual(effects);
  expect(isIdleEvent(event)).toBe(false);
}

function partsOf(path: string, value: Value): Binding[] {
  const own: Binding = [path.slice(1), valueText(value, 999)];
  if (typeof value === 'string') return [own];
  const pathOf = (key: string) => (value.kind === 'object' ? `${path}.${key}` : `${path}[${key}]`);
  return [own, ...value.entries.flatMap(([key, part]) => partsOf(pathOf(key), part))];
}

/** Nothing overflows a page, and each student has two pages on either size of paper. */
export async function expectToPrint(file: string, students: number): Promise<void> {
  const browser = await launchChromium();
  onTestFinished(() => browser.close());
  const page = await browser.newPage();
  await page.goto(pathToFileURL(file).href);
  const overflowing = await page.$$eval('.page', (all) =>
    all
      .filter((it) => it.scrollHeight > it.clientHeight || it.scrollWidth > it.clientWidth)
      .map((it) => it.textContent),
  );
  expect(overflowing).toEqual([]);
  for (const format of ['A4', 'Letter'])
    expect((await page.pdf({ format })).toString('latin1').match(/\/Type \/Page\b/g)).toHaveLength(2 * students);
}

export function testSheets(labs: readonly string[]): void {
  test.each(labs)('the sheets of three designs for %s print on two pages, and their keys are right', async (lab) => {
    const programs = correctClass(lab);
    const { sheets, folder } = await quizIn(classOf(programs), lab);
    expect(sheets.map(({ questions }) => questions.map(({ kind }) => kind))).toEqual(
      Array(3).fill(['handler', expect.any(String), 'mutation']),
    );
    for (const sheet of sheets) await confirm(lab, programs.get(sheet.student.id) as Program, sheet, folder);
    for (const name of ['sheets.html', 'key.html']) await expectToPrint(join(folder, name), sheets.length);
  });
}
