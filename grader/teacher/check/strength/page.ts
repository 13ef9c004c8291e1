/** Renders a lab's STRENGTH.md. The page mentions no durations and no machine. */
import type { Verdict } from '../../../grading/judge/report.ts';
import { hang } from '../../../views/reports/layout.ts';
import { count, plural } from '../../../views/reports/style.ts';
import type { Mutant } from '../mutants.ts';
import { QUICK } from './grade-all.ts';
import { killersOf } from './results.ts';
import { type Statistics, scoreMin } from './statistics.ts';
import { collateralText, surenessText } from './variant-statistics.ts';

/** The path of the page, relative to the root of the course. */
export const strengthFile = (lab: string): string => `solutions/${lab}/evidence/STRENGTH.md`;

/** When the statistics were measured, and on what. */
export interface Measurement {
  /** In the form 2027-03-01. */
  readonly day: string;
  /** It ends in "-dirty" if there were uncommitted changes. Undefined if the course is not in Git. */
  readonly commit: string | undefined;
  readonly verdictsHash: string;
}

const COLUMNS = 120;

/** A wrapped paragraph, or a list item if `lead` is its bullet. */
const prose = (text: string, lead = ''): string => hang(lead, text.replace(/\s+/g, ' '), COLUMNS).join('\n');

export function renderPage(statistics: Statistics, measurement: Measurement): string {
  const sections = [
    head(statistics, measurement),
    summary(statistics),
    tests(statistics),
    smallestSet(statistics),
    mutants(statistics),
    matrix(statistics),
    alarms(statistics),
  ];
  return `${sections.filter((section) => section !== '').join('\n\n')}\n`;
}

const head = ({ lab, seeds }: Statistics, { day, commit, verdictsHash }: Measurement): string =>
  `# Lab ${lab}: how strong the tests are

${prose(`Measured on ${day}${commit === undefined ? '' : ` at commit ${commit}`} with
\`npx lockstep strength ${lab.slice(0, 2)} --seeds ${seeds.passing}\`, when the hash of verdicts.txt was \`${verdictsHash}\`.`)}

${prose(`Seeds per storm: ${count(seeds.passing)} for the solution and the alternatives, which must pass, and
${fullSeeds(seeds.full)} for the variants. A mutant first gets ${count(seeds.quick)} seeds, ${count(QUICK.states)} states
per model check and ${plural(QUICK.runs, 'run')} per statistical test. If it survives, it is graded like a variant, with
each model check’s own bound. Only the tests that use a changed file are run. A program is killed if it loses points.
The kill is credited to the tests that find an error or, if none does, to those that are inconclusive.`)}`;

const fullSeeds = (full: number | undefined): string => (full === undefined ? 'each storm’s default' : count(full));

function summary({ variants, portedVariants, mutants, passing, trial, problems }: Statistics): string {
  const judged = mutants.killed + mutants.survivors.length;
  const rows = [
    ['blind trial', trial === undefined ? 'no blind trial' : `[${trial.result}](trial.md)`],
    ['mutation score', `**${mutants.score} %**: ${mutants.killed} of ${judged} (the target is at least ${scoreMin} %)`],
    ['known-wrong variants caught', caughtText(variants)],
    ['… how reliably', surenessText(variants)],
    ['… points lost on rules that they do not violate', collateralText(variants)],
    ['variants ported to other correct designs', portedText(portedVariants)],
    ['false alarms', alarmText(passing)],
    ['mutants generated', `${mutants.made}`],
    ['… in notes, which no test sees', `${mutants.ignored}`],
    ['… that do not compile or type-check', `${mutants.refused}`],
    ['… explained as equivalent', `${mutants.explained.length}`],
    ['… killed', `${mutants.killed}`],
    ['… that survive', `${mutants.survivors.length}`],
  ];
  const list =
    problems.length === 0 ? '' : `\n\nTo fix:\n\n${problems.map((problem) => prose(problem, '- ')).join('\n')}`;
  return `${table(['metric', 'value'], rows)}${list}`;
}

const caughtText = (variants: Statistics['variants']): string =>
  `${variants.filter((variant) => killersOf(variant).length > 0).length} of ${variants.length}`;

const portedText = ({ caught, explained, survivors }: Statistics['portedVariants']): string =>
  `${caught} of ${caught + survivors.length} ` +
  `caught${explained.length === 0 ? '' : `; ${explained.length} harmless in that design`}`;

function alarmText(passing: Statistics['passing']): string {
  const sum = (key: 'tried' | 'failed') => passing.reduce((total, program) => total + program[key], 0);
  return `${count(sum('failed'))} in ${plural(sum('tried'), 'run')} of ${plural(passing.length, 'correct program')}`;
}

function tests({ tests, variants, mutants }: Statistics): string {
  const rows = tests.map(({ test, variants, mutants, alone }, i) => [
    `${i + 1}`,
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
      : `Tests with no unique kill: ${idle.join(', ')}.`;
  const heads = ['', 'test', 'part', `of ${variants.length} variants`, `of ${mutants.killed} mutants`, 'unique kills'];
  return `## Tests\n\n${table(heads, rows)}\n\n${prose(never)}`;
}

