import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { contentsOf } from '#dev/commands';
import { gradingOf } from '#dev/edited-solution';
import { openJudge } from '../../../grading/judge/workers/open-judge.ts';
import { readProgram } from '../../../grading/loader/read-program.ts';
import { writeFile } from '../../../student/hand-in/files.ts';
import type { Mutation } from '../../check/mutation.ts';
import { makeQuiz, quizJudgeOptions } from './make-quiz.ts';
import type { Question } from './questions.ts';
import { classOf, confirm, quizIn } from './quiz.fixture.ts';

const subjectOf = (it: Question) => (it.kind === 'mutation' ? it.mutation.file : it.className);

test('sheets depend on the key and the student, and a later run loses neither marks nor answers', async () => {
  const lab = '00-warm-up';
  const program = readProgram(lab, { kind: 'solution' });
  const programs = Object.entries({ ada: program, bob: program });
  const root = classOf(programs);
  const { sheets, folder } = await quizIn(root, lab);
  for (const sheet of sheets) {
    expect(sheet.questions.map(({ kind }) => kind)).toEqual(['handler', 'handler', 'mutation']);
    // The server is a bonus part.
    expect(sheet.questions.map(subjectOf)).toEqual(['Client', 'Client', 'client.ts']);
    await confirm(lab, program, sheet, folder);
  }
  expect(sheets[0]?.questions).not.toEqual(sheets[1]?.questions);
  const first = contentsOf(folder);
  expect(contentsOf((await quizIn(classOf(programs), lab, { jobs: 2 })).folder)).toEqual(first);
  expect(first['key.html']).toContain('outputs answered');
  expect(first['sheets.html']?.split('<body>')[1]).not.toMatch(/outputs answered|Violation|\/\/ /);

  writeFile(join(folder, 'marks.csv'), 'id;mark;out of;room\nada;4,5;6;B2');
  const { replaced } = await quizIn(root, lab, { key: 'the-key-of-another-course', replace: true });
  expect(replaced).toHaveLength(2);
  expect(contentsOf(folder)['earlier-key-1.html']).toBe(first['key.html']);
  expect(readFileSync(join(folder, 'marks.csv'), 'utf8')).toContain('ada;4,5;6;B2\r\nbob;;6;\r\n');
  await expect(quizIn(root, lab, { out: '.' })).rejects.toThrow('contains other files');
});

test('a change that needs a race is preferred to those that fail in a calm run, which are the last resort', async () => {
  const lab = '04-single-decree-paxos';
  const program = readProgram(lab, { kind: 'solution' });
  const changed = (file: string, from: string, to: string) => {
    const lines = program.files.get(file)?.split('\n') ?? [];
    const index = lines.findLastIndex((it) => it.includes(from));
    return { file, line: index + 1, text: lines[index]?.replace(from, to) ?? expect.fail(`${file} has no ${from}`) };
  };
  const skipsMajority = changed('proposer.ts', '!this.isMajority(this.promises.size)', 'false');
  const breaksPromise = changed('acceptor.ts', 'n < this.promised', 'false');
  const judge = openJudge(quizJudgeOptions);
  onTestFinished(() => judge.close());
  const chosenFrom = async (mutations: Mutation[]) =>
    (await makeQuiz({ lab, program, seed: 1, mutations }, judge))?.at(-1);
  expect(await chosenFrom([skipsMajority])).toHaveProperty('mutation', skipsMajority);
  // With so many copies, one of them is tried first.
  expect(await chosenFrom([...Array(19).fill(skipsMajority), breaksPromise])).toHaveProperty('mutation', breaksPromise);
});

test('no changed line belongs to an optional part, or needs the code of one to do harm', async () => {
  const lab = '05-raft-election';
  // Two ways to switch on a "bonus feature" that votes twice: on the line of the condition, and below it.
  const features = `let isLax = false;
    if (this.options.checkQuorum === true) isLax = true;
    if (this.options.preVote === true) {
      isLax = true;
    }
    const isFree = isLax ||`;
  const program = gradingOf(lab).programOf({ kind: 'solution' }, { 'server.ts': [['const isFree =', features]] });
  const lines = program.files.get('server.ts')?.split('\n') ?? [];
  const judge = openJudge(quizJudgeOptions);
  onTestFinished(() => judge.close());
  const isAsked = async (from: string, to: string, parts?: string[]) => {
    const index = lines.findIndex((it) => it.includes(from));
    const text = lines[index]?.replace(from, to) ?? expect.fail(`There is no ${from}`);
    const mutations = [{ file: 'server.ts', line: index + 1, text }];
    return (await makeQuiz({ lab, program, parts, seed: 1, mutations }, judge))?.at(-1)?.kind === 'mutation';
  };
  expect(await isAsked('isLax = false', 'isLax = true')).toBe(true);
  expect(await isAsked('this.options.checkQuorum === true', 'true')).toBe(false);
  expect(await isAsked('this.options.preVote === true', 'true')).toBe(false);
  // Comparing the logs is part C.
  const ignoresLog = ['return lastLogTerm > mine.lastLogTerm', 'return true'] as const;
  expect(await isAsked(...ignoresLog)).toBe(true);
  expect(await isAsked(...ignoresLog, ['A', 'B'])).toBe(false);
});

test('an unfinished program gets questions about the part that works', async () => {
  const lab = '04-single-decree-paxos';
  const skeleton = readProgram(lab, { kind: 'skeleton' });
  const withAcceptor = (text = '') => ({ ...skeleton, files: new Map(skeleton.files).set('acceptor.ts', text) });
  const started = withAcceptor(readProgram(lab, { kind: 'solution' }).files.get('acceptor.ts'));
  const root = classOf(Object.entries({ broken: withAcceptor('export class {'), skeleton, started }));
  const { sheets, skipped } = await quizIn(root, lab);
  expect(sheets[0]?.questions.map(subjectOf)).toEqual(['Acceptor', 'Acceptor', 'acceptor.ts']);
  expect(skipped.map(({ why }) => why)).toEqual([
    'No required part of the program runs well enough to ask about.',
    'The upload is the untouched skeleton.',
  ]);
});
