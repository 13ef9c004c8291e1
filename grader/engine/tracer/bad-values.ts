/**
 * Finds the values that JavaScript makes where Python would raise an exception, and follows them to where they arose.
 */
import type { DependenceGraph } from './dependence-graph.ts';
import { type Evaluation, evaluationsIn, isObject } from './evaluation.ts';

/** One mistake tends to repeat, so the first few evaluations of each site are enough. */
const PER_SITE_MAX = 20;

const isSpoiltString = (value: unknown): boolean =>
  typeof value === 'string' && value.length < 1000 && /undefined|NaN|\[object /.test(value);

function isBad({ value, site: { form, needs }, isFinished }: Evaluation): boolean {
  if (!isFinished || form.kind === 'literal') return false;
  if (value === undefined) return needs !== undefined;
  return isObject(value) ? needs === 'primitive' : Number.isNaN(value) || isSpoiltString(value);
}

/** Every NaN, `undefined` that is used as a value, object that is used as a number, and string built from these. */
export function badValuesIn({ statements }: DependenceGraph): Evaluation[] {
  const counts = new Map<Evaluation['site'], number>();
  return [...statements.values()]
    .flatMap((all) => all.flatMap(evaluationsIn).filter(isBad))
    .filter(({ site }) => {
      counts.set(site, (counts.get(site) ?? 0) + 1);
      return (counts.get(site) ?? 0) <= PER_SITE_MAX;
    });
}

/** Where the value first appears and, if it was computed from an `undefined`, where that does. */
export function originsOf(bad: Evaluation): Evaluation[] {
  if (isObject(bad.value)) return [bad];
  const isSame = ({ value, isFinished, site }: Evaluation) =>
    isFinished && Object.is(value, bad.value) && (value !== undefined || site.use.kind !== 'key');
  let origin = bad;
  for (const seen = new Set([bad]); ; seen.add(origin)) {
    const { source, returns = [], operands } = origin;
    const next = [source, ...returns, ...operands].find((it) => it !== undefined && isSame(it) && !seen.has(it));
    if (next === undefined) break;
    origin = next;
  }
  // The program means this string.
  if (typeof bad.value === 'string' && origin.site.form.kind === 'literal') return [];
  const input = origin.operands.find((it) => it.isFinished && it.value === undefined);
  return bad.value === undefined || input === undefined ? [origin] : [origin, ...originsOf(input)];
}
