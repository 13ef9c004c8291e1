/**
 * Self-contained HTML pages: one for each counterexample, with all of its events (a terminal shows only an excerpt),
 * and a report that links to them.
 */

import type { Counterexample, Failure, GradeReport, OpenedRun, PartResult, PropertyResult, Verdict } from '#grading';
import { drawnEvents } from '../diagram/key-events.ts';
import { waitEvents } from '../diagram/wait-events.ts';
import { markupOf } from '../picture/markup.ts';
import { pictureShape } from '../picture/svg.ts';
import { escaped, pageOf, runPage, spaceTimeOf, svgOf } from '../viewer/index.ts';
import { failureCommand, programName, quoted, shortLab, transcriptPath } from './commands.ts';
import { drawingLines, type FailedTest, failedTestOf, rerunCommand, runWords, stateCaption } from './counterexample.ts';
import { cappedPoints, capWords, chargeSentence, isListed, scoreSentences } from './deductions.ts';
import { pathTo } from './diagnostics.ts';
import { DEMONSTRATIONS, NOT_SHOWN } from './experiments.ts';
import { explanationOf } from './explanation.ts';
import { isExpected } from './next-step.ts';
import { openCommand, openedRunLines } from './opened-run.ts';
import { plainPage, plural, shown, standingOf, styleOf, verdictWords } from './style.ts';
import { type ReportTextOptions, requestSentences, scoreWords } from './text.ts';
import { type TopicOptions, topicLines } from './topic-lines.ts';
import { topicsOf } from './topics.ts';
import { isUnstarted } from './unstarted.ts';
import { endRows, waitCaptions } from './wait-words.ts';

/** The context of a counterexample, taken from a report or from the header of a transcript. */
export interface RunContext {
  readonly title: string;
  readonly verdict?: Verdict;
  readonly test?: string;
  readonly run?: string;
  /** The command that reproduces it. */
  readonly again: string;
}

const row = (term: string, text: string | false | null | undefined): string =>
  text ? `<dt>${term}</dt><dd>${escaped(text)}</dd>\n` : '';

const eventButton = (event: number, label: string): string =>
  `<button type="button" data-event="${event}" title="Go to this event">${label}</button>`;

/** Few monospaced fonts have circled digits, and a wider one would shift its line of a diagram. */
export const preOf = (text: string): string =>
  text === '' ? '' : `<pre tabindex="0">${escaped(text).replace(/[①②]/g, '<span class="narrow">$&</span>')}</pre>`;

/** The counterexample must have events. */
export function renderCounterexamplePage(given: Counterexample, around: RunContext): Promise<string> {
  const [counterexample, context] = shown([given, around] as const, true);
  const marks = [...new Set(counterexample.facts.map(({ event }) => event))];
  const explanation = explanationOf(counterexample, context).map(({ term, text, event }) =>
    row(event === undefined ? term : eventButton(event, term), text),
  );
  const last = counterexample.events.at(-1);
  const isCutShort =
    counterexample.wait === undefined &&
    last?.kind === 'handler' &&
    last.status === undefined &&
    marks.includes(last.n);
  const rows = [
    row('Test', context.test),
    ...explanation,
    ...keyEventRows(counterexample),
    row('Run', context.run),
    row(
      'End',
      isCutShort &&
        'The run stops at the violation, possibly inside the last handler. ' +
          'The table shows the status before that handler.',
    ),
    row('Rerun', context.again),
  ];
  const drawing = preOf(drawingLines(counterexample, styleOf(plainPage)).join('\n'));
  return runPage(context.title, `<dl>${rows.join('')}</dl>${drawing}`, { ...counterexample, marks });
}

function buttonsRow(term: string, numbers: Iterable<number>): string {
  const buttons = [...numbers].sort((a, b) => a - b).map((n) => eventButton(n, `#${n}`));
  return buttons.length === 0 ? '' : `<dt>${term}</dt><dd>${buttons.join(' ')}</dd>\n`;
}

/** A button for each event that a terminal would draw, and the final state of a wait. */
function keyEventRows(counterexample: Counterexample): string[] {
  const { wait, needed } = counterexample;
  if (wait === undefined) return needed === undefined ? [] : [buttonsRow('Key events', drawnEvents(counterexample))];
  const { history, round } = waitEvents(counterexample, wait);
  const end = endRows(counterexample, wait).map(({ term, sentences }) => escaped(`${term}: ${sentences.join(' ')}`));
  return [
    buttonsRow('Key events', history),
    buttonsRow('Repeats', round),
    `<dt>At the end</dt><dd>${end.join('<br>')}</dd>\n`,
  ];
}

/** The run must have events. */
export function renderOpenedRunPage(given: OpenedRun, around: Pick<RunContext, 'title' | 'again'>): Promise<string> {
  const [run, { title, again }] = shown([given, around] as const, true);
  return runPage(title, `<dl>${row('Result', run.ending)}${row('Rerun', again)}</dl>`, { ...run, marks: [] });
}

/**
 * HTML without a script: the `kept` events, the drawing, and the last picture of state. Each figure has its width
 * in pixels in the CSS variable `--width`. The counterexample must have events.
 */
