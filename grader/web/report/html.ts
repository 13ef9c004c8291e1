/**
 * Self-contained pages: a report with its runs, and a single run. Each holds its data as JSON, which `page.browser.ts`
 * shows. Without JavaScript, it shows the same text as a terminal.
 */
import type { Counterexample, Failure, GradeReport, OpenedRun, Verdict } from '../../grading/judge/report.ts';
import { ownFilesOf, type Program } from '../../grading/loader/program.ts';
import { escaped } from '../../views/picture/svg-text.ts';
import { programName, shortLab } from '../../views/reports/commands.ts';
import { causeEntries, claimEntries, readEntries } from '../../views/reports/counterexample.ts';
import { type Entry, entry } from '../../views/reports/entries.ts';
import { plainPage, sanitised } from '../../views/reports/style.ts';
import { renderCounterexample, renderOpenedRun, renderText, verdictOf } from '../../views/reports/text.ts';
import { noEntries, openedEntries, type ReportNotes } from '../../views/reports/topic-entries.ts';
import { failureOf, topicsOf } from '../../views/reports/topics.ts';
import { bundle } from '../page/bundle.ts';
import { singleFilePage } from '../page/document.ts';
import { shellOf } from '../page/shell.ts';
import type { ReportPageData } from './page-data.ts';

/** `text`: what a reader without JavaScript gets. All strings are plain text. */
async function reportPage(
  title: string,
  text: string,
  data: ReportPageData,
  { headline, lead = [] }: Pick<HtmlOptions, 'headline' | 'lead'> = {},
): Promise<string> {
  const heading = headline === undefined ? '' : `<h2 class="headline">${escaped(headline)}</h2>`;
  const paragraphs = heading + lead.map((it) => `<p>${escaped(it)}</p>`).join('');
  const content =
    `${paragraphs && `<div class="report-view"><div class="card lead">${paragraphs}</div></div>`}` +
    `<div id="results"></div><noscript><pre class="text-report">${escaped(text)}</pre></noscript>`;
  const { files } = data.kind === 'report' ? data.shown : data;
  const code = { id: 'code', title: 'Code', side: 'right' } as const;
  const body = shellOf(`<h1>${escaped(title)}</h1>`, [
    { id: 'results', title: data.kind === 'report' ? 'Results' : 'Result', side: 'left', content },
    ...(files === undefined ? [] : [code]),
    { id: 'run', title: 'Run', side: 'right' },
  ]);
  const [style, script] = await Promise.all([
    bundle(new URL('./report.css', import.meta.url)),
    bundle(new URL('./page.browser.ts', import.meta.url)),
  ]);
  return singleFilePage({ title, body, style, script, data: withoutTranscripts(data) });
}

/** These pages have no playground, and a transcript can be the largest part of a report. */
const withoutTranscripts = (data: ReportPageData): ReportPageData =>
  JSON.parse(
    JSON.stringify(data, (key, value) =>
      key === 'transcript' && typeof value?.base64 === 'string' ? { ...value, base64: '' } : value,
    ),
  );

/** In characters of JSON. */
const RUN_MAX = 1_000_000;

/** A huge run that was saved is left to the command that replays it, unless the page starts with it. */
function withoutHugeRuns(report: GradeReport, first: string | undefined): GradeReport {
  const smaller = <T extends Pick<Failure, 'counterexample'>>(it: T): T => {
    const run = it.counterexample;
    if (!run?.transcript || JSON.stringify(run.events).length <= RUN_MAX) return it;
    const { stage, ...rest } = run;
    return { ...it, counterexample: { ...rest, events: [], pictures: [] } };
  };
  const failures = report.failures.map((failure) =>
    failure.id === first ? failure : { ...smaller(failure), ...(failure.harm && { harm: smaller(failure.harm) }) },
  );
  return { ...report, failures };
}

type Source = Pick<Program, 'files' | 'given'>;

const ownFiles = (program: Source | undefined) => program && ownFilesOf(program);

/** A page is made to be passed on, so it gets none of the student's earlier versions. */
export interface HtmlOptions extends Omit<ReportNotes, 'baselines'> {
  /** Paragraphs of plain text, to go above the results. */
  readonly lead?: readonly string[];
  /** A sentence above those that matters more than the report's points, such as the grade. */
  readonly headline?: string | undefined;
  /** Where the counterexamples were saved. Default: they were not saved. */
  readonly runsFolder?: string | undefined;
  /** The id of the failure to start with. Default: the most important one. */
  readonly show?: string | undefined;
  /** A file next to the page that has the report as text. Default: the page has that text itself. */
  readonly textFile?: string;
}

export function renderHtml(report: GradeReport, options: HtmlOptions = {}): Promise<string> {
  const { runsFolder, show, engineNotes, typeErrors, files, textFile } = options;
  const notes = { engineNotes, typeErrors, files };
  const title = `Lab ${shortLab(report.lab.id)} · ${report.lab.title} · ${programName(report.program)}`;
  const saving = runsFolder === undefined ? { saved: false } : { runsFolder };
  const text =
    textFile === undefined
      ? renderText(report, { ...plainPage, ...saving, ...notes, show, verbose: true })
      : `This page needs JavaScript.\nThe report is also in ${textFile}.`;
  const topics = topicsOf(report, show);
  const chosen = topics.find((it) => it.id === show && failureOf(it) !== undefined)?.id;
  const smaller = runsFolder === undefined ? report : withoutHugeRuns(report, chosen ?? topics[0]?.id);
  const shown = { ...notes, report: smaller, runsFolder };
  const data = { kind: 'report', shown, chosen } as const;
  return reportPage(sanitised(title, true), text, data, options);
}

/** The context of a run, such as the header of its transcript. */
export interface RunContext {
  readonly title: string;
  readonly verdict?: Verdict;
  /** The command that reproduces it. */
  readonly again?: string;
  /** Only if it is the program that made the run. */
  readonly program?: Source | undefined;
}

const rerunEntries = ({ again }: RunContext): Entry[] => (again ? entry.command('Rerun', sanitised(again, true)) : []);

export function renderCounterexamplePage(given: Counterexample, context: RunContext): Promise<string> {
  const run = sanitised(given, true);
  const entries = {
    ...noEntries,
    claim: claimEntries(run, context.verdict ?? verdictOf(run)),
    advice: causeEntries(run),
    about: [...readEntries(run), ...rerunEntries(context)],
  };
  const data = { kind: 'run', run, entries, files: ownFiles(context.program) } as const;
  return reportPage(sanitised(context.title, true), renderCounterexample(run), data);
}

export function renderOpenedRunPage(given: OpenedRun, context: RunContext): Promise<string> {
  const run = sanitised(given, true);
  const entries = { ...openedEntries(run), about: rerunEntries(context) };
  const data = { kind: 'run', run, entries, files: ownFiles(context.program) } as const;
  return reportPage(sanitised(context.title, true), renderOpenedRun(run, plainPage), data);
}
