/**
 * What `lockstep play` offers for a lab. A lab exports a `Playground` as `playground` from its `tests/playground.ts`.
 * No grade depends on it. Times are ms of virtual time.
 */

import type { Json, NodeId } from '#contract';
import type { AnyProperty } from '../../engine/checkers/property.ts';
import type { WorldModel } from '../../engine/model-checker/model.ts';
import type { Action } from '../../engine/simulator/actions.ts';
import type { AnyWorkload, WorldPlan } from '../../engine/simulator/plan.ts';
import { FOREVER_MS } from '../../engine/simulator/take-over.ts';
import type { StageDescription } from '../../engine/trace/stage.ts';
import type { Transcript } from '../../engine/trace/transcript.ts';
import { splitChoices, worldOf } from './make-world.ts';
import type { Milestone } from './milestone.ts';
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
  'ring' | { readonly rows: readonly (readonly NodeId[])[] } | { readonly columns: readonly (readonly NodeId[])[] };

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
 * A small world, and an invariant to violate in it. The page plays the state graph of a program in this world, not its
 * code. The search must be exhaustive, so bound it with `prunes`. Each of the player's moves is one transition of that
 * search: see `engine/model-checker/paths/stepper.ts`.
 */
export interface ChallengeWorld
  extends Pick<WorldModel, 'nodes' | 'network' | 'requests' | 'prunes' | 'timers' | 'partition'> {
  /** Kebab-case. A public challenge's id is also its address on the site, so it must be unique in the course. */
  readonly id: string;
  readonly protocol: Protocol;
  /** How many crashes there may be in all, and of which nodes. They happen between handlers. Default: none. */
  readonly crashes?: { readonly most: number; readonly among?: readonly NodeId[] };
  /** What the prunes and `crashes` allow, to finish the sentence "This challenge allows …": "terms up to 5". */
  readonly limits: string;
  /** The player wins by violating this `always` property. Its `atEnd` is ignored, because a game has no end. */
  readonly goal: AnyProperty;
  /** Moves that have already been made when the player starts: ['fire s1 election', 'deliver s1 s2 requestVote']. */
  readonly opening?: readonly string[];
  /** Replaces these parts of the lab's description of the stage, for a challenge that is about other fields. */
  readonly stage?: StageDescription;
  /** Fields of messages that play no part in this challenge. An envelope leaves them out of its details. */
  readonly hiddenFields?: readonly string[];
  readonly layout?: Layout;
}

export interface ChallengeText {
  /** "Lose a committed entry" */
  readonly title: string;
  /**
   * For the list of challenges, in one short sentence: the program's flaw, or the limit that a correct one shows.
   * Default: the objective.
   */
  readonly twist?: string;
  /** What to achieve, in one sentence. */
  readonly objective: string;
  /** The program, its flaw if it has one, and the starting position. */
  readonly task: string;
  /** From a nudge to nearly the answer. */
  readonly hints: readonly string[];
  /** The banner of a win, in a few words: "Two leaders in one term". Default: "The protocol is broken". */
  readonly headline?: string;
  /** Shown after a win: what went wrong … */
  readonly moral: string;
  /** … and what prevents it. */
  readonly fix: string;
  /** Without a `repair`: why the player is not asked to fix a line. "The program is correct, but it assumes …" */
  readonly whyNoRepair?: string;
  /** From easy to hard. */
  readonly difficulty: 1 | 2 | 3 | 4 | 5;
  /** A real system in which this bug has been seen. */
  readonly shipped?: { readonly system: string; readonly version: string };
  /** A guided win that teaches the controls. Each text is shown before its move. */
  readonly tutorial?: readonly { readonly move: string; readonly text: string }[];
}

/** A public puzzle: steer a given program into a given situation. */
export interface Challenge extends ChallengeWorld, ChallengeText {
  /**
   * The id of a known-wrong program. Default: the solution. With a `repair`, it only names the variant that has the
   * same flaw, so that no exam sets it.
   */
  readonly variant?: string;
  /** The challenge runs a public program instead, from flawed/ID.ts. It shows the flawed lines, and asks for a fix. */
  readonly repair?: Repair;
  /** The id of the lesson's step in which students build this themselves, such as "A3". Default: the lab's start. */
  readonly step?: string;
}

