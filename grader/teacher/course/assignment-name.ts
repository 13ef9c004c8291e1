/** Reads an assignment's name. It imports nothing, so the CLI can use it without starting more slowly. */

/** "09B" is part B of lab 09. Anything else names a whole lab. */
export function labAndPart(name: string): { readonly lab: string; readonly part?: string } {
  const [, lab = name, part] = /^(\d+) ?([a-z]+)$/i.exec(name) ?? [];
  return part === undefined ? { lab } : { lab, part };
}
