/** The modules that a program can import besides its own files. */

export interface BuiltInModule {
  /** The names of its values. Types are gone before imports are checked. */
  readonly exports: readonly string[];
  readonly code: string;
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

export const utilMembers = ['format', 'inspect', 'isDeepStrictEqual'] as const;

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

export const utilModules: ReadonlyMap<string, BuiltInModule> = new Map(
  ['util', 'node:util'].map((name) => [name, moduleOf('$lockstep_util', utilMembers)]),
);

/** By the specifier of an import. */
export const builtInModules: ReadonlyMap<string, BuiltInModule> = new Map([
  ['#contract', contract],
  ...assertModules,
  ...utilModules,
]);
