/** A `ManualWorld` for a student's test: it prints the program's notes, and turns whatever goes wrong into an error. */
import type { Json, NodeId } from '#contract';
import { REFUSED } from '../../engine/base/codec.ts';
import { micros } from '../../engine/base/time.ts';
import type { Move } from '../../engine/simulator/actions.ts';
import type { NodeBackend } from '../../engine/simulator/backend.ts';
import type { LiveProgram } from '../../engine/simulator/live-backend.ts';
import { ManualWorld } from '../../engine/simulator/manual-world.ts';
import type { NodePlan } from '../../engine/simulator/plan.ts';
import { RunState } from '../../engine/simulator/run-state.ts';
import { describeEvent, describeNote, describeUntimed } from '../../engine/trace/describe.ts';
import { type Details, withDetails } from '../../engine/trace/details.ts';
import type { TraceEvent } from '../../engine/trace/events.ts';
import type { NodeView } from '../../engine/trace/picture.ts';
import type { Choice } from '../../engine/trace/transcript.ts';
import { Tracer } from '../../engine/tracer/tracer.ts';
import { backendOf, boundsOf, type WorldTest } from '../../grading/course/make-world.ts';
import type { Manifest } from '../../grading/course/manifest.ts';
import { rulesOut } from '../../grading/course/playground.ts';
import { counterexampleOf } from '../../grading/judge/runs/counterexample.ts';
import { watchRun } from '../../grading/judge/runs/judge-run.ts';
import { renderCounterexample } from '../../views/reports/text.ts';

export interface SimulationSetup {
  readonly manifest: Manifest;
  readonly test: WorldTest;
  readonly seed: number;
  readonly choices?: readonly Choice[];
  readonly program: LiveProgram;
  /** The files whose nodes are the student's. */
  readonly files: readonly string[];
  readonly print: (line: string) => void;
  /** The only node that runs the program. The others do nothing. */
  readonly only?: NodePlan;
  /** As in a `PlaygroundWorld`. */
  readonly outsideModel?: readonly string[] | undefined;
  /** A scenario from the playground: see `openScenario`. */
  readonly isSaved?: boolean;
}

export class Simulation {
  readonly world: ManualWorld;
  private readonly events: TraceEvent[] = [];
  /** How many of the first events are on a model check's path, which has no clock. `takeOver` leaves it. */
  private untimed = 0;
  private readonly setup: SimulationSetup;
  private readonly backend: Tracer;
  /** Those of the events that have not been printed yet, by their numbers. */
  private readonly details = new Map<number, Details>();
  private readonly judged: ReturnType<typeof watchRun>['judged'];
  private readonly state: RunState;
  /** How many events have had their notes printed. */
  private printed = 0;
  private engineNote: string | undefined;

  constructor(setup: SimulationSetup) {
    const { test, seed, choices = [], only } = setup;
    const bounds = boundsOf(setup.manifest);
    const engineNote = (text: string) => {
      this.engineNote = text;
    };
    const event = (event: TraceEvent) => {
      this.events.push(event);
      if (test.kind === 'model-check' && this.world.setup.director !== undefined) this.untimed++;
      this.state.add(event);
    };
    this.setup = setup;
    this.backend = new Tracer({ ...setup.program, engineNote }, (it) => backendOf(test, it, bounds), {
      files: setup.files,
      wants: () => true,
      onDetails: (details) => this.details.set(this.world.event, details),
    });
    const backend = only === undefined ? this.backend : onlyFor(only.id, this.backend);
    const { world, judged } = watchRun(test, { seed, choices, isManual: true }, backend, bounds, { event });
    if (!(world instanceof ManualWorld)) throw new Error('a manual run needs a manual world');
    this.world = world;
    this.judged = judged;
    this.state = new RunState(world.setup.plan.nodes);
    world.begin();
  }

  /** In ms. */
  get now(): number {
    return this.world.now / 1000;
  }

  /** One line for each event so far. */
  get trace(): string {
    return this.events.map((it) => (it.n < this.untimed ? describeUntimed(it) : describeEvent(it))).join('\n');
  }

  /** What has ended the run, unless it ended well or is still going. */
  get failure(): string | undefined {
    const { test, seed, manifest, outsideModel = [] } = this.setup;
    const { outcome } = this.world;
    if (outcome === undefined) return undefined;
    if (outcome.kind === 'events-max')
      return (
        `The run was stopped after ${outcome.max} ${outcome.of ?? 'events'}, at ${this.now} ms. ` +
        'Look for messages or timers that trigger each other endlessly, or let less time pass.'
      );
    if (outcome.kind === 'node-error') {
      const { kind, text, at } = outcome.nodeError;
      const where = at && `Where: labs/${manifest.id}/${at.file}:${at.line}`;
      return [kind === 'todo' ? `Still to do: ${text}` : text, this.engineNote ?? [], where ?? []].flat().join('\n');
    }
    const found = counterexampleOf(test, seed, { judged: this.judged(), events: this.events }, manifest);
    if (found === null) return undefined;
    const fault = outsideModel.find((entry) => this.world.actions.some((action) => rulesOut(entry, action)));
    const caveat =
      fault === undefined
        ? ''
        : `This part of the lab rules out "${fault}", so your program may not be to blame. ` +
          'To turn the rules off, pass { rules: false } to startCluster.\n';
    return `${caveat}\n${renderCounterexample(found)}`;
  }