/** "The smallest set of tests that catches all of them: 7 of 15" */
const smallestSetTitle = ({ smallestSet: { tests, smallest }, tests: all }: Statistics): string =>
  `${smallest ? 'The smallest' : 'A small'} set of tests that catches all of them: ${tests.length} of ${all.length}`;

const GREEDY = 'Chosen greedily: the search for the smallest set ran out of steps.';

/** What the tests outside that set are for; undefined if there are none. */
function outsideSentence({ smallestSet, tests }: Statistics): string | undefined {
  const outside = tests.map(({ test }) => test.id).filter((id) => !smallestSet.tests.includes(id));
  return outside.length === 0
    ? undefined
    : `The other tests catch nothing more, but may still help students learn: ${outside.join(', ')}.`;
}

/** What the page says about the smallest set, for a terminal. */
export function smallestSetSentences(statistics: Statistics): readonly string[] {
  const { tests, smallest } = statistics.smallestSet;
  const title = `${smallestSetTitle(statistics)} (${tests.join(', ') || 'none'})`;
  return [title, smallest ? undefined : GREEDY, outsideSentence(statistics)].filter((line) => line !== undefined);
}

function smallestSet(statistics: Statistics): string {
  const { tests, smallest } = statistics.smallestSet;
  const caught =
    'With the seeds above, each variant and mutant that the suite catches is caught by one of these: ' +
    `${tests.join(', ') || 'none'}.`;
  const paragraphs = [caught, smallest ? undefined : GREEDY, outsideSentence(statistics)].filter(
    (it) => it !== undefined,
  );
  return [`## ${smallestSetTitle(statistics)}`, ...paragraphs.map((it) => prose(it))].join('\n\n');
}

function mutants({ portedVariants, mutants: { explained, survivors } }: Statistics): string {
  const change = ({ original, replacement }: Mutant) => `${code(original)} → ${code(replacement)}`;
  const place = ({ file, line }: Mutant) => `${file}:${line}`;
  const left = survivors.map((mutant) => [place(mutant), change(mutant), `not explained (${mutant.mutator})`]);
  const equivalent = explained.map(({ mutant, explanation }) => [place(mutant), change(mutant), explanation.why]);
  const harmless = portedVariants.explained.map(({ id, why }) => [`ported variant ${id}`, '', why]);
  if (left.length + equivalent.length + harmless.length === 0) return '## Mutants that survive\n\nNone.';
  return `## Mutants that survive\n\n${table(['line', 'mutant', 'why'], [...left, ...equivalent, ...harmless])}`;
}

const marks: Record<Verdict, string> = {
  remark: ' ',
  passed: '·',
  rejected: '!',
  violated: '×',
  threw: '!',
  todo: '!',
  stopped: '!',
  'not-established': '?',
};

const LEGEND = `Each column is a test; read its number downwards.
■ caught by its designated test; × a rule is violated; ! an exception, or stopped;
? not established; · passed; blank: not run, because the test uses no changed file.`;

function matrix({ tests, variants }: Statistics): string {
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
  const heads = columnNumbers(tests.length).map((digits) => `${' '.repeat(width)}  ${digits}`);
  return `## Variants × tests

${prose(LEGEND)}

\`\`\`
${[...heads, ...lines].join('\n')}
\`\`\``;
}

function alarms({ passing }: Statistics): string {
  const rows = passing.map(({ label, tried, failed }) => [label, count(tried), count(failed)]);
  return `## False alarms\n\n${table(['program', 'runs', 'failed runs'], rows)}`;
}

/** The numbers from 1 to `columns`, written downwards, with a line for each digit. */
function columnNumbers(columns: number): string[] {
  const digits = String(columns).length;
  const numbers = Array.from({ length: columns }, (_, i) => String(i + 1).padStart(digits));
  return Array.from({ length: digits }, (_, digit) => numbers.map((number) => number[digit]).join(''));
}

/** Code as one cell of a table, truncated to 80 characters. */
function code(text: string): string {
  const line = text.replace(/\s+/g, ' ');
  const short = line.length > 80 ? `${line.slice(0, 79)}…` : line;
  const cell = short.replaceAll('|', '\\|');
  return cell.includes('`') ? `\`\` ${cell} \`\`` : `\`${cell}\``;
}

const table = (heads: readonly string[], rows: readonly (readonly string[])[]): string =>
  [heads, heads.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |`).join('\n');
