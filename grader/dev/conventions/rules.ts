/** The conventions of the code base, as tables. `conventions.test.ts` enforces them. */

/** The groups of `grader/`, lowest first. A group may import only the groups before it, and only through an entry. */
export const groups = ['contract', 'engine', 'grading', 'views', 'tools', 'dev'] as const;

/** What the code outside `grader/` may import, besides its own files. The first pattern that matches decides. */
export const outside: readonly (readonly [files: RegExp, mayImport: readonly string[]])[] = [
  [/^labs\/[^/]+\/tests\/etcd\//, ['#contract', '#engine', '#grading', 'labs']],
  [/^labs\/[^/]+\/tests\/lab\.test\.ts$/, ['#editor']],
  [/^labs\/.*\/messages\.ts$/, ['#contract', '#schemas', 'labs']],
  [/^labs\//, ['#contract', '#course', 'labs']],
  [/^solutions\/[^/]+\/tests\//, ['#contract', '#course', 'labs', 'solutions']],
  [/^solutions\/.*\.test\.ts$/, [...groups.map((it) => `#${it}`), '#course', 'labs', 'solutions']],
  [/^solutions\//, ['#contract', 'solutions']],
  [/^lectures\//, ['#contract', '#course', '#figure', 'labs', 'lectures']],
];

/** Within a group: module → the modules that it may import. */
export const mayImport: { readonly [module: string]: readonly string[] } = {
  base: [],
  trace: ['base'],
  simulator: ['base', 'trace'],
  checkers: ['base', 'trace'],
  'model-checker': ['base', 'trace', 'simulator', 'checkers'],
  shrinker: ['base', 'trace', 'simulator'],
  tracer: ['base', 'simulator', 'trace'],

  course: ['codec'],
  codec: ['course'],
  loader: ['course'],
  sandbox: ['course', 'codec', 'loader'],
  judge: ['course', 'codec', 'loader', 'sandbox'],

  diagram: [],
  picture: [],
  page: ['picture'],
  viewer: ['page', 'picture'],
  reports: ['diagram', 'page', 'picture', 'viewer'],

  cache: [],
  check: ['cache', 'playground'],
  classroom: ['cache', 'course-file', 'mutants', 'playground'],
  cluster: [],
  'course-file': [],
  'course-folder': ['course-file'],
  editor: [],
  etcd: [],
  figures: ['playground'],
  loopback: [],
  'lab-page': ['loopback', 'playground', 'watch'],
  mutants: [],
  playground: [],
  site: ['classroom', 'course-file', 'figures', 'lab-page', 'loopback', 'playground'],
  strength: ['check', 'mutants'],
  testing: ['playground'],
  watch: [],
  cli: [
    'cache',
    'check',
    'classroom',
    'cluster',
    'course-file',
    'course-folder',
    'etcd',
    'figures',
    'lab-page',
    'playground',
    'site',
    'strength',
    'watch',
  ],
};

/**
 * Modules that the CLI may import only types from. They load a lab's tests into the main thread, so they must come from
 * source and not from the CLI's bundle, or there would be two `Violation` classes.
 */
export const loadedFromSource = [] as string[];

/**
 * Files that are started or bundled by name. Every other product file must be reachable from one of them or from a lab.
 */
export const startedByName = [
  'grader/student/testing/index.ts',
  'grader/cli/command/index.mjs',
  'grader/grading/judge/workers/worker-main.ts',
  'grader/grading/sandbox/guest/serve.ts',
  'grader/cluster/gateway/main.ts',
  'grader/cluster/node/main.ts',
];

/** What the pure core (`contract/` and `engine/`) must not use, and what to use instead. */
export const bans: readonly { readonly pattern: RegExp; readonly instead: string }[] = [
  { pattern: /from ['"]node:/, instead: 'an argument' },
  { pattern: /\bMath\.random\(/, instead: 'engine/base/draw.ts' },
  { pattern: /\bDate\.now\(|\bnew Date\(|\bperformance\.now\(/, instead: 'virtual time' },
  { pattern: /\bset(Timeout|Interval|Immediate)\(/, instead: "the world's queue" },
  { pattern: /\bconsole\./, instead: 'return data: only the CLI prints' },
  {
    pattern: /\bMath\.(pow|log\w*|exp\w*|sin|cos|tan|a(sin|cos|tan)\w*|sinh|cosh|tanh|cbrt|hypot)\(/,
    instead: 'simulator/delay.ts, or + − × ÷: engines differ',
  },
  { pattern: /[\w)\]] ?\*\* ?[\w(]/, instead: 'a product: engines differ' },
  { pattern: /localeCompare|toLocale\w+|\bIntl\./, instead: 'comparison by code unit' },
  { pattern: /\bprocess\./, instead: 'an argument' },
];

/** The ways to make a browser parse a string as markup. A page shows what programs say, so it uses none of them. */
export const markupSinks =
  /\.(inner|outer)HTML\s*\+?=(?!=)|\b(innerHTML:|insertAdjacentHTML|unsafe(HTML|SVG|Static)|document\.write)/;

export const columnsMax = 120;

/**
 * How many lines of code may be wider, such as long regular expressions and rows of test data. Only ever lower this.
 */
export const wideLinesMax = 129;