  /** Throws if there is no such node. */
  stateOf(id: NodeId): ManualWorld['states'][number] {
    const node = this.world.states.find((it) => it.id === id);
    if (node === undefined) throw new Error(`There is no node ${id}. The nodes are: ${this.world.nodes.join(', ')}.`);
    return node;
  }

  viewOf(id: NodeId): NodeView {
    return this.state.nodes[this.stateOf(id).index] as NodeView; // both are in the order of the plan
  }

  classOf(id: NodeId): string | undefined {
    return this.setup.program.classes[this.stateOf(id).role]?.export;
  }

  instanceOf(id: NodeId): object | undefined {
    return this.backend.instanceOf(this.stateOf(id).id);
  }

  /** `after`: as in an `Action`. Stops early as soon as `isDone`. */
  advanceTo(ms: number, after?: number, isDone = () => false): void {
    const { world } = this;
    if (world.outcome === undefined && !(ms >= this.now))
      throw new Error(`Time cannot advance to ${ms} ms: it is ${this.now} ms now.`);
    // The world knows when an action is due. This one only marks the moment, and never happens.
    world.actions.push({ kind: 'stop', at: ms, ...(after !== undefined && { after }) });
    try {
      while (world.outcome === undefined && !isDone()) {
        if (world.isActionDue) {
          world.now = micros(world.nextAt);
          break;
        }
        world.advance();
      }
    } finally {
      world.actions.pop();
    }
    this.report();
  }

  act(move: Move): void {
    const { world, setup } = this;
    // `stateOf` throws if there is no such node.
    if ('from' in move) for (const id of [move.from, move.to]) this.stateOf(id);
    if (move.kind === 'request') {
      const codec = this.stateOf(move.node).codecs.request;
      if (codec.copy(move.request) === REFUSED)
        throw new Error(`${move.node} cannot be sent that request: ${codec.refusal(move.request)}.`);
    }
    if (move.kind === 'restart' && this.stateOf(move.node).up && !setup.isSaved)
      throw new Error(`${move.node} is still up. Call crash() before restart().`);
    const { skipped } = world;
    if (world.outcome === undefined) {
      world.actions.push(world.actionFor(structuredClone(move), world.now));
      world.advance();
    }
    this.report();
    if (world.skipped === skipped) return;
    if (!setup.isSaved) throw new Error(this.whySkipped(move));
    setup.print(`Skipped an action at ${this.now} ms. ${this.whySkipped(move)}`);
  }

  inject(from: NodeId, to: NodeId, message: Json): void {
    const codec = this.world.protocol.message;
    const copy = codec.copyWithOrder(message);
    if (copy === REFUSED) throw new Error(`${to} cannot be sent that message: ${codec.refusal(message)}.`);
    this.world.inject(this.stateOf(from), this.stateOf(to), copy);
    this.report();
  }

  private whySkipped(move: Move): string {
    if (move.kind === 'fire') {
      const timers = [...this.stateOf(move.node).timers.keys()].join(', ') || 'none';
      return `${move.node} has no timer "${move.timer}". Its timers: ${timers}.`;
    }
    if (!('type' in move) || (move.from === move.to && move.kind !== 'deliver'))
      return "A node's messages to itself do not cross the network, so nothing can interfere with them.";
    const describeMessage = ({ type, from, to, nth = 1 }: Omit<typeof move, 'kind'>) =>
      `${type}${nth === 1 ? '' : ` number ${nth}`} from ${from} to ${to}`;
    const inFlight = this.world.inFlight().map(describeMessage).join(', ');
    return `There is no ${describeMessage(move)} to ${move.kind}. In flight: ${inFlight || 'nothing'}.`;
  }

  private report(): void {
    const details = [...this.details].map(([n, it]) => ({ n, ...it }));
    for (const event of withDetails(this.events.slice(this.printed), details)) this.printNotes(event);
    this.details.clear();
    this.printed = this.events.length;
    const failure = this.setup.isSaved ? undefined : this.failure;
    if (failure !== undefined) throw new Error(failure);
  }

  private printNotes(event: TraceEvent): void {
    if (event.kind !== 'handler') return;
    const when = event.n < this.untimed ? `#${event.n}` : `${event.at / 1000} ms`;
    for (const note of event.notes ?? []) this.setup.print(`${when}, ${event.node}: ${describeNote(note)}`);
  }
}

const onlyFor = (id: NodeId, backend: NodeBackend): NodeBackend => ({
  begin: (world) => backend.begin(world),
  handle: (node, ...call) => (node.id === id ? backend.handle(node, ...call) : undefined),
  status: (node) => (node.id === id ? backend.status(node) : undefined),
});
