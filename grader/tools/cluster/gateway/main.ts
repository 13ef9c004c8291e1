/**
 * The process of the gateway. The launcher can stall for any time: its terminal may be stopped with Ctrl-S or Ctrl-Z,
 * and it builds programs and checks histories. Clients would resend their commands meanwhile, so nothing here ever
 * waits for the launcher.
 */
import type { KeyValueStore } from '#grading';
import { loadDeployment } from '../deployment-file.ts';
import { Links } from '../links.ts';
import type { GatewayNews, GatewayOrder, GatewaySetup } from './control.ts';
import { gatewayFor } from './gateway.ts';
import { Sessions } from './sessions.ts';

const COUNT_MS = 100;

const die = () => process.kill(process.pid, 'SIGKILL');
const tell = (news: GatewayNews, then = () => {}) => process.send?.(news, then);

async function run(setup: GatewaySetup): Promise<void> {
  const deployment = loadDeployment(setup.deployment);
  const links = new Links({ nodes: setup.nodes, deployment }, setup.credentials);
  const sessions = new Sessions(links, deployment.store as KeyValueStore); // only a store gets a gateway
  if (setup.recordsHistory) sessions.history = [];
  const server = gatewayFor(sessions, (text) => tell({ kind: 'notice', text }));
  const close = async () => {
    await server.close();
    tell({ kind: 'closed', history: sessions.history ?? [] }, die);
  };
  process.on('message', (order: GatewayOrder) => {
    if (order.kind === 'point') links.point(order.node, order.address);
    else void close();
  });
  // Even if the launcher is killed, the commands in flight get an answer.
  process.off('disconnect', die).on('disconnect', close);
  let count = 0;
  setInterval(() => {
    if (count !== sessions.answered) tell({ kind: 'answered', count: sessions.answered });
    count = sessions.answered;
  }, COUNT_MS);
  await server.listen(setup.port).then(
    (port) => tell({ kind: 'listening', port }),
    (error) => tell({ kind: 'failed', problem: error.message }, die),
  );
}

process.once('message', run);
process.on('disconnect', die);
process.on('SIGINT', () => {}); // on Windows, Ctrl-C reaches it too, and the launcher closes it
