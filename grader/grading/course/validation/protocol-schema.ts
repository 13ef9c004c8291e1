/** The schemas of a protocol and of rules, and of the names and requests that must fit a test's protocol. */
import type { TSchema } from '@sinclair/typebox';
import { didYouMean } from '../../../engine/base/nearest.ts';
import { factKinds } from '../../../engine/checkers/folds.ts';
import { faultCircumstances, typedCircumstances } from '../../../engine/checkers/likely-cause.ts';
import { type AnyProperty, type Fold, type Inherited, ruleClasses } from '../../../engine/checkers/property.ts';
import type { Watch } from '../../../engine/simulator/script.ts';
import { firstMismatch } from '../../codec/explain.ts';
import { patternMismatch } from '../../codec/pattern.ts';
import { type Shape, shapeOf, tagValues } from '../../codec/shape.ts';
import { errorMessage } from '../errors.ts';
import type { Liberty } from '../liberty.ts';
import type { Protocol, Role, Rule, Test } from '../suite.ts';
import {
  byKind,
  described,
  dictionary,
  either,
  type Fields,
  flag,
  func,
  isObject,
  list,
  object,
  oneOf,
  oneOrMore,
  optional,
  refined,
  type Schema,
  type Scope,
  satisfying,
  shared,
  text,
} from './schema.ts';

const circumstance = satisfying(
  `one of ${[...faultCircumstances, ...typedCircumstances.map((it) => `${it} TYPE`)].map((it) => `"${it}"`).join(', ')}`,
  (value) =>
    faultCircumstances.some((it) => it === value) ||
    (typeof value === 'string' && typedCircumstances.some((it) => value.startsWith(`${it} `))),
);

const conditionalCause = object(
  {
    text: satisfying('a string or a function', (value) => typeof value === 'string' || typeof value === 'function'),
    kinds: optional(list(satisfying('a kind of violation', (value) => 'detailsOf' in Object(value)))),
    when: optional(list(circumstance)),
    unless: optional(list(circumstance)),
    if: optional(func),
  },
  { isOpen: true },
);

const cause = either('a likely cause: a string, a function or an object with text', (value) => {
  if (typeof value === 'string') return text;
  if (typeof value === 'function') return func;
  return isObject(value) ? conditionalCause : undefined;
});

const ruleFields: Fields<Rule> = {
  id: text,
  class: oneOf(...ruleClasses),
  isGuarantee: optional(flag),
  capsOnlyWithHarm: optional(flag),
  rule: described('the sentence that states the rule', text),
  source: described('a string that says where the rule comes from', text),
  cause: oneOrMore(cause),
  lecture: optional(text),
  isUnscored: optional(flag),
};

/** It is open, because a property may serve as a rule. */
export const rule = shared(object<Rule>(ruleFields, { isOpen: true }));

export const foldFields: Fields<Fold<unknown>> = {
  initial: described('a function that returns the first state', func),
  on: object(Object.fromEntries(factKinds.map((kind) => [kind, optional(func)]))),
  watches: optional(func),
  skipsBatch: optional(func),
};

const inheritedProperty = either('a property', () => property);
const propertyFields = {
  ...ruleFields,
  ...foldFields,
  inherits: optional(object<Inherited>({ from: text, notes: text, properties: list(inheritedProperty) })),
};
const invariantFields = {
  ...propertyFields,
  goal: described('a string that says what a run must reach to test the rule', text),
  exercised: described('a function that says whether a state has reached the goal', func),
  atEnd: optional(func),
  judgesStuckRuns: optional(flag),
  judgesPrefixes: optional(flag),
};

export const property: Schema = shared(
  byKind<AnyProperty>(
    'a property',
    {
      always: invariantFields,
      atMost: invariantFields,
      eventually: { ...propertyFields, missing: func },
      sometimes: { ...propertyFields, reached: func },
    },
    { isOpen: true },
  ),
);

const shapes = new WeakMap<TSchema, Shape>();

/** Throws if no codec can be made for the schema. */
function cachedShape(schema: TSchema, name: string): Shape {
  const shape = shapes.get(schema) ?? shapeOf(schema, name);
  shapes.set(schema, shape);
  return shape;
}

const dataSchema = refined<TSchema>(satisfying('a schema, such as Type.Null()', isObject), (schema, path) => {
  try {
    cachedShape(schema, path);
    return undefined;
  } catch (error) {
    return `${path} is not a usable schema. ${errorMessage(error)}`;
  }
});

const role = object<Role>({
  file: text,
  export: text,
  request: dataSchema,
  output: dataSchema,
  status: dataSchema,
  hosts: optional(text),
  hostedFields: optional(list(text)),
  isPlayed: optional(flag),
  isClient: optional(flag),
});

