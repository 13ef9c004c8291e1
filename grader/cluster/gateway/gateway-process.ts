/** The gateway, as the launcher sees it. */
import { spawn } from 'node:child_process';
import type { Operation } from '../../engine/checkers/consistency/history.ts';
import { UsageError } from '../../grading/course/errors.ts';
import { kitRoot } from '../../grading/loader/root.ts';
import { bundleEntry, specifierOf } from '../../grading/sandbox/process/bundle.ts';
import type { Cluster } from '../cluster.ts';
import type { GatewayCommand, GatewayEvent, GatewaySetup } from './control.ts';
import type { Input } from './sessions.ts';

export interface Gateway {
  /** Resolves to its port, on loopback. Rejects with a UsageError if that is taken. */
  readonly listening: Promise<number>;
  /** How many operations it has answered, as of a moment ago. */
  answered(): number;
  /** Answers the commands that have arrived, and ends. Resolves to the history, if it was recorded. */
  close(): Promise<readonly Operation<Input>[]>;
}

/** Call it before the cluster starts. It does not wait for the process, which starts while the nodes do. */
export async function openGateway(cluster: Cluster, port: number, recordsHistory = false): Promise<Gateway> {
  const { file } = await bundleEntry({
    entry: `import ${specifierOf(new URL('./main.ts', import.meta.url))};`,
    resolveDir: kitRoot,
    outFile: 'gateway.cjs',
  });
  const child = spawn(process.execPath, [file], {
    stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
    detached: process.platform !== 'win32', // out of the reach of Ctrl-Z
    windowsHide: true,
  });
  const send = (message: GatewaySetup | GatewayCommand) => {
    if (child.connected) child.send(message, () => {}); // if it has just died, 'close' reports that
  };
  let answered = 0;
  let history: readonly Operation<Input>[] | undefined;
  const ended = new Promise<void>((resolve) => child.on('close', resolve).on('error', () => resolve()));
  const listening = new Promise<number>((resolve, reject) => {
    void ended.then(() => reject(new UsageError('The gateway could not start. Is this machine out of memory?')));
    child.on('message', (event: GatewayEvent) => {
      if (event.kind === 'listening') resolve(event.port);
      if (event.kind === 'notice') cluster.notice(event.text);
      if (event.kind === 'client-failed') cluster.reportFailure(event.client, event.failure);
      if (event.kind === 'answered') answered = event.count;
      if (event.kind === 'closed') history = event.history;
      if (event.kind === 'failed')
        reject(
          new UsageError(`The gateway ${event.problem} Is another cluster running? Choose another port with --port.`),
        );
    });
  });
  const { credentials, plan, links } = cluster;
  send({ credentials, deployment: plan.file, nodes: plan.nodes, program: plan.program, port, recordsHistory });
  cluster.on('loaded', (program) => send({ kind: 'load', program }));
  links.on('pointed', (node, address) => send({ kind: 'point', node, address }));
  const reportExit = async () => {
    await ended;
    if (history === undefined)
      cluster.notice('The gateway has exited unexpectedly. Quit, and start the cluster again.');
  };
  listening.then(reportExit, () => {}); // the caller reports that error
  return {
    listening,
    answered: () => answered,
    async close() {
      send({ kind: 'close' });
      await ended;
      return history ?? [];
    },
  };
}
