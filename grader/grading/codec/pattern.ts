/** Checks a pattern, which has only some of a value's fields, against the schema of that value. */
import { didYouMean } from '../../engine/base/nearest.ts';
import { firstMismatch } from './explain.ts';
import { type Shape, tagValues } from './shape.ts';

/** Why no value of this shape can match the pattern, as a sentence that starts with `path`. Undefined if one can. */
export function patternMismatch(shape: Shape, pattern: unknown, path: string): string | undefined {
  if (typeof pattern !== 'object' || pattern === null) return asSentence(firstMismatch(shape, pattern, path));
  const parts = Object.entries(pattern);
  const firstIn = (shapeAt: (key: string) => Shape | undefined, keys: readonly string[] = []) => {
    for (const [key, part] of parts) {
      const at = Array.isArray(pattern) ? `${path}[${key}]` : `${path}.${key}`;
      const inner = shapeAt(key);
      if (inner === undefined)
        return `${at} is not a known field.${didYouMean(key, keys) || ` The fields are ${keys.join(', ')}.`}`;
      const problem = patternMismatch(inner, part, at);
      if (problem !== undefined) return problem;
    }
    return undefined;
  };
  switch (shape.kind) {
    case 'object': {
      const names = shape.fields.map(({ name }) => name);
      return firstIn((key) => shape.fields.find(({ name }) => name === key)?.shape, names);
    }
    case 'record':
      return firstIn(() => shape.value);
    case 'array':
      return firstIn(() => shape.item);
    case 'tuple':
      return firstIn((key) => shape.items[Number(key)], Object.keys(shape.items));
    case 'union': {
      const problems = shape.alternatives.map((it) => patternMismatch(it, pattern, path));
      if (problems.includes(undefined)) return undefined;
      // The author most likely meant the alternative that has the pattern's tag, or else the first that has fields.
      const { tag } = shape;
      if (tag === null || !Object.hasOwn(pattern, tag))
        return problems[shape.alternatives.findIndex(({ kind }) => kind === 'object')] ?? problems[0];
      const tags = shape.alternatives.map((it) => (it.kind === 'object' ? tagValues(it, tag) : []));
      const given = Object(pattern)[tag];
      const meant = problems[tags.findIndex((values) => values.includes(given))];
      return meant ?? patternMismatch({ kind: 'enum', values: tags.flat() }, given, `${path}.${tag}`);
    }
    default:
      return asSentence(firstMismatch(shape, pattern, path));
  }
}

const asSentence = (problem: string | undefined): string | undefined =>
  problem === undefined || problem.endsWith('?') ? problem : `${problem}.`;
