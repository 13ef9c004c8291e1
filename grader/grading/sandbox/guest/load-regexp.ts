/**
 * A `RegExp` that accepts only Node 20's syntax: newer patterns are errors there, so they must be errors everywhere.
 */

export type RegExpLike = new (pattern: RegExp | string, flags?: string) => RegExp;

/** Rejects `(?i:…)` and duplicate group names. Uses `exec`, because `matchAll` would construct a `RegExp` again. */
function refuseNewer(source: string): void {
  // Escapes and character classes are matched only to skip them.
  const group = /\\.|\[(?:\\.|[^\]\\])*\]|\(\?(?:<([^=!>][^>]*)>|([a-z-]+):)/g;
  const names = new Set<string>();
  for (let found = group.exec(source); found !== null; found = group.exec(source)) {
    const [, name, modifiers] = found;
    if (modifiers !== undefined) throw new SyntaxError(tooNew('modifiers such as (?i:…)'));
    if (name !== undefined && names.has(name)) throw new SyntaxError(tooNew(`two groups named ${name}`));
    if (name !== undefined) names.add(name);
  }
}

function tooNew(what: string): string {
  return `Regular expression with ${what}: this is newer than the course's language.`;
}

/** The built-in getters, which the object's own properties cannot replace. */
const getter = (name: 'source' | 'flags') => {
  const get = Object.getOwnPropertyDescriptor(RegExp.prototype, name)?.get;
  return (pattern: RegExp): string => String(Reflect.apply(get as () => unknown, pattern, [])); // every engine has it
};
const sourceOf = getter('source');
const flagsOf = getter('flags');

export function courseRegExp(real: RegExpLike): RegExpLike {
  function Patterns(pattern?: unknown, flags?: unknown): RegExp {
    // Convert to a string once, so that the engine gets exactly what was checked.
    const isCopy = pattern instanceof real;
    let source = '';
    if (isCopy) source = sourceOf(pattern);
    else if (pattern !== undefined) source = String(pattern);
    refuseNewer(source);
    let flagText = '';
    if (flags !== undefined) flagText = String(flags);
    else if (isCopy) flagText = flagsOf(pattern);
    return Reflect.construct(real, [source, flagText], new.target ?? Patterns);
  }
  Object.defineProperties(Patterns, {
    name: { value: 'RegExp' },
    length: { value: 2 },
    prototype: { value: real.prototype, writable: false },
    [Symbol.species]: {
      configurable: true,
      get(this: unknown) {
        return this;
      },
    },
  });
  return Patterns as unknown as RegExpLike; // a function called with and without `new`
}
