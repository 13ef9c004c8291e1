/**
 * The process of one node. It has no orderly shutdown: it always ends with SIGKILL, so every start is a recovery. The
 * program runs without the sandbox, so this must never be used for grading.
 */
import { readSync } from 'node:fs';
import type { Codec } from '../../engine/base/codec.ts';
import { type ProtocolCodecs, REQUEST, type RoleCodecs, START } from '../../engine/simulator/effects.ts';
import { Standalone } from '../../engine/simulator/standalone.ts';
import type { NodeError } from '../../engine/trace/events.ts';
import { codecsOf } from '../../grading/course/compile-protocol.ts';
import { describeFileError } from '../../grading/loader/save.ts';
import { loadUnsandboxed } from '../../grading/sandbox/guest/load-unsandboxed.ts';
import { whereIn } from '../../grading/sandbox/guest/where.ts';
import { tuneEngine } from '../../grading/sandbox/process/tune-engine.ts';
import { bounds, type NodeCommand, type NodeEvent, type NodeSetup, SIZE_MAX } from '../control.ts';
import { loadDeployment } from '../deployment-file.ts';
import { listen } from '../wire.ts';
import { withoutDuplicates } from './duplicates.ts';
import { startHeartbeat } from './heartbeat.ts';
import { printing } from './printing.ts';
import { RedisPort } from './redis-port.ts';
import { Runtime } from './runtime.ts';
import { Sockets } from './sockets.ts';
import { replay, UnusableLog, Wal } from './wal.ts';
import { workerFor } from './work.ts';

/** How often an idle node checks that its log is still there, in ms. */
const VERIFY_MS = 500;

const die = () => process.kill(process.pid, 'SIGKILL');
const tellLauncher = (event: NodeEvent, then = () => {}) => process.send?.(event, then);
const notice = (text: string) => tellLauncher({ kind: 'notice', text });
const noteProgress = startHeartbeat(tellLauncher);

let engineNote: string | undefined;
const stop = (problem: string | NodeError) => tellLauncher({ kind: 'failed', problem, engineNote }, die);

/** Freezes the whole process until the launcher writes a byte. If the input ends instead, the launcher has gone. */
function blockUntilResumed(): void {
  const STDIN = 0;
  const bytesRead = readSync(STDIN, Buffer.alloc(1));
  if (bytesRead === 0) die();
}

function describeLogError(error: unknown, { wal, remedy }: NodeSetup, hasBooted: boolean): string {
  if (!(error instanceof UnusableLog))
    return (
      `cannot use ${wal}: ${describeFileError(error)}. It stopped before acknowledging another write, so nothing is ` +
      'lost. Fix that, then restart it.'
    );
  const what = hasBooted ? 'has stopped' : 'refuses to start';
  return `${what}: ${error.message}. Continuing could lose a vote or an acknowledged write. ${remedy}`;
}

/** The same codecs, but each status passes through `summarise` before it is checked and copied. */
function summarising(protocol: ProtocolCodecs, summarise: ((status: unknown) => unknown) | undefined): ProtocolCodecs {
  if (summarise === undefined) return protocol;
  const roles = Object.entries(protocol.roles).map(([name, role]) => {
    const status: Codec = {
      ...role.status,
      same: (raw, last) => role.status.same(summarise(raw), last),
      copy: (raw) => role.status.copy(summarise(raw)),
      refusal: (raw) => role.status.refusal(summarise(raw)),
    };
    return [name, { ...role, status }];
  });
  return { ...protocol, roles: Object.fromEntries(roles) };
}

async function run(setup: NodeSetup): Promise<void> {
  const { self, nodes, program, texts, redisPorts, duplicates } = setup;
  // Only these two need the lab's own code, which takes a while to load.
  const { batch, redis } = (texts ?? redisPorts) ? loadDeployment(setup.deployment) : {};
  const protocol = summarising(codecsOf(setup.protocol, SIZE_MAX), redis?.summarise);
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
      literals: program.literals,
      engineNote: (text) => {
        engineNote = text;
      },
    },
  });
  /** What arrives before the boot, from peers that have booted a moment earlier. Undefined after the boot. */
  let early: Parameters<Runtime['handle']>[] | undefined = [[START, null]];
  const stopForLog = (error: unknown) => void stop(describeLogError(error, setup, early === undefined));
  let wal: Wal;
  try {
    const identity = { node: self, owner: setup.owner };
    const metadata = replay(setup.wal, identity, (write) => {
      node.restore(write);
      noteProgress();
    });
    if (metadata.isTorn) notice('dropped a torn write from the end of its log.');
    wal = new Wal(setup.wal, identity, metadata, () => node.checkpoint());
  } catch (error) {
    return stopForLog(error);
  }
  const handlers = printing(node, notice);
  const ids = nodes.map(({ id }) => id);
  const runtime = new Runtime(duplicates ? withoutDuplicates(handlers, ids, duplicates) : handlers, {
    wal,
    afterHandler: noteProgress,
    release(effects) {
      sockets.release(effects);
      redisPort?.release(effects);
      if (work !== undefined) for (const effect of effects) if (effect.kind === 'output') work(effect.value);
    },
    fail: (problem) => (problem instanceof Error ? stopForLog(problem) : stop(problem)),
  });
  const deliver: Runtime['handle'] = (...event) => (early === undefined ? runtime.handle(...event) : early.push(event));
  const role = nodes.find(({ id }) => id === self)?.role ?? '';
  const { request } = protocol.roles[role] as RoleCodecs; // `node` was made with this role
  const sockets: Sockets = new Sockets(setup, {
    message: protocol.message,
    request,
    wal,
    deliver,
    remember: (peer, position) => runtime.remember(peer, position),
    onAmnesia(witness, position) {
      wal.require(position);
      const what = `${witness} remembers writes by ${self} that are missing from ${setup.wal}`;
      const cause = `Either this folder is new or an old backup, or you reset the cluster but kept ${witness}'s data`;
      runtime.fail(new UnusableLog(`${what}. ${cause}`));
    },
    async donate(wantsStorage) {
      const status = await runtime.currentStatus();
      return { status, writes: wantsStorage ? node.checkpoint() : [] };
    },
    notice,
  });
  const work = batch && workerFor(batch, texts ?? [], (result) => runtime.handle(REQUEST, result));
  const redisPort: RedisPort | undefined =
    redis &&
    new RedisPort(redis, setup, {
      deliver,
      status: () => runtime.currentStatus(),
      reaches: (peer) => sockets.reaches(peer),
      notice,
    });

  const boot = async () => {
    if (!(await sockets.join())) return;
    for (const event of early ?? []) runtime.handle(...event);
    early = undefined;
  };
  let isJoining = false;
  process.on('message', (command: NodeCommand) => {
    if (command.kind === 'network') {
      sockets.reconfigure(command);
      if (!isJoining) void boot();
      isJoining = true;
    } else blockUntilResumed();
  });
  setInterval(() => {
    try {
      wal.verify();
    } catch (error) {
      runtime.fail(error as Error); // from the log
    }
  }, VERIFY_MS);
  try {
    await redisPort?.listen();
  } catch (error) {
    const { message } = error as Error; // from `listen`
    return void stop(`${message} Is another cluster running? Choose other ports with --port.`);
  }
  await listen(sockets.server, setup.listen).then(
    (port) => tellLauncher({ kind: 'listening', port }),
    (error) => stop(`${error.message} Check its address in the cluster file, and that it is not running already.`),
  );
}

tuneEngine();
process.once('message', run);
process.on('disconnect', die);
process.on('SIGINT', () => {}); // Ctrl-C reaches every process of the terminal, and the launcher stops the nodes
