/** The fields that describe a rule, for a property whose wording does not matter. */
export const about = (id: string) =>
  ({ id, rule: `Rule ${id}.`, class: 'safety', source: 'here', cause: 'a bug', lecture: id }) as const;