export function counterexampleFigures(given: Counterexample, kept = drawnEvents(given)): string {
  const counterexample = shown(given, true);
  const { nodes, events, facts, pictures, wait } = counterexample;
  const figure = (svg: string, caption: string) =>
    `<figure tabindex="0" style="--width:${/ width="([\d.]+)"/.exec(svg)?.[1]}">${svg}` +
    `<figcaption>${caption}</figcaption></figure>`;
  const waiting = wait && waitEvents(counterexample, wait);
  const marks = [...new Set(facts.map(({ event }) => event))];
  const run = spaceTimeOf({ nodes, events, marks, shown: kept.size < events.length ? kept : undefined });
  const alt = `Space-time diagram. ${run.rows.map(({ lines }) => lines.join(', ')).join('. ')}.`;
  const captions = [
    ...facts.map(({ event, text }) => `${'①②'.charAt(marks.indexOf(event))} ${escaped(text)}`),
    ...(waiting?.round.size ? [`${waitCaptions.round}: #${[...waiting.round].join(', #')}.`] : []),
    ...(kept.size < events.length ? [`The diagram shows ${kept.size} of ${events.length} events.`] : []),
  ];
  const last = pictures?.at(-1);
  return (
    figure(svgOf(run, alt), captions.join('<br>')) +
    preOf(drawingLines(counterexample, styleOf(plainPage)).join('\n')) +
    (last === undefined ? '' : figure(markupOf(pictureShape(last.picture)), escaped(stateCaption(counterexample))))
  );
}

export const renderRunPage = (report: GradeReport, test: FailedTest): Promise<string> =>
  renderCounterexamplePage(test.counterexample, {
    title: `Lab ${shortLab(report.lab.id)} · part ${test.part} · ${test.id}`,
    verdict: test.verdict,
    test: test.title,
    run: runWords(test),
    again: rerunCommand(report, test),
  });

/** The file name of a failure's page. An id may contain a colon, which Windows does not allow. */
export const pageName = ({ id }: Pick<Failure, 'id'>): string => `${id.replace(/[^\w.-]/g, '-')}.run.html`;

export const isPageName = (name: string): boolean => name.endsWith('.run.html');

/**
 * Returns the report's page, and the page of each counterexample keyed by its relative path. `folder` names the folder
 * for those pages, and `lead` is HTML to put below the title.
 */
export async function renderHtml(given: GradeReport, folder: string, lead = '', notes: Notes = {}) {
  const report = shown(given, true);
  const runs = new Map<string, string>();
  const addPage: AddPage = (id, page, { events }) => {
    runs.set(`${folder}/${pageName({ id })}`, page);
    const words = `Step through ${plural(events.length, 'event')}`;
    return ` <a href="${encodeURIComponent(folder)}/${pageName({ id })}">${words}</a>`;
  };
  const links = new Map<string, string>();
  for (const failure of report.failures) {
    const test = failedTestOf(report, failure);
    if (!test?.counterexample.events.length) continue;
    links.set(failure.id, addPage(failure.id, await renderRunPage(report, test), test.counterexample));
  }
  const opened = report.run === undefined ? '' : await openedHtml(report, report.run, addPage);
  const title = `Lab ${shortLab(report.lab.id)} · ${report.lab.title} · ${programName(report.program)}`;
  const decides = report.asked.test === null ? '' : ` for test ${report.asked.test}`;
  const explanation = [...scoreSentences(report), ...requestSentences(report)].map((it) => ` ${escaped(it)}`).join('');
  const body =
    `<h1>${escaped(title)}</h1>${lead}<p><b>${scoreWords(report)}${decides}.</b>${explanation}</p>` +
    `${topicsHtml(given, links, notes)}${opened}${warningsHtml(report)}` +
    `<h2>Points</h2>${report.parts.map((part) => partOf(report, part)).join('')}`;
  return { page: await pageOf(title, `<main>${body}${experimentsHtml(report)}</main>`), runs };
}

/** Adds a run's page to those of the report, and returns a link to it. */
type AddPage = (id: string, page: string, run: Pick<Counterexample, 'events'>) => string;

async function openedHtml(report: GradeReport, run: OpenedRun, addPage: AddPage): Promise<string> {
  const context = { title: `Lab ${shortLab(report.lab.id)} · ${run.test}`, again: openCommand(report, run) };
  const link = run.events.length === 0 ? '' : addPage(`test-${run.test}`, await renderOpenedRunPage(run, context), run);
  const lines = openedRunLines(run, styleOf({ ...plainPage, width: 100 }), ROOM);
  return `<h2>One run</h2><p>${link}</p>${preOf(lines.join('\n'))}`;
}

type Notes = Pick<TopicOptions, 'typeErrors'> & Pick<ReportTextOptions, 'runsFolder'>;

/** For a failure that has no page. */
function commandHtml(report: GradeReport, failure: Failure, { runsFolder }: Notes): string {
  const transcript = failure.counterexample?.transcript;
  const command = transcript
    ? `npx lockstep replay ${quoted(transcriptPath(transcript.name, runsFolder))} --open`
    : failureCommand(report, failure);
  return `<br>To see it: <code>${escaped(shown(command, true))}</code>`;
}

