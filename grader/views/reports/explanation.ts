/** Explains a counterexample as a list of terms and sentences, for the playground. */
import type { Counterexample } from '../../grading/judge/report.ts';
import { ruleWords, verdictLabel } from './counterexample.ts';
import { placeText } from './entries.ts';
import { verdictOf } from './text.ts';
import { waitWords } from './wait-words.ts';

export interface ExplanationRow {
  readonly term: string;
  readonly text: string;
  /** For one of the two facts: the number of its event. */
  readonly event?: number;
}

/** `folder`: the prefix for the program's files. */
export function explanationOf(counterexample: Counterexample, folder: string): ExplanationRow[] {
  const { rule, source, because, where, facts, cause, spec, lecture, wait } = counterexample;
  const row = (term: string, text: string | null | undefined) => (text ? [{ term, text }] : []);
  return [
    ...row('Rule', rule && ruleWords(rule, source)),
    ...row(verdictLabel(verdictOf(counterexample), counterexample), because),
    ...row('Waiting', wait && waitWords(counterexample, wait)),
    ...row('Instead', wait?.instead),
    ...row('Where', where && placeText({ file: where.file, line: where.line }, folder)),
    ...row('Diagnosis', counterexample.diagnosis),
    ...facts.map(({ event, text }, index) => ({ term: '①②'.charAt(index), text, event })),
    ...row('Likely cause', cause),
    ...row('Setup', counterexample.caveat),
    ...row('Exact rule', spec && `labs/${spec}`),
    ...row('Read', lecture && `lectures/${lecture}`),
  ];
}
