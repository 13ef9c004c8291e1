/** Loads the programs of `solutions/NN-name/evidence/` on which the grader itself is tested. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { CourseError } from '../course/errors.ts';
import { rulesOf } from '../course/rules-of.ts';
import { allTests, type Suite } from '../course/suite.ts';
import { listFolder } from './clutter.ts';
import { loadManifest } from './load-manifest.ts';
import { oncePerText } from './per-text.ts';
import { type Edit, type Entry, parseEntries } from './program-edits.ts';
import { readText } from './read-text.ts';
import { courseRoot } from './root.ts';
import { reasonOf } from './text-file.ts';
import type { Alternative, Equivalent, Variant } from './variants.ts';

export interface Variants {
  readonly variants: readonly Variant[];
  readonly alternatives: readonly Alternative[];
}

const entriesIn = oncePerText(parseEntries);

export function loadVariants(lab: string, root: string = courseRoot): Variants {
  const { parts, handIn, continues: carriedOver } = loadManifest(lab, root);
  const variantHead = /^(\S+)(?: of (\S+))? breaks (\S+) in (\S+) \((.*)\)$/;
  return {
    variants: loadEntries(lab, root, 'variants', variantHead, (words, { description, edits }, problem) => {
      const [id = '', of, breaks = '', caughtBy = '', source = ''] = words;
      const notes = notesOf(description);
      if (/Leads to:|Scores:/.test(`${notes.title} ${notes.alsoCosts}`))
        problem('must use the forms "Leads to: RULE in TEST, seed N." and "Scores: at least N." or "at most N."');
      if (edits.length === 0) problem('changes nothing: it is the solution.');
      return { id, source, caughtBy, breaks, of, edits, ...notes };
    }),
    alternatives: loadEntries(
      lab,
      root,
      'alternatives',
      /^(\S+)(?: continues (\S+))?, part (\S+)$/,
      (words, { description: title, edits }, problem) => {
        const [id = '', earlier, part = ''] = words;
        const continues = earlier === undefined ? undefined : earlierProgram(carriedOver?.lab, earlier, root, problem);
        const folder = join(root, 'solutions', lab, 'evidence/alternatives', id);
        if (continues !== undefined && existsSync(folder))
          problem(`continues another program, so it must be only edits. Remove the folder alternatives/${id}.`);
        const whole = existsSync(folder) ? listFolder(folder) : (continues?.alternative?.files ?? []);
        const files = [...new Set([...whole, ...edits.map(({ file }) => file)])].sort();
        if (files.length === 0) problem('changes nothing: it is the solution.');
        for (const file of whole) if (!handIn.includes(file)) problem(`replaces ${file}, which is not handed in.`);
        if (!parts.some((one) => one.id === part)) problem(`is for part ${part}, which the lab does not have.`);
        const skips = [...title.matchAll(/Skips step ([A-Z]\d)\./g)].map(([, step = '']) => step);
        return { id, title, part, files, continues, edits, skips };
      },
    ),
  };
}

/** The program that `continues ID` names in the head of an alternative. `lab`: the one that its lab continues. */
function earlierProgram(
  lab: string | undefined,
  id: string,
  root: string,
  problem: (text: string) => void,
): Alternative['continues'] {
  if (lab === undefined) {
    problem(`continues ${id}, but lab.json names no lab that this one continues.`);
    return undefined;
  }
  if (id === 'solution') return { lab, alternative: undefined };
  const { alternatives } = loadVariants(lab, root);
  const alternative = alternatives.find((one) => one.id === id);
  if (alternative === undefined) {
    const ids = ['solution', ...alternatives.map((one) => one.id)];
    problem(`continues ${id}, which lab ${lab} does not have. Available: ${ids.join(', ')}.`);
  }
  return { lab, alternative };
}

/** Splits a variant's description into its title and the sentences with a fixed form. */
function notesOf(
  description: string,
): Pick<Variant, 'title' | 'alsoCosts' | 'leadsTo' | 'scores' | 'hasEscaped' | 'givesUp' | 'isSafe' | 'needsLiberty'> {
  let rest = description;
  const take = (form: RegExp) => {
    const found = form.exec(rest);
    rest = rest.replace(form, '');
    return found?.slice(1);
  };
  const [rule, test = '', seed] = take(/ ?Leads to: ([a-z0-9-]+) in ([a-z0-9-]+)(?:, seed (\d+))?\./) ?? [];
  const [bound, points] = take(/ ?Scores: at (least|most) (\d+)\./) ?? [];
  const hasEscaped = take(/ ?Escaped a trial\./) !== undefined;
  const givesUp = take(/ ?Gives up\./) !== undefined;
  const isSafe = take(/ ?Safe\./) !== undefined;
  const [needsLiberty] = take(/ ?Needs liberty ([a-z0-9-]+)\./) ?? [];
  const [title = '', alsoCosts] = rest.split(/ ?Also costs other points: /);
  return {
    title,
    alsoCosts,
    leadsTo: rule === undefined ? undefined : { rule, test, seed: seed === undefined ? undefined : Number(seed) },
    scores: bound === 'least' || bound === 'most' ? { bound, points: Number(points) } : undefined,
    hasEscaped,
    givesUp,
    isSafe,
    needsLiberty,
  };
}

