/** The body of the chosen item in the Results pane: a topic, an opened run or a demonstration. */
import { html, nothing } from 'lit-html';
import type { Failure } from '../../grading/judge/report.ts';
import type { Problem } from '../../grading/loader/program.ts';
import { shownLinesIn } from '../../views/reports/code-marks.ts';
import { failureCommand, replayCommand, type Saving } from '../../views/reports/commands.ts';
import { failedTestOf, rerunCommand, setupWords } from '../../views/reports/counterexample.ts';
import { type Entry, entry, type Place, type ShownLine } from '../../views/reports/entries.ts';
import type { Run } from '../../views/reports/event-filter.ts';
import { runOfTopic } from '../../views/reports/opened-run.ts';
import { problemsOf } from '../../views/reports/problems.ts';
import { plainPage, plural, styleOf } from '../../views/reports/style.ts';
import { type TopicEntries, topicEntriesWith } from '../../views/reports/topic-entries.ts';
import { failureOf, type Topic } from '../../views/reports/topics.ts';
import { listing } from './listing.browser.ts';
import type { ShownReport } from './report-host.ts';
import { drawingOf, factList, printedList, waitSummary } from './run-summary.browser.ts';
import { clickable, entryList, type GoTo, type LinkContext, placeLink, prose } from './words.browser.ts';

/** Later problems are often caused by the first ones. */
const PROBLEMS_MAX = 10;

/** A page draws a topic again at every keystroke, and ranking its lines compares whole programs. */
const knownEntries = new WeakMap<ShownReport, Map<string, TopicEntries>>();

function entriesOf(shown: ShownReport, topic: Exclude<Topic, { kind: 'problems' }>): TopicEntries {
  const known = knownEntries.get(shown) ?? new Map<string, TopicEntries>();
  const key = `${topic.kind} ${topic.id}`;
  const entries = known.get(key) ?? topicEntriesWith(shown.report, topic, shown, styleOf(plainPage), 'JavaScript');
  knownEntries.set(shown, known.set(key, entries));
  return entries;
}

/** The lines of the program that a topic points to, the most important first. */
export function linesOfTopic(shown: ShownReport, topic: Topic): ShownLine[] {
  const bare = ({ file, line }: Place) => (line ? [{ file, line, text: '' }] : []);
  if (topic.kind === 'problems') return problemsOf(shown.report).slice(0, 1).flatMap(bare);
  const lines = shownLinesIn(entriesOf(shown, topic).claim);
  const failure = failureOf(topic);
  return lines.length > 0 || !failure?.where || failure.verdict === 'todo' ? lines : bare(failure.where);
}

/** `actions`: the buttons, which go between the advice and the small print. */
export function topicDetails(shown: ShownReport, topic: Topic, actions: unknown, goTo: GoTo, context: LinkContext) {
  const { report } = shown;
  if (topic.kind === 'problems') return problemList(problemsOf(report), context);
  const entries = entriesOf(shown, topic);
  const commands = topic.kind === 'failure' ? commandEntries(shown, topic.failure) : [];
  const all = { ...entries, about: [...entries.about, ...commands] };
  // A failure without a run may still have a drawing.
  const run =
    runOfTopic(report, topic) ?? (topic.kind === 'failure' ? topic.failure.counterexample : null) ?? undefined;
  // A step's check that stops at a todo contradicts nothing.
  const hasFacts = topic.kind === 'failure';
  return explanation(all, run, actions, goTo, context, hasFacts);
}

/** For the little room below a step: the reason, its lines and the prints come first. There is no small print. */
export function briefDetails(shown: ShownReport, topic: Topic, goTo: GoTo, context: LinkContext) {
  const { report } = shown;
  if (topic.kind === 'problems') return problemList(problemsOf(report), context);
  const { claim, advice } = entriesOf(shown, topic);
  const isReason = (it: Entry) =>
    it.kind === 'lines' || (it.kind === 'sentence' && (it.verdict !== undefined || it.label === 'Instead'));
  const others = claim.filter((it) => !isReason(it) && it.kind !== 'document');
  const entries = { claim: claim.filter(isReason), advice: [...others, ...advice], about: [] };
  return explanation(entries, runOfTopic(report, topic), nothing, goTo, context, false);
}

export function explanation(
  { claim, advice, about }: TopicEntries,
  run: Run | undefined,
  actions: unknown,
  goTo: GoTo,
  context: LinkContext,
  hasFacts = true,
) {
  const failed = run && 'facts' in run ? run : undefined;
  const smallPrint = [...entry.sentence('Setup', run && setupWords(run)), ...about];
  return html`${entryList(claim, { ...context, goTo: run?.events.length ? goTo : undefined })}
    ${failed && hasFacts ? factList(failed, goTo) : nothing}
    ${failed && drawingOf(failed)}
    ${run && printedList(run, 'Printed', goTo)}
    ${entryList(advice, context)}
    ${failed && waitSummary(failed, goTo, context)}
    ${actions}
    <div class="small-print">${entryList(smallPrint, context)}</div>`;
}

export const savingOf = ({ runsFolder }: ShownReport): Saving => ({ saved: runsFolder !== undefined, runsFolder });

function commandEntries(shown: ShownReport, failure: Failure): Entry[] {
  const { report } = shown;
  const test = failedTestOf(report, failure);
  const replay = test && replayCommand(test.counterexample, savingOf(shown));
  if (!test?.counterexample.events.length)
    return entry.command('To see it', replay ? `${replay} --open` : failureCommand(report, failure));
  return [
    ...(replay ? entry.command('Replay', replay) : []),
    ...entry.command('Rerun', rerunCommand(report, test, savingOf(shown))),
  ];
}

function problemList(problems: readonly Problem[], context: LinkContext) {
  const items = problems.slice(0, PROBLEMS_MAX).map((it) => {
    const code = listing(it.source.trim(), { firstLine: it.line });
    return html`<div class="problem">
        <div>${placeLink(it, context)}<p class="verdict is-failed">${prose(it.text)}</p></div>
        ${it.source === '' ? nothing : clickable(code, it.file, context)}
        <p><b>Fix:</b> ${prose(it.fix)}</p>
      </div>`;
  });
  const more = problems.length - PROBLEMS_MAX;
  return html`${items}${more > 0 ? html`<p>Fix these first. They hide ${plural(more, 'more problem')}.</p>` : nothing}`;
}
