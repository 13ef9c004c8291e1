/**
 * Renders STRENGTH.md, the page beside the suite. It names no durations and no machine: the same figures give the same
 * page.
 */
import type { Verdict } from '../judge/report.ts';
import { count, plural } from '../reports/index.ts';
import { type Figures, scoreMin } from './figures.ts';
import { QUICK } from './grade-all.ts';
import type { Mutant } from './mutants.ts';
import { killersOf } from './results.ts';
import { collateralText, surenessText } from './variant-figures.ts';

/** The path of the page, relative to the root of the course. */
export const strengthFile = (lab: string): string => `grader/suites/${lab}/STRENGTH.md`;

/** The first digits of a hash: enough to tell two versions apart. */
export const shownHash = (hash: string): string => hash.slice(0, 12);

export function renderPage(figures: Figures): string {
  const sections = [
    head(figures),
    summary(figures),
    tests(figures),
    smallestSet(figures),
    trial(figures),
    mutants(figures),
    matrix(figures),
    alarms(figures),
  ];
  return `${sections.filter((section) => section !== '').join('\n\n')}\n`;
}

const head = ({ lab, suiteHash, solutionHash, knownProgramsHash, seeds }: Figures): string =>
  `# Lab ${lab}: how strong the tests are

Written by \`npx lockstep strength ${lab.slice(0, 2)}\` from suite \`${shownHash(suiteHash)}\`, solution \`${shownHash(solutionHash)}\`
and known programs \`${shownHash(knownProgramsHash)}\`.

Seeds per storm: ${count(seeds.passing)} for the solution and the alternatives, which must pass; ${fullSeeds(seeds.full)} for the variants;
${count(seeds.quick)} for a mutant at first (with ${count(QUICK.states)} states per exploration and ${plural(QUICK.runs, 'run')} per measure), and if it survives,
${fullSeeds(seeds.full)} with each exploration’s own bound. A program is judged by the tests that use a file in which it
differs from the solution. A program is killed if it loses points: by the tests that find a fault, or else by those that stay open.`;

const fullSeeds = (full: number | undefined): string => (full === undefined ? 'each storm’s own number' : count(full));

function summary({ variants, slips, mutants, passing, trial, faults }: Figures): string {
  const judged = mutants.killed + mutants.survivors.length;
  const rows = [
    ['programs written from the handout alone', trial?.result ?? 'no blind trial'],
    ['mutation score', `**${mutants.score} %**: ${mutants.killed} of ${judged} (the aim is at least ${scoreMin} %)`],
    ['known-wrong variants caught', caughtText(variants)],
    ['… how surely', surenessText(variants)],
    ['… points that they lose in rules which they keep', collateralText(variants)],
    ['their slips, made in right programs of other designs', slipText(slips)],
    ['false alarms', alarmText(passing)],
    ['mutants made', `${mutants.made}`],
    ['… in notes, which no test sees', `${mutants.ignored}`],
    ['… that do not compile (types included)', `${mutants.refused}`],
    ['… explained as equivalent', `${mutants.explained.length}`],
    ['… killed', `${mutants.killed}`],
    ['… that survive', `${mutants.survivors.length}`],
  ];
  const list = faults.length === 0 ? '' : `\n\nTo fix:\n\n${faults.map((fault) => `- ${fault}`).join('\n')}`;
  return `${table(['figure', ''], rows)}${list}`;
}

const caughtText = (variants: Figures['variants']): string =>
  `${variants.filter((variant) => killersOf(variant).length > 0).length} of ${variants.length}`;

const slipText = ({ caught, explained, survivors }: Figures['slips']): string =>
  `${caught} of ${caught + survivors.length} caught${explained.length === 0 ? '' : `; ${explained.length} do no harm there`}`;

function alarmText(passing: Figures['passing']): string {
  const sum = (key: 'tried' | 'failed') => passing.reduce((total, program) => total + program[key], 0);
  return `${count(sum('failed'))} in ${plural(sum('tried'), 'run')} of ${plural(passing.length, 'right program')}`;
}

function tests({ tests, variants, mutants }: Figures): string {
  const rows = tests.map(({ test, variants, mutants, alone }, i) => [
    `\`${letter(i)}\``,
    test.id,
    `${test.part}, ${test.kind}`,
    `${variants}`,
    `${mutants}`,
    `${alone}`,
  ]);
  const idle = tests.filter(({ alone }) => alone === 0).map(({ test }) => test.id);
  const never =
    idle.length === 0
      ? 'Each test kills a program that no other test kills.'
      : `Never the only test to kill a program: ${idle.join(', ')}.`;
  const heads = [
    '',
    'test',
    'part',
    `of ${variants.length} variants`,
    `of ${mutants.killed} mutants`,
    'only this test',
  ];
  return `## Tests\n\n${table(heads, rows)}\n\n${never}`;
}

