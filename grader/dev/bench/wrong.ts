/** The CPU time for wrong programs, full runs and a class, compared with the commit that shrank every failing test. */
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { GradeReport } from '../../grading/judge/report.ts';
import { labFolders, resolveLab } from '../../grading/loader/labs.ts';
import { loadVariants } from '../../grading/loader/load-variants.ts';
import { makeTempFolder } from '../../grading/sandbox/process/temp-folder.ts';
import { checkOut, timed } from '../support/commands.ts';
import { copyCourse } from '../support/course-copy.ts';
import { writeClass } from './sample-class.ts';
import { type Benchmark, cpuRatio, fixed, type Say, type Times } from './timing.ts';

const BEFORE = '27aa950';

const total = (all: readonly Times[]): Times => ({
  now: all.reduce((sum, it) => sum + it.now, 0),
  before: all.reduce((sum, it) => sum + it.before, 0),
});

/** Runs a command in both versions. Bundles are cached, as they are after first use, but no results are. */
type Compare = (command: string) => Times;

/** `old`, `now`: the folders of the two versions. */
type Measure = (compare: Compare, old: string, say: Say, now: string) => void;

const sideBySide = (what: string, run: Measure, labs = labFolders()): Benchmark => ({
  what: `${what}, CPU time now / at the baseline`,
  baseline: BEFORE,
  async run(say, baseline) {
    const old = makeTempFolder();
    const now = copyCourse();
    const cpuTime = (root: string, command: string) => {
      for (const folder of ['.lockstep', 'results']) rmSync(join(root, folder), { recursive: true, force: true });
      return timed(root, command).cpu;
    };
    const compare: Compare = (command) => ({ now: cpuTime(now, command), before: cpuTime(old, command) });
    try {
      checkOut(old, baseline);
      for (const lab of labs) compare(`grade ${lab} --part A --seed 1 --states 1 --runs 1`);
      run(compare, old, say, now);
    } finally {
      for (const folder of [old, now]) rmSync(folder, { recursive: true });
    }
  },
});

/** `every`: 1 for all known-wrong programs that both versions have, which takes hours. */
export const wrongPrograms = (every: number): Benchmark =>
  sideBySide(
    `quick runs of ${every === 1 ? 'all' : `every ${every}th of the`} known-wrong programs`,
    (compare, old, say) => {
      const all = ['02', '06', '07'].flatMap((number) => {
        const ids = inBoth(old, resolveLab(number)).variants.map(({ id }) => id);
        const solution = compare(`grade ${number} --solution`);
        const times = ids
          .filter((_, place) => place % every === 0)
          .map((id) => ({ id, ...compare(`grade ${number} --variant ${id}`) }));
        const slowest = times.reduce((a, b) => (b.now > a.now ? b : a));
        say(
          `lab ${number}, ${times.length} programs: ${cpuRatio(total(times), 0.5)}; the solution: ` +
            `${fixed(solution.now / solution.before)}`,
        );
        say(`  the slowest (${slowest.id}) / the solution: ${cpuRatio({ now: slowest.now, before: solution.now }, 2)}`);
        return times;
      });
      say(`in total: ${cpuRatio(total(all), 0.5)}`);
      const slowest = all.toSorted((a, b) => b.before - a.before).slice(0, Math.ceil(all.length / 10));
      say(`the slowest tenth: ${cpuRatio(total(slowest), 0.25)}`);
    },
  );

/** The commit whose JSON reports explained every failure. */
const EXPLAINED_ALL = '89d04d6e';
const REPORT = 'report.json';

function reportIn(root: string) {
  const bytes = readFileSync(join(root, REPORT));
  const { points, bonus }: GradeReport = JSON.parse(bytes.toString());
  return { points: `${points} + ${bonus}`, megabytes: bytes.length / 1e6 };
}

/** With every tenth variant, it takes about 45 minutes. */
export function jsonGradings(every = 10): Benchmark {
  const labs = ['06', '07', '08', '09'].map((it) => resolveLab(it));
  const measure: Measure = (compare, old, say, now) => {
    const sample = labs.flatMap((lab) =>
      inBoth(old, lab).variants.flatMap(({ id }, place) => (place % every === 0 ? { lab, id } : [])),
    );
    const all = sample.map(({ lab, id }, place) => {
      const times = compare(`grade ${lab} --variant ${id} --full --format json --out ${REPORT}`);
      const after = reportIn(now);
      const before = reportIn(old);
      say(
        `${place + 1} of ${sample.length}, lab ${lab.slice(0, 2)}, ${id}: ${fixed(times.now / times.before)} ` +
          `(${fixed(times.now, 1)} s / ${fixed(times.before, 1)} s), ` +
          `${fixed(after.megabytes)} MB / ${fixed(before.megabytes)} MB, ${after.points} / ${before.points} points`,
      );
      return { id, ...times, megabytes: after.megabytes, isSame: after.points === before.points };
    });
    const slowest = all.toSorted((a, b) => b.before - a.before).slice(0, Math.ceil(all.length / 5));
    const changed = all.flatMap(({ id, isSame }) => (isSame ? [] : id));
    say(`in total: ${cpuRatio(total(all), 0.8)}`);
    say(`the slowest fifth at the baseline: ${cpuRatio(total(slowest), 0.55)}`);
    say(`the same points: ${all.length - changed.length} of ${all.length} (changed: ${changed.join(', ') || 'none'})`);
    say(`the largest report: ${fixed(Math.max(...all.map(({ megabytes }) => megabytes)))} MB (aim: ≤ 1)`);
  };
  const what = `full JSON gradings of one in ${every} variants of labs 06 to 09`;
  return { ...sideBySide(what, measure, labs), baseline: EXPLAINED_ALL };
}

/** The programs that both versions have. The old tests may misjudge a newer program, or even throw on it. */
function inBoth(old: string, lab: string) {
  const { variants, alternatives } = loadVariants(lab);
  const isIn = (file: string) => {
    const evidence = join(old, 'solutions', lab, 'evidence', file);
    const text = readFileSync(existsSync(evidence) ? evidence : join(old, 'solutions', lab, file), 'utf8');
    return ({ id }: { readonly id: string }) => new RegExp(`^=== ${id}(?![\\w-])`, 'm').test(text);
  };
  return {
    variants: variants.filter(isIn('variants.diff')),
    alternatives: alternatives.filter(isIn('alternatives.diff')),
  };
}

export const fullRuns: Benchmark = sideBySide('full runs of the solution', (compare, _, say) => {
  for (const [lab, aim] of [
    ['06', 0.6],
    ['07', 0.7],
    ['03', 0.7],
  ] as const) {
    const times = [1, 2].map(() => compare(`grade ${lab} --solution --full`));
    say(`lab ${lab}, twice: ${cpuRatio(total(times), aim)}`);
  }
});

/** Two correct programs, two variants and two ported variants. */
const CLASS_SIZE = 6;

export const sampleClass: Benchmark = sideBySide(`a class of ${CLASS_SIZE} for each lab`, (compare, old, say) => {
  const all = labFolders().map((lab) => {
    const folder = makeTempFolder();
    writeClass(folder, lab, CLASS_SIZE, true, inBoth(old, lab));
    const times = compare(`class ${lab} ${folder} --out results`);
    rmSync(folder, { recursive: true });
    say(`lab ${lab.slice(0, 2)}: ${cpuRatio(times, 0.55)}`);
    return times;
  });
  say(`in total: ${cpuRatio(total(all), 0.55)}`);
});
