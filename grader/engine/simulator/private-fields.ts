/** The `#private` fields of a program's objects. `compiler/private-members.ts` makes each class register its own. */

/** The name includes its `#`. */
export type PrivateField = readonly [name: string, value: unknown];

/** Has an entry for each field that one class declares: false if the object lacks that field. */
type Reader = (object: object) => readonly (PrivateField | false)[];

/** By prototype, and for static fields by class. */
const readers = new WeakMap<object, Reader>();

export function registerPrivateFields(type: { readonly prototype: object }, reader: Reader): void {
  readers.set(type, reader);
  readers.set(type.prototype, reader);
}

/** Base classes come first. */
function readersOf(object: object): Reader[] {
  const found: Reader[] = [];
  for (let at: object | null = object; at !== null; at = Object.getPrototypeOf(at)) {
    const reader = readers.get(at);
    if (reader !== undefined) found.unshift(reader);
  }
  return found;
}

/** Private methods count too: only the class's constructor can make an object that has them. */
export const hasPrivateMembers = (object: object): boolean => readersOf(object).length > 0;

/** Runs none of the student's code. A class and its base class may use the same name. */
export const privateFieldsOf = (object: object): PrivateField[] =>
  readersOf(object).flatMap((reader) => reader(object).filter((field) => field !== false));
