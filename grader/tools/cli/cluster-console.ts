/** The console of a running cluster: a live screen in a terminal, and lines of text elsewhere. */
import { once } from 'node:events';
import { message } from '#engine';
import { hang, programFlags, shortLab, shown, sourceFolder, styleOf } from '#views';
import { type Cluster, type Sessions, Shell } from '../cluster/index.ts';
import { openClusterScreen, tableOf } from './cluster-screen.ts';
import type { Context } from './context.ts';
import { type ExitCode, exit } from './exit.ts';

export interface Running {
  readonly cluster: Cluster;
  /** Both are undefined if the lab has no store. */
  readonly sessions: Sessions | undefined;
  readonly port: number | undefined;
  /** The program's label, and the data folder as shown to the user. */
  readonly program: string;
  readonly data: string;
}

/** How long "Ready" waits for the first election. */
const ELECTION_MS = 3000;

/** Starts the cluster, and returns when the user quits. */
export async function runConsole(running: Running, plain: boolean, { terminal, signal }: Context): Promise<ExitCode> {
  const { cluster, sessions, port, program, data } = running;
  const { links, plan, local } = cluster;
  const quit = new AbortController();
  const ended = Promise.race([once(signal, 'abort'), once(quit.signal, 'abort')]);
  let print = (lines: readonly string[]) => terminal.out(lines.map((line) => `${line}\n`).join(''));
  const say = (text: string, lead = '') => print(hang(lead, shown(text, terminal.unicode), terminal.width));

  narrate(running, say);
  await cluster.start();
  const allFailed = () => local.every((node) => cluster.stateOf(node) === 'down');
  const awaitsLeader = plan.deployment.leads !== undefined && local.length === links.ids.length;
  if (awaitsLeader) await cluster.until(() => allFailed() || signal.aborted || !!links.leader(), ELECTION_MS);
  if (signal.aborted) return exit.interrupted;
  if (allFailed()) {
    if (typeof cluster.firstFailure?.problem === 'string') return exit.usage;
    say(`To find out more: npx lockstep grade ${shortLab(plan.lab)}${programFlags(program)}`);
    return exit.missing;
  }

  const shell = new Shell(cluster, sessions);
  const run = async (line: string) => {
    const word = line.trim().toLowerCase();
    if (word === 'quit' || word === 'exit') return quit.abort();
    if (word === 'status') return print(tableOf(cluster, styleOf(terminal)));
    if (word !== 'help') return word === '' ? undefined : say(await shell.run(line));
    const rows = [...shell.help(), ['status', 'print the table of nodes'], ['quit', 'stop all nodes, or press Ctrl-C']];
    const width = Math.max(...rows.map(([usage = '']) => usage.length));
    for (const [usage = '', about = ''] of rows) say(about, shown(`  ${usage.padEnd(width)}  `, terminal.unicode));
  };
  const screen = terminal.interactive && !plain ? openClusterScreen(running, shell.names, terminal) : undefined;
  if (screen !== undefined) print = screen.print;
  // One line, however long, so that a script can wait for it.
  print([port === undefined ? 'Ready.' : `Ready. Connect with: redis-cli -p ${port}`]);
  if (awaitsLeader && links.leader() === undefined) say('No server has won an election yet.');
  say(`The data is in ${data}. The program runs with your permissions, outside the sandbox.`);
  say(`Type help, or try: ${plan.deployment.example}`);
  if (cluster.firstFailure !== undefined) say(`${cluster.firstFailure.node} has failed. Type restart to see why.`);

  // The end of piped input does not stop the cluster, so that it can run in the background.
  const reading = (async () => {
    for await (const line of screen?.lines ?? terminal.lines()) if (cluster.isRunning) await run(line);
    if (screen !== undefined) quit.abort();
  })();
  await Promise.race([ended, reading.then(() => ended)]).finally(() => screen?.close());
  print = () => {};
  terminal.out(`Stopped. The data stays in ${shown(data, terminal.unicode)}.\n`);
  return exit.ok;
}

/** Says what happens in the cluster without the user asking. */
function narrate({ cluster, sessions, program }: Running, say: (text: string) => void): void {
  const { links, plan } = cluster;
  cluster.on('notice', say);
  cluster.on('failed', (node, { problem, engineNote }) => {
    if (typeof problem === 'string') return say(`${node} ${problem}`);
    const { text, at } = problem;
    const where = at === undefined ? '' : ` at ${sourceFolder(plan.lab, program)}/${at.file}:${at.line}`;
    const what = problem.kind === 'todo' ? `still to do: ${text}` : text;
    say(`${node} stopped${where}: ${what}${engineNote === undefined ? '' : ` (${engineNote})`}`);
  });
  let term = -1;
  links.on('status', () => {
    const leader = links.leader();
    if (leader === undefined || leader.term <= term) return;
    term = leader.term;
    say(`${leader.id} is the leader in term ${term}.`);
  });
  if (sessions === undefined) links.on('output', (node, output) => say(`${node} outputs ${message(output, 200)}`));
}
