/**
 * What `lockstep play` offers for a lab. A lab exports a `Playground` as `playground` from its `tests/playground.ts`.
 * No grade depends on it. Times are ms of virtual time.
 */
import type { Json, NodeId } from '#contract';
import type { AnyProperty } from '../../engine/checkers/property.ts';
import type { WorldModel } from '../../engine/model-checker/model.ts';
import type { Action } from '../../engine/simulator/actions.ts';
import { FOREVER_MS } from '../../engine/simulator/manual-world.ts';
import type { AnyWorkload, WorldPlan } from '../../engine/simulator/plan.ts';
import type { Transcript } from '../../engine/trace/transcript.ts';
import { splitChoices, worldOf } from './make-world.ts';
import type { ModelCheck, PlannedWorld, Protocol, Scenario, Storm, Test } from './suite.ts';

export interface Playground {
  /** The page opens with the first, or with the first for the part that the student asks for. */
  readonly worlds: readonly PlaygroundWorld[];
  readonly challenges?: readonly Challenge[];
  /** The run of the solution that the handout shows, in `run.svg`. */
  readonly example?: Example;
}

/** A cluster in which the student's own program runs until the student stops it. */
export interface PlaygroundWorld {
  /** Kebab-case; unique among the lab's worlds and challenges. */
  readonly id: string;
  /** For the menu: "Five servers". */
  readonly title: string;
  /** The parts that it is for, such as "AB". */
  readonly parts: string;
  readonly protocol: Protocol;
  /** Invariants that a correct program obeys under any actions except those in `outsideModel`. */
  readonly properties: readonly AnyProperty[];
  /** `requests` happen without the student's help, so that there is something to see from the start. */
  readonly plan: Pick<WorldPlan, 'nodes' | 'network' | 'requests'>;
  readonly workload?: AnyWorkload;
  /** The requests that the student can send. */
  readonly buttons: readonly RequestButton[];
  /** A node takes one request at a time, and answers it with one output. Until then, its buttons are disabled. */
  readonly isSequential?: boolean;
  /** At normal speed, this much virtual time passes in one second. A message should take about one second. */
  readonly msPerSecond: number;
  /** Timers fire only when the student fires them. */
  readonly hasManualTimers?: boolean;
  readonly layout?: Layout;
  /** Actions that the lab's model rules out. The page disables them, and makes one only if the student insists. */
  readonly outsideModel?: readonly (Action['kind'] | `crash ${NodeId}`)[];
}

/**
 * Where the nodes stand: in a ring, in rows from top to bottom, or in columns from left to right. Name each node once.
 * Default: a row for each role, or a ring if they all have the same.
 */
export type Layout =
  | 'ring'
  | { readonly rows: readonly (readonly NodeId[])[] }
  | { readonly columns: readonly (readonly NodeId[])[] };

/** Whether an entry of `outsideModel` rules out this action. `crash gfs` rules out only the crashes of that node. */
export const rulesOut = (entry: string, action: { readonly kind: string; readonly node?: NodeId }): boolean =>
  entry === action.kind || entry === `${action.kind} ${action.node}`;

export interface RequestButton {
  /** "put x" */
  readonly label: string;
  /** Which nodes have the button. Default: all. */
  readonly nodes?: readonly NodeId[];
  /** `nth` counts all requests that the student sends in a run, from 1: use it for unique ids. */
  readonly request: (nth: number, node: NodeId) => Json;
}

/**
 * A puzzle: steer a given program into a given situation. The page gets the state graph of the program in this small
 * world, never its code. The search must be exhaustive, so bound it with `prunes`. Timers fire only by hand, and each
 * of the model's `requests` becomes a button.
 */
export interface Challenge
  extends Pick<WorldModel, 'nodes' | 'network' | 'requests' | 'crashes' | 'prunes' | 'timers' | 'partition'> {
  readonly id: string;
  /** For the menu: "Lose a committed entry". */
  readonly title: string;
  /** The starting position and what to achieve, in two or three sentences. */
  readonly task: string;
  readonly hint: string;
  /** What the prunes and `crashes` allow, to finish the sentence "This challenge allows …": "terms up to 5". */
  readonly limits: string;
  /** What the student has just shown, in a sentence or two. */
  readonly moral: string;
  /** The id of a known-wrong program. Default: the solution. */
  readonly variant?: string;
  readonly protocol: Protocol;
  /** The student wins by violating this invariant. It may be one of the lab's rules, or one written for the puzzle. */
  readonly goal: AnyProperty;
  readonly layout?: Layout;
}

