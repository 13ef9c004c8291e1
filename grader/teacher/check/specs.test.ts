/** The generated text of a specification. `lockstep check` compares it with each lab's spec.md. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import type { Manifest } from '../../grading/course/manifest.ts';
import type { Rule, Test } from '../../grading/course/suite.ts';
import { courseRoot } from '../../grading/loader/root.ts';
import { pointsTable } from './points-table.ts';
import { refreshedSpec } from './specification.ts';

const fileOf = (lab: string) => join(courseRoot, 'labs', lab, 'spec.md');

describe('a specification that is edited by hand', () => {
  const lab = '06-raft-replication';
  const changed = (from: string | RegExp, to: string) => readFileSync(fileOf(lab), 'utf8').replace(from, to);
  const heading = '### `log-compacted`\n';

  test.for([
    ['a missing section', heading, '', 'has no section for "log-compacted". Add the heading'],
    ['a second section', heading, `${heading}\n${heading}`, 'has 2 sections for "log-compacted"'],
    ['an unknown rule', heading, `### \`log-burnt\`\n\n${heading}`, '"log-burnt", but lab.json lists no such rule'],
    ['the wrong part', '\n## Part D', '\n## Part E', '"log-compacted" in the wrong place. Move it to "## Part D"'],
    ['a missing table', '<!-- end of points -->', '', 'has no place for its points table'],
  ] as const)('%s is a problem', async ([, from, to, problem]) => {
    expect((await refreshedSpec(lab, changed(from, to))).problems).toContainEqual(expect.stringContaining(problem));
  });

  test('gets a stale quote corrected', async () => {
    const { text } = await refreshedSpec(lab, changed('> **safety**', '> **cost**'));
    expect(text).toBe(readFileSync(fileOf(lab), 'utf8'));
  });

  test('gets its quotes back, and keeps what its author wrote', async () => {
    const bare = changed(/(?<=^### `.*`\n\n)(>.*\n)+\n?/gm, '');
    expect(bare).not.toContain('**safety**:');
    expect((await refreshedSpec(lab, bare)).text).toBe(readFileSync(fileOf(lab), 'utf8'));
  });
});

describe('the table of points', () => {
  const rules: Partial<Rule>[] = [
    { id: 'agreement', isGuarantee: true },
    { id: 'stored' },
    { id: 'confirmed', capsOnlyWithHarm: true },
    { id: 'kept', capsOnlyWithHarm: true },
    { id: 'kept', isGuarantee: true },
  ];
  const textOf = (properties: readonly Partial<Rule>[], safetyCap?: number) => {
    const manifest = { safetyCap, parts: [{ id: 'A', points: { agreement: 1, stored: 2, confirmed: 3, kept: 4 } }] };
    const storm = { kind: 'storm', protocol: {}, properties: properties.map((it) => ({ ...it, class: 'safety' })) };
    return pointsTable(manifest as unknown as Manifest, [storm as unknown as Test]).replaceAll('\n', ' ');
  };

  test('tells guarantees from steps, and from rules that are both', () => {
    expect(textOf(rules)).toContain('| safety: guarantee | safety: protocol step | safety: both |');
    expect(textOf(rules)).toContain('| `agreement` 1 | `stored` 2, `confirmed` 3 | `kept` 4 |');
  });

  test('names the steps that cap only with harm, if there are any', () => {
    expect(textOf(rules)).toContain('This applies to `confirmed`, and to some violations of `kept`.');
    expect(textOf(rules.slice(0, 2))).not.toContain('harm');
  });

  test("states the teacher's cap", () => {
    expect(textOf(rules, 70)).toContain('at 70 %.');
    expect(textOf(rules, 100)).not.toContain('caps');
  });
});
