/**
 * One run in the playground: it can be played, rewound and steered. Programs cannot be copied, so a rewind simulates
 * the run again from its start. This file runs in a browser's worker as well as in Node.js.
 */
import type { Json, NodeId } from '#contract';
import { Writer } from '../../engine/base/bytes.ts';
import { REFUSED } from '../../engine/base/codec.ts';
import type { Action, Move } from '../../engine/simulator/actions.ts';
import { Recorder } from '../../engine/simulator/answers.ts';
import type { NodeBackend } from '../../engine/simulator/backend.ts';
import type { Bounds } from '../../engine/simulator/effects.ts';
import { ManualWorld } from '../../engine/simulator/manual-world.ts';
import { blind } from '../../engine/simulator/observer.ts';
import { RunState } from '../../engine/simulator/run-state.ts';
import { FOREVER_MS } from '../../engine/simulator/take-over.ts';
import { phraseOf } from '../../engine/trace/describe-stage.ts';
import type { TraceEvent } from '../../engine/trace/events.ts';
import type { DrawPicture, NodeView, Picture } from '../../engine/trace/picture.ts';
import type { StageDescription } from '../../engine/trace/stage.ts';
import type { Transcript } from '../../engine/trace/transcript.ts';
import { actionChoices, makeWorld, type WorldTest } from '../../grading/course/make-world.ts';
import { type Layout, type RequestButton, rulesOut } from '../../grading/course/playground.ts';
import { withOnly } from '../../grading/course/rules-of.ts';
import type { Counterexample } from '../../grading/judge/report.ts';
import { counterexampleOf } from '../../grading/judge/runs/counterexample.ts';
import { propertiesOf, watchRun } from '../../grading/judge/runs/judge-run.ts';
import { stageOf } from '../../grading/judge/runs/stage.ts';
import { blameOf } from '../stage/blame.ts';
import { blamedEnvelopes } from '../stage/run-messages.ts';
import { ALL_EVENTS, type EventFilter, EventLog, type TracerOf } from './event-log.ts';
import {
  type Ending,
  type Frame,
  MESSAGES_MAX,
  type Moment,
  NODES_MAX,
  type PlayedRun,
  type SavedRun,
} from './frame.ts';
import type { Press } from './move-names.ts';
import { busyRestriction, worldRestrictions } from './restrictions.ts';
import { worldView } from './view.ts';

export type LabManifest = Parameters<typeof counterexampleOf>[3];

export interface SessionSetup {
  readonly test: WorldTest;
  readonly run: PlayedRun;
  /** A new backend for each simulation. */
  readonly backend: () => NodeBackend;
  /** Takes the place of `backend`, if the session is to show printed lines and fields. */
  readonly tracer?: TracerOf | undefined;
  /** What the JavaScript engine said about the program's latest exception. */
  readonly engineNote?: () => string | undefined;
  readonly bounds: Bounds;
  readonly picture: DrawPicture | undefined;
  readonly stage: StageDescription | undefined;
  readonly manifest: LabManifest;
  readonly buttons: readonly RequestButton[];
  readonly isSequential?: boolean;
  readonly layout: Layout;
  readonly outsideModel: readonly string[];
  /** Default: the time that a message usually takes. */
  readonly msPerSecond?: number | undefined;
  /** A test's schedule runs until the first action. */
  readonly isScripted: boolean;
  /** Called now and then during a long simulation, as a heartbeat. */
  readonly onProgress?: (() => void) | undefined;
}

/** One call of `play` takes at most this many steps, so that a flood of messages cannot freeze the page. */
const STEPS_PER_FRAME = 500;
const PROGRESS_EVERY = 64;

export class Session {
  private readonly setup: SessionSetup;
  private world!: ManualWorld; // these are set by `restart`
  private judged!: ReturnType<typeof watchRun>['judged'];
  private state!: RunState;
  private readonly log: EventLog;
  private step = 0;
  /** The step that the last `seek` was heading for. */
  private sought = 0;
  private furthest = 0;
  /** Checking the rules takes half the time, so a rewind skips them until the run goes somewhere new. */
  private hasRules = true;
  private ending: Ending | undefined;
  private refusal: string | undefined;

  constructor(setup: SessionSetup) {
    this.setup = setup;
    this.log = new EventLog(setup.stage);
    this.restart(setup.run.actions);
  }

  /** The nodes as they are now. Later steps change these views. */
  get nodes(): readonly NodeView[] {
    return this.state.nodes;
  }

  /** Simulates up to this time, or as far as one frame allows. */
  play(to: number): void {
    const last = this.step + STEPS_PER_FRAME;
    this.advanceWhile((world) => world.nextAt <= to && !world.isIdle && this.step < last);
  }

