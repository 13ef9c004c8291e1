/** The modules that a program can import besides its own files. */

export interface BuiltInModule {
  /** The names of its values. Types are gone before imports are checked. */
  readonly exports: readonly string[];
  readonly code: string;
  /** What to do instead of using an export that only Node's version has. */
  readonly fix?: string;
}

export const assertMembers = [
  'AssertionError',
  'deepEqual',
  'deepStrictEqual',
  'doesNotMatch',
  'equal',
  'fail',
  'ifError',
  'match',
  'notDeepEqual',
  'notDeepStrictEqual',
  'notEqual',
  'notStrictEqual',
  'ok',
  'strict',
  'strictEqual',
] as const;

export const utilMembers = ['debuglog', 'format', 'inspect', 'isDeepStrictEqual', 'styleText'] as const;
export const processMembers = ['argv', 'env', 'stderr', 'stdout'] as const;
export const hashAlgorithms = ['md5', 'sha1', 'sha256', 'sha512'] as const;

/** Node also accepts names such as 'SHA-256'. */
export const hashAlgorithmOf = (name: string) =>
  hashAlgorithms.find((it) => it === name.toLowerCase().replace('sha-', 'sha'));

const contract: BuiltInModule = {
  exports: ['Node', 'todo'],
  code: 'export const Node = $lockstep.Node; export const todo = Object.freeze((what) => $lockstep.todo(what));',
};

/** `value`: an expression for the default export. */
const moduleOf = (value: string, members: readonly string[]): BuiltInModule => ({
  exports: ['default', ...members],
  code: `export default ${value}; export const { ${members.join(', ')} } = ${value};`,
});

export const assertModules: ReadonlyMap<string, BuiltInModule> = new Map(
  ['assert', 'node:assert'].flatMap((name) => [
    [name, moduleOf('$lockstep_assert', assertMembers)],
    [`${name}/strict`, moduleOf('$lockstep_assert.strict', assertMembers)],
  ]),
);

const underBothNames = (name: string, module: BuiltInModule): ReadonlyMap<string, BuiltInModule> =>
  new Map([name, `node:${name}`].map((specifier) => [specifier, module]));

export const utilModules = underBothNames('util', {
  ...moduleOf('$lockstep_util', utilMembers),
  fix: 'Use `isDeepStrictEqual`, `inspect` or `format`, or write a function of your own.',
});

export const cryptoModules = underBothNames('crypto', {
  ...moduleOf('$lockstep_bytes.crypto', ['createHash', 'hash']),
  fix: 'For a checksum, use `createHash`; for randomness, `this.random()`; for a unique id, `this.self` and a counter.',
});

const processModules = underBothNames('process', {
  ...moduleOf('$lockstep_process', processMembers),
  fix: 'A node cannot access the real machine. Use `this.options` and `this.now()`, and throw an error to stop.',
});

/** By the specifier of an import. */
export const builtInModules: ReadonlyMap<string, BuiltInModule> = new Map([
  ['#contract', contract],
  ...assertModules,
  ...utilModules,
  ...cryptoModules,
  ...processModules,
]);
