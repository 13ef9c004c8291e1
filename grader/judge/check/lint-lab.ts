/** Finds the faults of a lab that show without running it: missing files, and links to lecture headings that do not exist. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { skeletonFaults } from '../../course/carry-over.ts';
import { loadManifest, loadSuite, loadVariants, projectRoot, variantFaults } from '../../course/catalogue.ts';
import { suiteEntries } from '../../course/load-suite.ts';
import { rulesOf } from '../../course/rules-of.ts';
import { isShort } from '../../course/short-form.ts';
import { staleSkeletons } from '../../course/skeletons.ts';
import { allTests, type Scenario } from '../../course/suite.ts';

export async function lintLab(lab: string): Promise<string[]> {
  const faults: string[] = [];
  const manifest = loadManifest(lab);
  const read = (...path: string[]): string | undefined => {
    const file = join(projectRoot, ...path);
    if (existsSync(file)) return readFileSync(file, 'utf8');
    faults.push(`${path.join('/')} is missing.`);
    return undefined;
  };
  const handout = read('labs', lab, 'README.md') ?? '';
  for (const file of manifest.handIn) {
    read('labs', lab, file);
    read('solutions', lab, file);
    if (!handout.includes(file)) faults.push(`labs/${lab}/README.md never names ${file}, which is handed in.`);
  }
  const { lecture } = manifest;
  const notes = lecture === undefined ? '' : (read('lectures', lecture, 'notes.md') ?? '');
  faults.push(...skeletonFaults(manifest));
  if (!isShort(lab, projectRoot)) {
    faults.push(...staleSkeletons(manifest));
    read('labs', lab, 'lab.test.ts');
    read('grader', 'suites', lab, 'rules.txt');
    read('solutions', lab, 'variants.diff');
  }
  const tests = suiteEntries(lab, projectRoot).map((entry) => read(entry));
  if (tests.includes(undefined)) return faults; // nothing else can be looked at without them
  const anchors = new Set([...notes.matchAll(/^#+ +(.+)$/gm)].map((heading) => anchorOf(heading[1] ?? '')));
  for (const test of allTests(await loadSuite(lab))) {
    for (const rule of rulesOf(test)) {
      if (lecture === undefined || anchors.has(rule.lecture ?? '')) continue;
      faults.push(
        rule.lecture === undefined
          ? `"${rule.id}" needs a \`lecture\`: the anchor of a heading in lectures/${lecture}/notes.md.`
          : `"${rule.id}" points to lectures/${lecture}/notes.md#${rule.lecture}, but no heading there has that anchor.`,
      );
    }
    if (test.kind === 'scenario' && !saysWhatItReaches(test))
      faults.push(
        `The scenario ${test.id} passes if nothing ever happens. Let it \`expect\` something, or say before its \`never\` what must be \`given\`.`,
      );
  }
  const { variants } = loadVariants(lab);
  faults.push(...variantFaults(variants, await loadSuite(lab)));
  // In the long form, rules.txt shows of each rule that it can fail.
  for (const rule of isShort(lab, projectRoot) ? manifest.parts.flatMap(({ points }) => Object.keys(points)) : [])
    if (!variants.some(({ breaks }) => breaks === rule))
      faults.push(`No variant breaks "${rule}", so nothing shows that its tests can fail.`);
  return [...new Set(faults)];
}

/** Otherwise a program that does nothing keeps the scenario's own rule. (Properties say for themselves what they must see.) */
function saysWhatItReaches({ ownRule, properties, script }: Scenario): boolean {
  const place = (kind: string) => script.findIndex((step) => step.kind === kind);
  const hasGiven = place('given') >= 0 && place('given') < place('never');
  return place('expect') >= 0 || hasGiven || properties.some(({ id }) => id === ownRule.id);
}

/** The anchor that Markdown hosts give to a heading. */
const anchorOf = (heading: string): string =>
  heading
    .trim()
    .toLowerCase()
    .replace(/[^\p{L}\p{N} _-]/gu, '')
    .replace(/ /g, '-');