  /** Simulates up to a moment that is not in the past. */
  reach({ at, taken }: Moment): void {
    this.advanceWhile((world) => world.nextAt <= at && !(world.isActionDue && world.taken >= taken));
  }

  /** Simulates a saved run up to its end, or up to its `stop`. That action is removed, so that the run can continue. */
  finish(): void {
    const { actions } = this.world;
    const taken = actions.at(-1)?.kind === 'stop' ? actions.length - 1 : actions.length;
    this.reach({ at: Number.POSITIVE_INFINITY, taken });
    this.world.actions.length = taken;
  }

  seek(step: number): void {
    this.sought = step;
    if (step < this.step) this.restart(this.world.actions, this.setup.isScripted);
    this.advanceWhile(() => this.step < step);
  }

  /** To just after an event that has already happened. */
  rewindTo(event: number): void {
    this.seek(this.log.stepOf(event) ?? this.step);
  }

  /** To the next event or action. */
  forward(): void {
    const events = this.log.events.length;
    const taken = this.world.taken;
    this.advanceWhile((world) => this.log.events.length === events && world.taken === taken && !world.isIdle);
  }

  /** To the previous event or action. */
  back(): void {
    this.seek(Math.max(0, this.step - 1));
  }

  /** Makes these moves at time `at`, and discards the actions that came later. */
  act(wanted: readonly (Move | Press)[], at: number): void {
    const moves = wanted.map((it) => (it.kind === 'press' ? this.requestOf(it.node, it.label) : it));
    this.refusal = this.ending === undefined ? this.requestRefusal(moves) : 'The run has ended. Go back a step first.';
    if (this.refusal !== undefined) return;
    this.addRules();
    const { world } = this;
    const time = Math.max(world.now, Math.min(Math.round(at), world.nextAt));
    world.actions.length = world.taken;
    this.log.forgetLaterEvents();
    for (const move of this.isScripted ? [{ kind: 'take-over' } as const, ...moves] : moves) {
      if (world.outcome !== undefined) break;
      world.actions.push(world.actionFor(move, Math.max(time, world.now)));
      const isSoon = () => world.nextAt <= world.now + 1;
      this.advanceWhile(() => world.taken < world.actions.length || (world.isSelfMessageDue && isSoon()));
    }
    this.furthest = this.step;
  }

  /** The request that this button would send to the node now. */
  requestOf(node: NodeId, label: string): Move {
    const button = this.buttonsOf(node).find((it) => it.label === label);
    const nth = this.past.filter(({ kind }) => kind === 'request').length + 1;
    return { kind: 'request', node, request: button?.request(nth, node) ?? null };
  }

  frame(filter: EventFilter = ALL_EVENTS): Frame {
    const { world, setup, log, refusal } = this;
    this.refusal = undefined;
    const buttonsOf = (node: NodeId) => this.buttonsOf(node);
    const view = worldView(world, log, this.state.nodes, buttonsOf, setup.stage);
    return {
      ...view,
      layout: setup.layout,
      events: log.find(filter),
      latest: log.find(ALL_EVENTS, 1)[0],
      restrictions: this.restrictionsIn(view),
      step: this.step,
      steps: this.furthest,
      isScripted: this.isScripted,
      isUntimed: this.isUntimed,
      outsideModel: setup.outsideModel.filter((entry) => this.past.some((action) => rulesOut(entry, action))),
      ending: this.ending,
      refusal,
      msPerSecond: setup.msPerSecond ?? world.network.usualDelay / 1000,
      rules: [...new Set(propertiesOf(setup.test).map(({ id }) => id))],
    };
  }

  /** The picture of state, as a handout shows it. */
  picture(): Picture {
    return this.state.picture(this.setup.picture);
  }

  /** Null unless the run has ended in a failure. */
  counterexample(): Counterexample | null {
    const { test, run, manifest, picture } = this.setup;
    if (this.world.outcome === undefined) return null;
    return counterexampleOf(test, run.seed, { judged: this.judged(), events: this.log.events }, manifest, picture);
  }

  /** The run up to now. */
  played(): PlayedRun {
    const { world } = this;
    // A test's own schedule ends by itself. Its `stop` never happens, and only marks the run as played.
    const at = this.isScripted && world.outcome ? 1000 * FOREVER_MS : world.now;
    return { ...this.setup.run, actions: [...this.past, world.actionFor({ kind: 'stop' }, at)] };
  }

  /** What the nodes have reported so far. */
  results(): SavedRun['nodes'] {
    const views = this.state.nodes;
    return this.world.states.map(({ id, index, up, status }) => ({
      id,
      status: up ? status : null,
      outputs: views[index]?.outputs.map(({ value }) => value) ?? [],
    }));
  }

