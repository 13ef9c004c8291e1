/** The scenarios of parts B to D in which one client waits for each answer, and faults strike in between. */
import {
  type Fault,
  type Instruction,
  instructionsOf,
  type MessageFilter,
  type Scenario,
  type Script,
  script,
  unscored,
} from '#course';
import type { GfsOptions, TabletOptions } from '../../messages.ts';
import { partB, partC, partD } from '../protocol.ts';
import { splitLinearizable } from '../rules/bigtable.ts';
import { clientsAnswered, gfsSafety } from '../rules/gfs.ts';
import { splitCompletes, tabletAvailable } from '../rules/recovery.ts';
import { calmTablet, tabletOptions, tabletSafety } from './bigtable.ts';
import { PERIOD, stall } from './faults.ts';
import { calmChunk, gfsNodes, gfsOptions } from './gfs.ts';
import { AFTER_FAULT, succeeds } from './script-words.ts';
import type { Operation } from './tablet-clients.ts';

const { end } = script;

interface ChunkScenario extends Pick<Scenario, 'id' | 'title'> {
  readonly script: Script;
  /** Default: two replicas on three chunkservers. */
  readonly options?: GfsOptions;
  readonly faults?: readonly Fault[];
  readonly filters?: MessageFilter[];
}

/** The clients are the nodes that the script asks. The run ends with the script. */
export function chunkScenario({ id, title, script, options = gfsOptions(3, 2), faults = [], filters }: ChunkScenario) {
  const instructions = instructionsOf(script);
  const clients = new Set(instructions.flatMap((it) => (it.kind === 'request' ? it.node : [])));
  const { plan } = calmChunk(options, AFTER_FAULT * instructions.length, filters);
  return partB.scenario({
    id,
    title,
    ownRule: clientsAnswered,
    properties: [...gfsSafety.map(unscored), clientsAnswered],
    world: { plan: { ...plan, nodes: gfsNodes(options, [...clients]), faults } },
    script: [instructions, end()],
  });
}

/** In a tablet's script, an operation stands for the wait until some server has executed it. */
type TabletScript = readonly (Operation | Instruction | TabletScript)[];

const flatten = (script: TabletScript): (Operation | Instruction)[] =>
  script.flatMap((it) => ('type' in it || 'kind' in it ? it : flatten(it)));

interface TabletScenario extends Pick<Scenario, 'id' | 'title'> {
  readonly script: TabletScript;
  /** Default: two servers. */
  readonly options?: TabletOptions;
}

/** t1 gets the first lock. The scenario belongs to part D if it has a split. */
export function tabletScenario({ id, title, script, options = tabletOptions(2) }: TabletScenario) {
  const events = flatten(script);
  const operations = events.filter((it) => 'type' in it);
  const isSplit = operations.some(({ type }) => type === 'split');
  const ownRule = isSplit ? splitCompletes : tabletAvailable;
  const calm = calmTablet(options, operations);
  const headStart = stall({ from: options.servers.slice(1), to: 'chubby' }, 0, 4 * PERIOD);
  const network = { ...calm.plan.network, filters: [headStart] };
  let index = 0;
  return (isSplit ? partD : partC).scenario({
    id,
    title,
    ownRule,
    properties: [...(isSplit ? [splitLinearizable] : tabletSafety).map(unscored), ownRule],
    world: { ...calm, plan: { ...calm.plan, network, until: AFTER_FAULT * events.length * PERIOD } },
    script: events.map((it) => ('type' in it ? succeeds(it, index++) : it)),
  });
}
