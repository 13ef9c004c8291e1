/**
 * Must be imported before SES, which keeps the `Object.freeze` it finds. Once a prototype of a typed array has gone
 * through `Object.freeze`, V8 writes elements slowly (measured: 100 ns instead of 7), and the guest writes every answer
 * that way. The same prototypes, frozen property by property, are just as frozen and leave those writes fast.
 */
const freeze = Object.freeze;

const typed: object = Object.getPrototypeOf(Uint8Array.prototype);
const prototypesOfTypedArrays = new Set<unknown>([
  Object.prototype,
  typed,
  Uint8Array.prototype,
  Uint32Array.prototype,
  Float64Array.prototype,
]);

function freezeByProperty(prototype: object): void {
  Object.preventExtensions(prototype);
  for (const key of Reflect.ownKeys(prototype)) {
    const found = Object.getOwnPropertyDescriptor(prototype, key);
    const data = found !== undefined && 'value' in found;
    Object.defineProperty(prototype, key, data ? { writable: false, configurable: false } : { configurable: false });
  }
}

Object.freeze = ((value: object) => {
  if (!prototypesOfTypedArrays.has(value)) return freeze(value);
  freezeByProperty(value);
  if (!Object.isFrozen(value)) throw new Error('a prototype is not frozen');
  return value;
}) as typeof Object.freeze;

/** Call it once SES has been imported. */
export function restoreFreeze(): void {
  Object.freeze = freeze;
}
