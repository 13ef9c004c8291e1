/** The result of a nemesis run on a real cluster, as text and as a self-contained page. */
import type { History } from '../../engine/checkers/consistency/history.ts';
import type { Counterexample, Verdict } from '../../grading/judge/report.ts';
import { escaped } from '../../views/picture/svg-text.ts';
import { folderOfLines, programFlags, programName, shortLab } from '../../views/reports/commands.ts';
import { counterexampleLines } from '../../views/reports/counterexample.ts';
import { preOf } from '../../views/reports/figures.ts';
import { hang } from '../../views/reports/layout.ts';
import { count, plainPage, plural, sanitised, styleOf, type TextOptions } from '../../views/reports/style.ts';
import { type FaultSpan, percentile, timelineOf } from '../../views/reports/timeline.ts';
import { staticPage } from '../../web/page/pages.ts';

export interface NemesisReport {
  readonly lab: string;
  /** The program's label, such as "solution". */
  readonly program: string;
  readonly servers: number;
  readonly seconds: number;
  readonly guarantee: 'linearizable' | 'strictly serializable';
  readonly verdict: Verdict;
  /** null if it passed. It has no events, because a real run records only what clients saw. */
  readonly counterexample: Counterexample | null;
  readonly faults: readonly FaultSpan[];
  /** Times are ms since the start, as in `faults`. */
  readonly history: History<unknown>;
  /** If the operations are transactions: how many of the answers were aborts. */
  readonly aborted?: number;
}

const nemesisTitle = ({ lab, program, servers, seconds }: NemesisReport): string =>
  `Lab ${shortLab(lab)} · ${programName(program)} · ${plural(servers, 'server')} · ${seconds} s under the nemesis`;

function nemesisHeadline({ verdict, counterexample, guarantee }: NemesisReport): string {
  if (verdict === 'passed') return `The history is ${guarantee}, and the cluster recovered.`;
  if (verdict === 'not-established') return 'The run was inconclusive.';
  if (verdict !== 'violated') return 'A node stopped.';
  return counterexample?.property === 'recovers' ? 'The cluster did not recover.' : `The history is not ${guarantee}.`;
}

function statisticsOf({ history, faults, aborted }: NemesisReport): [term: string, text: string][] {
  const latencies = history.flatMap(({ asked, answer }) => (answer ? answer.at - asked : [])).sort((a, b) => a - b);
  const p50 = percentile(latencies, 50)?.toFixed(1);
  const p99 = percentile(latencies, 99)?.toFixed(1);
  const kinds = [...new Set(faults.map(({ kind }) => kind))].sort();
  const tally = (kind: string) => `${kind} ${faults.filter((fault) => fault.kind === kind).length}`;
  const deaths = faults.flatMap(({ kind, nodes }) => (kind === 'kill' || kind === 'poweroff' ? nodes : [])).length;
  const unknown = `${count(history.length - latencies.length)} unknown`;
  return [
    aborted === undefined
      ? ['Operations', `${count(latencies.length)} answered, ${unknown}`]
      : ['Transactions', `${count(latencies.length - aborted)} committed, ${count(aborted)} aborted, ${unknown}`],
    ['Latency', p50 === undefined ? 'none' : `p50 ${p50} ms, p99 ${p99} ms`],
    ['Faults', `${kinds.map(tally).join(', ') || 'none'} (${plural(deaths, 'process', 'processes')} killed)`],
  ];
}

function adviceOf({ lab, program, verdict }: NemesisReport): [text: string, command: string] {
  const lesson =
    verdict === 'passed' || verdict === 'not-established'
      ? 'A real run tries only a few schedules, and many wrong programs survive it. The simulator tries far more:'
      : 'A real run cannot be replayed. The simulator usually finds the same bug, with a short counterexample:';
  return [
    `This earns no points, because it is not deterministic. ${lesson}`,
    `npx lockstep grade ${shortLab(lab)}${programFlags(program)}`,
  ];
}

function violationLines({ counterexample, verdict, lab, program }: NemesisReport, options: TextOptions): string[] {
  if (counterexample === null) return [];
  const context = { verdict, folder: folderOfLines(lab, program) };
  return counterexampleLines(sanitised(counterexample, options.unicode), styleOf(options), context);
}

export function renderNemesis(report: NemesisReport, options: TextOptions): string {
  const style = styleOf(options);
  const say = (lead: string, text: string) => hang(lead, sanitised(text, style.unicode), style.width);
  const [advice, command] = adviceOf(report);
  const violation = violationLines(report, options);
  const lines = [
    ...say('', nemesisTitle(report)).map(style.ink.bold),
    '',
    style.paint(report.verdict, `${style.mark(report.verdict)} ${nemesisHeadline(report)}`),
    ...statisticsOf(report).flatMap(([term, text]) => say(`  ${term.padEnd(12)}  `, text)),
    ...(violation.length === 0 ? [] : ['', ...violation]),
    '',
    ...say('', advice),
    `  ${style.ink.cyan(command)}`,
  ];
  return `${lines.map((line) => line.trimEnd()).join('\n')}\n`.replace(/\n{3,}/g, '\n\n');
}

export function renderNemesisPage(report: NemesisReport): Promise<string> {
  const { verdict, counterexample, history, faults, seconds } = report;
  const title = sanitised(nemesisTitle(report), true);
  const [advice, command] = adviceOf(report);
  const facts = statisticsOf(report).map(([term, text]) => `<dt>${term}</dt><dd>${escaped(text)}</dd>`);
  const violatedAt = counterexample?.facts.at(-1)?.atMicros;
  const tone = verdict === 'passed' ? 'passed' : 'missing';
  const body = `<main><h1>${escaped(title)}</h1>
<p class="${tone}"><b>${nemesisHeadline(report)}</b></p><dl>${facts.join('')}</dl>
${preOf(violationLines(report, { ...plainPage, width: 110 }).join('\n'))}
${timelineOf(history, faults, seconds, violatedAt === undefined ? undefined : violatedAt / 1000)}
<p><b>What <code>kill -9</code> cannot show.</b> The operating system's page cache outlives a process, so even writes
that were never synced survive a <code>kill</code>. A power failure loses them. The fault <code>poweroff</code> simulates
that: it kills the process, and drops everything after the last <code>fsync</code> from its log.</p>
<p>${escaped(advice)} <code>${escaped(command)}</code></p></main>`;
  return staticPage(title, body);
}
