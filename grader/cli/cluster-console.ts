/** The console of a running cluster: a live screen in a terminal, and lines of text elsewhere. */
import { once } from 'node:events';
import type { NodeId } from '#contract';
import type { Cluster } from '../cluster/cluster.ts';
import type { Failure } from '../cluster/node-process.ts';
import { callRedis } from '../cluster/redis/call.ts';
import { replaceLogs } from '../cluster/replace.ts';
import { Clients } from '../cluster/sharded/clients.ts';
import { Shell } from '../cluster/shell.ts';
import { message } from '../engine/trace/short.ts';
import { programFlags, shortLab, sourceFolder } from '../views/reports/commands.ts';
import { hang } from '../views/reports/layout.ts';
import { renderProblems } from '../views/reports/problems.ts';
import { sanitised, styleOf } from '../views/reports/style.ts';
import { connectCommand, nodeTableLines, openClusterScreen, type RunningCluster } from './cluster-screen.ts';
import type { Context } from './context.ts';
import { type ExitCode, exit } from './exit.ts';
import { listing, paragraph } from './say.ts';
import { lookOf } from './terminal.ts';

const plainCommands = [
  ['status', 'print the table of nodes'],
  ['quit', 'stop all nodes'],
] as const;

/** How long "Ready" waits for the first election, or for Redis nodes to serve. */
const ELECTION_MS = 3000;

/** Starts the cluster, and returns when the user quits. */
export async function runConsole(
  running: RunningCluster,
  { plain, replace }: { readonly plain?: boolean; readonly replace?: boolean },
  { terminal, signal }: Context,
): Promise<ExitCode> {
  const { cluster, sessions, gateway, program, data } = running;
  const { links, plan, local } = cluster;
  const { redis, replacement, example } = plan.deployment;
  const quit = new AbortController();
  const ended = Promise.race([once(signal, 'abort'), once(quit.signal, 'abort')]);
  /** What happens during the start is repeated on the screen, which would hide it. */
  const printed: string[] = [];
  const write = (lines: readonly string[]) => terminal.out(lines.map((line) => `${line}\n`).join(''));
  let print = (lines: readonly string[]) => {
    printed.push(...lines);
    write(lines);
  };
  const say = (text: string) => print(text === '' ? [] : hang('', sanitised(text, terminal.unicode), terminal.width));

  narrate(running, say);
  if (sessions === undefined && redis === undefined)
    links.on('output', (node, output) => say(`${node} outputs ${message(output, 200)}`));
  const isNew = await cluster.start(replace ? [] : local);
  const port = await gateway?.listening;
  if (replace && replacement !== undefined) {
    say(`Copied the data of ${await replaceLogs(cluster, replacement, local)}.`);
    await cluster.restart(local);
  }
  const allFailed = () => local.every((node) => cluster.stateOf(node) === 'down');
  const awaitsLeader = plan.deployment.leads !== undefined && local.length === links.ids.length;
  const hasLeaders = () => links.leaders().length === links.groups.size;
  if (awaitsLeader) await cluster.until(() => allFailed() || signal.aborted || hasLeaders(), ELECTION_MS);
  if (redis !== undefined) await untilServing(cluster);
  if (signal.aborted) return exit.interrupted;
  if (allFailed()) {
    if (typeof cluster.firstFailure?.problem === 'string') return exit.usage;
    say(`To find out more: npx lockstep grade ${shortLab(plan.lab)}${programFlags(program)}`);
    return exit.missing;
  }

  const reload = async () => {
    const built = await running.rebuild();
    if ('code' in built) cluster.load(built);
    else print(renderProblems(built, sourceFolder(plan.lab, program), lookOf(terminal)).trimEnd().split('\n'));
    return 'code' in built;
  };
  const shell = new Shell(cluster, sessions, reload);
  const screen =
    terminal.interactive && !plain ? openClusterScreen(running, port, terminal, () => quit.abort()) : undefined;
  print = screen?.print ?? write;
  screen?.print(printed);
  const run = async (line: string) => {
    const word = line.trim().toLowerCase();
    if (word === 'quit' || word === 'exit') return quit.abort();
    if (word === 'status') return print(nodeTableLines(cluster, styleOf(terminal)));
    if (word === '') return;
    if (word !== 'help') return say(await shell.run(line));
    const rows = [...shell.help(), ...(screen === undefined ? plainCommands : [])];
    print(listing(terminal, rows).trimEnd().split('\n'));
  };
  // Never wrapped, so that a script can wait for it.
  const command = connectCommand(cluster, port);
  print([command === undefined ? 'Ready.' : `Ready. Connect with: ${command}`]);
  if (awaitsLeader && links.leaders().length === 0) say('No server has won an election yet.');
  if (redis !== undefined) {
    const ports = Object.entries(cluster.redisPorts).map((pair) => pair.join(' '));
    say(`Ports: ${ports.join(', ')}. ${redis.advice}`);
  }
  // A Redis server without persistence stores its role, but no keys.
  const stored = redis === undefined ? 'data' : 'configuration';
  const origin = isNew ? `Created ${data} for the ${stored}` : `Continuing with the ${stored} in ${data}`;
  say(`${origin}. The program runs with your permissions, outside the sandbox.`);
  print(example === undefined ? ['Type help.'] : ['Type help, or try this:', `  ${example}`]);

  // The end of piped input does not stop the cluster, so that it can run in the background.
  const reading = (async () => {
    for await (const line of screen?.lines ?? terminal.lines())
      if (cluster.isRunning && !quit.signal.aborted) await run(line);
  })();
  await Promise.race([ended, reading.then(() => ended)]).finally(() => screen?.close());
  print = () => {};
  for (const shard of sessions instanceof Clients ? sessions.moving : []) {
    const risk = `Your store need not survive the death of an operator. If the shard is stuck, delete ${data}.`;
    terminal.out(paragraph(terminal, `The move of shard ${shard} has not been answered. ${risk}`));
  }
  const lost = cluster.withoutLog();
  if (lost.length === 0) {
    terminal.out(`Stopped. Your ${stored} is still in ${sanitised(data, terminal.unicode)}.\n`);
    return exit.ok;
  }
  terminal.out(paragraph(terminal, `Stopped. The ${stored} of ${lost.join(', ')} is gone from ${data}.`));
  return exit.usage;
}

