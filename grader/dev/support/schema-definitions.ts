/** Moves what a JSON Schema repeats into `$defs`, so that a published schema describes each shape once. */

/** The keywords under which we look for repeated shapes. Any other keyword is copied as it is. */
export interface Schema {
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly items?: Schema;
  readonly anyOf?: readonly Schema[];
  readonly [keyword: string]: unknown;
}

/** Objects and enumerations. Something like "a string or null" is easier to read where it is used. */
const deservesName = ({ properties, anyOf }: Schema): boolean =>
  properties !== undefined || (anyOf?.every((option) => 'const' in option) ?? false);

/** Changes the direct subschemas. `field` is the name of the nearest field that contains the schema. */
function mapSubschemas(schema: Schema, field: string, change: (inner: Schema, field: string) => Schema): Schema {
  const { properties, items, anyOf } = schema;
  const fields = Object.entries(properties ?? {}).map(([name, inner]) => [name, change(inner, name)]);
  return {
    ...schema,
    ...(properties && { properties: Object.fromEntries(fields) }),
    ...(items && { items: change(items, `${field}Item`) }),
    ...(anyOf && { anyOf: anyOf.map((option) => change(option, field)) }),
  };
}

/** A subschema's JSON → how often it would be written if each repeated shape were written once. */
function countUses(root: Schema): Map<string, number> {
  const uses = new Map<string, number>();
  const count = (schema: Schema, field: string): Schema => {
    const json = JSON.stringify(schema);
    const isRepeated = deservesName(schema) && uses.has(json);
    uses.set(json, (uses.get(json) ?? 0) + 1);
    return isRepeated ? schema : mapSubschemas(schema, field, count);
  };
  count(root, '');
  return uses;
}

/**
 * An equivalent schema, in which every object or enumeration that occurs more than once is a `$ref`. A definition is
 * named after the first field that uses it. `root` must have no `$defs`, and its fields' names must be identifiers.
 */
export function withDefinitions(root: Schema): Schema {
  const uses = countUses(root);
  const names = new Map<string, string>();
  const $defs: Record<string, Schema> = {};
  const unusedName = (field: string): string => {
    let name = field;
    for (let nth = 2; [...names.values()].includes(name); nth++) name = `${field}${nth}`;
    return name;
  };
  const shorten = (schema: Schema, field: string): Schema => {
    const json = JSON.stringify(schema);
    if (!deservesName(schema) || uses.get(json) === 1) return mapSubschemas(schema, field, shorten);
    if (!names.has(json)) {
      const name = unusedName(field);
      names.set(json, name);
      $defs[name] = mapSubschemas(schema, field, shorten);
    }
    return { $ref: `#/$defs/${names.get(json)}` };
  };
  return { ...shorten(root, 'root'), $defs };
}