const liberty = object<Liberty>({
  id: text,
  does: text,
  convention: rule,
  watchedIn: list(text),
  alsoWatchedIn: optional(list(text)),
  memory: optional(object<NonNullable<Liberty['memory']>>({ initial: func, note: func })),
  instead: func,
});

export const protocol = refined<Protocol>(
  shared(
    object<Protocol>({
      id: text,
      message: dataSchema,
      roles: dictionary('an object with a `roleOf(…)` for each role', role),
      liberties: optional(list(liberty)),
      fixedRandomness: optional(func),
    }),
  ),
  (value, _, scope) => {
    scope.protocol = value;
    return undefined;
  },
);

/** A string that must be among the `known` ones, unless those are undefined. `plural`: "the world's nodes". */
const nameAmong = (expected: string, plural: string, known: (scope: Scope) => readonly string[] | undefined): Schema =>
  refined<string>(
    satisfying(expected, (value) => typeof value === 'string'),
    (name, path, scope) => {
      const names = known(scope);
      if (names === undefined || names.includes(name)) return undefined;
      return `${path} is "${name}", but ${plural} are ${names.join(', ')}.${didYouMean(name, names)}`;
    },
  );

/** Undefined if the schema does not list them. */
function typesOf(shape: Shape): string[] | undefined {
  const members = shape.kind === 'union' ? shape.alternatives : [shape];
  const types = members.map((member) => (member.kind === 'object' ? tagValues(member, 'type') : []));
  return types.some(({ length }) => length === 0) ? undefined : types.flat().map(String);
}

export const node = nameAmong('the id of a node', "the world's nodes", ({ nodes }) => nodes && [...nodes.keys()]);

export const roleName = nameAmong(
  'the name of a role',
  "the protocol's roles",
  (scope) => scope.protocol && Object.keys(scope.protocol.roles),
);

export const messageType = nameAmong('the type of a message', "the lab's message types", (it) => it.messageTypes);

/** The scope in which each of a lab's tests is checked. The tests need not be valid. */
export function scopeOf(tests: readonly Test[]): Readonly<Scope> {
  const protocols = new Set(tests.flatMap((test) => ('protocol' in test ? [test.protocol] : [])));
  const types = new Set<string>();
  for (const it of protocols) {
    const isValid = protocol.problem(it, '', { messageTypes: undefined }) === undefined;
    const listed = isValid ? typesOf(cachedShape(it.message, 'message')) : undefined;
    if (listed === undefined) return { messageTypes: undefined };
    for (const type of listed) types.add(type);
  }
  return { messageTypes: [...types] };
}

/** For the owner of a `node` and a `request`: the request must fit the schema of that node's role. */
export function requestProblem(
  { node: id, request }: { readonly node: string; readonly request: unknown },
  path: string,
  scope: Scope,
): string | undefined {
  const name = scope.nodes?.get(id) ?? '';
  const schema = scope.protocol?.roles[name]?.request;
  const problem = schema && firstMismatch(cachedShape(schema, 'request'), request, `${path}.request`);
  if (problem === undefined) return undefined;
  const sentence = problem.endsWith('?') ? problem : `${problem}.`;
  return `${sentence} Change this request, or the \`request\` schema of the role "${name}", which ${id} has.`;
}

/** Some value of the watched kind must be able to have the watch's `fields`, or every program would be blamed. */
export function patternProblem(watch: Watch, path: string, { protocol, nodes }: Scope): string | undefined {
  if (watch.fields === undefined || protocol === undefined) return undefined;
  const mismatchWith = (schema: TSchema) =>
    patternMismatch(cachedShape(schema, 'value'), watch.fields, `${path}.fields`);
  if (watch.kind !== 'output' && watch.kind !== 'status') return mismatchWith(protocol.message);
  const own = nodes?.get(watch.node ?? '');
  const problems = Object.entries(protocol.roles)
    .filter(([name]) => own === undefined || name === own)
    .map(([, it]) => mismatchWith(it[watch.kind]));
  if (problems.includes(undefined)) return undefined;
  if (own === undefined) return problems[0];
  return `${problems[0]} Change these fields, or the \`${watch.kind}\` schema of the role "${own}", which ${watch.node} has.`;
}

/** The types of all messages and requests of these valid tests. Undefined if a message's schema does not list them. */
export function typesIn(tests: readonly Test[]): string[] | undefined {
  const { messageTypes } = scopeOf(tests);
  const protocols = new Set(tests.flatMap((test) => ('protocol' in test ? [test.protocol] : [])));
  const roles = [...protocols].flatMap((it) => Object.values(it.roles));
  const requestTypes = roles.flatMap(({ request }) => typesOf(cachedShape(request, 'request')) ?? []);
  return messageTypes && [...new Set([...messageTypes, ...requestTypes])];
}
