/**
 * Call it before freezing `prototype`. A frozen prototype would reject `object[key] = …` on a program's own object,
 * though that changes nothing shared (the "override mistake"). With a pair of accessors on the prototype, the object
 * gets a property of its own, as it would without freezing.
 */
export function allowOverride(prototype: object, key: PropertyKey): void {
  const found = Object.getOwnPropertyDescriptor(prototype, key);
  if (found === undefined || !('value' in found) || found.configurable !== true) return;
  const value: unknown = found.value;
  const accessors = {
    get() {
      return value;
    },
    set(this: object, own: unknown) {
      if (this === prototype) throw new TypeError(`${String(key)} of a shared prototype cannot change`);
      Object.defineProperty(this, key, { value: own, writable: true, enumerable: true, configurable: true });
    },
  };
  Object.defineProperty(prototype, key, { ...accessors, enumerable: false, configurable: true });
}
