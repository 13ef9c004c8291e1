/** Turns an event into a question: the state that its handler starts from, and what the handler does. */
import type { Json } from '#contract';
import type { NodeBackend } from '../../../engine/simulator/backend.ts';
import { randomIn } from '../../../engine/simulator/node-actions.ts';
import type { NodeState } from '../../../engine/simulator/node-state.ts';
import { describeEffect, describeFact } from '../../../engine/trace/describe.ts';
import { hasGap, type RunDetails } from '../../../engine/trace/details.ts';
import type { HandlerEvent } from '../../../engine/trace/events.ts';
import { short } from '../../../engine/trace/short.ts';
import { type Composite, noFields, type Value, valueText, withChanges } from '../../../engine/trace/values.ts';
import { boundsOf, type Run, type WorldTest } from '../../../grading/course/make-world.ts';
import { detailSizes } from '../../../grading/judge/runs/details.ts';
import { watchRun } from '../../../grading/judge/runs/judge-run.ts';
import type { GuestRunner } from '../../../grading/judge/workers/guest-runner.ts';
import type { SurveyJob } from './jobs.ts';
import { EVERY_OPTION } from './properties-read.ts';
import { type Binding, type EventQuestion, wordsIn } from './questions.ts';

/** In columns. A longer value is shortened, and its question is then dropped. */
const VALUE_MAX = 600;
/** How many fields a question about a restart asks for. */
const FIELDS_ASKED = 4;

/** The writes, messages and outputs. What the network then does with a message is not up to the handler. */
export function describeEffects({ effects }: HandlerEvent): string[] {
  const texts: string[] = [];
  let lastMessage: string | undefined;
  for (const effect of effects) {
    if (effect.kind === 'set-timer' || effect.kind === 'cancel-timer') continue;
    const message = effect.kind === 'send' ? short(effect.message, VALUE_MAX) : undefined;
    if (effect.kind !== 'send') texts.push(describeEffect(effect, VALUE_MAX));
    else if (message === lastMessage) texts.push(`${texts.pop()}, ${effect.to}`);
    else texts.push(`sends ${message} to ${effect.to}`);
    lastMessage = message;
  }
  return texts;
}

function describeCause(event: HandlerEvent): string {
  const { node, cause } = event;
  if (cause.kind === 'deliver') return `${node} receives ${short(cause.message, VALUE_MAX)} from ${cause.from}`;
  if (cause.kind === 'request') return `${node} gets the request ${short(cause.request, VALUE_MAX)}`;
  return describeFact(event, 0);
}

/** A node just before a handler, as the judge's own simulation has it. */
interface Before {
  readonly role: string;
  readonly options: Json;
  readonly storage: readonly Binding[];
  readonly now: number;
  readonly random: readonly number[];
  /** The numbers of its earlier handlers. */
  readonly handlers: readonly number[];
}

function stateBeforeHandler(
  { role, options, store, clock, handlerIdentity }: NodeState,
  at: number,
  handlers: number[],
): Before {
  const { keys, logs } = store.content();
  const storage = keys.map(([key, value]): Binding => [short(key, VALUE_MAX), short(value, VALUE_MAX)]);
  for (const [log, first, values] of logs) {
    if (values.length === 0) storage.push([`${log}.first`, String(first)]);
    for (const [nth, value] of values.slice(0, VALUE_MAX).entries())
      storage.push([`${log}[${first + nth}]`, short(value, VALUE_MAX)]);
  }
  const random = [1, 2, 3].map((nth) => randomIn(handlerIdentity, nth));
  return { role, options, storage, now: clock.read(at) / 1000, random, handlers: [...handlers] };
}