/** Explanations of mutants that no test kills. Only `lockstep strength` can say whether each is still needed. */
export const loadEquivalents = (lab: string, root: string = courseRoot): readonly Equivalent[] =>
  loadEntries(
    lab,
    root,
    'equivalents',
    /^(\S+)$/,
    ([id = ''], { description: why, edits: [edit, ...others] }, problem) => {
      if (!/\S.*\.$/.test(why)) problem('must give a reason, as a sentence that ends in a full stop.');
      if (others.length > 0) problem('must change the solution in exactly one place.');
      return { id, why, edit };
    },
  );

/** What a student writes in each step of the lesson, in order. Each builds on the ones before it. */
export const loadStepEdits = (lab: string, root: string = courseRoot): { id: string; edits: readonly Edit[] }[] =>
  loadEntries(lab, root, 'steps', /^([A-Z]\d)$/, ([id = ''], { edits }) => ({ id, edits })).toSorted((a, b) =>
    a.id < b.id ? -1 : 1,
  );

/** A common mistake that the lesson lists, as edits of the program after its step. */
export interface Mistake {
  /** "A2: Keeping the old vote". */
  readonly id: string;
  readonly step: string;
  readonly title: string;
  readonly edits: readonly Edit[];
}

export const loadMistakes = (lab: string, root: string = courseRoot): readonly Mistake[] =>
  loadEntries(lab, root, 'mistakes', /^([A-Z]\d): (.+)$/, ([step = '', title = ''], { head: id, edits }) => ({
    id,
    step,
    title,
    edits,
  }));

/**
 * The entries of one file, or none if it does not exist. `problem` completes a sentence that starts with the entry's
 * head.
 */
function loadEntries<T extends { readonly id: string }>(
  lab: string,
  root: string,
  name: 'variants' | 'alternatives' | 'equivalents' | 'steps' | 'mistakes',
  form: RegExp,
  read: (words: readonly string[], entry: Entry, problem: (text: string) => void) => T,
): readonly T[] {
  const path = `solutions/${lab}/evidence/${name}.diff`;
  const file = readText(join(root, path));
  if (file.kind === 'unusable') throw new CourseError(`${path} ${reasonOf(file)}.`);
  const { handIn } = loadManifest(lab, root);
  const problems: string[] = [];
  const found: T[] = [];
  const entries = file.kind === 'text' ? entriesIn(file.text, path) : [];
  for (const entry of entries) {
    const problem = (text: string) => void problems.push(`"${entry.head}" ${text}`);
    for (const edit of entry.edits) {
      if (!handIn.includes(edit.file)) problem(`edits ${edit.file}, which is not handed in.`);
      if (edit.find === edit.put) problem(`has an edit that changes nothing in ${edit.file}.`);
    }
    const words = form.exec(entry.head)?.slice(1);
    if (words === undefined) {
      problem(`does not have the form ${form.source}.`);
      continue;
    }
    const one = read(words, entry, problem);
    const isFromLesson = name === 'steps' || name === 'mistakes';
    if (!isFromLesson && !/^[a-z0-9]+(-[a-z0-9]+)*$/.test(one.id)) problem('has an id that is not kebab-case.');
    if (found.some(({ id }) => id === one.id)) problem('has the same id as another entry.');
    found.push(one);
  }
  if (problems.length > 0) throw new CourseError(`${path}:\n${problems.map((problem) => `  ${problem}`).join('\n')}`);
  return found;
}

/** Reports variants that name a test that does not exist, or a rule that their test does not judge. */
export function variantProblems(variants: readonly Variant[], suite: Suite): string[] {
  const tests = allTests(suite);
  return variants.flatMap(({ id, caughtBy, breaks }) => {
    const test = tests.find((one) => one.id === caughtBy);
    if (test === undefined) return [`variant "${id}" should be caught by "${caughtBy}", but there is no such test.`];
    if (rulesOf(test).some((rule) => rule.id === breaks)) return [];
    return [`variant "${id}" should violate "${breaks}", but the test "${caughtBy}" does not judge that rule.`];
  });
}
