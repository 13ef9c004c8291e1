import { join } from 'node:path';
import { expect, test } from 'vitest';
import { writeFile } from '../../../student/hand-in/files.ts';
import { quizPage } from './pages.ts';
import type { Question } from './questions.ts';
import { classOf, expectToPrint, testSheets } from './quiz.fixture.ts';
import { STATE_LINES_MAX, stateLinesOf } from './state-table.ts';

testSheets(['04-single-decree-paxos']);

test('the largest questions that are allowed fit, and what a program says is never markup', async () => {
  const text = (length: number) => '<i>&'.repeat(length / 4);
  const bindings = (count: number) => Array.from({ length: count }, () => [text(12), text(40)] as const);
  const question: Question = {
    kind: 'handler',
    node: text(8),
    className: text(20),
    given: bindings(2),
    fields: bindings(6),
    storage: bindings(6),
    cause: text(88),
    effects: Array(4).fill(text(88)),
    changes: bindings(3),
    functions: [text(400)],
    event: 399,
    transcript: null,
  };
  expect(stateLinesOf(question)).toBe(STATE_LINES_MAX);
  const student = { name: `${text(40)} ${text(40)}`, id: text(40), folder: 'x'.repeat(61) };
  const sheet = {
    student,
    files: new Map(),
    questions: [question, question, question],
    code: 'abcdef',
    folder: '../results/quiz-09ABC',
  };
  const file = join(classOf([]), 'page.html');
  for (const kind of ['sheet', 'key'] as const) {
    const html = await quizPage('Lab 09ABC: MapReduce, GFS and Bigtable', [sheet], kind);
    expect(html).not.toContain('<i>');
    writeFile(file, html);
    await expectToPrint(file, 1);
  }
});
