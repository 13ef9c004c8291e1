/** A real node reports how many keys it has, instead of listing them. */
import type { Protocol } from '#course';

/** Its `data` is always empty. */
export type Summary<Status> = Status & { readonly keys: number };

/** A `data` that is not a list stays as it is, so that the error names that field and what it should be. */
export function summarise(status: unknown): unknown {
  const fields = Object(status);
  if (!('data' in fields)) return status;
  return Array.isArray(fields.data) ? { ...fields, data: [], keys: fields.data.length } : fields;
}

/** The same protocol, for summarised statuses. `keys` is not required, because no program is asked for it. */
export function withSummaries(protocol: Protocol): Protocol {
  const roles = Object.entries(protocol.roles).map(([name, role]) => {
    const fields = role.status?.properties ?? {};
    if (!('data' in fields)) return [name, role];
    const properties = { ...fields, keys: fields.offset }; // both are counts
    return [name, { ...role, status: { ...role.status, properties } }];
  });
  return { ...protocol, roles: Object.fromEntries(roles) };
}
