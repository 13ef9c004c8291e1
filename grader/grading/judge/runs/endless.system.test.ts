/** A program that never stops sending: its first such run ends the test, and the report says what repeats. */
import { afterAll, expect, test } from 'vitest';
import { gradingOf } from '#dev/edited-solution';
import { scaledToMachine } from '#dev/machine-speed';
import { renderText } from '../../../views/reports/text.ts';
import { readProgram } from '../../loader/read-program.ts';
import { GradeReport, matches } from '../checked.ts';
import { gradeLocally } from '../workers/grade-locally.ts';
import { openJudge } from '../workers/open-judge.ts';

const LAB = '00-warm-up';
const judge = openJudge({ silentSecondsMax: scaledToMachine(20) });
afterAll(() => judge.close());

/** Asks again immediately, twice, whatever the server answers. */
async function restless() {
  const { files, given = [] } = readProgram(LAB, { kind: 'solution' });
  const client = (files.get('client.ts') ?? '').replace(
    'if (!this.waiting.delete(id)) return;',
    `if (!this.waiting.has(id)) return;\n    this.ask(id);\n    this.ask(id);\n    if (id !== '') return;`,
  );
  return { label: 'restless', given, files: new Map([...files, ['client.ts', client]]) };
}

const options = { width: 100, color: false, unicode: true };

test('a storm ends with its first endless run, and another guest answers in the next test', async () => {
  const storm = 'lossy-storm';
  const propertyTest = 'worked-example';
  const request = { lab: LAB, program: await restless(), tests: [storm, propertyTest], seeds: 60 };
  const outcome = await judge.grade(request);
  if (outcome.kind !== 'graded') throw new Error(outcome.kind);
  const endless = outcome.report.tests.find(({ id }) => id === storm);
  const other = outcome.report.tests.find(({ id }) => id === propertyTest);
  expect(endless).toMatchObject({ verdict: 'not-established', runs: { tried: 1, failed: 0 } });
  expect(endless?.because).toBe(outcome.report.failures[0]?.counterexample?.because);
  expect(other).toMatchObject({ verdict: 'passed' });
  expect(matches(GradeReport, outcome.report), "a lab's page would accept the report").toBe(true);
  const section = /^Part B · endless.*?^ {2}Rerun.*?\n/ms.exec(renderText(outcome.report, options))?.[0];
  await expect(section).toMatchFileSnapshot('golden/endless.txt');
  const here = await gradeLocally({ lab: LAB, program: request.program, test: storm, seeds: 60 });
  expect(here.kind === 'graded' ? here.report.tests : here).toEqual([endless]);
}, 600_000); // a few seconds of processor time, but a busy machine can take twenty times as long

test('sites that answer each other forever are stopped after a few rounds, however costly each one is', async () => {
  const { programOf, reportOf } = gradingOf('03-gossip');
  const edit: [string, string] = ['this.sendContents(from, false)', 'this.sendContents(from, true)'];
  const program = programOf({ kind: 'solution' }, { 'rumour-mongering.ts': [edit] });
  const { tests } = await reportOf({ program, test: 'long-backup', show: 'none' });
  expect(tests[0]?.because).toMatch(/more than 20 repeats .* keeps sending contents/);
  expect(tests[0]?.intensity.events).toBeLessThan(500);
});

test('nodes that answer with many messages are stopped before those fill the memory', async () => {
  const { programOf, reportOf } = gradingOf(LAB);
  const flood = "for (let i = 0; i < 2000; i++) this.ask(id);\n    if (id !== '') return;";
  const program = programOf({ kind: 'solution' }, { 'client.ts': [['if (!this.waiting.delete(id)) return;', flood]] });
  const { tests } = await reportOf({ program, test: 'lossy-storm', show: 'none' });
  expect(tests[0]?.because).toContain('more than 200000 messages and timers pending');
});

test('the lines that flood are shown, even if the handlers before them use up the budget of the trace', async () => {
  const { programOf, reportOf } = gradingOf('08-redis');
  const program = programOf({ kind: 'solution' }, { 'migrating-node.ts': [['if (!this.isDue) return;', '']] });
  const report = await reportOf({ program, test: 'two-moves', seed: 17 });
  expect(renderText(report, options)).toMatch(/Look at .*migrating-node\.ts:\d+.*sends restore to a1/s);
});
