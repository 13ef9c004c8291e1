/** `lockstep etcd`: the tests of lab 06, in clusters where etcd's raft library plays some of the servers. It gives no points. */
import type { Plays } from '../../etcd/index.ts';
import type { TestResult } from '../../judge/report.ts';
import { hang, plural, renderFailure, shown, sourceFolder, styleOf } from '../../reports/index.ts';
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
    terminal.out(`${hang(lead, shown(text, style.unicode), style.width).join('\n')}\n`);
  const course = await context.course();
  const lab = await course.lab('06');
  if (part !== undefined) partOf(lab, part);
  const program = await course.program(lab, { kind: solution ? 'solution' : 'handed-in' });
  const { loadLibrary, judgeBeside } = await context.etcd();
  terminal.status('Building etcd’s library …');
  const library = await loadLibrary(context.env).finally(() => terminal.status(null));
  say('', `Lab 06: etcd plays ${servers[plays]} of each cluster.`);
  const results: TestResult[] = [];
  for await (const result of judgeBeside(library, plays, { lab: lab.id, program, seeds, part })) {
    if (signal.aborted) return exit.interrupted;
    const { id, verdict, because } = result;
    results.push(result);
    say(`  ${style.mark(verdict)} `, `${result.part} ${id}${because === null ? '' : `: ${because}`}`);
    if (verdict === 'todo' || verdict === 'rejected') break; // the others would say the same
  }
  const failed = results.filter(({ verdict }) => verdict !== 'passed');
  const first = failed.find(({ failure, verdict }) => failure !== null && verdict !== 'todo');
  if (first?.failure) {
    const { width, color, unicode } = terminal;
    const options = { width, color, unicode, folder: sourceFolder(lab.id, program.label) };
    terminal.out(`\n${style.ink.bold(first.id)}\n${renderFailure(first.failure, options)}`);
  }
  const runs = results.reduce((sum, { runs }) => sum + runs.tried, 0);
  terminal.out('\n');
  say(
    '',
    `${results.length - failed.length} of ${plural(results.length, 'test')} passed, in ${plural(runs, 'run')}. No points depend on this.`,
  );
  say('', `Where etcd differs from the handout: lectures/${lab.lecture}/notes.md#running-alongside-etcd`);
  return failed.length === 0 ? exit.ok : exit.missing;
}