/** What follows a win: the player replaces the flawed lines, and the model checker tries to win again. */
export interface Repair {
  /** Who runs the lines, to follow "on": "every server". */
  readonly runsOn: string;
  /** What went wrong in those lines, and a question that leads to the fix. */
  readonly question: string;
  /** Lines that fix the flaw. The player can ask to see them. */
  readonly reference: string;
  /** A program that does nothing violates nothing, so a fix counts only if all of these can still be reached. */
  readonly stillWorks: readonly Milestone[];
}

/** A challenge that an exam can set. A lab exports a list of these as `flaws` from its solution's `tests/exam.ts`. */
export interface Flaw {
  /** The id of a known-wrong program. */
  readonly variant: string;
  /** The id of the last part of the lab that a student needs in order to win. */
  readonly part: string;
  /** The id of one of the `worlds` in `tests/exam-worlds.ts`. */
  readonly world: string;
  /** What the program does differently from a correct one, but not how to exploit it. */
  readonly flaw: string;
  /** The starting position. */
  readonly situation: string;
  /** What the world's `goal` checks, in one sentence. */
  readonly guarantee: string;
  /** For the examiner: two sentences that would earn full marks. */
  readonly cause: string;
}

function withoutAtEnd(goal: AnyProperty): AnyProperty {
  if (!('atEnd' in goal)) return goal;
  const { atEnd, ...rest } = goal;
  return rest;
}

/** The model check whose transitions are a challenge's moves. It is not part of any suite. */
export const modelCheckOf = ({ goal, crashes, ...world }: ChallengeWorld): ModelCheck => ({
  ...world,
  kind: 'model-check',
  title: world.id,
  part: '',
  // Otherwise a move beyond the limits would be allowed exactly when it wins.
  ignoresPrunedSteps: true,
  properties: [withoutAtEnd(goal)],
  ...(crashes && { crashes: { ...crashes, betweenHandlers: true } }),
});

export interface Example {
  /** The id of a world. */
  readonly world: string;
  readonly actions: readonly Action[];
  /** Each moment becomes one panel with the picture of state. */
  readonly moments: readonly { readonly at: number; readonly caption: string }[];
  /** What the panels show, for readers who cannot see them. */
  readonly alt: string;
}

/** The id under which a run of this world is saved. */
export const playTestId = (id: string): string => `play-${id}`;

export const isPlayTest = (test: string): boolean => test.startsWith(playTestId(''));

/** Whether a saved run comes from the playground. */
export const isPlayed = ({ test, choices }: Pick<Transcript, 'test' | 'choices'>): boolean =>
  isPlayTest(test) || splitChoices(choices).actions.length > 0;

/** Its worlds as tests, so that the judge can replay their runs. They are not part of any suite. */
export const testsIn = ({ worlds }: Playground): Storm[] => worlds.map(testOf);

function testOf({ id, title, protocol, properties, plan, workload, hasManualTimers = false }: PlaygroundWorld): Storm {
  const world = () => ({ plan: { ...plan, hasManualTimers, until: FOREVER_MS }, ...(workload && { workload }) });
  return { kind: 'storm', id: playTestId(id), title, part: '', protocol, properties, world };
}

/** More nodes than this are hard to follow. */
const NODES_MAX = 9;

/** The worlds of a test that could serve as a playground. A storm's worlds vary in size, so it offers several. */
function worldsOf(test: Storm | Scenario | ModelCheck): PlannedWorld[] {
  if (test.kind !== 'model-check') return Array.from({ length: 20 }, (_, i) => worldOf(test, i + 1));
  const { nodes, requests = [], network } = test;
  return [{ plan: { nodes, requests, network: { delay: [5, 10], fifo: network === 'fifo' }, until: FOREVER_MS } }];
}

/** In ms. For a range, its upper end. */
function typicalDelay({ delay }: Pick<WorldPlan['network'], 'delay'>): number {
  if (typeof delay === 'number') return delay;
  return 'mean' in delay ? delay.mean : delay[1];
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
        msPerSecond: typicalDelay(network) || 1,
      },
    ];
  });
  return { worlds };
}
