/**
 * Narrows a conflict down to the parts of a value that are wrong. A legal order of a history is still legal if some
 * parts are ignored, so a conflict within a few parts is a real one, whatever happened to the others.
 */
import { showName } from '../../trace/quote.ts';
import { blameInTime, cutAfter, inOrderOfAnswers } from './blame.ts';
import { type History, type Illegal, operationAt } from './history.ts';
import type { AnyModel } from './model.ts';
import { type OrderOptions, search } from './search.ts';

/** For all searches together. If they run out, more parts are shown than necessary. */
const stepsMax = 50_000;
/** How many further wrong parts are named. */
const namedMax = 3;

/** `whole`: the conflict with all parts, which is returned as it is if the model has none. */
export function blameParts(
  history: History<unknown>,
  places: readonly number[],
  model: AnyModel,
  options: OrderOptions,
  whole: Illegal,
): Illegal {
  if (model.parts === undefined) return whole;
  const { of, only } = model.parts;
  const answered = inOrderOfAnswers(history, places);
  const cut = cutAfter(history, places, answered, answered.indexOf(whole.second) + 1);
  const operations = cut.places.map((place) => {
    const { input, answer } = operationAt(cut.history, place);
    const touched = of(input, answer?.output);
    // A read also says which parts are absent.
    const isAboutAll = touched.length === 0 || (answer !== undefined && model.reads?.(input, answer.output));
    return { place, touched, isAboutAll };
  });
  const budget = { left: stepsMax };

  function conflictIn(parts: readonly string[]): Illegal | undefined {
    const relevant = operations
      .filter(({ touched, isAboutAll }) => isAboutAll || touched.some((it) => parts.includes(it)))
      .map(({ place }) => place);
    const found = search(cut.history, relevant, only(parts), options, budget);
    if (found.kind !== 'illegal') return undefined;
    return { ...blameInTime(cut.history, relevant, only(parts), options, found), parts };
  }

  const all = [...new Set(operations.flatMap(({ touched }) => touched))];
  const combined = combine(all.flatMap((part) => conflictIn([part]) ?? []));
  if (combined !== undefined) return combined;
  // Each part is right by itself, but they are not from the same instant.
  let smallest = whole;
  for (const part of all) smallest = conflictIn((smallest.parts ?? all).filter((it) => it !== part)) ?? smallest;
  return smallest;
}

/** Describes one conflict between two operations and one part that nobody wrote, and lists the other parts. */
function combine(conflicts: readonly Illegal[]): Illegal | undefined {
  const ofTwo = conflicts.find(({ first, second }) => first !== second);
  const unwritten = conflicts.find(({ first, second }) => first === second);
  const told = [ofTwo, unwritten].filter((it) => it !== undefined);
  const sentences = told.map(({ because }) => because);
  const others = conflicts.filter((it) => !told.includes(it)).flatMap(({ parts = [] }) => parts);
  const more = others.length > namedMax ? ` and ${others.length - namedMax} more` : '';
  if (others.length > 0)
    sentences.push(`The results for ${others.slice(0, namedMax).map(showName).join(', ')}${more} are wrong too.`);
  return told[0] && { ...told[0], because: sentences.join(' ') };
}
