/**
 * The global names of the course's language: those that a program may use, and what to use instead of the others. The
 * build rejects every other free name, so sealed and unsandboxed evaluation resolve all names the same way.
 */
import { lacksMember } from './built-in-members.ts';
import { processMembers } from './built-in-modules.ts';

/** The maximum call depth in one handler, well below what the JavaScript engine's stack allows. */
export const depthMax = 1_000;

/** Global names a program may use. Each is bound as a constant: under SES a free global costs about 170 ns per use. */
export const languageGlobals = [
  'undefined',
  'NaN',
  'Infinity',
  'console',
  'Object',
  'Array',
  'Map',
  'Set',
  'WeakMap',
  'WeakSet',
  'Iterator',
  'JSON',
  'Math',
  'Number',
  'String',
  'Boolean',
  'Symbol',
  'RegExp',
  'BigInt',
  'Reflect',
  'Error',
  'AggregateError',
  'EvalError',
  'RangeError',
  'ReferenceError',
  'SyntaxError',
  'TypeError',
  'URIError',
  'parseInt',
  'parseFloat',
  'isNaN',
  'isFinite',
  'encodeURI',
  'encodeURIComponent',
  'decodeURI',
  'decodeURIComponent',
] as const;

/**
 * Members of `Math`: exact by IEEE 754, or computed by the course's own code, so that results are bit-identical on
 * every version of Node.
 */
export const mathExact = [
  'abs',
  'ceil',
  'clz32',
  'floor',
  'fround',
  'imul',
  'max',
  'min',
  'round',
  'sign',
  'sqrt',
  'trunc',
] as const;
const mathOwn = ['pow', 'log', 'log2', 'log10', 'exp'] as const;
export const mathConstants = ['E', 'LN10', 'LN2', 'LOG10E', 'LOG2E', 'PI', 'SQRT1_2', 'SQRT2'] as const;

/** What is wrong, and what to do instead. */
export interface Advice {
  readonly text: string;
  readonly fix: string;
}

const timers: Advice = {
  text: 'real timers are not available, because time is simulated',
  fix: 'Use `this.setTimer(name, ms)` and continue in `onTimer(name)`.',
};
const promises: Advice = {
  text: 'a handler runs to completion in a single instant, so there are no promises',
  fix: 'Send a message or set a timer, and continue in `onMessage` or `onTimer`.',
};
const clock: Advice = {
  text: "the machine's clock is not available: each node has its own simulated clock",
  fix: 'Use `this.now()`, in milliseconds.',
};
const outside: Advice = {
  text: 'a node cannot access the real machine: its processes, files, modules or network',
  fix: 'Use what `this` offers: `send`, `storage`, `setTimer`, `now`, `random`, `output`, `note`, `options`.',
};
const evaluation: Advice = {
  text: 'code built from a string at run time cannot be checked',
  fix: 'Write an ordinary function.',
};
const noGlobalObject: Advice = {
  text: 'there is no global object: nodes share nothing',
  fix: 'Keep state in fields of the node, and communicate with `this.send`.',
};
const bytes: Advice = {
  text: 'typed arrays are not part of the course: values that cross the interface must be JSON data',
  fix: 'Use an array of numbers. `Buffer.from(text)` gives you the bytes of a string.',
};

const cleanUp = 'Write an ordinary method that cleans up, and call it in `finally`.';

