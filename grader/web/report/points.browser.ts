/** The parts of the Results pane that are about points: the score, the parts, every rule and every test. */

import { html, nothing } from 'lit-html';
import type { GradeReport, PartResult, PropertyResult, TestResult } from '../../grading/judge/report.ts';
import { isCutOff } from '../../grading/judge/verdict.ts';
import {
  cappedPoints,
  capWords,
  chargeSentence,
  isListed,
  refundWords,
  scoreSentences,
} from '../../views/reports/deductions.ts';
import { unshownHarmWords } from '../../views/reports/harm.ts';
import { metricWords } from '../../views/reports/metrics.ts';
import { isWaiting } from '../../views/reports/next-step.ts';
import {
  hasRules,
  partNote,
  partScore,
  progressOfPart,
  standingIn,
  standingOfPart,
  testWords,
} from '../../views/reports/overview.ts';
import { type Standing, standingOf } from '../../views/reports/style.ts';
import { exploredWords, testRunWords } from '../../views/reports/summary.ts';
import { requestSentences, scoreSentence } from '../../views/reports/text.ts';
import { isUnstarted, testsOfPart } from '../../views/reports/unstarted.ts';
import { type LinkContext, markOf, prose, showsCommands, toneOf } from './words.browser.ts';

const partName = ({ id, bonus }: PartResult): string => `Part ${id}${bonus ? ' ★' : ''}`;

export function scoreBoard(report: GradeReport) {
  const [, points = '', rest = ''] = /^(\d*)(.*?)\.?$/s.exec(scoreSentence(report)) ?? [];
  const parts = report.parts.filter(hasRules).map((part) => {
    const standing = standingOfPart(report, part);
    const { done, of } = progressOfPart(report, part);
    const share = Math.round((100 * done) / of) || 0;
    return html`<li class=${toneOf(standing)}>
      ${markOf(standing)}
      <span class="title" title=${part.title}><b>${partName(part)}</b> ${part.title}</span>
      <small>${partNote(report, part)}</small>
      <span class="meter" style="--share:${share}%"></span>
      <span class="points">${partScore(report, part)}</span>
    </li>`;
  });
  return html`<h2 class="score"><b>${points}</b>${rest}</h2><ul class="parts">${parts}</ul>`;
}

/** Whether harm is missing, and how this grading differs from the one that counts. */
export function scoreNotes(report: GradeReport, context: LinkContext) {
  const request = requestSentences(report, showsCommands(context)).join(' ');
  return [...unshownHarmWords(report), request].map((it) => (it === '' ? nothing : html`<p class="quiet">${it}</p>`));
}

/** `more`: templates or sentences to go below the title. */
const resultRow = (standing: Standing, id: string, aside: unknown, title: string, ...more: unknown[]) =>
  html`<li>
    ${markOf(standing)}<b>${id}</b><span class="aside">${aside}</span>
    <p class="quiet">${prose(title)}</p>${more}
  </li>`;

const reason = (standing: Standing, text: string | null) =>
  text ? html`<p class="verdict ${toneOf(standing)}">${prose(text)}</p>` : nothing;

export function ruleList(report: GradeReport) {
  const sections = report.parts.filter(hasRules).map((part) => {
    const rowOf = (rule: PropertyResult, points: string, more?: string) => {
      // Code that has not been written yet has made no mistakes.
      const isToDo = isUnstarted(report, part) || (isWaiting(report, part.id) && rule.verdict !== 'passed');
      const standing = isToDo ? 'todo' : standingOf(rule);
      const because = standing === 'todo' ? null : rule.because;
      const remark = more && html`<p>${more}</p>`;
      return resultRow(standing, rule.id, `${rule.class} · ${points}`, rule.rule, reason(standing, because), remark);
    };
    const rows = [
      ...part.properties.filter(isListed).map((it) => rowOf(it, `${it.points} of ${it.of}`)),
      ...part.charges.map((it) => rowOf(it, `−${it.of}`, chargeSentence(it, part))),
    ];
    if (part.refund !== undefined) rows.push(resultRow('passed', 'refund', `+${part.refund}`, refundWords));
    // The sentences above the lists explain a cap, except in the report of a single test.
    const why = part.cap !== null && report.asked.test !== null ? capWords(part.cap, part.id) : '';
    if (cappedPoints(part) > 0 && !isWaiting(report, part.id))
      rows.push(resultRow('violated', 'capped', `−${cappedPoints(part)}`, why));
    return html`<h3>${partName(part)} · ${part.title}</h3><ul class="result-list">${rows}</ul>`;
  });
  if (sections.length === 0) return nothing;
  const inScoreNotes = unshownHarmWords(report);
  const sentences = scoreSentences(report)
    .filter((it) => !inScoreNotes.includes(it))
    .map((it) => html`<p>${it}</p>`);
  return html`<details class="section"><summary>Points for each rule</summary>${sentences}${sections}</details>`;
}

/** `open`: shows a run of the test. */
export function testList(report: GradeReport, open: ((id: string) => void) | undefined) {
  const rowOf = (test: TestResult) => {
    const standing = standingIn(report, test);
    const { id, verdict, why, explored, measured } = test;
    // Metrics with percentiles go in a table.
    const metrics = (measured ?? []).filter(({ row }) => row === undefined).map(metricWords);
    const sentences = [...(explored ? [exploredWords(explored)] : []), ...metrics].map((it) => html`<p>${it}</p>`);
    const canRun = open !== undefined && verdict !== 'rejected' && verdict !== 'stopped' && !isCutOff(why);
    const button = html` · <button type="button" class="link" aria-label="Show a run of ${id}"
      @click=${() => open?.(String(id))}>Show a run</button>`;
    const aside = html`${testRunWords(report, test)}${canRun ? button : nothing}`;
    return resultRow(standing, id, aside, test.title, sentences, reason(standing, test.because));
  };
  const sections = report.parts.map((part) => {
    const tests = testsOfPart(report, part);
    if (tests.length === 0) return nothing;
    return html`<h3>${partName(part)} · ${part.title}</h3><ul class="result-list">${tests.map(rowOf)}</ul>`;
  });
  // A measurement that has no plot appears only here.
  const hasNumbers = report.tests.some(({ measured, reproduces }) => measured?.length && reproduces === undefined);
  return html`<details class="section" ?open=${hasNumbers && report.asked.test !== null}>
    <summary>Tests <small>${testWords(report)}</small></summary>${sections}
  </details>`;
}
