/** The tables in a specification that give each rule's class and points, and each part's duties. */

import type { Manifest } from '../../grading/course/manifest.ts';
import { basesOf } from '../../grading/course/rules-of.ts';
import type { Rule, Test } from '../../grading/course/suite.ts';
import { isCostOrConvention, rulesById } from './check-points.ts';

const columns: readonly (readonly [head: string, has: (rule: Rule) => boolean])[] = [
  ['safety', (rule) => rule.class === 'safety'],
  ['liveness', (rule) => rule.class === 'liveness'],
  ['result', (rule) => rule.class === 'result'],
  ['cost or convention', isCostOrConvention],
];

export function pointsTable(manifest: Manifest, tests: readonly Test[]): string {
  const rules = rulesById(tests);
  const used = columns.filter(([, has]) => [...rules.values()].some(has));
  const rows = manifest.parts.map(({ id, bonus, points }) => {
    const listed = Object.keys(points).flatMap((rule) => rules.get(rule) ?? []);
    const cells = used.map(([, has]) => listed.filter(has).map((rule) => `\`${rule.id}\` ${points[rule.id]}`));
    return [`${id}${bonus ? ' ★' : ''}`, ...[basesOf(id, manifest), ...cells].map((cell) => cell.join(', '))];
  });
  const heads = ['part', 'builds on', ...used.map(([head]) => head)];
  return [table(heads, rows), ...dutiesTable(manifest)].join('\n\n');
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
