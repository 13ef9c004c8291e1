/**
 * What Lockstep costs its users and its developers, for the current commit beside another one. Each gets a fresh clone,
 * so changes that are not committed do not count. Needs Linux, Python 3.9 or newer, and an otherwise idle machine.
 */
import { execFile, execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { logbookPath } from '../../grading/loader/logbook.ts';
import { kitRoot } from '../../grading/loader/root.ts';
import { costPerCommit } from './shard-load.ts';
import { type Benchmark, fixed, median, type Say, sum } from './timing.ts';

/** The commit to which the aims refer. */
const BASELINE = 'b127a1a9';

/** How often a short measurement is made in each clone. */
const ROUNDS = { grading: 7, cluster: 3 } as const;

const LOCKSTEP = 'node grader/cli/bin.mjs';

interface Usage {
  /** Of the command and all its descendants. */
  readonly cpuSeconds: number;
  /** The largest sum of their resident sets. */
  readonly peakMegabytes: number;
}

const measurer = fileURLToPath(new URL('./process-tree.py', import.meta.url));

/** Throws unless the shell command ends with one of these exit codes. */
async function run(clone: string, command: string, expected = [0]): Promise<Usage> {
  const log = `${clone}.log`;
  const { stdout } = await promisify(execFile)('python3', [measurer, log, command], { cwd: clone });
  const { exitCode, ...usage } = JSON.parse(stdout);
  if (!expected.includes(exitCode)) throw new Error(`\`${command}\` ended with exit code ${exitCode}. See ${log}.`);
  return usage;
}

/**
 * The CPU seconds of grading a program that fails, by default the skeleton. It exits with 1, as a crash does, so this
 * also looks for the report. One that fails only a bonus part exits with 0.
 */
async function gradeFailing(clone: string, lab: string, flags = ''): Promise<number> {
  const report = `${clone}-report.txt`;
  const { cpuSeconds } = await run(clone, `${LOCKSTEP} grade ${lab} ${flags} > "${report}"`, [0, 1]);
  if (!readFileSync(report, 'utf8').includes(`Lab ${lab}`))
    throw new Error(`Lab ${lab} was not graded. See ${clone}.log.`);
  return cpuSeconds;
}

const remove = (clone: string, ...paths: string[]) => {
  for (const path of paths) rmSync(join(clone, path), { recursive: true, force: true });
};

/** What a grading remembers about the student. */
const PROGRESS = ['.lockstep', logbookPath];

/** Leaves the clone as `npm ci` made it. */
const removeCaches = (clone: string) => remove(clone, ...PROGRESS, 'node_modules/.cache', 'node_modules/.vite');

/** One or more rows of the table, which are measured together. */
interface Work {
  readonly rows: readonly {
    readonly name: string;
    readonly unit: string;
    /** The highest ratio that we want. */
    readonly aim?: number;
    /** Makes one number of those from all rounds. Default: the median. */
    readonly combine?: (values: readonly number[]) => number;
  }[];
  readonly rounds?: number;
  /** A number for each row. `round`: from 0. */
  readonly measure: (clone: string, round: number) => Promise<readonly number[]>;
}

const firstGrading: Work = {
  rows: [{ name: 'a first `grade 00`, with no cache', unit: 'CPU s', aim: 0.75 }],
  rounds: ROUNDS.grading,
  async measure(clone) {
    removeCaches(clone);
    return [await gradeFailing(clone, '00')];
  },
};

const warmGrading: Work = {
  rows: [{ name: '`grade 06` of the skeleton, warm', unit: 'CPU s', aim: 0.8 }],
  rounds: ROUNDS.grading,
  async measure(clone) {
    await gradeFailing(clone, '06');
    remove(clone, ...PROGRESS); // the bundles stay, but every test runs again
    return [await gradeFailing(clone, '06')];
  },
};

const studentCopy: Work = {
  rows: [{ name: 'packages in a student copy', unit: 'packages', aim: 0.45 }],
  async measure(clone) {
    const copy = `${clone}-students`;
    await run(clone, `${LOCKSTEP} handout "${copy}" --up-to 01`);
    await run(copy, 'npm ci');
    const { packages } = JSON.parse(readFileSync(join(copy, 'node_modules/.package-lock.json'), 'utf8'));
    return [Object.keys(packages).filter((folder) => folder.startsWith('node_modules/')).length];
  },
};

const realCluster: Work = {
  rows: [
    { name: "lab 10's real cluster, per commit", unit: 'CPU ms', aim: 0.75 },
    { name: '  its log entries per commit', unit: 'entries' },
    { name: '  its failed commands', unit: 'commands', combine: sum },
  ],
  rounds: ROUNDS.cluster,
  async measure(clone) {
    const { cpuMs, entries, failed } = await costPerCommit(clone);
    return [cpuMs, entries, failed];
  },
};

const kitTests: Work = {
  rows: [
    { name: '`npm test`', unit: 'CPU s', aim: 0.5 },
    { name: '  its peak memory', unit: 'MB', aim: 0.6 },
  ],
  async measure(clone) {
    removeCaches(clone);
    const { cpuSeconds, peakMegabytes } = await run(clone, 'npm test');
    return [cpuSeconds, peakMegabytes];
  },
};

const integration: Work = {
  rows: [{ name: '`.ci/run`', unit: 'CPU min', aim: 0.65 }],
  async measure(clone) {
    removeCaches(clone);
    return [(await run(clone, 'bash .ci/run')).cpuSeconds / 60];
  },
};

/** Every 22nd variant of each lab at the baseline, from the 11th. Some are unsafe, and some only imperfect. */
const FAILING = {
  '05': ['votes-carried-over', 'drawn-once', 'two-timeouts', 'deadline-only-grows', 'first-vote-after-boot-unsaved'],
  '06': [
    'drops-conflicting-term',
    'old-term-commit',
    'sends-all-again',
    'lease',
    'next-read-keeps-its-place',
    'only-latest-round-confirms',
    'never-backs-up',
    'snapshot-reply-keeps-leader',
  ],
  '07': [
    'learners-commit',
    'changed-at-append',
    'no-flag',
    'followers-never-shrink',
    'before-forgets-snapshot',
    'never-removes',
    'repeat-ends-leaving',
  ],
};

/** Most of a real class fails something, so this is what grading a class costs. Each round takes the next program. */
function failingPrograms(): Work {
  const programs = Object.entries(FAILING).flatMap(([lab, ids]) => ids.map((id) => ({ lab, id })));
  return {
    rows: [{ name: `\`grade --full\` of ${programs.length} failing programs`, unit: 'CPU s', aim: 0.6, combine: sum }],
    rounds: programs.length,
    async measure(clone, round) {
      const { lab, id } = programs[round] as (typeof programs)[number]; // there is one for each round
      remove(clone, ...PROGRESS);
      return [await gradeFailing(clone, lab, `--variant ${id} --full`)];
    },
  };
}

const git = (...args: string[]) => execFileSync('git', args, { cwd: kitRoot, encoding: 'utf8', stdio: 'pipe' }).trim();

/** The short hash. */
function commitOf(revision: string): string {
  try {
    return git('rev-parse', '--short', '--verify', `${revision}^{commit}`);
  } catch {
    throw new Error(`This repository has no commit "${revision}". If it is shallow, run: git fetch --unshallow`);
  }
}

async function cloneInto(folder: string, commit: string): Promise<string> {
  mkdirSync(folder);
  git('clone', '--no-checkout', kitRoot, folder);
  git('-C', folder, 'checkout', '--detach', commit);
  await run(folder, 'npm ci');
  return folder;
}

const line = (name: string, ...cells: string[]) => name.padEnd(44) + cells.map((it) => it.padStart(10)).join('');
const rounded = (value: number) => fixed(value, Number.isInteger(value) || value >= 100 ? 0 : 2);

async function compare(works: readonly Work[], against: string, say: Say): Promise<void> {
  const commits = { ours: commitOf('HEAD'), theirs: commitOf(against) };
  const hasAims = commits.theirs.startsWith(BASELINE) || BASELINE.startsWith(commits.theirs);
  if (git('status', '--porcelain') !== '') say('Your uncommitted changes are not included.');
  // It is kept after an error, for the logs.
  const folder = mkdtempSync(join(tmpdir(), 'lockstep-cost-'));
  const ours = await cloneInto(join(folder, 'new'), commits.ours);
  const theirs = await cloneInto(join(folder, 'old'), commits.theirs);

  say(line('work', commits.ours, commits.theirs, 'ratio', hasAims ? 'aim' : ''));
  for (const { rows, rounds = 1, measure } of works) {
    const pairs: { ours: readonly number[]; theirs: readonly number[] }[] = [];
    // They take turns, so that a change in the machine's speed affects both.
    for (let round = 0; round < rounds; round++)
      pairs.push({ ours: await measure(ours, round), theirs: await measure(theirs, round) });
    for (const [place, { name, unit, aim, combine = median }] of rows.entries()) {
      const now = combine(pairs.map((pair) => pair.ours[place] ?? Number.NaN));
      const before = combine(pairs.map((pair) => pair.theirs[place] ?? Number.NaN));
      const ratio = before === 0 ? '-' : fixed(now / before);
      const shownAim = hasAims && aim !== undefined ? `≤ ${aim}` : '';
      say(line(`${name} (${unit})`, rounded(now), rounded(before), ratio, shownAim).trimEnd());
    }
  }
  rmSync(folder, { recursive: true });
}

const shortForm = [firstGrading, warmGrading, studentCopy, realCluster, kitTests];
const forms = { short: shortForm, whole: [...shortForm, integration], failing: [failingPrograms()] };

/** `against`: any name of a commit. */
export const cost = (form: keyof typeof forms, against = BASELINE): Benchmark => ({
  what: `what tests, gradings and installations cost, beside commit ${against}`,
  run: (say) => compare(forms[form], against, say),
});
