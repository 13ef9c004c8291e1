/** Loads the programs of `solutions/NN-name/` on which the grader itself is tested. */
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { CourseError } from './errors.ts';
import { loadManifest } from './load-manifest.ts';
import { type Entry, parseEntries } from './program-edits.ts';
import { readText, reasonOf } from './read-text.ts';
import { projectRoot } from './root.ts';
import { rulesOf } from './rules-of.ts';
import { variantsIn } from './short-form.ts';
import { allTests, type Suite } from './suite.ts';
import type { Alternative, Equivalent, Variant } from './variants.ts';

export interface Variants {
  readonly variants: readonly Variant[];
  readonly alternatives: readonly Alternative[];
}

export function loadVariants(lab: string, root: string = projectRoot): Variants {
  const { parts, handIn } = loadManifest(lab, root);
  const variantHead = /^(\S+)(?: of (\S+))? breaks (\S+) in (\S+) \((.*)\)$/;
  return {
    variants: load(lab, root, 'variants', variantHead, (words, { description, edits }, fault) => {
      const [id = '', of, breaks = '', caughtBy = '', source = ''] = words;
      const [title = '', alsoCosts] = description.split(/ ?Also costs other points: /);
      if (edits.length === 0) fault('changes nothing: it is the solution.');
      return { id, title, source, caughtBy, breaks, alsoCosts, of, edits };
    }),
    alternatives: load(
      lab,
      root,
      'alternatives',
      /^(\S+)(?: of ([^\s/]+)(?:\/(\S+))?)?, part (\S+)$/,
      (words, { description: title, edits }, fault) => {
        const [id = '', baseLab, baseId, part = ''] = words;
        const base = baseLab === undefined ? undefined : { lab: baseLab, id: baseId };
        if (baseLab === lab) throw new CourseError(`The alternative "${id}" must be based on another lab than ${lab}.`);
        const inherited = base && loadVariants(base.lab, root).alternatives.find((one) => one.id === baseId)?.files;
        const folder = join(root, 'solutions', lab, 'alternatives', id);
        const whole = existsSync(folder) ? readdirSync(folder) : [];
        const files = [...new Set([...whole, ...(inherited ?? []), ...edits.map(({ file }) => file)])].sort();
        if (files.length === 0) fault('changes nothing: it is the solution.');
        for (const file of whole) if (!handIn.includes(file)) fault(`replaces ${file}, which is not handed in.`);
        if (!parts.some((one) => one.id === part)) fault(`is for part ${part}, which the lab does not have.`);
        return { id, title, part, base, files, edits };
      },
    ),
  };
}

/** Explanations of mutants that no test kills. Only `lockstep strength` can say whether each is still needed. */
export const loadEquivalents = (lab: string, root: string = projectRoot): readonly Equivalent[] =>
  load(lab, root, 'equivalents', /^(\S+)$/, ([id = ''], { description: why, edits: [edit, ...others] }, fault) => {
    if (!/\S.*\.$/.test(why)) fault('does not say why, in a sentence that ends in a full stop.');
    if (others.length > 0) fault('must change the solution at one place.');
    return { id, why, edit };
  });

/** The entries of one file; none where there is no such file. `fault` completes a sentence that begins with the entry's head. */
function load<T extends { readonly id: string }>(
  lab: string,
  root: string,
  name: 'variants' | 'alternatives' | 'equivalents',
  form: RegExp,
  read: (words: readonly string[], entry: Entry, fault: (text: string) => void) => T,
): readonly T[] {
  const shown = `solutions/${lab}/${name}.diff`;
  const file = readText(join(root, shown));
  if (file.kind === 'unusable') throw new CourseError(`${shown} ${reasonOf(file)}.`);
  const { handIn } = loadManifest(lab, root);
  const faults: string[] = [];
  const found: T[] = [];
  const inline = (source: string) => {
    const solution = readText(join(root, 'solutions', lab, source));
    return solution.kind === 'text' ? variantsIn(source, solution.text) : [];
  };
  const entries = [
    ...(name === 'variants' ? handIn.flatMap(inline) : []),
    ...(file.kind === 'text' ? parseEntries(file.text, shown) : []),
  ];
  for (const entry of entries) {
    const fault = (text: string) => void faults.push(`"${entry.head}" ${text}`);
    for (const edit of entry.edits) {
      if (!handIn.includes(edit.file)) fault(`edits ${edit.file}, which is not handed in.`);
      if (edit.find === edit.put) fault(`puts back what it finds in ${edit.file}.`);
    }
    const words = form.exec(entry.head)?.slice(1);
    if (words === undefined) {
      fault(`does not have the form ${form.source}.`);
      continue;
    }
    const one = read(words, entry, fault);
    if (!/^[a-z0-9]+(-[a-z0-9]+)*$/.test(one.id)) fault('has an id that is not kebab-case.');
    if (found.some(({ id }) => id === one.id)) fault('has the id of another one.');
    found.push(one);
  }
  if (faults.length > 0) throw new CourseError(`${shown}:\n${faults.map((fault) => `  ${fault}`).join('\n')}`);
  return found;
}

/** Reports variants that name a test that does not exist, or a rule that their test does not judge. */
export function variantFaults(variants: readonly Variant[], suite: Suite): string[] {
  const tests = allTests(suite);
  return variants.flatMap(({ id, caughtBy, breaks }) => {
    const test = tests.find((one) => one.id === caughtBy);
    if (test === undefined) return [`variant "${id}" is to be caught by "${caughtBy}", but there is no such test.`];
    if (rulesOf(test).some((rule) => rule.id === breaks)) return [];
    return [`variant "${id}" is to break "${breaks}", but the test "${caughtBy}" does not judge that.`];
  });
}
