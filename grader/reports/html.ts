/** Self-contained pages: a failing run with all its events, where a terminal shows an excerpt; and a report that links them. */
import type { Failure, GradeReport, PartResult, Verdict } from '../judge/report.ts';
import { escaped, pageOf, runPage } from '../viewer/index.ts';
import { shortLab, sourceFolder } from './commands.ts';
import { againCommand, drawingLines, type FailedTest, labelOf, ruleWords, runWords } from './failure.ts';
import { renderProblems } from './problems.ts';
import { plainPage, plural, shown, standingOf, styleOf, verdictWords } from './style.ts';
import { failuresOf, scoreWords, verdictOf } from './text.ts';

/** What stands around a failure: in a report, or in the head of a transcript. */
export interface RunContext {
  readonly title: string;
  readonly verdict?: Verdict;
  readonly test?: string;
  readonly run?: string;
  /** The command that shows it again. */
  readonly again: string;
}

const row = (term: string, text: string | false | null | undefined): string =>
  text ? `<dt>${term}</dt><dd>${escaped(text)}</dd>\n` : '';

const preOf = (text: string): string => (text === '' ? '' : `<pre tabindex="0">${escaped(text)}</pre>`);

/** The failure must have events. */
export function renderFailurePage(given: Failure, around: RunContext): Promise<string> {
  const [failure, context] = shown([given, around] as const, true);
  const marks = [...new Set(failure.facts.map(({ event }) => event))];
  const facts = failure.facts.map(({ event, text }) =>
    row(
      `<button type="button" data-event="${event}" title="Go to this event">${'①②'[marks.indexOf(event)]}</button>`,
      text,
    ),
  );
  const last = failure.events.at(-1);
  const isCutShort = last?.kind === 'handler' && last.status === undefined && marks.includes(last.n);
  const rows = [
    row('Test', context.test),
    row('Rule', failure.rule && ruleWords(failure.rule, failure.source)),
    row(labelOf(context.verdict ?? verdictOf(failure), failure), failure.because),
    row('Where', failure.where && `${failure.where.file}:${failure.where.line}`),
    ...facts,
    row('Likely', failure.cause),
    row('Read', failure.lecture && `lectures/${failure.lecture}`),
    row('Run', context.run),
    row(
      'End',
      isCutShort &&
        'The run stops where the rule breaks, perhaps within the last handler: the table shows the status before it.',
    ),
    row('Again', context.again),
  ];
  const drawing = preOf(drawingLines(failure, styleOf(plainPage)).join('\n'));
  return runPage(context.title, `<dl>${rows.join('')}</dl>${drawing}`, { ...failure, marks });
}

export const renderRunPage = (report: GradeReport, test: FailedTest): Promise<string> =>
  renderFailurePage(test.failure, {
    title: `Lab ${shortLab(report.lab.id)} · part ${test.part} · ${test.id}`,
    verdict: test.verdict,
    test: test.title,
    run: runWords(test),
    again: againCommand(report, test),
  });

const hasRun = ({ verdict, failure }: FailedTest): boolean => verdict !== 'todo' && failure.events.length > 0;

/**
 * The report, and the page of each failing run by its path from there. `folder`: the name of the folder for these pages.
 * `lead`: HTML that stands below the title.
 */
export async function renderHtml(given: GradeReport, folder: string, lead = '') {
  const report = shown(given, true);
  const runs = new Map<string, string>();
  for (const test of report.parts.flatMap((part) => failuresOf(report, part)).filter(hasRun))
    runs.set(`${folder}/${test.id}.html`, await renderRunPage(report, test));
  const title = `Lab ${shortLab(report.lab.id)} · ${report.lab.title} · ${report.program}`;
  const decides = report.asked.test === null ? '' : ` that the test ${report.asked.test} decides`;
  const quick = report.seeds.kind === 'quick' ? ' This is a quick grading: your points come from one with --full.' : '';
  const problems =
    report.problems.length === 0 ? '' : renderProblems(report.problems, sourceFolder(report.lab.id, report.program));
  const parts = report.parts.map((part) => partOf(report, part, encodeURIComponent(folder)));
  const body = `<h1>${escaped(title)}</h1>${lead}<p><b>${scoreWords(report)}${decides}.</b>${quick}</p>${preOf(problems)}${parts.join('')}`;
  return { page: await pageOf(title, `<main>${body}</main>`), runs };
}

function partOf(report: GradeReport, part: PartResult, folder: string): string {
  const rules = part.properties.map((it) => {
    const because = it.because === null ? '' : `<br><span class="missing">${escaped(it.because)}</span>`;
    return `<tr><th scope="row">${it.id}</th><td>${escaped(it.rule)}${because}</td><td${it.verdict === 'passed' ? '' : ' class="missing"'}>${verdictWords[standingOf(it)]}</td><td>${it.points}&nbsp;of&nbsp;${it.of}</td></tr>\n`;
  });
  const failures = failuresOf(report, part).map((test) => {
    const run = `<a href="${folder}/${test.id}.html">${test.id}: step through ${plural(test.failure.events.length, 'event')}</a>`;
    return `<li>${hasRun(test) ? run : `<b>${test.id}</b>`}<br>${escaped(test.failure.because)}</li>\n`;
  });
  const heads = ['rule', 'what it says', 'verdict', 'points'].map((head) => `<th scope="col">${head}</th>`);
  return `<h2>Part ${part.id}${part.bonus ? ' ★' : ''} · ${escaped(part.title)} · ${part.points} of ${part.of}</h2>
<table><tr>${heads.join('')}</tr>${rules.join('')}</table>${failures.length === 0 ? '' : `<ul>${failures.join('')}</ul>`}`;
}