/** "The smallest set of tests that catches all of them: 7 of 15" */
const smallestSetTitle = ({ smallestSet: { tests, smallest }, tests: all }: Figures): string =>
  `${smallest ? 'The smallest' : 'A small'} set of tests that catches all of them: ${tests.length} of ${all.length}`;

const GREEDY = 'Chosen greedily: the search for the smallest set ran out of steps.';

/** What the tests outside that set are for; undefined if there are none. */
function outsideSentence({ smallestSet, tests }: Figures): string | undefined {
  const outside = tests.map(({ test }) => test.id).filter((id) => !smallestSet.tests.includes(id));
  return outside.length === 0
    ? undefined
    : `The others catch nothing more, but may still teach something: ${outside.join(', ')}.`;
}

/** What the page says about the smallest set, for a terminal. */
export function smallestSetSentences(figures: Figures): readonly string[] {
  const { tests, smallest } = figures.smallestSet;
  const title = `${smallestSetTitle(figures)} (${tests.join(', ') || 'none'})`;
  return [title, smallest ? undefined : GREEDY, outsideSentence(figures)].filter((line) => line !== undefined);
}

function smallestSet(figures: Figures): string {
  const { tests, smallest } = figures.smallestSet;
  const caught = `With the seeds above, each variant and mutant that the suite catches is caught by one of these: ${tests.join(', ') || 'none'}.`;
  return [`## ${smallestSetTitle(figures)}`, caught, smallest ? undefined : GREEDY, outsideSentence(figures)]
    .filter((paragraph) => paragraph !== undefined)
    .join('\n\n');
}

const trial = ({ trial }: Figures): string =>
  trial === undefined || trial.lessons === ''
    ? ''
    : `## What programs written from the handout alone have taught\n\n${trial.lessons}`;

function mutants({ slips, mutants: { explained, survivors } }: Figures): string {
  const change = ({ original, replacement }: Mutant) => `${code(original)} → ${code(replacement)}`;
  const place = ({ file, line }: Mutant) => `${file}:${line}`;
  const left = survivors.map((mutant) => [place(mutant), change(mutant), `not explained (${mutant.mutator})`]);
  const equivalent = explained.map(({ mutant, explanation }) => [place(mutant), change(mutant), explanation.why]);
  const harmless = slips.explained.map(({ id, why }) => [`slip ${id}`, '', why]);
  if (left.length + equivalent.length + harmless.length === 0) return '## Mutants that survive\n\nNone.';
  return `## Mutants that survive\n\n${table(['line', 'mutant', 'why'], [...left, ...equivalent, ...harmless])}`;
}

const marks: Record<Verdict, string> = {
  passed: '·',
  rejected: '!',
  violated: '×',
  threw: '!',
  todo: '!',
  stopped: '!',
  'not-established': '?',
};

function matrix({ tests, variants }: Figures): string {
  if (variants.length === 0) return '';
  const width = Math.max(...variants.map(({ variant }) => variant.id.length));
  const lines = variants.map(({ variant, verdicts }) => {
    const row = tests.map(({ test }) => {
      const verdict = verdicts[test.id];
      if (verdict === undefined) return ' ';
      return verdict !== 'passed' && test.id === variant.caughtBy ? '■' : marks[verdict];
    });
    return `${variant.id.padEnd(width)}  ${row.join('')}`;
  });
  const letters = `${' '.repeat(width)}  ${tests.map((_, i) => letter(i)).join('')}`;
  return `## Variants × tests

■ caught by the test that must catch it; × a rule is broken; ! an exception, or stopped; ? not established; · passed; blank: not run, since the test uses no file that differs.

\`\`\`
${[letters, ...lines].join('\n')}
\`\`\``;
}

function alarms({ passing }: Figures): string {
  const rows = passing.map(({ label, tried, failed }) => [label, count(tried), count(failed)]);
  return `## False alarms\n\n${table(['program', 'runs', 'that failed'], rows)}`;
}

/** The column of a test: a … z, A … Z, 0 … 9. A dot from the 63rd test on; no lab has that many. */
const letter = (i: number): string => 'abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789'[i] ?? '.';

/** Code as one cell of a table, cut to 80 characters. */
function code(text: string): string {
  const line = text.replace(/\s+/g, ' ');
  const short = line.length > 80 ? `${line.slice(0, 79)}…` : line;
  const cell = short.replaceAll('|', '\\|');
  return cell.includes('`') ? `\`\` ${cell} \`\`` : `\`${cell}\``;
}

const table = (heads: readonly string[], rows: readonly (readonly string[])[]): string =>
  [heads, heads.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |`).join('\n');
