/**
 * The steps of a lesson (A1, A2, …). Each has a `todo` in the skeleton, and checks that pass without the later steps.
 * Checks earn no points. They only tell a student how far they have got (`judge/lab/next-steps.ts`).
 */
import type { Json } from '#contract';
import { type Instruction, instructionsOf, type Script } from '../../engine/simulator/script.ts';
import type { LessonStep, PropertyTest, Rule, Scenario, StepCheck, Test } from './suite.ts';

/** A scenario that exists only to check a step. Its run ends when its script does. */
type OwnScenario = Pick<Scenario, 'protocol' | 'world'> & { readonly script: Script } & Partial<
    Pick<Scenario, 'properties'>
  >;
type OwnPropertyTest = Pick<PropertyTest, 'call' | 'cases' | 'check'>;
type Check = (Scenario | OwnScenario | OwnPropertyTest) & Pick<StepCheck, 'about'>;

/** Names the hint or common mistake, by its title in the lesson, that a student gets first if this check fails. */
export const withHint = (title: string, check: Check): Check => ({ ...check, about: title });

/**
 * The checks of one step, named `step-a4`, `step-a4-2`, … A check passes if its script finishes and none of its
 * properties is violated. Any scenario or property test of the lab can serve as one.
 */
export function lessonStep(id: string, title: string, file: string, checks: readonly Check[]): StepCheck[] {
  const name = `step-${id.toLowerCase()}`;
  const ownRule: Rule = {
    id: name,
    class: 'result',
    rule: `The program does what step ${id}, "${title}", asks for.`,
    source: 'the lesson',
    cause: [],
  };
  return checks.map((check, index) => {
    const common = {
      id: index === 0 ? name : `${name}-${index + 1}`,
      title: 'title' in check ? check.title : `a check of step ${id}`,
      part: partOfStep(id),
      step: { id, title, file },
      ownRule,
      ...(check.about !== undefined && { about: check.about }),
    };
    if ('call' in check) return { ...check, ...common, kind: 'property-test' };
    const { protocol, world, properties = [] } = check;
    // Whatever keeps the script from finishing is a failure, with a run to look at. An instruction may be
    // undefined by mistake, and is then left for the suite's validation to name.
    const script = instructionsOf(check.script).map(
      (it): Instruction => (it?.kind === 'assume' ? { ...it, kind: 'expect' } : it),
    );
    if (!('kind' in check)) script.push({ kind: 'end' });
    return { ...common, kind: 'scenario', protocol, world, properties, script };
  });
}

/** The fields that are the same in every property that exists only to check a step. */
export const ofLesson = { kind: 'always', class: 'convention', source: 'the lesson', cause: [] } as const;

/** Two cases for a function that compares its first two arguments: one in each order. */
export const bothWays = (a: Json, b: Json, ...rest: Json[]): Json[][] => [
  [a, b, ...rest],
  [b, a, ...rest],
];

/** Finds a test to use as a check. Throws unless it is a scenario or a property test. */
export function testNamed(tests: readonly Test[], id: string): Scenario | PropertyTest {
  const test = tests.find((it) => it.id === id);
  if (test?.kind === 'scenario' || test?.kind === 'property-test') return test;
  throw new Error(`A step names "${id}", but there is no such scenario or property test.`);
}

export const partOfStep = (id: string): string => id.charAt(0);

/** Each step once, in the order of the checks. */
export const stepsOf = (checks: readonly StepCheck[]): LessonStep[] => [
  ...new Map(checks.map(({ step }) => [step.id, step])).values(),
];

/** "A4: fetch the parts" → "A4". A step has a single digit, so ids can be compared as strings. */
export const stepOfTodo = (text: string): string | undefined => /^([A-Z]\d):/.exec(text)?.[1];

/** A call of `todo` that names its step. */
export interface StepTodo {
  readonly step: string;
  readonly file: string;
  readonly line: number;
  /** Without the step's id. */
  readonly text: string;
}

/** Comments and strings are matched too, so that nothing inside them is mistaken for a call. */
const todoOrSkipped = /\btodo\(\s*(['"`])((?:\\.|(?!\1)[^\\\n])*)\1|\/\/.*|\/\*[\s\S]*?(?:\*\/|$)|(['"`]).*?\3/g;

/** The todos that are left in these files (name → text), whether or not a run would reach them. */
export function stepTodosIn(files: ReadonlyMap<string, string>): StepTodo[] {
  const todos: StepTodo[] = [];
  for (const [file, source] of files) {
    let line = 1;
    let counted = 0;
    for (const match of source.matchAll(todoOrSkipped)) {
      const text = match[2] ?? '';
      const step = stepOfTodo(text);
      if (step === undefined) continue;
      line += source.slice(counted, match.index).split('\n').length - 1;
      counted = match.index;
      todos.push({ step, file, line, text: text.slice(`${step}:`.length).trim() });
    }
  }
  return todos;
}

/** For each todo in the source: its step, if it names one, and the lab's number, if `withTodosOfLab` has added it. */
export const todoOwnersIn = (
  source: string,
): { readonly lab: string | undefined; readonly step: string | undefined }[] =>
  [...source.matchAll(todoOrSkipped)]
    .filter(([call]) => call.startsWith('todo'))
    .map(([, , text = '']) => {
      const [, lab, rest = text] = /^Lab (\d+), step (.*)/.exec(text) ?? [];
      return { lab, step: stepOfTodo(rest) };
    });

/** `todo('D1: …')` → `todo('Lab 05, step D1: …')`, so that a later lab does not take it for one of its own steps. */
export const withTodosOfLab = (number: string, source: string): string =>
  source.replace(todoOrSkipped, (call, quote: string, text = '') =>
    stepOfTodo(text) === undefined ? call : call.replace(quote, `${quote}Lab ${number}, step `),
  );