const refusedGlobals: readonly (readonly [names: string, advice: Advice])[] = [
  ['setTimeout setInterval setImmediate clearTimeout clearInterval clearImmediate requestAnimationFrame', timers],
  ['Promise AsyncFunction queueMicrotask', promises],
  ['Temporal', clock],
  [
    'process require module exports __dirname __filename fetch XMLHttpRequest WebSocket Worker ' +
      'navigator localStorage',
    outside,
  ],
  ['eval Function WebAssembly', evaluation],
  ['globalThis global window top', noGlobalObject],
  [
    'ArrayBuffer SharedArrayBuffer Atomics DataView Int8Array Uint8Array Uint8ClampedArray Int16Array Uint16Array',
    bytes,
  ],
  [
    'Int32Array Uint32Array Float16Array Float32Array Float64Array BigInt64Array BigUint64Array TextDecoder Buffer',
    bytes,
  ],
  [
    'print println printf System',
    {
      text: 'TypeScript has another way to print',
      fix: "Use `console.log(...)`, as in `console.log('got', message)`.",
    },
  ],
  [
    'crypto',
    {
      text: 'randomness must come from the simulator, so that a run can be replayed',
      fix: 'Use `this.random()`, uniform in [0, 1). For a checksum, import `createHash` from `node:crypto`.',
    },
  ],
  [
    'assert',
    { text: 'it has to be imported', fix: "Write `import assert from 'node:assert';` at the top of the file." },
  ],
  [
    'Proxy',
    {
      text: 'proxies are not part of the course: a value that runs code when it is read is not JSON data',
      fix: 'Use an object, a `Map` or a class with getters.',
    },
  ],
  [
    'Intl',
    {
      text: 'locales differ between machines, and runs must be deterministic',
      fix: 'Compare strings with `a.localeCompare(b)`, which has one fixed order here; build them with templates.',
    },
  ],
  [
    'WeakRef FinalizationRegistry',
    {
      text: 'garbage collection differs between machines, and runs must be deterministic',
      fix: 'Use an ordinary reference, and delete what is no longer needed.',
    },
  ],
  [
    'DisposableStack AsyncDisposableStack SuppressedError',
    { text: "it is not part of the course's language", fix: cleanUp },
  ],
  [
    'EventTarget Event CustomEvent AbortController AbortSignal',
    { text: "it is not part of the course's language", fix: 'Keep an array of callbacks, or a flag, in a field.' },
  ],
  [
    'atob escape unescape URL URLSearchParams',
    { text: "it is not part of the course's language", fix: 'Use `JSON.stringify` or `encodeURIComponent`.' },
  ],
  [
    'arguments',
    { text: '`arguments` does not exist outside a function', fix: 'Name the parameters, or use `...rest`.' },
  ],
];

const adviceByName = new Map(
  refusedGlobals.flatMap(([names, advice]) => names.split(' ').map((name) => [name, advice] as const)),
);
/** `wrap.ts` declares the additional ones, because they spend the program's steps or read its clock. */
const allowedGlobals: ReadonlySet<string> = new Set([
  ...languageGlobals,
  'structuredClone',
  'Date',
  'performance',
  'TextEncoder',
  'btoa',
]);

/** Globals that are refused, except for these members and in `typeof`. */
export const partialGlobals = new Map<string, readonly string[]>([
  ['process', processMembers],
  ['Buffer', ['from', 'byteLength']],
]);

/**
 * Why a free name cannot be used; `undefined` if the name is part of the language. `likelyFix` replaces the general
 * advice for an unknown name.
 */
export function adviceForGlobal(name: string, likelyFix?: string): Advice | undefined {
  if (allowedGlobals.has(name)) return undefined;
  return (
    adviceByName.get(name) ?? {
      text: "this name is not declared in this file and is not part of the course's language",
      fix: likelyFix ?? 'Check the spelling, declare it, or import it from another file you hand in.',
    }
  );
}

const allowedMath: ReadonlySet<string> = new Set([...mathExact, ...mathOwn, ...mathConstants]);

function adviceForMath(member: string): Advice | undefined {
  if (allowedMath.has(member)) return undefined;
  if (member === 'random')
    return {
      text: 'randomness must come from the simulator, so that a run can be replayed',
      fix: 'In a class that extends `Node`, use `this.random()`, uniform in [0, 1).',
    };
  return {
    text: "its result differs between versions of Node, or it is newer than the course's language",
    fix: `\`Math\` has ${[...mathExact, ...mathOwn].join(', ')} here; build what you need from these.`,
  };
}

/** What to write instead of a member that a recent Node has. The first match counts. */
const replacements: readonly (readonly [path: RegExp, fix: string])[] = [
  [/^Array\.fromAsync$/, 'Use `Array.from`.'],
  [/^Error\.isError$/, 'Write `value instanceof Error`.'],
  [/^Error\.(stackTraceLimit|prepareStackTrace)$/, 'Remove it: a report shows the line of an exception.'],
  [/^Iterator\./, 'Turn the iterators into arrays, as in `[...a, ...b]`.'],
  [/^RegExp\.escape$/, 'Search for the text itself, with `includes`, `startsWith` or `replaceAll`.'],
  [/^RegExp\./, 'Use the result of `exec` or `match`.'],
  [/^Symbol\.(dispose|asyncDispose)$/, cleanUp],
];

/** Why a member of a global cannot be used; `undefined` if it can. */
export function adviceForMember(global: string, member: string): Advice | undefined {
  if (global === 'Math') return adviceForMath(member);
  if (!lacksMember(global, member)) return undefined;
  const replacement = replacements.find(([path]) => path.test(`${global}.${member}`));
  return {
    text: "it is not part of the course's language",
    fix: replacement?.[1] ?? 'Check the spelling, or write a function of your own.',
  };
}
