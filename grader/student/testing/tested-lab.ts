/** Chooses a world for a student's test, and builds the program for it. */
import type { Json, NodeId } from '#contract';
import type { NodePlan } from '../../engine/simulator/plan.ts';
import { type BuildCache, buildProgram } from '../../grading/compiler/build-program.ts';
import type { BuiltProgram } from '../../grading/compiler/program.ts';
import type { WorldTest } from '../../grading/course/make-world.ts';
import type { Manifest } from '../../grading/course/manifest.ts';
import { defaultPlayground, type PlaygroundWorld, testsIn } from '../../grading/course/playground.ts';
import { loadPlayground, loadSavedTest } from '../../grading/loader/load-playground.ts';
import { loadSuite } from '../../grading/loader/load-suite.ts';
import type { Program } from '../../grading/loader/program.ts';
import { renderProblems } from '../../views/reports/problems.ts';
import type { PlayedRun } from '../../web/playground/frame.ts';
import { liveProgramOf } from '../../web/playground/lab.ts';
import { TestCluster } from './cluster.ts';
import { type AnyNode, type NodeClass, SingleNode } from './node.ts';
import { Simulation, type SimulationSetup } from './simulation.ts';

interface CommonSetup {
  /** The part of the lab, such as 'B', whose nodes and options to use. Default: the first that fits. */
  readonly part?: string;
  /** Decides message delays and `this.random()`. Default: 1. */
  readonly seed?: number;
}

export interface NodeSetup<N extends AnyNode> extends CommonSetup {
  /** Which of the part's nodes this is. Default: the first of its class. */
  readonly id?: NodeId;
  /** Changes to `this.options`. */
  readonly options?: Partial<N['options']>;
  /** Key → value: what `this.storage` holds at the start. Default: nothing. */
  readonly stored?: { readonly [key: string]: Json };
  /** Name → entries: the logs in `this.storage` at the start. Default: none. */
  readonly logs?: { readonly [name: string]: readonly Json[] };
}

export interface ClusterSetup extends CommonSetup {
  /** Changes to `this.options`, for every node. */
  readonly options?: { readonly [name: string]: Json };
  /** The application makes the requests that it makes in the playground. Default: only the test makes requests. */
  readonly workload?: boolean;
  /** A violation of a rule that the playground checks fails the test. Default: true. */
  readonly rules?: boolean;
}

export interface SavedRun extends Omit<PlayedRun, 'actions'> {
  readonly lab: string;
}

export class TestedLab {
  private readonly manifest: Manifest;
  private readonly program: Program;
  private readonly print: SimulationSetup['print'];
  private readonly cache: BuildCache;

  constructor(manifest: Manifest, program: Program, print: SimulationSetup['print'], cache: BuildCache = new Map()) {
    this.manifest = manifest;
    this.program = program;
    this.print = print;
    this.cache = cache;
  }

  async startNode<N extends AnyNode>(type: NodeClass<N>, setup: NodeSetup<N> = {}): Promise<SingleNode<N>> {
    const { part, id, seed = 1, options, stored = {}, logs = {} } = setup;
    const all = (await this.worldsFor(part)).flatMap((world) =>
      world.plan.nodes.map((node) => ({ world, node, name: world.protocol.roles[node.role]?.export })),
    );
    const found = all.find(({ node, name }) => name === type.name && (id === undefined || id === node.id));
    if (found === undefined) {
      const known = new Set(all.map(({ node, name }) => `${node.id} (${name})`));
      throw new Error(
        `${part === undefined ? 'This lab' : `Part ${part}`} has no node ${id === undefined ? '' : `${id} `}` +
          `of the class ${type.name}. Its nodes are: ${[...known].join(', ')}.`,
      );
    }
    const { world, node } = found;
    const storage = {
      keys: Object.entries(stored),
      logs: Object.entries(logs).map(([name, entries]) => [name, 1, entries] as const),
    };
    const nodes = world.plan.nodes.map((it) => (it === node ? { ...withOptions(it, options), storage } : it));
    const test = testOf(world, nodes, { rules: false });
    const simulation = await this.simulate({ test, seed, only: node });
    simulation.advanceTo(0);
    return new SingleNode(simulation, node.id);
  }

  async startCluster(setup: ClusterSetup = {}): Promise<TestCluster> {
    const [world] = await this.worldsFor(setup.part);
    const nodes = world.plan.nodes.map((it) => withOptions(it, setup.options));
    const test = testOf(world, nodes, setup);
    const simulation = await this.simulate({ test, seed: setup.seed ?? 1, outsideModel: world.outsideModel });
    simulation.advanceTo(0);
    return new TestCluster(simulation);
  }

  async openScenario({ test: id, rule = null, seed, choices = [] }: SavedRun): Promise<TestCluster> {
    const test = await loadSavedTest(await loadSuite(this.manifest.id), id, rule);
    if (test === undefined) throw new Error(`Lab ${this.manifest.id} has no test or world called "${id}".`);
    return new TestCluster(await this.simulate({ test, seed, choices, isSaved: true }));
  }

  private async worldsFor(part = ''): Promise<[PlaygroundWorld, ...PlaygroundWorld[]]> {
    const { id } = this.manifest;
    const { worlds } = (await loadPlayground(id)) ?? defaultPlayground((await loadSuite(id)).public);
    const [first, ...others] = worlds.filter(({ parts }) => parts.includes(part.toUpperCase()));
    if (first !== undefined) return [first, ...others];
    const parts = new Set(worlds.flatMap(({ parts }) => [...parts]));
    throw new Error(`Lab ${id} has no nodes for part ${part}. Choose one of these parts: ${[...parts].join(', ')}.`);
  }

  private async simulate(
    setup: Omit<SimulationSetup, 'manifest' | 'program' | 'files' | 'print'>,
  ): Promise<Simulation> {
    const built = await this.build(setup.test, setup.only);
    const program = liveProgramOf(built, setup.test.protocol);
    return new Simulation({ ...setup, program, files: built.own, manifest: this.manifest, print: this.print });
  }

  /** A problem in a file that these nodes do not use is no obstacle. */
  private async build({ protocol }: WorldTest, only: NodePlan | undefined): Promise<BuiltProgram> {
    const entries = Object.entries(protocol.roles).flatMap(([role, entry]) =>
      only === undefined || only.role === role ? entry : [],
    );
    const result = await buildProgram({ ...this.program, entries, cache: this.cache });
    if (result.kind === 'built') return result.program;
    const problems = new Set(entries.flatMap(({ file }) => result.unusable.get(file) ?? []));
    if (problems.size > 0) throw new Error(`\n${renderProblems([...problems])}`);
    return result.rest;
  }
}

const withOptions = (node: NodePlan, options: object | undefined): NodePlan =>
  options === undefined ? node : { ...node, options: { ...Object(node.options), ...options } };

/** The world with these nodes, and without the faults that the playground adds to show something. */
function testOf(world: PlaygroundWorld, nodes: readonly NodePlan[], setup: ClusterSetup): WorldTest {
  const { workload, plan, properties, ...rest } = world;
  const requests = setup.workload ? (plan.requests ?? []) : [];
  const changed: PlaygroundWorld = {
    ...rest,
    ...(setup.workload && workload && { workload }),
    plan: { nodes, requests, network: { ...plan.network, filters: [] } },
    properties: setup.rules === false ? [] : properties,
    hasManualTimers: false,
  };
  return testsIn({ worlds: [changed] })[0] as WorldTest; // one for each world
}
