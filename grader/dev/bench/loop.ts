/**
 * The CPU time of a student's commands, through npx, compared with the commit before quick runs. Needs Git and `sh`.
 */
import { appendFileSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { resolveLab } from '../../grading/loader/labs.ts';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { BEFORE, checkOut, timed } from '../support/commands.ts';
import { copyCourse, solve } from '../support/course-copy.ts';
import { type Benchmark, fixed, median } from './timing.ts';

/** Lab → the target ratio for grading it. */
const aims = [
  ['00', 0.5],
  ['01', 0.25],
  ['02', 0.5],
  ['03', 0.5],
  ['04', 0.5],
] as const;
/** This variant violates its rule within the first states of the largest model check. */
const firstCounterexample = 'grade 01 --variant majority-is-enough --test three-ask-once';

const cpuTime = (root: string, command: string): number => timed(root, command).cpu;

export const loop: Benchmark = {
  what: `CPU time now / at the baseline`,
  baseline: BEFORE,
  async run(say, baseline) {
    const old = mkdtempSync(join(tmpdir(), 'lockstep-bench-'));
    const now = copyCourse();
    const compare = (what: string, aim: number, after: number, before: number) =>
      say(`${what}: ${fixed(after / before)} (aim: ≤ ${aim}; ${fixed(after)} s / ${fixed(before)} s)`);
    /** Bundles are cached, as they are after first use, but no results are. */
    const afresh = (command: string) => {
      rmSync(join(now, '.lockstep'), { recursive: true, force: true });
      return cpuTime(now, command);
    };
    const inTurn = (command: string, rounds: number): [number, number] => {
      afresh(command);
      const pairs = Array.from({ length: rounds }, () => [afresh(command), cpuTime(old, command)] as const);
      return [median(pairs.map(([after]) => after)), median(pairs.map(([, before]) => before))];
    };
    try {
      checkOut(old, baseline);
      cpuTime(old, 'list');
      for (const command of ['list', 'hint 01 B']) compare(command, 0.5, ...inTurn(command, 7));
      compare(`first counterexample (${firstCounterexample})`, 0.1, ...inTurn(firstCounterexample, 1));
      for (const [number, aim] of aims) {
        const [after, before] = inTurn(`grade ${number} --solution`, 1);
        compare(`grade ${number}`, aim, after, before);
        if (number === '01' || number === '03')
          compare(`grade ${number} after a change in one file`, 0.15, regrading(now, number), before);
      }
    } finally {
      for (const folder of [old, now]) rmSync(folder, { recursive: true });
    }
  },
};

/** The median over the files of the lab. */
function regrading(root: string, number: string): number {
  const { id, handIn } = loadManifest(resolveLab(number));
  solve(root, id);
  cpuTime(root, `grade ${number}`);
  const times = handIn.map((file) => {
    appendFileSync(join(root, 'labs', id, file), '// changed\n');
    return cpuTime(root, `grade ${number}`);
  });
  return median(times);
}
