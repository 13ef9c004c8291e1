/** class.html: how the class did, and its commonest mistakes. It is for a lecture, so it names nobody. */

import { groupBy } from '../../../engine/base/groups.ts';
import type { Manifest } from '../../../grading/course/manifest.ts';
import type { Counterexample, GradeReport, PartResult, PropertyResult } from '../../../grading/judge/report.ts';
import { courseRoot } from '../../../grading/loader/root.ts';
import { escaped } from '../../../views/picture/svg-text.ts';
import { shortLab } from '../../../views/reports/commands.ts';
import { isListed } from '../../../views/reports/deductions.ts';
import { counterexampleFigures } from '../../../views/reports/figures.ts';
import { plural } from '../../../views/reports/style.ts';
import { bundle } from '../../../web/page/bundle.ts';
import { staticPage } from '../../../web/page/pages.ts';
import { renderCounterexamplePage } from '../../../web/report/html.ts';
import { anonymous, canStandAlone, vocabularyOf } from './anonymous.ts';
import { medianOfSorted } from './median.ts';
import { attemptedParts, type Result, type Score } from './result.ts';
import { enrolledIn, unmatchedWords } from './roll.ts';

type Student = Pick<Result, 'name' | 'id' | 'team' | 'score' | 'isEnrolled' | 'upload'>;

/** How many mistakes get a section: about as many as one lecture has time for. */
const MISTAKES_MAX = 5;

/** A rule, and how many programs violate it. */
interface Mistake {
  readonly rule: PropertyResult;
  readonly times: number;
  /** The likely causes in the programs' reports. One of them stands in if there is no example. */
  readonly causes: string[];
  example?: Example;
}

interface Example {
  readonly counterexample: Counterexample;
  /** Whether the student has not begun that part, so that the mistake is only the skeleton's. */
  readonly isUnstarted: boolean;
}

/** `reportOf` is called at most once for each program, and its result is not kept. Undefined: the report is lost. */
export async function classPage<S extends Student>(
  lab: Manifest,
  results: readonly S[],
  reportOf: (student: S) => GradeReport | undefined,
): Promise<string> {
  const students = enrolledIn(results);
  const graded = students.filter((it): it is S & { readonly score: Score } => it.score !== undefined);
  // The members of a group share one program.
  const authors = [...new Map(graded.map((it) => [it.team, it])).values()];
  const programs = authors.map(({ score }) => score);
  const mistakes = mistakesOf(programs);
  // An unmatched upload may have the name of a real student, so that must not show either.
  const people = results.flatMap(({ name, id, team }) => [name, id, team]);
  const vocabulary = mistakes.length === 0 ? undefined : vocabularyOf(lab, people, courseRoot);
  for (const author of authors) {
    const own = mistakes.filter(({ rule }) => violatedIn(author.score).has(rule.id));
    const report = own.length === 0 ? undefined : reportOf(author);
    for (const mistake of own) {
      const failure = report?.failures.find(({ id, verdict }) => id === mistake.rule.id && verdict === 'violated');
      if (!report || !vocabulary || !failure?.counterexample) continue;
      // A bonus part's tests check the earlier rules too, but most of the class could not follow such a run.
      if (report.parts.some(({ id, bonus }) => bonus && id === failure.part)) continue;
      // A rule that includes those of an earlier lab has one cause for each of them.
      const { rule, cause } = failure.counterexample;
      if (rule === mistake.rule.rule && cause !== null && canStandAlone(cause, vocabulary)) mistake.causes.push(cause);
      const counterexample = anonymous(failure.counterexample, vocabulary);
      const example = counterexample && { counterexample, isUnstarted: report.unstarted.includes(failure.part) };
      if (example && (!mistake.example || byLength(example, mistake.example) < 0)) mistake.example = example;
    }
  }
  const title = `Lab ${shortLab(lab.id)} · ${lab.title} · how the class did`;
  const sections =
    graded.length === 0
      ? [`<p>Nobody has a grade yet.${unmatchedWords(results)}</p>`]
      : [
          pointsSection(
            graded.map(({ score }) => score),
            students.length - graded.length,
            unmatchedWords(results),
          ),
          rulesSection(programs, mistakes, programs.length < graded.length),
          ...(await Promise.all(mistakes.map((it, place) => mistakeSection(it, place + 1, programs.length)))),
        ];
  return staticPage(
    title,
    `<style>${await bundle(new URL('./class-page.css', import.meta.url))}</style>\n` +
      `<main class="class"><h1>${escaped(title)}</h1>${NOTICE}\n${sections.join('\n')}</main>\n` +
      `<script>${OPEN_RUNS}</script>`,
  );
}