export interface Example {
  /** The id of a world. */
  readonly world: string;
  readonly actions: readonly Action[];
  /** Each moment becomes one panel with the picture of state. */
  readonly moments: readonly { readonly at: number; readonly caption: string }[];
  /** What the panels show, for readers who cannot see them. */
  readonly alt: string;
}

/** In a challenge every message takes this many ms. */
export const CHALLENGE_DELAY = 10;

/** The id under which a run of this world or challenge is saved. */
export const playTestId = (id: string): string => `play-${id}`;

export const isPlayTest = (test: string): boolean => test.startsWith(playTestId(''));

/** Whether a saved run comes from the playground. */
export const isPlayed = ({ test, choices }: Pick<Transcript, 'test' | 'choices'>): boolean =>
  isPlayTest(test) || splitChoices(choices).actions.length > 0;

/** Its worlds and challenges as tests, so that the judge can replay their runs. They are not part of any suite. */
export const testsIn = ({ worlds, challenges = [] }: Playground): Storm[] => [
  ...worlds.map((world) => {
    const plan = { ...world.plan, hasManualTimers: world.hasManualTimers === true };
    return testOf(world, world.properties, plan, world.workload);
  }),
  ...challenges.map((challenge) => {
    const network = { delay: CHALLENGE_DELAY, fifo: challenge.network === 'fifo' };
    const { nodes, goal, partition: sides } = challenge;
    const faults = sides ? [{ kind: 'partition', at: 0, for: FOREVER_MS, sides } as const] : [];
    return testOf(challenge, [goal], { nodes, network, faults, hasManualTimers: true });
  }),
];

const testOf = (
  { id, title, protocol }: PlaygroundWorld | Challenge,
  properties: readonly AnyProperty[],
  plan: Omit<WorldPlan, 'until'>,
  workload?: AnyWorkload,
): Storm => ({
  kind: 'storm',
  id: playTestId(id),
  title,
  part: '',
  protocol,
  properties,
  world: () => ({ plan: { ...plan, until: FOREVER_MS }, ...(workload && { workload }) }),
});

/** More nodes than this are hard to follow. */
const NODES_MAX = 9;

/** The worlds of a test that could serve as a playground. A storm's worlds vary in size, so it offers several. */
function worldsOf(test: Storm | Scenario | ModelCheck): PlannedWorld[] {
  if (test.kind !== 'model-check') return Array.from({ length: 20 }, (_, i) => worldOf(test, i + 1));
  const { nodes, requests = [], network } = test;
  return [{ plan: { nodes, requests, network: { delay: [5, 10], fifo: network === 'fifo' }, until: FOREVER_MS } }];
}

/** For a lab that defines none: for each part, the first world of a handy size in its tests, without the faults. */
export function defaultPlayground(tests: readonly Test[]): Playground {
  const usable = [
    ...tests.filter((it) => it.kind === 'storm'),
    ...tests.filter((it) => it.kind === 'model-check'),
    ...tests.filter((it) => it.kind === 'scenario'),
  ];
  const parts = [...new Set(usable.map(({ part }) => part))].sort();
  const worlds = parts.flatMap((part): PlaygroundWorld[] => {
    const all = usable.flatMap((test) => (test.part === part ? worldsOf(test).map((it) => ({ ...it, test })) : []));
    const found = all.find(({ plan: { nodes } }) => nodes.length > 1 && nodes.length <= NODES_MAX) ?? all[0];
    if (found === undefined) return [];
    const { test, plan, workload } = found;
    const { filters: _, ...network } = plan.network;
    const { delay } = network;
    return [
      {
        id: `part-${part.toLowerCase()}`,
        title: `Part ${part}`,
        parts: part,
        protocol: test.protocol,
        properties: test.properties.filter((it) => it.kind === 'always' && it.class === 'safety'),
        plan: { nodes: plan.nodes, network, requests: plan.requests ?? [] },
        ...(workload && { workload }),
        buttons: [],
        msPerSecond: (typeof delay === 'number' ? delay : 'mean' in delay ? delay.mean : delay[1]) || 1,
      },
    ];
  });
  return { worlds };
}