/** Simulates the run up to the last of these events. */
function inspect(numbers: readonly number[], test: WorldTest, whole: Run, job: SurveyJob, runner: GuestRunner) {
  const last = Math.max(...numbers);
  const run = { ...whole, eventsMax: last + 1 };
  const { backend, coverage } = runner.cover(test, run, numbers);
  const states = new Map<number, Before>();
  const handlers = new Map<string, number[]>();
  const watching: NodeBackend = {
    begin: (view) => backend.begin(view),
    status: (node) => backend.status(node),
    handle(node, ...call) {
      const earlier = handlers.get(node.id) ?? [];
      if (numbers.includes(world.event) && world.outcome === undefined)
        states.set(world.event, stateBeforeHandler(node, world.now, earlier));
      earlier.push(world.event);
      handlers.set(node.id, earlier);
      backend.handle(node, ...call);
    },
  };
  const { world } = watchRun(test, run, watching, boundsOf(job.manifest));
  world.run();
  const details = runner.trace(test, { run, first: 0, last, size: detailSizes.usual });
  return { states, coverage, details, nodes: world.nodes };
}

const changesIn = (details: RunDetails, numbers: readonly number[]) =>
  details.flatMap(({ n, changes = [] }) => (numbers.includes(n) ? changes : []));

export interface Described {
  readonly event: HandlerEvent;
  readonly question: EventQuestion;
  /** How many different statements its handler executes. */
  readonly statements: number;
}

/** Leaves out the events that say nothing about the student's work, or whose answer does not follow from the state. */
export function questionsAt(
  events: readonly HandlerEvent[],
  test: WorldTest,
  run: Run,
  job: SurveyJob,
  runner: GuestRunner,
): Described[] {
  const numbers = events.map(({ n }) => n);
  const { states, coverage, details, nodes } = inspect(numbers, test, run, job, runner);
  // Without a boot, the details only say that printing changes this run.
  if (!details.some(({ file }) => file !== undefined)) return [];
  const gap = details.find(hasGap)?.n ?? Number.POSITIVE_INFINITY;
  return events.flatMap((event): Described | [] => {
    const before = states.get(event.n);
    const code = codeIn(
      coverage.flatMap(([probe, n]) => (n === event.n ? probe : [])),
      job,
    );
    if (before === undefined || event.n >= gap || !code.isOwn) return [];
    // Nobody should have to shuffle a list by hand. A random timeout is harmless, because timers are not asked for.
    if (code.draws.length > 0 && !event.effects.some(({ kind }) => kind === 'set-timer')) return [];
    const fieldsAfter = (handlers: readonly number[]) => withChanges(noFields, changesIn(details, handlers));
    const fields = fieldsAfter(before.handlers);
    const after = fieldsAfter([...before.handlers, event.n]);
    const common = {
      node: event.node,
      className: test.protocol.roles[before.role]?.export ?? before.role,
      given: givenOf(before, nodes, code),
      storage: before.storage,
      effects: describeEffects(event),
      functions: code.functions,
      event: event.n,
      transcript: null,
    };
    const known = JSON.stringify([common.given, before.storage, fields, event.cause]);
    const isRandom = (text: string) =>
      code.draws.length > 0 && (text.match(/[\w.]{4,}/g) ?? []).some((it) => /\d/.test(it) && !known.includes(it));
    const described = (question: EventQuestion) => ({ event, question, statements: code.statements });

    if (event.cause.kind === 'start') {
      const predictable = bindingsOf(after).filter(([, value]) => !isRandom(value));
      const asked = askedAfterRestart(fieldsAfter(before.handlers.slice(0, 1)), fields, predictable);
      const own = (it: Composite) => bindingsOf(it).filter(([name]) => asked.includes(name));
      return asked.length === 0
        ? []
        : described({ ...common, kind: 'restart', fields: own(fields), after: own(after) });
    }
    if (common.effects.some(isRandom)) return [];
    const isUsed = ([name, value]: Binding) =>
      value !== '[this]' && name.split('.').every((it) => code.words.has(it.replace('#', '')));
    return described({
      ...common,
      kind: 'handler',
      fields: bindingsOf(fields).filter(isUsed),
      cause: describeCause(event),
      changes: differencesOf('', fields, after).map(([name, value]) => [name, isRandom(value) ? '(random)' : value]),
    });
  });
}

/** The code that runs in one event. */
interface Code {
  /** The student wrote some of it, and it reaches no todo. */
  readonly isOwn: boolean;
  readonly statements: number;
  readonly functions: readonly string[];
  /** The identifiers in those functions. A field that is not among them cannot matter. */
  readonly words: ReadonlySet<string>;
  /** The properties that it reads, other than to set timers. */
  readonly properties: ReadonlySet<string>;
  /** The text of each function that calls `random()`. */
  readonly draws: readonly string[];
}

