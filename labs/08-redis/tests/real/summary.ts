/** A real node reports how many keys it has, instead of listing them. */
import type { Protocol } from '#course';

export type Summary<Status> = Omit<Status, 'data'> & { readonly keys: number };

/** Anything without a list of `data` stays as it is, for the schema to judge. */
export function summarise(status: unknown): unknown {
  const { data, ...rest } = Object(status);
  return Array.isArray(data) ? { ...rest, keys: data.length } : status;
}

/** The same protocol, for summarised statuses. */
export function withSummaries(protocol: Protocol): Protocol {
  const roles = Object.entries(protocol.roles).map(([name, role]) => {
    const { data, ...fields } = role.status?.properties ?? {};
    if (data === undefined) return [name, role];
    const properties = { ...fields, keys: fields.offset }; // both are counts
    return [name, { ...role, status: { ...role.status, properties, required: Object.keys(properties) } }];
  });
  return { ...protocol, roles: Object.fromEntries(roles) };
}
