/**
 * Formats reports as JUnit XML, which Jenkins, GitLab and most other CI servers can display: one suite per program, one
 * case per rule.
 */
import type { GradeReport, PartResult, Verdict } from '../../grading/judge/report.ts';
import { escaped } from '../picture/svg-text.ts';
import { capSentences } from './deductions.ts';
import { hasRules } from './overview.ts';
import { sanitised, verdictWords } from './style.ts';

export interface JunitSuite {
  readonly name: string;
  /** A string explains why the program was not graded. */
  readonly parts: GradeReport['parts'] | string;
  /** A part without rules gets a case for each of its tests instead. */
  readonly tests?: GradeReport['tests'];
  /** The ids of the bonus parts that were not attempted. Their rules are skipped. */
  readonly unattempted?: readonly string[] | undefined;
  /** Shown with the suite, unless they are empty. */
  readonly properties?: Readonly<Record<string, string>>;
  /** The command that shows a rule's violation, by the id of the rule. */
  readonly commands?: ReadonlyMap<string, string>;
}

type Outcome = Verdict | 'not-attempted';

const outcomeWords: Record<Outcome, string> = { ...verdictWords, 'not-attempted': 'not attempted' };

interface Case {
  readonly name: string;
  readonly verdict: Outcome;
  readonly because: string | null;
}

/** A rule that is not established counts as skipped: it has not failed, but must not pass unnoticed. */
const elements: Record<Outcome, 'failure' | 'error' | 'skipped' | undefined> = {
  passed: undefined,
  remark: undefined,
  violated: 'failure',
  todo: 'failure',
  threw: 'error',
  rejected: 'error',
  stopped: 'error',
  'not-established': 'skipped',
  'not-attempted': 'skipped',
};

/** XML cannot represent control characters, U+FFFE or U+FFFF. */
const xml = (text: string): string => escaped(sanitised(text, true)).replace(/[\ufffe\uffff]/g, '?');

/** A cap gets a case of its own, because every rule may have passed despite an exception. */
const casesOf = (part: PartResult, commands: JunitSuite['commands']): Case[] => [
  ...[...part.properties, ...part.charges].map(({ id, verdict, because }) => {
    const command = verdict === 'violated' ? commands?.get(id) : undefined;
    return { name: `${part.id} ${id}`, verdict, because: command ? `${because} To see it: ${command}` : because };
  }),
  ...(part.cap === null || part.cap.rule !== null
    ? []
    : [{ name: `${part.id} runs to the end`, verdict: 'threw' as const, because: capSentences([part]).join(' ') }]),
];

const skippedCasesOf = (part: PartResult): Case[] =>
  part.properties.map(({ id }) => ({
    name: `${part.id} ${id}`,
    verdict: 'not-attempted',
    because: 'This part is optional.',
  }));

const testCasesOf = (part: PartResult, tests: GradeReport['tests']): Case[] =>
  tests
    .filter((test) => test.part === part.id)
    .map(({ id, verdict, because }) => ({ name: `${part.id} ${id}`, verdict, because }));

function suiteOf({ name, parts, tests = [], unattempted = [], properties = {}, commands }: JunitSuite): string {
  const casesOfPart = (part: PartResult): Case[] => {
    if (unattempted.includes(part.id)) return skippedCasesOf(part);
    return hasRules(part) ? casesOf(part, commands) : testCasesOf(part, tests);
  };
  const cases: Case[] =
    typeof parts === 'string'
      ? [{ name: 'submission', verdict: 'rejected' as const, because: parts }]
      : parts.flatMap(casesOfPart);
  const lines = cases.map(({ name: rule, verdict, because }) => {
    const element = elements[verdict];
    const head = `    <testcase classname="${xml(name)}" name="${xml(rule)}"`;
    if (element === undefined) return `${head}/>\n`;
    return `${head}><${element} message="${outcomeWords[verdict]}">${xml(because ?? '')}</${element}></testcase>\n`;
  });
  const countOf = (element: string) => cases.filter(({ verdict }) => elements[verdict] === element).length;
  const counts =
    `tests="${cases.length}" failures="${countOf('failure')}" errors="${countOf('error')}" ` +
    `skipped="${countOf('skipped')}"`;
  const listed = Object.entries(properties).flatMap(([key, value]) =>
    value === '' ? [] : `<property name="${xml(key)}" value="${xml(value)}"/>`,
  );
  const head = listed.length === 0 ? '' : `    <properties>${listed.join('')}</properties>\n`;
  return `  <testsuite name="${xml(name)}" ${counts}>\n${head}${lines.join('')}  </testsuite>\n`;
}

export const renderJunit = (lab: string, suites: readonly JunitSuite[]): string =>
  `<?xml version="1.0" encoding="UTF-8"?>\n<testsuites name="${xml(lab)}">\n` +
  `${suites.map(suiteOf).join('')}</testsuites>\n`;
