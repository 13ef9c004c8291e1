/** The run that shows the harm of a violated protocol step. It follows the step's own counterexample. */
import type { Counterexample, Failure } from '../../grading/judge/report.ts';
import { replayCommand, type Saving } from './commands.ts';
import { claimEntries, entryLines, header, readEntries } from './counterexample.ts';
import { entry } from './entries.ts';
import { CONSEQUENCE, harmRunOf } from './harm.ts';
import { hang } from './layout.ts';
import { sanitised } from './style.ts';
import type { TopicEntries } from './topic-entries.ts';
import { failingRunLines, type TopicOptions, topicStyle } from './topic-lines.ts';

/** It has no lines and no likely cause, because those of the step are nearer to the mistake. */
export function consequenceEntries(run: Counterexample, saving: Saving): TopicEntries {
  const replay = replayCommand(run, saving);
  return {
    claim: claimEntries(run, 'violated', [], run.property, { regression: [], evidence: [] }),
    advice: [],
    about: [
      ...readEntries({ ...run, lecture: null }),
      ...(replay === undefined ? [] : entry.command('Replay', replay)),
    ],
  };
}

/** Begins with a blank line. Empty if there is no such run. */
export function consequenceLines(given: Failure, options: TopicOptions & Saving): string[] {
  const failure = sanitised(given, options.unicode);
  const run = harmRunOf(failure);
  if (run === undefined) return [];
  const style = topicStyle(options);
  const { claim, about } = consequenceEntries(run, options);
  return [
    '',
    header(`Consequence ${style.dot} ${failure.harm?.id}`, style),
    ...hang('  ', CONSEQUENCE, style.width),
    ...entryLines(claim, style),
    '',
    ...failingRunLines(run, style, options),
    ...entryLines(about, style),
  ];
}
