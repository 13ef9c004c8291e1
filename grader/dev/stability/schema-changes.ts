/** Compares two JSON Schemas from the point of view of a script that reads their values. */

/** The keywords that give a report its shape. */
export interface Schema {
  readonly type?: string;
  readonly const?: unknown;
  readonly anyOf?: readonly Schema[];
  readonly items?: Schema;
  readonly properties?: { readonly [name: string]: Schema };
  readonly required?: readonly string[];
}

const optionsOf = (schema: Schema): Schema[] => schema.anyOf?.flatMap(optionsOf) ?? [schema];
const typesOf = (schema: Schema): string =>
  [...new Set(optionsOf(schema).map(({ type }) => type ?? 'anything'))].sort().join(' or ');

/** New fields are allowed, and so are new options of a union that already has their type. */
export function breakingChanges(before: Schema, after: Schema, path = 'report'): string[] {
  if (typesOf(before) !== typesOf(after)) return [`${path} was ${typesOf(before)}, and is ${typesOf(after)}`];
  return optionsOf(before).flatMap((option) => {
    const candidates = optionsOf(after).filter(({ type }) => type === option.type);
    const changes = candidates.map((candidate) => changesToOption(option, candidate, path));
    const [fewest = []] = changes.sort((a, b) => a.length - b.length);
    return fewest;
  });
}

function changesToOption(before: Schema, after: Schema, path: string): string[] {
  if (before.const !== after.const) return [`${path} is no longer ${before.const ?? `any ${before.type}`}`];
  if (before.items !== undefined) return breakingChanges(before.items, after.items ?? {}, `${path}[]`);
  return Object.entries(before.properties ?? {}).flatMap(([name, field]) => {
    const successor = after.properties?.[name];
    if (successor === undefined) return `${path}.${name} is gone`;
    if (before.required?.includes(name) && !after.required?.includes(name)) return `${path}.${name} may be missing`;
    return breakingChanges(field, successor, `${path}.${name}`);
  });
}
