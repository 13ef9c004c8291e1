/** The tables in a specification that give each rule's class and points, and each part's duties. */

import { listOf } from '../../engine/trace/text.ts';
import type { Manifest } from '../../grading/course/manifest.ts';
import { basesOf, isRemark, rulesOf } from '../../grading/course/rules-of.ts';
import type { Rule, Test } from '../../grading/course/suite.ts';
import { isCostOrConvention } from '../../grading/judge/lab/own-nodes.ts';
import { safetyCapOf } from '../../grading/judge/lab/score.ts';
import { rulesById } from './check-points.ts';
import { wrapped } from './wrapped.ts';

const GUARANTEE = 'a guarantee';
const STEP = 'a protocol step';
const ONLY_WITH_HARM = 'a protocol step that caps only if a run shows harm';

function kindOf({ isGuarantee, capsOnlyWithHarm }: Rule): string {
  if (isGuarantee) return GUARANTEE;
  return capsOnlyWithHarm ? ONLY_WITH_HARM : STEP;
}

/** What a safety rule is. Several properties may share its id, and differ in this. Empty for any other class. */
function safetyKindsOf(id: string, tests: readonly Test[]): string[] {
  const kinds = tests.flatMap(rulesOf).flatMap((it) => (it.id === id && it.class === 'safety' ? kindOf(it) : []));
  return [GUARANTEE, STEP, ONLY_WITH_HARM].filter((kind) => kinds.includes(kind));
}

/** The same, as the label of the rule's section. */
export function safetyWordsOf(id: string, tests: readonly Test[]): string {
  const kinds = safetyKindsOf(id, tests);
  if (kinds.length <= 1) return kinds[0] ?? '';
  const words = kinds.includes(GUARANTEE) ? `partly ${GUARANTEE}, partly ${STEP}` : STEP;
  return kinds.includes(ONLY_WITH_HARM) ? `${words}; some violations cap only if a run shows harm` : words;
}

export function pointsTable(manifest: Manifest, tests: readonly Test[]): string {
  const rules = rulesById(tests);
  const kinds = new Map([...rules.keys()].map((id) => [id, safetyKindsOf(id, tests)]));
  const isGuarantee = ({ id }: Rule) => kinds.get(id)?.includes(GUARANTEE) === true;
  const isStep = ({ id }: Rule) => kinds.get(id)?.some((kind) => kind !== GUARANTEE) === true;
  const columns: readonly (readonly [head: string, has: (rule: Rule) => boolean])[] = [
    ['safety: guarantee', (rule) => isGuarantee(rule) && !isStep(rule)],
    ['safety: protocol step', (rule) => isStep(rule) && !isGuarantee(rule)],
    ['safety: both', (rule) => isStep(rule) && isGuarantee(rule)],
    ['liveness', (rule) => rule.class === 'liveness'],
    ['result', (rule) => rule.class === 'result'],
    ['cost or convention', isCostOrConvention],
  ];
  const used = columns.filter(([, has]) => [...rules.values()].some(has));
  const rows = manifest.parts.map(({ id, bonus, points }) => {
    const listed = Object.keys(points).flatMap((rule) => rules.get(rule) ?? []);
    const cells = used.map(([, has]) => listed.filter(has).map((rule) => `\`${rule.id}\` ${points[rule.id]}`));
    return [`${id}${bonus ? ' ★' : ''}`, ...[basesOf(id, manifest), ...cells].map((cell) => cell.join(', '))];
  });
  const heads = ['part', 'builds on', ...used.map(([head]) => head)];
  return [table(heads, rows), ...capParagraphs(manifest, kinds), ...dutiesTable(manifest)].join('\n\n');
}

/** Which violations cap a part. `kinds`: by the id of a rule. */
function capParagraphs(manifest: Manifest, kinds: ReadonlyMap<string, readonly string[]>): string[] {
  const ids = [...new Set(manifest.parts.flatMap(({ points }) => Object.keys(points)))];
  const safety = ids.filter((id) => kinds.get(id)?.length && !isRemark(id, manifest));
  const percent = safetyCapOf(manifest, 100);
  if (safety.length === 0 || percent === 100) return [];
  const named = (list: readonly string[]) => listOf(list.map((id) => `\`${id}\``));
  const lenient = safety.filter((id) => kinds.get(id)?.includes(ONLY_WITH_HARM));
  const wholly = lenient.filter((id) => kinds.get(id)?.length === 1);
  const partly = lenient.filter((id) => !wholly.includes(id));
  const exceptions = [
    ...(wholly.length === 0 ? [] : [named(wholly)]),
    ...(partly.length === 0 ? [] : [`some violations of ${named(partly)}`]),
  ];
  const paragraphs = [
    'A safety rule is a *guarantee* that the protocol gives, or a *protocol step* that protects one. A violation caps ' +
      `its part, and every part that builds on it, at ${percent === 50 ? 'half' : `${percent} %`}.`,
  ];
  if (exceptions.length > 0)
    paragraphs.push(
      'Some safe designs depart from a protocol step too. Such a step always costs its points, but caps only if a run ' +
        'shows *harm*: your own nodes violate the step, and then a guarantee. ' +
        `This applies to ${exceptions.join(', and to ')}.`,
    );
  return paragraphs.map((it) => wrapped(it));
}

function dutiesTable({ parts }: Manifest): string[] {
  const rows = parts.flatMap(({ id, duties = [] }) =>
    duties.map(({ does, rule, scenarios }) => [id, does, `\`${rule}\``, scenarios.map((it) => `\`${it}\``).join(', ')]),
  );
  if (rows.length === 0) return [];
  return [
    'If your program fails every scenario of one of these duties, that counts as giving up, and caps the part:',
    table(['part', 'your program …', 'rule', 'scenarios'], rows),
  ];
}

const table = (heads: readonly string[], rows: readonly (readonly string[])[]): string =>
  [heads, heads.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |`).join('\n');
