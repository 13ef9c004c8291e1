/**
 * Hand-written histories for the rules of every lab: `solutions/LAB/evidence/rules.txt`. Each case has a name, the
 * steps, and the expected outcome: `=> holds`, `=> holds, not exercised`, `=> violated` or `=> undecided`.
 *
 * The outcome is always written by hand, and a rule that disagrees with it fails `check`. With `--update`,
 * `check` only writes the rule's explanation after `violated` or `undecided`.
 *
 *     == promise-kept                            the rule; `in TEST` where a test gives it other parameters
 *     nodes a1 a2 s1 s2                          valid from here on, like `heals MS`, `until MS` (default 1000)
 *     options {"delay":10}                       and what every node has as `this.options`, or one: `options a1 {…}`
 *     $asks = a1 < s1 accept 3 x                 a name for some steps
 *
 *     another acceptor promised
 *       $asks; a2 > s2 promise 5; a1 > s1 accepted 3 x
 *       => holds, not exercised
 *
 * The steps. An effect (> says shows sets appends truncates discards deletes puts) belongs to the handler that its node
 * is in:
 *
 *     a1 asked propose x                         the workload makes a request
 *     a1 > s1 promise 5 -                        a message leaves
 *     s1 < a1                                    the link's last message arrives; or this one: `s1 < a1 promise 5 -`
 *     a1 wakes                                   a timer fires: a new handler begins
 *     a1 says learned x                          output
 *     a1 shows 5 [3 x]                           its status changes; `a1 observed …` when the world reads it
 *     a1 ends 5 [3 x]                            its handler ends with this status (default: the same as before)
 *     a1 resumes                                 a pause ends
 *     a1 sets key 1; a1 appends log 2 lazily     storage; also `deletes KEY`, `truncates log FROM` and
 *                                                `discards log BEFORE` (default: all)
 *     a1 puts 0/3 x bad; a1 page 0/3 decays      its disk: copy/page, data, fate; decays, revives, or torn DATA
 *     a1 crashes; a1 boots; healed; @700         `@700`: from here on, the time is 700 ms
 *
 * Values are words in the order of the schema's fields: `-` is null, yes and no are booleans, [a b] is a list or marks
 * a record, {k:v} is a map. Fields left out at the end are absent.
 */

import type { Json } from '#contract';
import { Folds } from '../../../engine/checkers/folds.ts';
import { type AnyProperty, contextOf, type PropertyContext } from '../../../engine/checkers/property.ts';
import { wrap } from '../../../engine/trace/text.ts';
import { allTests, type Protocol, type Suite, type Test } from '../../../grading/course/suite.ts';
import { StepReader } from './history.ts';

interface Judgement {
  readonly outcome: 'holds' | 'holds, not exercised' | 'violated' | 'undecided';
  readonly because?: string;
}

/** What the lines without steps have set so far. */
interface Settings {
  rule: RuleInTest | undefined;
  /** "$asks" → its steps. */
  readonly names: Map<string, string>;
  readonly world: {
    nodes: string[];
    options: Json;
    readonly optionsOf: Map<string, Json>;
    healAt: number | null;
    until: number;
  };
}

/** A `rules.txt` with up-to-date explanations. Throws if any history does not have the outcome that it expects. */
export function judgedText(text: string, suite: Suite): string {
  const settings: Settings = {
    rule: undefined,
    names: new Map(),
    world: { nodes: [], options: {}, optionsOf: new Map(), healAt: null, until: 1000 },
  };
  const surprises: string[] = [];
  const blocks: string[] = [];
  for (const block of text.trimEnd().split(/\n{2,}/)) {
    const lines = block.split('\n');
    if (lines.some((line) => line.startsWith(' '))) {
      blocks.push(judgedCase(lines, settings, surprises));
    } else {
      for (const line of lines) applySetting(line, settings, suite);
      blocks.push(block);
    }
  }
  if (surprises.length > 0) throw new Error(`Fix the rule, or edit the outcome by hand:\n${surprises.join('\n')}`);
  return `${blocks.join('\n\n')}\n`;
}

function applySetting(line: string, settings: Settings, suite: Suite): void {
  const { names, world } = settings;
  const [word = '', ...rest] = line.split(' ');
  if (word === '==') settings.rule = ruleIn(suite, rest);
  else if (word === 'nodes') world.nodes = rest;
  else if (word === 'options') {
    const [node = ''] = rest;
    if (node.startsWith('{')) world.options = JSON.parse(rest.join(' '));
    else world.optionsOf.set(node, JSON.parse(rest.slice(1).join(' ')));
  } else if (word === 'heals') world.healAt = rest[0] === '-' ? null : Number(rest[0]);
  else if (word === 'until') world.until = Number(rest[0]);
  else if (word.startsWith('$')) names.set(word, expanded(rest.slice(1).join(' '), names));
  else if (word !== '#') throw new Error(`"${line}" has no steps below it, and sets nothing.`);
}