function codeIn(probes: readonly number[], { program, sources }: SurveyJob): Code {
  const executed = probes.flatMap((number) => {
    const source = sources[number];
    return source === undefined ? [] : { ...source, name: program.probed?.probes[number]?.function.name ?? '' };
  });
  const inHandler = executed.filter(({ name }) => !name.endsWith('.status'));
  return {
    isOwn: inHandler.some(({ isOwn }) => isOwn) && !executed.some(({ line }) => /\btodo\(/.test(line)),
    statements: inHandler.length,
    functions: [...new Set(inHandler.map(({ name }) => name))],
    words: wordsIn([...new Set(executed.map((it) => it.function))].join()),
    properties: new Set(executed.flatMap((it) => it.properties)),
    draws: inHandler.filter(({ line }) => /\brandom\(/.test(line)).map((it) => it.function),
  };
}

function givenOf({ options, now, random }: Before, nodes: readonly string[], code: Code): Binding[] {
  const { words, properties, draws } = code;
  const needsRandom = draws.some((text) => !text.includes('setTimer('));
  // Code that sets a timer may use up a random number, and so decide which one the rest of the handler gets.
  const matters = (name: string) => properties.has(name) || (needsRandom && words.has(name));
  const given: Binding[] = [['nodes', short(nodes, VALUE_MAX)]];
  for (const [name, value] of Object.entries(options ?? {}))
    if (matters(name) || properties.has(EVERY_OPTION)) given.push([`options.${name}`, short(value, VALUE_MAX)]);
  if (matters('now')) given.push(['now()', String(now)]);
  if (needsRandom) given.push(['random()', random.map((it) => it.toFixed(3)).join(', then ')]);
  return given;
}

const isInstance = (value: Value): value is Composite =>
  typeof value === 'object' && value.kind === 'object' && value.type !== '';

/** The fields of an instance of a class are listed one by one: "store.sessions". */
const bindingsOf = ({ entries }: Composite, prefix = ''): Binding[] =>
  entries.flatMap(([name, value]): Binding[] =>
    isInstance(value) ? bindingsOf(value, `${prefix}${name}.`) : [[prefix + name, valueText(value, VALUE_MAX)]],
  );

/** Names the one entry of a collection that changes, and otherwise the whole. `name`: '' for the node itself. */
function differencesOf(name: string, before: Value | undefined, after: Value | undefined): Binding[] {
  if (JSON.stringify(before) === JSON.stringify(after)) return [];
  const whole: Binding[] = [[name, after === undefined ? '(removed)' : valueText(after, VALUE_MAX)]];
  if (typeof before !== 'object' || typeof after !== 'object') return whole;
  if (before.kind !== after.kind || before.type !== after.type || after.kind === 'set') return whole;
  const old = new Map(before.entries);
  const fresh = new Map(after.entries);
  const pathTo = (key: string) => {
    if (name === '') return key;
    return after.kind === 'object' ? `${name}.${key}` : `${name}[${key}]`;
  };
  const keys = new Set([...fresh.keys(), ...old.keys()]);
  const parts = [...keys].flatMap((key) => differencesOf(pathTo(key), old.get(key), fresh.get(key)));
  return name === '' || isInstance(after) || parts.length <= 1 ? parts : whole;
}

/** Fields that had changed since the first boot: some that the node recovers, and some that it forgets. */
function askedAfterRestart(initial: Composite, before: Composite, after: readonly Binding[]): string[] {
  const first = new Map(bindingsOf(initial));
  const old = new Map(bindingsOf(before));
  const learned = after.filter(([name]) => old.has(name) && old.get(name) !== first.get(name));
  const kept = learned.flatMap(([name, value]) => (value === first.get(name) ? [] : name));
  const forgotten = learned.flatMap(([name]) => (kept.includes(name) ? [] : name));
  const half = FIELDS_ASKED / 2;
  return [...kept.slice(0, half), ...forgotten, ...kept.slice(half)].slice(0, FIELDS_ASKED);
}
