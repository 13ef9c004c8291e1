/** The scenarios of parts B to D in which one client waits for each answer, and faults strike in between. */
import { type Fault, type Instruction, type Json, type MessageFilter, script, showValue, unscored } from '#course';
import type { GfsOptions } from '../../messages.ts';
import { partB, partC, partD } from '../protocol.ts';
import { splitLinearizable } from '../rules/bigtable.ts';
import { clientsAnswered, gfsSafety } from '../rules/gfs.ts';
import { showOperation } from '../rules/names.ts';
import { lastStepOf, splitCompletes, tabletAvailable } from '../rules/recovery.ts';
import { calmTablet, tabletOptions, tabletSafety } from './bigtable.ts';
import { PERIOD, stall } from './faults.ts';
import { append, calmChunk, gfsNodes, gfsOptions } from './gfs.ts';
import type { Operation } from './tablet-clients.ts';

const { ask, crash, expect, output, restart } = script;

/** How long a request may take after a fault, in periods. */
const AFTER_FAULT = 100;

export const reboot = (...nodes: string[]): Instruction[] => [...nodes.map(crash), ...nodes.map(restart)];

export const appends = (client: string, id: string, periods = AFTER_FAULT) => [
  ask(client, append(id, 'x')),
  expect(
    output(client, { type: 'appended', id }),
    periods * PERIOD,
    `${client} did not answer the append ${showValue(id)} within ${periods} periods.`,
  ),
];

export const reads = (client: string, id: string, periods = AFTER_FAULT) => [
  ask(client, { type: 'read', id }),
  expect(
    output(client, { type: 'records', id }),
    periods * PERIOD,
    `${client} did not answer the read ${showValue(id)} within ${periods} periods.`,
  ),
];

interface ChunkSetting {
  /** Default: two replicas on three chunkservers. */
  readonly options?: GfsOptions;
  readonly faults?: readonly Fault[];
  readonly filters?: MessageFilter[];
}

/** The clients are the nodes that the script asks. The run ends with the script. */
export function chunkScenario(id: string, title: string, script: readonly Instruction[], setting: ChunkSetting = {}) {
  const { options = gfsOptions(3, 2), faults = [], filters } = setting;
  const clients = new Set(script.flatMap((step) => (step.kind === 'request' ? step.node : [])));
  const { plan } = calmChunk(options, AFTER_FAULT * script.length, filters);
  return partB.scenario({
    id,
    title,
    ownRule: clientsAnswered,
    properties: [...gfsSafety.map(unscored), clientsAnswered],
    world: { plan: { ...plan, nodes: gfsNodes(options, [...clients]), faults } },
    script: [...script, { kind: 'end' }],
  });
}

function succeeds(operation: Operation, step: number): Instruction {
  const where = (value: Json) => Object(value).type !== 'refused' && lastStepOf(Object(value).id ?? '') === step;
  const sentence =
    `No server executed the client's ${showOperation(operation)} within ${AFTER_FAULT} periods. ` +
    `The ids of its attempts end in "-last${step}".`;
  const fields = { type: operation.type === 'get' ? 'row' : 'ok' };
  return expect({ kind: 'output', where, fields }, AFTER_FAULT * PERIOD, sentence);
}

/** t1 gets the first lock. The scenario belongs to part D if it has a split. */
export function tabletScenario(
  id: string,
  title: string,
  events: readonly (Operation | Instruction)[],
  options = tabletOptions(2),
) {
  const operations = events.filter((it) => 'type' in it);
  const isSplit = operations.some(({ type }) => type === 'split');
  const ownRule = isSplit ? splitCompletes : tabletAvailable;
  const calm = calmTablet(options, operations);
  const headStart = stall({ from: options.servers.slice(1), to: 'chubby' }, 0, 4 * PERIOD);
  const network = { ...calm.plan.network, filters: [headStart] };
  let step = 0;
  return (isSplit ? partD : partC).scenario({
    id,
    title,
    ownRule,
    properties: [...(isSplit ? [splitLinearizable] : tabletSafety).map(unscored), ownRule],
    world: { ...calm, plan: { ...calm.plan, network, until: AFTER_FAULT * events.length * PERIOD } },
    script: events.map((it) => ('type' in it ? succeeds(it, step++) : it)),
  });
}