/** A Cluster node refuses all keys for a moment after its boot. */
async function untilServing(cluster: Cluster): Promise<void> {
  const deadline = performance.now() + ELECTION_MS;
  for (const port of cluster.masters().map((node) => cluster.redisPorts[node] ?? 0))
    while (performance.now() < deadline && String(await callRedis(port, ['GET', ''])).includes('CLUSTERDOWN'))
      await cluster.until(() => false, 50);
}

/** `program`: its label. */
export function describeFailure(lab: string, program: string, node: NodeId, { problem, engineNote }: Failure): string {
  if (typeof problem === 'string') return `${node} ${problem}`;
  const { text, at } = problem;
  const where = at === undefined ? '' : ` at ${sourceFolder(lab, program)}/${at.file}:${at.line}`;
  const what = problem.kind === 'todo' ? `still to do: ${text}` : text;
  return `${node} stopped${where}: ${what}${engineNote === undefined ? '' : ` (${engineNote})`}`;
}

/** Says what happens in the cluster without the user asking. */
export function narrate({ cluster, program }: RunningCluster, say: (text: string) => void): void {
  const { links, plan } = cluster;
  cluster.on('notice', say);
  cluster.on('failed', (node, failure) => say(describeFailure(plan.lab, program, node, failure)));
  for (const group of links.groups.keys()) {
    let term = -1;
    links.on('status', () => {
      const leader = links.leader(group);
      if (leader === undefined || leader.term <= term) return;
      term = leader.term;
      say(`${leader.id} is the leader${group === '' ? '' : ` of ${group}`} in term ${term}.`);
    });
  }
  const masters = new Map<NodeId, NodeId | null | undefined>();
  links.on('status', (node) => {
    const master = plan.deployment.redis?.masterOf(links.statuses.get(node));
    if (masters.has(node) && master !== masters.get(node))
      say(master === null ? `${node} is now a master.` : `${node} is now a replica of ${master}.`);
    masters.set(node, master);
  });
}