const NOTICE = '<p><small>This page names no student. Any names in its runs were made up by the tests.</small></p>';

/**
 * Each link carries the viewer's whole page, so that this one stays a single file. A page that is made from a blob
 * inherits this one's content security policy, so this one cannot have one that forbids the viewer's script.
 */
const OPEN_RUNS = `for (const link of document.querySelectorAll('a[data-page]')) {
  link.href = URL.createObjectURL(new Blob([link.dataset.page], { type: 'text/html' }));
  link.hidden = false;
}`;

const compareStrings = (a: string, b: string): number => Number(a > b) - Number(a < b);

const lengthOf = ({ counterexample: { needed, events } }: Example): number => (needed ?? events).length;

/** The tie is broken by the content, so the choice does not depend on the names or the order of the students. */
const byLength = (a: Example, b: Example): number =>
  Number(a.isUnstarted) - Number(b.isUnstarted) ||
  lengthOf(a) - lengthOf(b) ||
  compareStrings(JSON.stringify(a), JSON.stringify(b));

const listedRules = ({ properties, charges }: PartResult): PropertyResult[] =>
  [...properties, ...charges].filter(isListed);

/** By id. Most students leave out the bonus parts, which is not a mistake. */
function violatedIn({ parts }: Score): Map<string, PropertyResult> {
  const rules = parts.filter(({ bonus }) => !bonus).flatMap(listedRules);
  return new Map(rules.filter(({ verdict }) => verdict === 'violated').map((it) => [it.id, it]));
}

/** The commonest first. */
function mistakesOf(programs: readonly Score[]): Mistake[] {
  const all = groupedById(programs.flatMap((it) => [...violatedIn(it).values()]));
  return [...all.values()]
    .map((same) => ({ rule: same[0] as PropertyResult, times: same.length, causes: [] })) // no group is empty
    .sort((a, b) => b.times - a.times || compareStrings(a.rule.id, b.rule.id))
    .slice(0, MISTAKES_MAX);
}

function groupedById<T extends { readonly id: string }>(items: readonly T[]): Map<string, T[]> {
  return groupBy(items, ({ id }) => id);
}

const percent = (some: number, all: number): string => `${Math.round((1000 * some) / all) / 10}%`;

/** Up to ten ranges of equal width, and full marks on their own. */
function pointsSection(scores: readonly Score[], ungraded: number, unmatched: string): string {
  const points = scores.map((it) => it.points).sort((a, b) => a - b);
  const of = Math.max(...scores.map((it) => it.of));
  const width = Math.max(1, Math.ceil(of / 10));
  const starts = [...Array.from({ length: Math.ceil(of / width) }, (_, place) => place * width), of];
  const bins = starts.map((from, place) => {
    const next = starts[place + 1] ?? of + 1;
    const times = points.filter((it) => from <= it && it < next).length;
    return { range: next - from === 1 ? `${from}` : `${from}–${next - 1}`, times };
  });
  const most = Math.max(...bins.map(({ times }) => times));
  const bars = bins.map(
    ({ range, times }) =>
      `<li><span>${range}<span class="unseen"> points: </span></span>` +
      `<i style="--height:${(times / most).toFixed(3)}"></i>` +
      `<b>${times}<span class="unseen"> ${times === 1 ? 'student' : 'students'}</span></b></li>`,
  );
  const median = medianOfSorted(points);
  const withBonus = scores.filter(({ bonus }) => bonus > 0).length;
  const sentences = [
    `${plural(points.length, 'student')} graded${ungraded === 0 ? '' : `, and ${ungraded} not`}.`,
    `The median test score is <b>${median} of ${of}</b> points.`,
    ...(withBonus === 0 ? [] : [`${plural(withBonus, 'student')} also earned bonus points.`]),
  ];
  return (
    `<section><h2>Points</h2><p>${sentences.join(' ')}${unmatched}</p>` +
    `<figure><ol class="histogram">${bars.join('\n')}</ol>` +
    '<figcaption>Distribution of test scores, before scaling, penalties and adjustments</figcaption>' +
    '</figure></section>'
  );
}

