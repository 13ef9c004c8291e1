/**
 * A report in the formats of autograding platforms. Each of their "tests" is one rule, in the order of the manifest.
 */

import { isCostOrConvention } from '../../grading/judge/lab/own-nodes.ts';
import { isOpen, openPoints } from '../../grading/judge/lab/score.ts';
import type { GradeReport, PartResult, PropertyResult } from '../../grading/judge/report.ts';
import { consequenceLines } from '../../views/reports/consequence.ts';
import { entryLines } from '../../views/reports/counterexample.ts';
import { capSentences, chargeSentence, isListed, scoreSentences } from '../../views/reports/deductions.ts';
import { harmEntries, isShownAsHarm, sharesHarmRun } from '../../views/reports/harm.ts';
import { renderProblems } from '../../views/reports/problems.ts';
import { plainPage, sanitised, styleOf, verdictWords } from '../../views/reports/style.ts';
import { renderCounterexample, renderFailure, scoreWords } from '../../views/reports/text.ts';

/** In bytes, for the outputs of all rules: JSON at most doubles them, and PrairieLearn accepts no more than 1 MiB. */
const OUTPUTS_MAX = 350_000;
const SENTENCE_MAX = 1000;

/** `choices`: sentences about how the upload was graded, such as which of its versions. */
export type ReportWithChoices = GradeReport & { readonly choices?: readonly string[] };

function clipped(text: string, bytesMax: number): string {
  const bytes = Buffer.from(text);
  return bytes.length <= bytesMax ? text : `${bytes.toString('utf8', 0, bytesMax - 6).replace(/\ufffd+$/, '')}…`;
}

/**
 * The part's rules, with its charges and its cap taken off the last ones, and its refund given to the first that it
 * is for. The platforms have no negative scores, and some require that the rules add up to the total.
 */
function withDeductions(part: PartResult) {
  const reasons = [...part.charges.map((it) => chargeSentence(it, part)), ...capSentences([part])].join(' ');
  let left = part.points;
  let surplus = Math.max(0, part.points - part.properties.reduce((sum, { points }) => sum + points, 0));
  return [...part.properties.filter(isListed), ...part.charges.map((it) => ({ ...it, of: 0 }))].map((rule) => {
    const isRefunded = rule.verdict === 'violated' && (rule.isOnlyWithOurPeers || isCostOrConvention(rule));
    const refund = isRefunded ? Math.min(rule.of, surplus) : 0;
    surplus -= refund;
    const points = Math.min(rule.points + refund, left);
    left -= points;
    return { part, rule: { ...rule, points, because: points < rule.points ? reasons : rule.because } };
  });
}

function rulesOf(report: GradeReport) {
  const all = report.parts.flatMap(withDeductions);
  const runs = all.map(({ rule }) => counterexampleText(report, rule));
  const share = Math.floor(OUTPUTS_MAX / Math.max(1, runs.filter((it) => it !== '').length));
  return all.map(({ part, rule }, place) => ({
    ...rule,
    name: `Part ${part.id}${part.bonus ? ' (bonus)' : ''}: ${rule.id}`,
    rule: `${rule.rule} (${rule.class})`,
    isBonus: part.bonus,
    isPassed: rule.verdict === 'passed' || rule.verdict === 'remark',
    message: clipped(sanitised([verdictWords[rule.verdict], rule.because ?? []].flat().join(': '), true), SENTENCE_MAX),
    run: clipped(runs[place] ?? '', share),
  }));
}

/** The counterexample that shows why the rule has no points; '' if there is none. */
function counterexampleText({ failures }: GradeReport, rule: PropertyResult): string {
  const failure = failures.find(({ id }) => id === rule.id);
  if (failure === undefined || isOpen(rule)) return '';
  const step = failures.find((it) => it.counterexample !== null && isShownAsHarm(failure, it));
  if (step !== undefined) return `The run is shown as the consequence of ${step.id}.`;
  if (failure.counterexample === null) return '';
  const sharing = failures.slice(0, failures.indexOf(failure)).find((it) => sharesHarmRun(it, failure));
  const harm = [
    ...entryLines(sanitised(harmEntries(failure), true), styleOf(plainPage)),
    ...(sharing === undefined
      ? consequenceLines(failure, { ...plainPage, saved: false })
      : ['', `The consequence is the run that is shown for ${sharing.id}.`]),
  ];
  return renderCounterexample(failure.counterexample) + harm.map((line) => `${line.trimEnd()}\n`).join('');
}