/** The number of lines for the first topic: about one window. */
const ROOM = 50;

/** The first topic as in a terminal, and one line for each other failure. `links`: HTML, by the failure's id. */
function topicsHtml(report: GradeReport, links: ReadonlyMap<string, string>, notes: Notes): string {
  const [first] = topicsOf(report);
  if (first === undefined) return '';
  const lines = topicLines(report, first, { ...plainPage, ...notes, width: 100 });
  const listOf = (title: string, isOptional: boolean) => {
    const items = shown(report.failures, true)
      .filter((failure) => isOptional || !isExpected(report, failure))
      .filter(
        ({ id, part, verdict }) =>
          id !== first.id && verdict !== 'todo' && report.unstarted.includes(part) === isOptional,
      )
      .map((failure) => {
        const more = links.get(failure.id) ?? commandHtml(report, failure, notes);
        return `<li><b>${escaped(failure.id)}</b>: ${escaped(failure.because)}${more}</li>\n`;
      });
    return items.length === 0 ? '' : `<h2>${title}</h2><ul>${items.join('')}</ul>`;
  };
  const link = links.has(first.id) ? `<p>${links.get(first.id)}</p>` : '';
  const also = listOf('Also failing', false) + listOf('If you want the bonus points', true);
  return `<h2>Start here</h2>${link}${preOf(lines.join('\n'))}${also}`;
}

function warningsHtml(report: GradeReport): string {
  const items = (report.warnings ?? []).map((it) => {
    const message = escaped(it.message).replace(/`([^`]+)`/g, '<code>$1</code>');
    return `<li><b>${escaped(pathTo(it, report))}</b>: ${message}</li>\n`;
  });
  return items.length === 0 ? '' : `<h2>Warnings, which cost nothing</h2><ul>${items.join('')}</ul>`;
}

function experimentsHtml({ tests }: GradeReport): string {
  const runs = tests.flatMap(({ title, demonstration: run }) => {
    if (run === undefined) return [];
    const text = escaped(run ? `${run.because} ${run.cause ?? ''}` : NOT_SHOWN);
    const figures = run ? counterexampleFigures(run, new Set(run.events.map(({ n }) => n))) : '';
    return `<details><summary>${escaped(title)}</summary><p>${text}</p>${figures}</details>\n`;
  });
  const tables = tests.flatMap(({ table }) => {
    if (table === undefined) return [];
    const [[corner, ...heads] = [], ...rows] = table.rows.map((cells) => cells.map(escaped));
    const body = rows.map(([label, ...cells]) =>
      cells.length === 0
        ? `<tr><td colspan="${heads.length + 1}"><i>${label}</i></td></tr>`
        : `<tr><th scope="row">${label}</th>${cells.map((it) => `<td>${it}</td>`).join('')}</tr>`,
    );
    const head = `<tr><td>${corner}</td>${heads.map((it) => `<th scope="col">${it}</th>`).join('')}</tr>`;
    const caption = `<caption>${escaped(table.caption)}</caption>`;
    return `<h2>${escaped(table.title)}</h2><table>${caption}${head}${body.join('')}</table>\n`;
  });
  return (runs.length === 0 ? '' : `<h2>${DEMONSTRATIONS}</h2>`) + [...runs, ...tables].join('');
}

function ruleRow(it: PropertyResult, points: string, more = ''): string {
  const because = it.because === null ? '' : `<br><span class="missing">${escaped(it.because + more)}</span>`;
  return (
    `<tr><th scope="row">${it.id}</th><td>${it.class}</td><td>${escaped(it.rule)}${because}</td><td` +
    `${it.points === it.of ? '' : ' class="missing"'}>${verdictWords[standingOf(it)]}</td><td>${points}</td></tr>\n`
  );
}

function partOf(report: GradeReport, part: PartResult): string {
  const rules = [
    ...part.properties.filter(isListed).map((it) => ruleRow(it, `${it.points}&nbsp;of&nbsp;${it.of}`)),
    ...part.charges.map((it) => ruleRow(it, `−${it.of}`, ` ${chargeSentence(it, part)}`)),
  ];
  if (part.cap !== null && cappedPoints(part) > 0)
    rules.push(
      `<tr><th scope="row">the whole part</th><td></td><td>${capWords(part.cap, part.id)}</td>` +
        `<td class="missing">capped</td><td>−${cappedPoints(part)}</td></tr>\n`,
    );
  const heads = ['rule', 'class', 'what it says', 'verdict', 'points'].map((head) => `<th scope="col">${head}</th>`);
  const name = `Part ${part.id}${part.bonus ? ' ★' : ''} · ${escaped(part.title)} · ${part.points} of ${part.of}`;
  if (isUnstarted(report, part)) return `<p>${name} · no points yet</p>\n`;
  return `<details><summary>${name}</summary><table><tr>${heads.join('')}</tr>${rules.join('')}</table></details>\n`;
}
