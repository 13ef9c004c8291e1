/** Every built-in iterator and every generator inherits from it. Node 20 has no global `Iterator`. */
export const iteratorPrototype: object = Object.getPrototypeOf(Object.getPrototypeOf([].values()));

export const isIterator = (value: object): boolean => Object.prototype.isPrototypeOf.call(iteratorPrototype, value);