function rulesSection(programs: readonly Score[], mistakes: readonly Mistake[], hasGroups: boolean): string {
  /** `tried`: how many programs the rate is out of. */
  const row = (results: readonly PropertyResult[], tried: number, isBonus: boolean) => {
    const { id, rule, class: kind } = results[0] as PropertyResult; // no group is empty
    const failed = results.filter(({ verdict }) => verdict !== 'passed');
    const violated = failed.filter(({ verdict }) => verdict === 'violated' || verdict === 'remark').length;
    const place = isBonus ? 0 : mistakes.findIndex((it) => it.rule.id === id) + 1;
    const name = place > 0 && violated > 0 ? `<a href="#mistake-${place}">${escaped(id)}</a>` : escaped(id);
    const bar = (times: number, style: string) =>
      times === 0 ? '' : `<i class="${style}" style="--size:${percent(times, tried)}"></i>`;
    const other = failed.length - violated;
    return (
      `<tr><th scope="row"><b>${name}</b> <small>${kind}</small><br>${escaped(rule)}</th>` +
      `<td><span class="share">${bar(violated, 'violated')}${bar(other, 'other')}</span>` +
      `<b>${Math.round((100 * failed.length) / tried)}&nbsp;%</b></td>` +
      `<td>${violated}</td><td>${other}</td></tr>\n`
    );
  };
  const attemptsByPart = groupedById(programs.flatMap(attemptedParts));
  const parts = [...groupedById(programs.flatMap((it) => it.parts)).values()].map((results) => {
    const { id, title, bonus } = results[0] as PartResult; // as above
    const attempts = attemptsByPart.get(id) ?? [];
    const tried = bonus ? attempts.length : programs.length;
    const rows = [...groupedById(attempts.flatMap(listedRules)).values()].map((it) => row(it, tried, bonus));
    const note = tried === programs.length ? '' : `<br><small>${attemptWords(tried, programs.length)}</small>`;
    const name = `Part ${escaped(id)}${bonus ? ' (bonus)' : ''} · ${escaped(title)}`;
    return `<tbody><tr><th scope="rowgroup" colspan="4">${name}${note}</th></tr>\n${rows.join('')}</tbody>`;
  });
  const heads = ['rule', 'failure rate', '<i class="violated"></i> violated', '<i class="other"></i> other'];
  return (
    `<section><h2>Rules</h2><p>Of ${plural(programs.length, 'program')}` +
    `${hasGroups ? ', counting each group once' : ''}. ` +
    '“Other” means that the program was unfinished, did not run or threw an exception, or that the tests could not ' +
    'establish the rule.</p>' +
    `<table><thead><tr>${heads.map((it) => `<th scope="col">${it}</th>`).join('')}</tr></thead>` +
    `${parts.join('\n')}</table></section>`
  );
}

function attemptWords(tried: number, all: number): string {
  const rates = tried === 0 ? '' : ' The rates below are among those who tried.';
  return `Not attempted by ${all - tried}.${rates}`;
}

async function mistakeSection({ rule, times, causes, example }: Mistake, place: number, all: number): Promise<string> {
  const run = example?.counterexample;
  const row = (term: string, text: string | null | undefined) =>
    text ? `<dt>${term}</dt><dd>${escaped(text)}</dd>` : '';
  const title = `Mistake ${place} · ${rule.id}`;
  const likely = run === undefined ? causes.toSorted(compareStrings)[0] : run.cause;
  const page = run && (await renderCounterexamplePage(run, { title, verdict: 'violated' }));
  const runHtml =
    run && page
      ? `${counterexampleFigures(run)}<p><a hidden target="_blank" data-page="${escaped(page)}">` +
        `Step through ${run.events.length === 1 ? 'it' : `all ${run.events.length} events`} in a new tab</a></p>`
      : '<p>There is no anonymous run to show for this rule.</p>';
  // Closed at first, so that the class can be asked.
  const answer = likely ? `<details><summary>Likely cause</summary><p>${escaped(likely)}</p></details>` : '';
  return (
    `<section id="mistake-${place}"><h2>${escaped(title)} <small>${times} of ${plural(all, 'program')}</small></h2>` +
    `<dl>${row('Rule', run?.rule ?? rule.rule)}${row('Violation', run?.because)}</dl>${runHtml}${answer}</section>`
  );
}
