/**
 * Finds the problems in a lab that are visible without running it: missing files, rules that no variant violates, and
 * links to lecture headings that do not exist.
 */

import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Instruction } from '../../engine/simulator/script.ts';
import { parseLesson } from '../../grading/course/lesson.ts';
import { solutionPath } from '../../grading/course/manifest.ts';
import { rulesOf } from '../../grading/course/rules-of.ts';
import { allTests, type Scenario } from '../../grading/course/suite.ts';
import { chaptersOfLab, lecturePath } from '../../grading/loader/chapters.ts';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { loadSuite, suiteEntries } from '../../grading/loader/load-suite.ts';
import { loadVariants, variantProblems } from '../../grading/loader/load-variants.ts';
import { courseRoot } from '../../grading/loader/root.ts';
import { staleSkeletons } from '../../grading/loader/skeletons.ts';
import { skeletonProblems } from '../../grading/start/carry-over.ts';
import { declarationsOf } from '../site/declarations.ts';
import { weightProblems } from './check-points.ts';
import { lessonProblems } from './lint-lesson.ts';

export async function lintLab(lab: string): Promise<string[]> {
  const problems: string[] = [];
  const manifest = loadManifest(lab);
  const read = (...path: string[]): string | undefined => {
    const file = join(courseRoot, ...path);
    if (existsSync(file)) return readFileSync(file, 'utf8');
    problems.push(`${path.join('/')} is missing.`);
    return undefined;
  };
  const lesson = read('labs', lab, 'README.md') ?? '';
  read('labs', lab, 'spec.md');
  for (const file of manifest.handIn) {
    read('labs', lab, file);
    read(solutionPath(manifest, file));
    if (!lesson.includes(file)) problems.push(`labs/${lab}/README.md never mentions the hand-in file ${file}.`);
  }
  const { lecture } = manifest;
  const sections = chaptersOfLab(manifest).flatMap((chapter) => {
    const headings = (read('lectures', chapter, 'notes.md') ?? '').matchAll(/^#+ +(.+)$/gm);
    return [...headings].map(([, heading = '']) => lecturePath(anchorOf(heading), chapter));
  });
  problems.push(...skeletonProblems(manifest));
  problems.push(...staleSkeletons(manifest));
  const tests = suiteEntries(lab, courseRoot).map((entry) => read(entry));
  if (tests.includes(undefined)) return problems; // nothing else can be checked without them
  for (const test of allTests(await loadSuite(lab))) {
    for (const rule of rulesOf(test)) {
      if (lecture === undefined || sections.includes(lecturePath(rule.lecture ?? '', lecture))) continue;
      problems.push(
        rule.lecture === undefined
          ? `"${rule.id}" needs a \`lecture\`: the anchor of a heading in lectures/${lecture}/notes.md.`
          : `"${rule.id}" points to lectures/${lecturePath(rule.lecture, lecture)}, but no heading there ` +
              'has that anchor.',
      );
    }
    if (test.kind === 'scenario' && !saysWhatItReaches(test))
      problems.push(
        `The scenario ${test.id} passes if nothing ever happens. ` +
          `Add an \`expect\`, or put an \`assume\` before its \`never\`.`,
      );
  }
  problems.push(...(await lessonProblems(lab, lesson)));
  problems.push(...unknownUses(lab, lesson));
  const { variants } = loadVariants(lab);
  problems.push(...variantProblems(variants, await loadSuite(lab)));
  problems.push(...weightProblems(manifest, allTests(await loadSuite(lab)), variants));
  // Hand-written histories also show that a rule can fail.
  const hasHistories = existsSync(join(courseRoot, 'solutions', lab, 'evidence/rules.txt'));
  for (const rule of hasHistories ? [] : manifest.parts.flatMap(({ points }) => Object.keys(points)))
    if (!variants.some(({ breaks }) => breaks === rule))
      problems.push(`No variant violates "${rule}", so nothing shows that its tests can fail.`);
  return [...new Set(problems)];
}

/** One sentence for each name under **Uses** that the page would have to show without a declaration. */
function unknownUses(lab: string, lesson: string): string[] {
  const { steps } = parseLesson(lesson, 'page');
  const names = steps.flatMap(({ uses }) => uses);
  const unknown = declarationsOf(lab, names).flatMap(({ name, signature }) => (signature === '' ? name : []));
  return steps.flatMap(({ id, uses }) =>
    uses
      .filter((name) => unknown.includes(name))
      .map(
        (name) =>
          `labs/${lab}/README.md: step ${id} uses \`${name}\`, which the lab does not declare. ` +
          'List the `type` of a message, request or output, a type that messages.ts exports, ' +
          'or a path such as `this.storage.get`.',
      ),
  );
}

/**
 * Without this, a program that does nothing would satisfy the scenario's own rule. (Properties declare their own
 * goals.)
 */
function saysWhatItReaches({ ownRule, properties, script }: Scenario): boolean {
  const first = (kind: Instruction['kind']) => script.findIndex((it) => it.kind === kind);
  const assumesFirst = first('assume') >= 0 && first('assume') < first('never');
  return first('expect') >= 0 || assumesFirst || properties.some(({ id }) => id === ownRule.id);
}

/** The anchor that Markdown renderers give to a heading. */
const anchorOf = (heading: string): string =>
  heading
    .trim()
    .toLowerCase()
    .replace(/[^\p{L}\p{N} _-]/gu, '')
    .replace(/ /g, '-');
