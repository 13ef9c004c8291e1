/**
 * The process of the gateway. The launcher can stall for any time: its terminal may be stopped with Ctrl-S or Ctrl-Z,
 * and it builds programs and checks histories. Clients would resend their commands meanwhile, so nothing here ever
 * waits for the launcher.
 */
import type { Deployment, KeyValueStore } from '../../grading/course/deployment.ts';
import { loadDeployment } from '../deployment-file.ts';
import { Links } from '../links.ts';
import { Clients } from '../sharded/clients.ts';
import { connectToShards } from '../sharded/redis-commands.ts';
import { Transactions } from '../sharded/transactions.ts';
import type { GatewayCommand, GatewayEvent, GatewaySetup } from './control.ts';
import { type Deadlines, gatewayFor, StoreClient } from './gateway.ts';
import { Sessions } from './sessions.ts';

const COUNT_MS = 100;

const die = () => process.kill(process.pid, 'SIGKILL');
const tellLauncher = (event: GatewayEvent, then = () => {}) => process.send?.(event, then);
const notice = (text: string) => void tellLauncher({ kind: 'notice', text });

function storeOf({ store, sharded, protocol }: Deployment, links: Links, setup: GatewaySetup): Sessions | Clients {
  if (sharded !== undefined)
    return new Clients(sharded, protocol, setup.program, {
      links,
      notice,
      reportFailure: (client, failure) => tellLauncher({ kind: 'client-failed', client, failure }),
    });
  const sessions = new Sessions(links, store as KeyValueStore); // only a store gets a gateway
  if (setup.recordsHistory) sessions.history = [];
  return sessions;
}

/** All connections share one admission control. */
function connectorFor(store: Sessions | Clients) {
  if (store instanceof Sessions) return (deadlines: Deadlines) => new StoreClient(store, deadlines);
  const transactions = new Transactions(store);
  return (deadlines: Deadlines) => connectToShards(transactions, deadlines);
}

async function run(setup: GatewaySetup): Promise<void> {
  const deployment = loadDeployment(setup.deployment);
  const links = new Links({ nodes: setup.nodes, deployment }, setup.credentials);
  const store = storeOf(deployment, links, setup);
  const server = gatewayFor(connectorFor(store), notice);
  const close = async () => {
    await server.close();
    tellLauncher({ kind: 'closed', history: store instanceof Sessions ? (store.history ?? []) : [] }, die);
  };
  process.on('message', (command: GatewayCommand) => {
    if (command.kind === 'point') links.point(command.node, command.address);
    if (command.kind === 'load' && store instanceof Clients) store.load(command.program);
    if (command.kind === 'close') void close();
  });
  // Even if the launcher is killed, the commands in flight get an answer.
  process.off('disconnect', die).on('disconnect', close);
  let count = 0;
  setInterval(() => {
    if (count !== store.answered) tellLauncher({ kind: 'answered', count: store.answered });
    count = store.answered;
  }, COUNT_MS);
  await server.listen(setup.port).then(
    (port) => tellLauncher({ kind: 'listening', port }),
    (error) => tellLauncher({ kind: 'failed', problem: error.message }, die),
  );
}

process.once('message', run);
process.on('disconnect', die);
process.on('SIGINT', () => {}); // on Windows, Ctrl-C reaches it too, and the launcher closes it
