/**
 * Makes a counterexample fit to show to the whole class. A program can put any text into its messages, timers, storage
 * and status, and a rule may quote that text, so only words that the course itself uses get through.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { basename, join, relative } from 'node:path';
import { citedEvents, describeFact } from '../../../engine/trace/describe.ts';
import { effectOf, type TraceEvent } from '../../../engine/trace/events.ts';
import type { Manifest } from '../../../grading/course/manifest.ts';
import type { Counterexample, Wait } from '../../../grading/judge/report.ts';
import { ownPathsOf } from '../../../grading/loader/own-files.ts';
import { oncePerText } from '../../../grading/loader/per-text.ts';
import { rootFor } from '../../../grading/loader/root.ts';

export interface Vocabulary {
  /** The words of the course's own code. */
  readonly course: ReadonlySet<string>;
  /** The words of the students' names and ids, in lower case. Mark and Long are also words of the course. */
  readonly people: ReadonlySet<string>;
}

const splitWords = (text: string): string[] => text.match(WORD) ?? [];
/** Anything but ASCII's punctuation, spaces, and the signs with which Lockstep shortens and draws. */
const WORD = /[^\s!-/:-@[-`{-~…→←·×−–—≤≥≠’“”①②✓✗∅]+/gu;
/** Numbers, and the names that tests make up for nodes and values: `s2`, `q16`. */
const isLabel = (word: string): boolean => /^[a-z]?\d{0,4}$/i.test(word);

/** A word with hyphens, such as a rule's id, also counts as a whole. */
const wordsOfSource = oncePerText((text) => new Set([...splitWords(text), ...(text.match(/[a-z]+(-[a-z]+)+/g) ?? [])]));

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
      const file = join(folder, path);
      for (const word of wordsOfSource(readFileSync(file, 'utf8'), file)) course.add(word);
    }
  const words = people.flatMap((it) => splitWords(it.toLowerCase()));
  return { course, people: new Set(words.filter((it) => it.length > 2 && !/^\d{0,4}$/.test(it))) };
}

/** The fields of an event whose content a program chooses. */
const programFields = new Set(['message', 'request', 'status', 'value', 'data', 'name', 'key', 'log']);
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

  /** `field`: the outermost of the `programFields` that contains the value, if any. */
  inData<T>(value: T, field?: string): T {
    // The casts hold because only strings are replaced, and by strings.
    if (typeof value === 'string') return this.of(value, field) as T;
    if (Array.isArray(value)) return value.map((it) => this.inData(it, field)) as T;
    if (typeof value !== 'object' || value === null) return value;
    const entries = Object.entries(value).map(([key, it]) => [
      field === undefined ? key : this.of(key, field),
      this.inData(it, field ?? (programFields.has(key) ? key : undefined)),
    ]);
    return Object.fromEntries(entries);
  }

  private of(text: string, field: string | undefined): string {
    const { course, people } = this.vocabulary;
    // A request comes from the test, unless it repeats what a node has output.
    if (field === 'request' && !this.replaced.has(text)) this.given.add(text);
    const isPerson = field !== undefined && people.has(text.toLowerCase());
    if (this.given.has(text) || (!isPerson && (course.has(text) || isLabel(text)))) return text;
    const pseudonym = this.replaced.get(text) ?? `anon${this.replaced.size + 1}`;
    this.replaced.set(text, pseudonym);
    return pseudonym;
  }

  /** For what the rules and the lab's picture make of the run. Call it after `inData` has seen all events. */
  inTexts<T>(value: T): T {
    const { course, people } = this.vocabulary;
    const known = new Set([...this.replaced.values(), ...[...this.given].flatMap(splitWords)]);
    const own = new Set([...this.replaced.keys()].flatMap((it) => splitWords(it.toLowerCase())));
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
  if (splitWords(quoted).length === 0) return text;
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

/** Those of the fields that are present. Only listed fields are published, so that a new one cannot leak. */
const pick = <T extends object, K extends keyof T>(from: T, keys: readonly K[]) =>
  Object.fromEntries(keys.filter((key) => from[key] !== undefined).map((key) => [key, from[key]])) as Pick<T, K>;

/** Leaves out what a handler printed, its node's fields, the code that ran, and the text of its exception. */
function withoutDetails(event: TraceEvent): TraceEvent {
  const common = ['n', 'at', 'kind'] as const;
  switch (event.kind) {
    case 'handler':
      return {
        // `Pseudonyms` must meet a string in the request before it meets it in the effects.
        ...pick(event, [...common, 'node', 'cause', 'effects', 'cut', 'status']),
        ...(event.nodeError && { nodeError: { kind: event.nodeError.kind, text: '…' } }),
      };
    case 'lost':
      return pick(event, [...common, 'node', 'from', 'message', 'sent', 'why']);
    case 'lost-request':
      return pick(event, [...common, 'node', 'request']);
    case 'crash':
      return pick(event, [...common, 'node', 'inHandler']);
    case 'pause':
    case 'resume':
      return pick(event, [...common, 'node']);
    case 'disk':
      return pick(event, [...common, 'node', 'copy', 'page', 'change']);
    case 'clock':
      return pick(event, [...common, 'node', 'rate', 'stepMs']);
    case 'partition':
    case 'heal':
      return pick(event, [...common, 'sides', 'oneWay']);
    case 'healed':
      return pick(event, common);
    case 'observe':
      return pick(event, [...common, 'node', 'status']);
    default:
      return event satisfies never;
  }
}

const anonymousWait = (wait: Wait, pseudonyms: Pseudonyms): Wait => ({
  ...pick(wait, ['nodes', 'isAny', 'since', 'until', 'endMicros', 'cycleFrom', 'inFlight']),
  timers: wait.timers.map((timer) => pseudonyms.inData(pick(timer, ['node', 'name', 'dueMicros']))),
  ...pseudonyms.inTexts(pick(wait, ['duty', 'instead'])),
});

/** Times and the positions of effects are large numbers, like students' ids, but the simulator chooses them. */
const simulatorFields = new Set(['at', 'atMicros', 'dueMicros', 'endMicros', 'inFlight', 'ref', 'sent']);

/**
 * The counterexample of a violated rule, without its seed, transcript, notes, exception texts and source locations, and
 * with pseudonyms for the program's own strings. Undefined if it has no run (then nothing says which of its words are
 * the program's), or if the program uses a student's id as a number.
 */
export function anonymous(given: Counterexample, vocabulary: Vocabulary): Counterexample | undefined {
  if (given.events.length === 0) return undefined;
  const pseudonyms = new Pseudonyms(vocabulary, given.nodes);
  const events = pseudonyms.inData(given.events.map(withoutDetails));
  const facts = given.facts.flatMap(({ ref, event: number, atMicros }) => {
    const event = events.find(({ n }) => n === number);
    return event === undefined ? [] : { ref, event: number, atMicros, text: describeFact(event, effectOf(ref)) };
  });
  const fromRun = {
    ...(given.wait && { wait: anonymousWait(given.wait, pseudonyms) }),
    ...pseudonyms.inTexts(pick(given, ['because', 'cause', 'drawing', 'pictures', 'earlier'])),
    events,
    facts,
  };
  const data = JSON.stringify(fromRun, (key, it) => {
    // As a string, it keeps a field of the program's that happens to be called `at`.
    if (programFields.has(key)) return JSON.stringify(it);
    return simulatorFields.has(key) ? undefined : it;
  });
  if (data.match(/\d{5,}/g)?.some((number) => vocabulary.people.has(number))) return undefined;
  return {
    // No program can put any text into these.
    ...pick(given, ['property', 'rule', 'source', 'lecture', 'spec']),
    ...pick(given, ['nodes', 'played', 'isUntimed', 'caveat', 'needed']),
    ...fromRun,
    where: null,
    seed: null,
    shrunk: null,
    transcript: null,
  };
}

/** Whether a likely cause can be shown without its run. Any of its words may then be a quotation of the program. */
export function canStandAlone(cause: string, { course, people }: Vocabulary): boolean {
  const isFit = (word: string) => !people.has(word.toLowerCase()) && (course.has(word) || isLabel(word));
  return citedEvents(cause).length === 0 && splitWords(cause).every(isFit);
}
