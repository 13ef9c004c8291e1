/**
 * The generated text of a lab's specification, `spec.md`: the tables of points and of the domain, and a quote under
 * each rule's heading. It comes from the code that grades, so that the two cannot drift apart.
 */
import type { AnyProperty } from '../../engine/checkers/property.ts';
import { domainTable } from '../../grading/course/domain.ts';
import { libertiesOf } from '../../grading/course/liberties.ts';
import type { Manifest } from '../../grading/course/manifest.ts';
import { rulesOf } from '../../grading/course/rules-of.ts';
import { allTests, type Rule, type Test } from '../../grading/course/suite.ts';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { loadDomain, loadSuite } from '../../grading/loader/load-suite.ts';
import { shortLab } from '../../views/reports/commands.ts';
import { pointsTable, safetyWordsOf } from './points-table.ts';
import { wrapped } from './wrapped.ts';

/** A rule's heading, and the quote that follows it, if there is one yet. */
const ruleHeading = /^### `([^`\n]+)`[ \t]*(?:\n+|$)((?:>.*(?:\n+|$))*)/gm;

/** The specification with its generated text up to date, and the problems that only its author can fix. */
export async function refreshedSpec(lab: string, written: string): Promise<{ text: string; problems: string[] }> {
  const manifest = loadManifest(lab);
  const tests = allTests(await loadSuite(lab));
  const promises = (await loadDomain(lab))?.promises;
  const tables = [
    ['points', 'labs/…/lab.json', pointsTable(manifest, tests)],
    ...(promises === undefined ? [] : [['domain', 'labs/…/tests/worlds/domain.ts', domainTable(promises)]]),
  ];
  const problems = sectionProblems(manifest, written);
  let text = written;
  for (const [name, source, table] of tables) {
    const begin = `<!-- ${name}: ${source} -->`;
    const end = `<!-- end of ${name} -->`;
    const from = text.indexOf(begin);
    const to = text.indexOf(end);
    if (from < 0 || to < from) problems.push(`has no place for its ${name} table. Add the lines ${begin} and ${end}.`);
    else text = `${text.slice(0, from)}${begin}\n${table}\n${text.slice(to)}`;
  }
  text = text.replace(ruleHeading, (section, id: string) => {
    const quote = quoteOf(id, manifest, tests);
    return quote === undefined ? section : `### \`${id}\`\n\n${quote}\n\n`;
  });
  return { text: `${text.trimEnd()}\n`, problems: problems.map((problem) => `labs/${lab}/spec.md ${problem}`) };
}

const partsWith = (id: string, { parts }: Manifest) => parts.filter(({ points }) => Object.hasOwn(points, id));

function sectionProblems(manifest: Manifest, text: string): string[] {
  const sections = [...text.matchAll(ruleHeading)].map(({ 1: id = '', index }) => ({
    id,
    part: [...text.slice(0, index).matchAll(/^## (?:Part (\w))?/gm)].at(-1)?.[1],
  }));
  const ids = new Set([
    ...manifest.parts.flatMap(({ points }) => Object.keys(points)),
    ...sections.map(({ id }) => id),
  ]);
  return [...ids].flatMap((id) => {
    const part = partsWith(id, manifest)[0]?.id;
    const found = sections.filter((section) => section.id === id);
    if (part === undefined) return `has a section for "${id}", but lab.json lists no such rule.`;
    if (found.length === 0) return `has no section for "${id}". Add the heading ### \`${id}\` under "## Part ${part}".`;
    if (found.length > 1) return `has ${found.length} sections for "${id}". Keep the one under "## Part ${part}".`;
    return found[0]?.part === part
      ? []
      : `has the section for "${id}" in the wrong place. Move it to "## Part ${part}".`;
  });
}

function quoteOf(id: string, manifest: Manifest, tests: readonly Test[]): string | undefined {
  // Tests may cite different sources for one rule, and make it inherit different rules.
  const versions = tests.flatMap(rulesOf).filter((rule) => rule.id === id);
  const [rule] = versions;
  if (rule === undefined) return undefined;
  const points = partsWith(id, manifest).map((part) => {
    const amount = part.points[id];
    if (amount === 0) return `no points in part ${part.id}`;
    return `${amount} ${part.bonus ? 'bonus ' : ''}point${amount === 1 ? '' : 's'} in part ${part.id}`;
  });
  const sources = new Set(versions.map(({ source }) => source).filter((source) => source !== 'the handout'));
  const about = [classWords(rule, tests), points.join(', '), ...sources].filter((it) => it !== '').join(' · ');
  const paragraphs = [rule.rule, ...inheritedLists(versions, manifest.id)].map(blockquote);
  return [...paragraphs, ...libertyList(id, tests), blockquote(about)].join('\n>\n');
}

/** "**safety**: a guarantee" */
function classWords(rule: Rule, tests: readonly Test[]): string {
  const words = safetyWordsOf(rule.id, tests);
  return `**${rule.class}**${words === '' ? '' : `: ${words}`}`;
}

/** One sentence for each lab that states some of the inherited rules, with links to their sections. */
function inheritedLists(versions: readonly (Rule & Pick<AnyProperty, 'inherits'>)[], lab: string): string[] {
  const inherited = versions.flatMap(({ inherits }) => inherits ?? []);
  return [...new Set(inherited.map(({ notes }) => notes))].sort().map((from) => {
    const name = from === lab ? 'this lab' : `lab ${shortLab(from)}`;
    const page = from === lab ? '' : `../${from}/spec.md`;
    const rules = inherited.flatMap(({ notes, properties }) => (notes === from ? properties : []));
    return `From ${name}: ${[...new Set(rules.map(({ id }) => `[\`${id}\`](${page}#${id})`))].join(', ')}.`;
  });
}

/** The quoted paragraphs about the liberties that have this convention, if there are any. */
function libertyList(id: string, tests: readonly Test[]): string[] {
  const all = new Set(tests.flatMap(libertiesOf).flatMap(({ convention, does }) => (convention.id === id ? does : [])));
  if (all.size === 0) return [];
  const introduction =
    'A failure violates only this rule if it needs a [liberty](../points.md#liberties) that your own nodes ' +
    'never take. Here, that means a peer that:';
  return [blockquote(introduction), [...all].map((does) => blockquote(`- ${does}`)).join('\n')];
}

const blockquote = (paragraph: string): string => wrapped(paragraph, '> ');
