/** Runs `quiz` in this process, on the programs of `fake-class.fixture.ts`. The only question quotes the program. */
import '../gradebook/fake-class.fixture.ts';
import { vi } from 'vitest';
import type { Judge } from '../../../grading/judge/api.ts';
import { loadManifest } from '../../../grading/loader/load-manifest.ts';
import type { makeQuiz } from './make-quiz.ts';
import type { Question } from './questions.ts';
import { openQuiz, type QuizOptions, writeQuiz } from './quiz.ts';

vi.mock(import('../../check/mutants.ts'), () => ({ mutationsOf: async () => [] }));
vi.mock(import('./make-quiz.ts'), () => ({
  quizJudgeOptions: {},
  makeQuiz: vi.fn<typeof makeQuiz>(async ({ program, seed }) => [
    questionAbout(`${seed}: ${[...program.files.values()]}`),
  ]),
}));

const questionAbout = (cause: string): Question => ({
  kind: 'handler',
  node: 's1',
  className: 'Server',
  given: [],
  fields: [],
  storage: [],
  cause,
  effects: ['THE ANSWER'],
  changes: [],
  functions: [],
  event: 1,
  transcript: { name: 'run', base64: Buffer.from(cause).toString('base64') },
});

/** Returns the ids of the students who have a sheet. */
export async function quizzed(root: string, options: QuizOptions, key = 'the-key-of-a-test-class'): Promise<string[]> {
  const made = await writeQuiz({
    ...(await openQuiz(loadManifest('00-warm-up'), options, { root, cwd: root })),
    key,
    jobs: 1,
    signal: new AbortController().signal,
    openJudge: async () => ({ close: async () => {} }) as Judge, // only `makeQuiz` uses the rest
    onProgress() {},
  });
  return made?.sheets.map(({ student }) => student.id) ?? [];
}
