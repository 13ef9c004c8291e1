/** The members of the built-in objects in the course's language. The seal removes all others. */

const func = 'length name prototype';
const nativeError = 'constructor name message';

/**
 * Path → the names of its members, with `@@` before a well-known symbol. They are those of Node 20.19 and of
 * `guest/load-polyfills.ts`, without what depends on the locale (`localeCompare`, `toLocale…`), and without `RegExp`'s
 * statics, which remember the last match of any program.
 */
export const builtInMembers: Readonly<Record<string, string>> = {
  Object:
    `${func} assign getOwnPropertyDescriptor getOwnPropertyDescriptors getOwnPropertyNames getOwnPropertySymbols ` +
    'hasOwn is preventExtensions seal create defineProperties defineProperty freeze getPrototypeOf setPrototypeOf ' +
    'isExtensible isFrozen isSealed keys entries fromEntries values groupBy',
  'Object.prototype':
    'constructor __defineGetter__ __defineSetter__ hasOwnProperty __lookupGetter__ __lookupSetter__ ' +
    'isPrototypeOf propertyIsEnumerable toString valueOf __proto__',
  'Function.prototype': 'length name arguments caller constructor apply bind call toString @@hasInstance',
  Array: `${func} isArray from of @@species`,
  'Array.prototype':
    'length constructor at concat copyWithin fill find findIndex findLast findLastIndex lastIndexOf pop push ' +
    'reverse shift unshift slice sort splice includes indexOf join keys entries values forEach filter flat ' +
    'flatMap map every some reduce reduceRight toString toReversed toSorted toSpliced with ' +
    '@@iterator @@unscopables',
  Map: `${func} groupBy @@species`,
  'Map.prototype':
    'constructor get set has delete clear entries forEach keys size values getOrInsert getOrInsertComputed ' +
    '@@toStringTag @@iterator',
  Set: `${func} @@species`,
  'Set.prototype':
    'constructor has add delete clear entries forEach size values keys difference intersection isDisjointFrom ' +
    'isSubsetOf isSupersetOf symmetricDifference union @@toStringTag @@iterator',
  WeakMap: func,
  'WeakMap.prototype': 'constructor delete get set has getOrInsert getOrInsertComputed @@toStringTag',
  WeakSet: func,
  'WeakSet.prototype': 'constructor delete has add @@toStringTag',
  Number:
    `${func} isFinite isInteger isNaN isSafeInteger parseFloat parseInt MAX_VALUE MIN_VALUE NaN NEGATIVE_INFINITY ` +
    'POSITIVE_INFINITY MAX_SAFE_INTEGER MIN_SAFE_INTEGER EPSILON',
  'Number.prototype': 'constructor toExponential toFixed toPrecision toString valueOf',
  String: `${func} fromCharCode fromCodePoint raw`,
  'String.prototype':
    'length constructor at charAt charCodeAt codePointAt concat endsWith includes indexOf isWellFormed ' +
    'lastIndexOf match matchAll padEnd padStart repeat replace replaceAll search slice split substr substring ' +
    'startsWith toString toWellFormed trim trimStart trimLeft trimEnd trimRight toLowerCase toUpperCase ' +
    'valueOf normalize anchor big blink bold fixed fontcolor fontsize italics link small strike sub sup @@iterator',
  Boolean: func,
  'Boolean.prototype': 'constructor toString valueOf',
  'Symbol.prototype': 'constructor toString valueOf description @@toStringTag @@toPrimitive',
  RegExp: `${func} @@species`,
  'RegExp.prototype':
    'constructor exec dotAll flags global hasIndices ignoreCase multiline source sticky unicode toString test ' +
    'unicodeSets @@match @@matchAll @@replace @@search @@split',
  BigInt: `${func} asUintN asIntN`,
  'BigInt.prototype': 'constructor toString valueOf @@toStringTag',
  'Error.prototype': `${nativeError} toString`,
  AggregateError: func,
  'AggregateError.prototype': nativeError,
  EvalError: func,
  'EvalError.prototype': nativeError,
  RangeError: func,
  'RangeError.prototype': nativeError,
  ReferenceError: func,
  'ReferenceError.prototype': nativeError,
  SyntaxError: func,
  'SyntaxError.prototype': nativeError,
  TypeError: func,
  'TypeError.prototype': nativeError,
  URIError: func,
  'URIError.prototype': nativeError,
  JSON: 'parse stringify @@toStringTag',
  Reflect:
    'defineProperty deleteProperty apply construct get getOwnPropertyDescriptor getPrototypeOf has isExtensible ' +
    'ownKeys preventExtensions set setPrototypeOf @@toStringTag',
  '%ArrayIterator%': 'next @@toStringTag',
  '%MapIterator%': 'next @@toStringTag',
  '%SetIterator%': 'next @@toStringTag',
  '%StringIterator%': 'next @@toStringTag',
  '%RegExpStringIterator%': 'next @@toStringTag',
  Iterator: `${func} from`,
  'Iterator.prototype':
    'constructor drop every filter find flatMap forEach map reduce some take toArray @@toStringTag @@iterator',
  '%GeneratorFunction%': 'prototype constructor @@toStringTag',
  '%Generator%': 'constructor next return throw @@toStringTag',
};

/** The same for the globals of which SES gives programs a version of its own. */
export const tamedMembers = {
  Error: `${func} captureStackTrace`,
  Symbol:
    `${func} for keyFor asyncIterator hasInstance isConcatSpreadable iterator match matchAll replace search ` +
    'species split toPrimitive toStringTag unscopables',
} as const;

const allMembers = new Map(Object.entries({ ...builtInMembers, ...tamedMembers }));

/** Whether a listed global neither has this member nor inherits it. */
export function lacksMember(global: string, member: string): boolean {
  const owners = [global, 'Function.prototype', 'Object.prototype', ...(global.endsWith('Error') ? ['Error'] : [])];
  return allMembers.has(global) && !owners.some((owner) => allMembers.get(owner)?.split(' ').includes(member));
}

/** Built-in class → the methods that change an instance. */
export const mutatorsOf = {
  Array: ['copyWithin', 'fill', 'pop', 'push', 'reverse', 'shift', 'sort', 'splice', 'unshift'],
  Map: ['clear', 'delete', 'getOrInsert', 'getOrInsertComputed', 'set'],
  Set: ['add', 'clear', 'delete'],
};
