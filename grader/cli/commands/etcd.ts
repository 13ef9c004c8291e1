/**
 * `lockstep etcd`: runs lab 06's tests on clusters in which etcd's raft library replaces some of the servers. It awards
 * no points.
 */

import { judgeWithEtcd, labWithEtcd, loadEtcd, type Plays } from '../../cluster/etcd.ts';
import type { Failure, TestResult } from '../../grading/judge/report.ts';
import { folderOfLines, shortLab } from '../../views/reports/commands.ts';
import { hang } from '../../views/reports/layout.ts';
import { plural, sanitised, styleOf } from '../../views/reports/style.ts';
import { renderCounterexample } from '../../views/reports/text.ts';
import type { Context } from '../context.ts';
import { type ExitCode, exit } from '../exit.ts';
import { partOf } from '../part-of.ts';

export interface EtcdArguments {
  readonly plays: Plays;
  readonly solution?: boolean;
  readonly part?: string;
  readonly seeds: number;
}

const servers = { one: 'the first server', others: 'all servers but the first', all: 'all servers' };

export async function etcd({ plays, solution, part, seeds }: EtcdArguments, context: Context): Promise<ExitCode> {
  const { terminal, signal } = context;
  const style = styleOf(terminal);
  const say = (lead: string, text: string) =>
    terminal.out(`${hang(lead, sanitised(text, style.unicode), style.width).join('\n')}\n`);
  const course = await context.course();
  const lab = await course.lab(labWithEtcd());
  if (part !== undefined) partOf(lab, part);
  const program = await course.program(lab, { kind: solution ? 'solution' : 'handed-in' });
  terminal.status('Building etcd’s library …');
  const library = await loadEtcd(lab.id, context.env).finally(() => terminal.status(null));
  say('', `Lab ${shortLab(lab.id)}: etcd replaces ${servers[plays]} of each cluster.`);
  const results: (TestResult & { readonly failure: Failure | undefined })[] = [];
  for await (const result of judgeWithEtcd(library, plays, { lab: lab.id, program, seeds, part })) {
    if (signal.aborted) return exit.interrupted;
    const { id, verdict, because } = result;
    results.push(result);
    say(`  ${style.mark(verdict)} `, `${result.part} ${id}${because === null ? '' : `: ${because}`}`);
    if (verdict === 'todo' || verdict === 'rejected') break; // the others would give the same result
  }
  const failed = results.filter(({ verdict }) => verdict !== 'passed');
  const first = failed.find(({ failure }) => failure?.counterexample)?.failure;
  if (first?.counterexample) {
    const { width, color, unicode } = terminal;
    const options = { width, color, unicode, folder: folderOfLines(lab.id, program.label) };
    terminal.out(`\n${style.ink.bold(first.test)}\n${renderCounterexample(first.counterexample, options)}`);
  }
  const runs = results.reduce((sum, { runs }) => sum + runs.tried, 0);
  terminal.out('\n');
  say(
    '',
    `${results.length - failed.length} of ${plural(results.length, 'test')} passed, in ${plural(runs, 'run')}. ` +
      'This does not affect your points.',
  );
  say('', 'Where etcd differs from the handout: lectures/appendix-b/notes.md#running-alongside-etcd');
  return failed.length === 0 ? exit.ok : exit.missing;
}
