/**
 * The process of one node. It has no orderly shutdown: it always ends with SIGKILL, so every start is a recovery. The
 * program runs without the sandbox, so this must never be used for grading.
 */
import { readSync } from 'node:fs';
import { type NodeError, REQUEST, type RoleCodecs, START, Standalone } from '#engine';
import { codecsOf, describeFileError, loadUnsandboxed, whereIn } from '#grading';
import { type Network, type News, type NodeSetup, type Order, SIZE_MAX } from '../control.ts';
import { listen } from '../wire.ts';
import { printing } from './printing.ts';
import { Runtime } from './runtime.ts';
import { Sockets } from './sockets.ts';
import { DamagedLog, replay, Wal } from './wal.ts';
import { workerFor } from './work.ts';

/** Far above a simulation's, because real stores are larger. An infinite loop still stops within seconds. */
const bounds = { stepsMax: 200_000_000, effectsMax: 5_000_000 };

const die = () => process.kill(process.pid, 'SIGKILL');
const tell = (news: News, then = () => {}) => process.send?.(news, then);
const notice = (text: string) => tell({ kind: 'notice', text });

let engineNote: string | undefined;
const stop = (problem: string | NodeError) => tell({ kind: 'failed', problem, engineNote }, die);

function describeLogError(error: unknown, { wal }: NodeSetup): string {
  if (!(error instanceof DamagedLog))
    return (
      `cannot write ${wal}: ${describeFileError(error)}. It stopped before acknowledging the write, so nothing is ` +
      'lost. Fix that, then restart it.'
    );
  return (
    `refuses to start: ${error.message}. It could forget a vote or an acknowledged write. Continue without this ` +
    'node, or delete the data of the whole cluster (on every machine) to start over.'
  );
}

async function run(setup: NodeSetup): Promise<void> {
  const { self, nodes, program } = setup;
  const protocol = codecsOf(setup.protocol, SIZE_MAX);
  const node = new Standalone({
    nodes,
    self,
    protocol,
    bounds,
    seed: Math.floor(Math.random() * 2 ** 32),
    program: {
      start: loadUnsandboxed(program.code, program.stateless),
      classes: setup.protocol.roles,
      where: whereIn(program),
      engineNote: (text) => {
        engineNote = text;
      },
    },
  });
  let wal: Wal;
  try {
    if (replay(setup.wal, (write) => node.restore(write))) notice('dropped a torn write from the end of its log.');
    wal = new Wal(setup.wal, () => node.checkpoint());
  } catch (error) {
    return void stop(describeLogError(error, setup));
  }
  const work = setup.batch && workerFor(setup.batch, (result) => runtime.handle(REQUEST, result));
  const runtime: Runtime = new Runtime(printing(node, notice), {
    wal,
    release(effects) {
      sockets.release(effects);
      for (const effect of effects) if (effect.kind === 'output') work?.(effect.value);
    },
    fail: (problem) => stop(problem instanceof Error ? describeLogError(problem, setup) : problem),
  });
  /** What arrives before the boot, from peers that have booted a moment earlier. */
  let early: Parameters<Runtime['handle']>[] | undefined = [[START, null]];
  const { request } = protocol.roles[nodes.find(({ id }) => id === self)?.role ?? ''] as RoleCodecs; // `node` has it
  const sockets = new Sockets(setup, {
    message: protocol.message,
    request,
    deliver: (...event) => (early === undefined ? runtime.handle(...event) : early.push(event)),
    notice,
  });
  const reconfigure = (network: Network) => {
    sockets.reconfigure(network);
    for (const event of early ?? []) runtime.handle(...event);
    early = undefined;
  };
  process.on('message', (order: Order) => {
    if (order.kind === 'network') reconfigure(order);
    else if (readSync(0, Buffer.alloc(1)) === 0) die();
  });
  await listen(sockets.server, setup.listen).then(
    (port) => tell({ kind: 'listening', port }),
    (error) => stop(`${error.message} Check its address in the cluster file, and that it is not running already.`),
  );
}

process.once('message', run);
process.on('disconnect', die);
process.on('SIGINT', () => {}); // Ctrl-C reaches every process of the terminal, and the launcher stops the nodes
setInterval(() => tell({ kind: 'alive' }), 1000);
