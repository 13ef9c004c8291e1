/**
 * Makes a counterexample fit to show to the whole class. A program can put any text into its messages, timers, storage
 * and status, and a rule may quote that text, so only words that the course itself uses get through.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { basename, join, relative } from 'node:path';
import { describeFact } from '../../../engine/trace/describe.ts';
import { effectOf, type TraceEvent } from '../../../engine/trace/events.ts';
import type { Manifest } from '../../../grading/course/manifest.ts';
import type { Counterexample } from '../../../grading/judge/report.ts';
import { ownPathsOf } from '../../../grading/loader/own-files.ts';
import { rootFor } from '../../../grading/loader/root.ts';

export interface Vocabulary {
  /** The words of the course's own code. */
  readonly course: ReadonlySet<string>;
  /** The words of the students' names and ids, in lower case. Mark and Long are also words of the course. */
  readonly people: ReadonlySet<string>;
}

const wordsOf = (text: string): string[] => text.match(WORD) ?? [];
/** Anything but ASCII's punctuation, spaces, and the signs with which Lockstep shortens and draws. */
const WORD = /[^\s!-/:-@[-`{-~…→←·×−–—≤≥≠’“”①②✓✗∅]+/gu;
/** Numbers, and the names that tests make up for nodes and values: `s2`, `q16`. */
const isLabel = (word: string): boolean => /^[a-z]?\d{0,4}$/i.test(word);

/** `people`: the students' names and ids. `root`: the folder of the course. */
export function vocabularyOf(lab: Manifest, people: readonly string[], root: string): Vocabulary {
  const folders = ['labs', `solutions/${lab.id}/tests`, 'grader/engine', 'grader/grading/course'];
  const course = new Set<string>();
  const isOwnPath = ownPathsOf(lab, root);
  for (const folder of folders.map((it) => join(rootFor(it, root), it)).filter((it) => existsSync(it)))
    for (const path of readdirSync(folder, { recursive: true, encoding: 'utf8' })) {
      // The teacher may have copied a student's file into the lab, to try it.
      if (!/(?<!\.test|\.fixture)\.ts$/.test(path) || lab.handIn.includes(basename(path))) continue;
      if (isOwnPath(relative(join(root, 'labs', lab.id), join(folder, path)).replaceAll('\\', '/'))) continue;
      const text = readFileSync(join(folder, path), 'utf8');
      for (const word of [...wordsOf(text), ...(text.match(/[a-z]+(-[a-z]+)+/g) ?? [])]) course.add(word);
    }
  const words = people.flatMap((it) => wordsOf(it.toLowerCase()));
  return { course, people: new Set(words.filter((it) => it.length > 2 && !/^\d{0,4}$/.test(it))) };
}

/** The fields of an event whose content a program chooses. */
const chosen = new Set(['message', 'request', 'status', 'value', 'data', 'name', 'key', 'log']);
/** How much of a string a sentence must have for it to count as a quotation that has been cut short. */
const QUOTED_MIN = 8;

/** Replaces the strings of one run. Equal strings get equal pseudonyms, so the run still makes sense. */
class Pseudonyms {
  private readonly vocabulary: Vocabulary;
  /** The strings that the test made up. */
  private readonly given: Set<string>;
  private readonly replaced = new Map<string, string>();

  constructor(vocabulary: Vocabulary, nodes: readonly string[]) {
    this.vocabulary = vocabulary;
    this.given = new Set(nodes);
  }

  /** `field`: the outermost of the `chosen` fields that contains the value, if any. */
  inData<T>(value: T, field?: string): T {
    if (typeof value === 'string') return this.of(value, field) as T;
    if (Array.isArray(value)) return value.map((it) => this.inData(it, field)) as T;
    if (typeof value !== 'object' || value === null) return value;
    const entries = Object.entries(value).map(([key, it]) => [
      field === undefined ? key : this.of(key, field),
      this.inData(it, field ?? (chosen.has(key) ? key : undefined)),
    ]);
    return Object.fromEntries(entries);
  }

  private of(text: string, field: string | undefined): string {
    const { course, people } = this.vocabulary;
    // A request comes from the test, unless it repeats what a node has output.
    if (field === 'request' && !this.replaced.has(text)) this.given.add(text);
    const isPerson = field !== undefined && people.has(text.toLowerCase());
    if (this.given.has(text) || (!isPerson && (course.has(text) || isLabel(text)))) return text;
    if (!this.replaced.has(text)) this.replaced.set(text, `anon${this.replaced.size + 1}`);
    return this.replaced.get(text) as string; // set above
  }

  /** For what the rules and the lab's picture make of the run. Call it after `inData` has seen all events. */
  inTexts<T>(value: T): T {
    const { course, people } = this.vocabulary;
    const known = new Set([...this.replaced.values(), ...[...this.given].flatMap(wordsOf)]);
    const own = new Set([...this.replaced.keys()].flatMap((it) => wordsOf(it.toLowerCase())));
    const isPerson = (word: string) => own.has(word.toLowerCase()) && people.has(word.toLowerCase());
    const isFit = (word: string) =>
      known.has(word) || (!isPerson(word) && (course.has(word) || isLabel(word) || /^\d+$/.test(word)));
    const longestFirst = [...this.replaced].sort(([a], [b]) => b.length - a.length);
    const cleaned = (text: string) =>
      longestFirst
        .reduce((sofar, [quoted, pseudonym]) => unquoted(sofar, quoted, pseudonym), text)
        .replace(WORD, (word) => (isFit(word) ? word : '…'));
    return JSON.parse(JSON.stringify(value), (key, it) =>
      typeof it === 'string' && key !== 'colour' ? cleaned(it) : it,
    );
  }
}

/** Replaces each quotation of `quoted`, whole or cut short, that does not begin or end inside a word. */
function unquoted(text: string, quoted: string, pseudonym: string): string {
  const start = quoted.slice(0, QUOTED_MIN);
  if (wordsOf(quoted).length === 0) return text;
  for (let from = text.indexOf(start); from >= 0; from = text.indexOf(start, from + 1)) {
    let to = from;
    while (to < text.length && text[to] === quoted[to - from]) to++;
    const isWhole = to - from === quoted.length && !/\w/.test(text[to] ?? '');
    if (/\w/.test(text[from - 1] ?? '') || !(isWhole || text[to] === '…')) continue;
    text = text.slice(0, from) + pseudonym + text.slice(to);
    from += pseudonym.length - 1;
  }
  return text;
}

/** Leaves out what the program printed, its fields, and the text of its exception. */
function withoutDetails(event: TraceEvent): TraceEvent {
  if (event.kind !== 'handler') return event;
  const { nodeError, cause, notes: _notes, changes: _changes, file: _file, ...rest } = event;
  // The cause comes first, so that `Pseudonyms` meets a string in the request before it meets it in the effects.
  return { cause, ...rest, ...(nodeError && { nodeError: { kind: nodeError.kind, text: '…' } }) };
}

/**
 * The counterexample of a violated rule, without its seed, transcript, notes, exception texts and source locations, and
 * with pseudonyms for the program's own strings. Undefined if it has no run (then nothing says which of its words are
 * the program's), or if the program uses a student's id as a number.
 */
export function anonymous(given: Counterexample, vocabulary: Vocabulary): Counterexample | undefined {
  const { property, rule, source, cause, lecture, spec, nodes, played, needed, because, drawing, pictures } = given;
  if (given.events.length === 0) return undefined;
  const pseudonyms = new Pseudonyms(vocabulary, nodes);
  const events = pseudonyms.inData(given.events.map(withoutDetails));
  const facts = given.facts.flatMap((fact) => {
    const event = events.find(({ n }) => n === fact.event);
    return event === undefined ? [] : { ...fact, text: describeFact(event, effectOf(fact.ref)) };
  });
  const wait = given.wait && {
    ...given.wait,
    timers: given.wait.timers.map((timer) => ({ ...timer, name: pseudonyms.inData(timer.name) })),
    duty: pseudonyms.inTexts(given.wait.duty),
  };
  const texts = pseudonyms.inTexts({ because, ...(drawing && { drawing }), ...(pictures && { pictures }) });
  // Times and the positions of effects are large numbers too, but the simulator chooses them.
  const data = JSON.stringify([events, texts], (key, it) => (key === 'at' || key === 'sent' ? undefined : it));
  if (data.match(/\d{5,}/g)?.some((number) => vocabulary.people.has(number))) return undefined;
  const lesson = { property, rule, source, cause, lecture, ...(spec && { spec }) };
  return {
    ...lesson,
    ...texts,
    ...(wait && { wait }),
    ...(played && { played }),
    ...(needed && { needed }),
    nodes,
    events,
    facts,
    where: null,
    seed: null,
    shrunk: null,
    transcript: null,
  };
}
