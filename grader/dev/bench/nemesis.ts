/**
 * Programs of labs 06 and 07 as real clusters, for a minute each under the nemesis. Porcupine (in Go) judges every
 * history too.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { groupBy } from '../../engine/base/groups.ts';
import { loadVariants } from '../../grading/loader/load-variants.ts';
import { courseRoot } from '../../grading/loader/root.ts';
import { makeTempFolder, removeTempFolder } from '../../grading/sandbox/process/temp-folder.ts';
import type { FaultSpan } from '../../views/reports/timeline.ts';
import { started } from '../support/commands.ts';
import { buildPorcupine } from './porcupine.ts';
import type { Benchmark, Say } from './timing.ts';

const LABS = ['06-raft-replication', '07-raft-membership'];
/** One cluster can keep a core busy, so each gets fewer operations and faults than it would alone. */
const AT_ONCE = 2 * availableParallelism() + 1;
const KILLS = 1000;

interface Result {
  readonly lab: string;
  /** The report's first sentence. */
  readonly headline: string;
  readonly kills: number;
  /** Undefined if either checker could not decide. */
  readonly agrees: boolean | undefined;
}

/** Runs each program, given as a lab and its flags, and prints one line about it. */
async function runAll(programs: Iterator<string[]> & Iterable<string[]>, results: Result[], say: Say): Promise<void> {
  const porcupine = buildPorcupine();
  const work = async () => {
    for (const [lab = '', ...flags] of programs) {
      const cwd = makeTempFolder();
      const running = started(courseRoot, ['cluster', lab, ...flags, '--nemesis', '60'], [], cwd);
      await running.ended;
      const folder = join(cwd, '.lockstep/cluster');
      if (!existsSync(folder)) throw new Error(`${lab} ${flags.join(' ')} did not start: ${running.printed()}`);
      const file = join(folder, readdirSync(folder)[0] ?? '', 'history.json');
      const { faults, history } = JSON.parse(readFileSync(file, 'utf8'));
      removeTempFolder(cwd);
      const theirs = await porcupine(history);
      const [, headline = '', rest = ''] = /^\S (The .*|A node .*)\n([\s\S]*)/m.exec(running.printed()) ?? [];
      const ours = headline.includes('not linearizable') ? 'Illegal' : 'Ok';
      const kills = faults.flatMap(({ kind, nodes }: FaultSpan) => (/kill|power/.test(kind) ? nodes : [])).length;
      const isUndecided = theirs === 'Unknown' || headline.includes('inconclusive');
      results.push({ lab, headline, kills, agrees: isUndecided ? undefined : theirs === ours });
      const why = /^ {2}(?:Exception|Problem) +(.*)/m.exec(rest)?.[1] ?? '';
      say(
        `${lab.slice(0, 2)} ${flags.at(-1)}: ${`${headline} ${why}`.trim()} ` +
          `(${history.length} operations, ${kills} kills; Porcupine: ${theirs})`,
      );
    }
  };
  await Promise.all(Array.from({ length: AT_ONCE }, work));
}

function sayAgreement(results: readonly Result[], say: Say): void {
  const countOf = (wanted: boolean | undefined) => results.filter(({ agrees }) => agrees === wanted).length;
  say(
    `Porcupine agrees on ${countOf(true)}, disagrees on ${countOf(false)}, and a checker gave up on ${countOf(undefined)}`,
  );
}

const killsIn = (results: readonly Result[]): number => results.reduce((sum, { kills }) => sum + kills, 0);

function sayTotals(name: string, results: readonly Result[], say: Say): void {
  say(`${name}: ${results.length} runs, ${killsIn(results)} kills`);
  for (const [headline, { length }] of groupBy(results, (it) => it.headline)) say(`  ${length}: ${headline}`);
}

export const correctPrograms: Benchmark = {
  what: `correct programs under the nemesis (aim: all survive, the solutions for ${KILLS} kills)`,
  async run(say) {
    const solutions: Result[] = [];
    const alternatives: Result[] = [];
    function* untilEnough() {
      for (let n = 0; killsIn(solutions) < KILLS; n++) yield [LABS[n % LABS.length] ?? '', '--solution'];
    }
    await runAll(untilEnough(), solutions, say);
    const others = LABS.flatMap((lab) => loadVariants(lab).alternatives.map(({ id }) => [lab, '--alternative', id]));
    await runAll(others.values(), alternatives, say);
    sayTotals('solutions', solutions, say);
    sayTotals('alternatives', alternatives, say);
    sayAgreement([...solutions, ...alternatives], say);
  },
};

export const wrongPrograms: Benchmark = {
  what: 'the known-wrong programs that the nemesis catches in a minute (the simulator catches all of them)',
  async run(say) {
    const results: Result[] = [];
    const programs = LABS.flatMap((lab) => loadVariants(lab).variants.map(({ id }) => [lab, '--variant', id]));
    await runAll(programs.values(), results, say);
    for (const [lab, own] of groupBy(results, (it) => it.lab)) sayTotals(lab, own, say);
    sayAgreement(results, say);
  },
};