function summaryText(report: ReportWithChoices): string {
  const open = openPoints(report);
  const unsure =
    `\nNot established: ${open} of the missing points. No test saw a violation of these rules. ` +
    'If you think that your program obeys them, ask your teacher to review it.';
  const problems = report.problems.length === 0 ? '' : `\n\n${renderProblems(report.problems)}`;
  // An exception belongs to no rule, so it is shown once, here.
  const thrown = report.failures.find(({ verdict }) => verdict === 'threw');
  const exception = thrown === undefined ? '' : `\n\n${renderFailure(thrown)}`;
  const lines = [`${scoreWords(report)}.`, ...scoreSentences(report), ...sanitised(report.choices ?? [], true)];
  return clipped(`${lines.join('\n')}${open === 0 ? '' : unsure}${problems}${exception}`, 50_000);
}

/** Gradescope's results.json. Bonus rules are extra credit: they have a score, and a maximum of 0. */
export const gradescopeResults = (report: ReportWithChoices) => ({
  score: report.points + report.bonus,
  output: summaryText(report),
  output_format: 'text', // the default is HTML, and the text quotes the student's program
  test_output_format: 'text',
  test_name_format: 'text',
  tests: rulesOf(report).map((result) => ({
    name: result.name,
    score: result.points,
    max_score: result.isBonus ? 0 : result.of,
    status: result.isPassed ? 'passed' : 'failed',
    output: [result.rule, result.because === null ? '' : result.message, result.run]
      .filter((text) => text !== '')
      .join('\n\n'),
  })),
});

/**
 * PrairieLearn's results.json. `score` is a fraction from 0 to 1, without the bonus. Its page shows the sum of the
 * rules next to that, so bonus rules score 0 out of 0. A submission that cannot run does not use up an attempt.
 */
export const prairieLearnResults = (report: ReportWithChoices) =>
  report.tests.every(({ verdict }) => verdict === 'rejected')
    ? { gradable: false, format_errors: ['Your program cannot run.'], output: summaryText(report) }
    : {
        gradable: true,
        score: report.points / report.of,
        output: summaryText(report),
        tests: rulesOf(report).map((result) => ({
          name: result.name,
          description: result.rule,
          points: result.isBonus ? 0 : result.points,
          max_points: result.isBonus ? 0 : result.of,
          message: result.isBonus ? `${result.points} of ${result.of} bonus points; ${result.message}` : result.message,
          output: result.run,
        })),
      };

/**
 * Classroom 50's result.json, version 1. `env` has the variables that its runner passes to an autograder. Scores are
 * whole numbers that add up and never exceed their maximum, so bonus rules score 0 out of 0. The commit gets a green
 * tick if all tests have passed, so a test fails exactly if it loses points, and other failures are left out.
 */
export const classroom50Result = (report: GradeReport, env: Readonly<Record<string, string | undefined>>) => ({
  schema: 'classroom50/result/v1',
  classroom: env.CLASSROOM,
  assignment: env.ASSIGNMENT,
  assignment_type: env.ASSIGNMENT_TYPE ?? 'individual',
  owner: env.OWNER ?? env.USERNAME,
  submission: env.SUBMISSION_TAG,
  commit: env.COMMIT_URL,
  release: env.RELEASE_URL,
  review: env.REVIEW_URL || env.COMMIT_URL,
  datetime: env.SUBMISSION_TAG?.replace(/^submit\/(.{13})-(\d\d)-(\d\d)Z.*/, '$1:$2:$3Z'),
  score: report.points,
  'max-score': report.of,
  tests: rulesOf(report)
    .filter((result) => result.isPassed || (!result.isBonus && result.of > 0))
    .map((result) => ({
      'test-name': result.name,
      passed: result.isBonus || result.points === result.of,
      score: result.isBonus ? 0 : result.points,
      'max-score': result.isBonus ? 0 : result.of,
    })),
});

/** Markdown for a GitHub release or job page. A release allows 125,000 characters. */
export function githubSummary(report: ReportWithChoices): string {
  const code = (text: string) => text.replace(/^/gm, '    '); // indented: nothing in it can end the block
  const rules = rulesOf(report);
  const rows = rules.map((it) => `| ${it.name} | ${verdictWords[it.verdict]} | ${it.points} of ${it.of} |\n`);
  const details = rules.flatMap((it) => (it.isPassed ? [] : `\n### ${it.name}\n\n${code(it.run || it.message)}\n`));
  const head = `## ${report.lab.title}\n\n${code(summaryText(report))}\n\n`;
  const tableHead = '| rule | verdict | points |\n| --- | --- | --- |\n';
  return clipped([head, tableHead, ...rows, ...details].join(''), 120_000);
}