  /** The run up to now, for `lockstep replay`. */
  transcript(origin: Pick<Transcript, 'lab' | 'suiteHash' | 'sourceHash' | 'program'>): Transcript {
    const { test, bounds, backend } = this.setup;
    const run = this.runOf(this.played());
    const writer = new Writer();
    makeWorld(test, run, new Recorder(backend(), writer), () => blind, bounds).run();
    const violated = this.ending?.kind === 'failed' ? this.ending.counterexample.property : null;
    const property = violated ?? this.setup.run.rule ?? null;
    return { ...origin, ...run, test: test.id, property, bounds, answers: writer.take() };
  }

  private get past(): readonly Action[] {
    return this.world.actions.slice(0, this.world.taken);
  }

  private get isScripted(): boolean {
    return this.setup.isScripted && this.world.taken === 0;
  }

  private get isUntimed(): boolean {
    return this.setup.test.kind === 'model-check' && this.isScripted;
  }

  private buttonsOf(node: NodeId): readonly RequestButton[] {
    return this.setup.buttons.filter(({ nodes }) => nodes?.includes(node) ?? true);
  }

  /** Whether the node has a request that it has not answered, or is about to get one. */
  private isBusy(id: NodeId): boolean {
    const { world } = this;
    const node = world.states.find((it) => it.id === id);
    if (!this.setup.isSequential || node === undefined) return false;
    const { requests = [], outputs = [] } = this.state.nodes[node.index] ?? {};
    const coming = [...world.queue.all, ...node.deferred];
    return requests.length > outputs.length || coming.some((it) => it.kind === 'request' && it.node === node.index);
  }

  private restrictionsIn({ nodes }: Pick<Frame, 'nodes'>): Frame['restrictions'] {
    const busy = nodes.filter(({ id }) => this.isBusy(id));
    return [...worldRestrictions(this.setup.outsideModel), ...busy.map(({ id }) => busyRestriction(id))];
  }

  private runOf({ seed, choices = [], actions }: PlayedRun) {
    return { seed, choices: [...choices, ...actionChoices(actions)] };
  }

  private restart(actions: readonly Action[], hasRules = true): void {
    const { run, backend, tracer, bounds } = this.setup;
    const traced = this.log.restart(tracer, () => this.step >= this.sought);
    const test = hasRules ? this.setup.test : withOnly(this.setup.test, null);
    this.hasRules = hasRules;
    const event = (event: TraceEvent) => {
      this.log.add(event, this.step, this.isUntimed);
      this.state.add(event);
    };
    const manual = { ...this.runOf({ ...run, actions }), isManual: true };
    const { world, judged } = watchRun(test, manual, traced ?? backend(), bounds, { event });
    if (!(world instanceof ManualWorld)) throw new Error('a manual run needs a manual world');
    this.world = world;
    this.judged = judged;
    this.state = new RunState(world.setup.plan.nodes);
    this.step = 0;
    this.ending = undefined;
    world.begin();
  }

  private addRules(): void {
    if (this.hasRules) return;
    const { step } = this;
    this.restart(this.world.actions);
    this.seek(step);
  }

  private advanceWhile(wanted: (world: ManualWorld) => boolean): void {
    while (this.world.outcome === undefined && wanted(this.world)) {
      if (this.step + 1 >= this.furthest) this.addRules(); // only the furthest step can have violated one
      if (++this.step % PROGRESS_EVERY === 0) this.setup.onProgress?.();
      this.world.advance();
    }
    this.furthest = Math.max(this.furthest, this.step);
    if (this.world.outcome !== undefined) this.ending ??= this.endingOf();
  }

  private endingOf(): Ending {
    const found = this.counterexample();
    if (found === null) return { kind: this.world.outcome?.kind === 'events-max' ? 'too-long' : 'finished' };
    const plans = this.world.states.map(({ plan }) => plan);
    const { nodes, former, messages } = blameOf(found, stageOf(plans, found, this.setup.stage).stage?.steps);
    const phraseFor = (message: Json) => phraseOf(message, this.setup.stage);
    return {
      kind: 'failed',
      counterexample: { ...found, events: found.events.slice(-1), pictures: [] },
      blame: {
        nodes: nodes.slice(0, NODES_MAX),
        former,
        messages: blamedEnvelopes(messages.slice(-MESSAGES_MAX), phraseFor),
      },
      engineNote: this.setup.engineNote?.(),
    };
  }

  /** Why the protocol does not allow one of these requests. */
  private requestRefusal(moves: readonly Move[]): string | undefined {
    for (const move of moves) {
      if (move.kind !== 'request') continue;
      const { node, request } = move;
      if (this.isBusy(node)) return busyRestriction(node).reason;
      const codec = this.world.states.find(({ id }) => id === node)?.codecs.request;
      if (codec?.copy(request) === REFUSED) return `${node} cannot be sent that request: ${codec.refusal(request)}.`;
    }
    return undefined;
  }
}