/** The case with the rule's verdict at its end. Adds a sentence to `surprises` if it expects another outcome. */
function judgedCase(lines: readonly string[], { rule, names, world }: Settings, surprises: string[]): string {
  const [title = ''] = lines;
  if (rule === undefined) throw new Error(`"${title}" comes before any rule.`);
  const end = lines.findIndex((line) => line.startsWith('  => '));
  const steps = lines.slice(1, end < 0 ? undefined : end);
  const history = expanded(steps.map((line) => line.trim()).join(' '), names);
  const { outcome, because } = judgementOf(rule, history, contextOf(nodesOf(world), world));
  const verdict = because === undefined ? outcome : `${outcome}: ${because}`;
  const expected = lines[end]?.slice('  => '.length).split(':')[0] ?? 'nothing';
  if (expected !== outcome) surprises.push(`${rule.property.id}, "${title}": expected ${expected}, got ${verdict}`);
  return [title, ...steps, ...wrap(`=> ${verdict}`, 118, 99).map((line) => `  ${line}`)].join('\n');
}

const nodesOf = ({ nodes, options, optionsOf }: Settings['world']) =>
  nodes.map((id) => ({ id, role: '', options: optionsOf.get(id) ?? options }));

interface RuleInTest {
  readonly property: AnyProperty;
  readonly protocol: Protocol;
}

/** An inherited rule is found only in a test that is named, and only if that has no such rule of its own. */
function ruleIn(suite: Suite, [id, , test]: readonly string[]): RuleInTest {
  for (const one of allTests(suite)) {
    const own = propertiesOf(one);
    const inherited = one.id === test ? own.flatMap(({ inherits }) => inherits?.properties ?? []) : [];
    const property = (test === undefined || one.id === test) && [...own, ...inherited].find((it) => it.id === id);
    if (property && 'protocol' in one) return { property, protocol: withAllRoles(one.protocol, suite) };
  }
  throw new Error(`No test${test === undefined ? '' : ` ${test}`} of lab ${suite.lab} has the property ${id}.`);
}

/** A test may leave out the roles that it does not run, but a history of its rules may have them. */
function withAllRoles(protocol: Protocol, suite: Suite): Protocol {
  if (Object.keys(protocol.roles).length === 1) return protocol;
  const others = allTests(suite).flatMap((it) =>
    'protocol' in it && it.protocol.id === protocol.id ? it.protocol : [],
  );
  return { ...protocol, roles: Object.assign({ ...protocol.roles }, ...others.map((it) => it.roles), protocol.roles) };
}

const propertiesOf = (test: Test): readonly AnyProperty[] => ('properties' in test ? test.properties : []);

const expanded = (steps: string, names: ReadonlyMap<string, string>): string =>
  steps.replace(/\$[\w-]+/g, (name) => {
    const found = names.get(name);
    if (found === undefined) throw new Error(`${name} is not defined.`);
    return found;
  });

/** What the rule says of these steps. The number after ① or ② is that of a step, from 1. */
export function judge(rule: RuleInTest, steps: string, context: PropertyContext): string {
  const { outcome, because } = judgementOf(rule, steps, context);
  return because ?? outcome;
}

function judgementOf({ property, protocol }: RuleInTest, steps: string, context: PropertyContext): Judgement {
  const folds = new Folds([property], context);
  const stepOf = new Map<number, number>();
  const marks = (first: number, second: number) =>
    [first, second].map((ref, i) => ` ${'①②'.charAt(i)}${stepOf.get(ref) ?? 'end'}`).join('');
  const facts = new StepReader(protocol, context.nodes).factsOf(steps);
  for (const { kind, fact, step } of facts) {
    stepOf.set(fact.ref, step);
    if (!folds.fact(kind, fact)) continue;
    const { because, first, second } = folds.violated[0]!.violation; // it has just been violated
    return { outcome: 'violated', because: because + marks(first, second) };
  }
  const { violated, ranOut } = folds.atEnd(-1);
  const [end] = violated;
  if (end !== undefined) {
    const { because, first } = end.violation;
    // Only some rules name the fact that shows what is missing.
    const mark = property.kind === 'eventually' && stepOf.has(first) ? ` ①${stepOf.get(first)}` : '';
    return { outcome: 'violated', because: because + mark };
  }
  const undecided = ranOut.get(property);
  if (undecided !== undefined) return { outcome: 'undecided', because: undecided };
  return { outcome: folds.reached(property) ? 'holds' : 'holds, not exercised' };
}
