/**
 * A challenge that is ready to play. The model checker decides which moves are allowed and which ones win; the
 * simulator only replays them for display. A game keeps no position: every question comes with all the moves so far.
 */
import type { NodeId } from '#contract';
import { drawFrom } from '../../../engine/base/draw.ts';
import type { NodeRunner } from '../../../engine/model-checker/nodes/node-runner.ts';
import { GraphPlayer, type StateGraph } from '../../../engine/model-checker/nodes/state-graph.ts';
import { boot } from '../../../engine/model-checker/paths/boots.ts';
import type { PathStep } from '../../../engine/model-checker/paths/path.ts';
import { StateBackend } from '../../../engine/model-checker/paths/state-backend.ts';
import { identityOf, type NamedMove, Stepper, type Walk } from '../../../engine/model-checker/paths/stepper.ts';
import { Machine } from '../../../engine/model-checker/states/machine.ts';
import type { Bounds } from '../../../engine/simulator/effects.ts';
import { phraseOf, requestLabel, timerLabel } from '../../../engine/trace/describe-stage.ts';
import type { TraceEvent } from '../../../engine/trace/events.ts';
import type { DrawPicture } from '../../../engine/trace/picture.ts';
import type { StageDescription } from '../../../engine/trace/stage.ts';
import { compileProtocol } from '../../../grading/course/compile-protocol.ts';
import { defaultLayout } from '../../../grading/course/layout.ts';
import { choicesOf } from '../../../grading/course/make-world.ts';
import { type ChallengeWorld, modelCheckOf } from '../../../grading/course/playground.ts';
import type { ModelCheck } from '../../../grading/course/suite.ts';
import type { Counterexample } from '../../../grading/judge/report.ts';
import { counterexampleOf } from '../../../grading/judge/runs/counterexample.ts';
import { judgeRun } from '../../../grading/judge/runs/judge-run.ts';
import type { LabManifest } from '../session.ts';
import type { MoveOption, Position } from './position.ts';
import { ShownRun, STEP_DURATION } from './shown-run.ts';

export interface ChallengeGraph extends StateGraph {
  readonly fewestMoves: number;
}

/** Takes the place of a graph, for a program that runs in this process. */
export interface RunningProgram extends Pick<ChallengeGraph, 'fewestMoves' | 'readsClock'> {
  readonly runner: NodeRunner;
}

export interface GameLab {
  readonly bounds: Bounds;
  readonly picture?: DrawPicture | undefined;
  readonly stage?: StageDescription | undefined;
  readonly manifest: LabManifest;
}

export interface Judgement {
  /** How many of the moves were made. Those after a win are ignored. */
  readonly made: number;
  readonly isWon: boolean;
  /** Why the next move was not made. It never quotes that move. */
  readonly refusal?: string | undefined;
}

/** Few enough for a phone to search after every move. */
const LOOKAHEAD_STATES = 500;

export class Game {
  readonly world: ChallengeWorld;
  /** The lab's words, and the world's own. */
  readonly stage: StageDescription;
  private readonly fewestMoves: number;
  private readonly lab: GameLab;
  private readonly test: ModelCheck;
  private readonly program: NodeRunner;
  private readonly stepper: Stepper;
  private readonly start: Walk;

  /** `graph`: from `searchChallenge`, for this world. With any other graph, every method may throw. */
  constructor(world: ChallengeWorld, graph: ChallengeGraph | RunningProgram, lab: GameLab) {
    this.world = world;
    this.fewestMoves = graph.fewestMoves;
    this.lab = lab;
    this.stage = { ...lab.stage, ...world.stage };
    this.test = modelCheckOf(world);
    this.program = 'runner' in graph ? graph.runner : new GraphPlayer(graph);
    const machine = new Machine(this.test, compileProtocol(world.protocol), this.program, graph.readsClock);
    const boots = boot(machine);
    const [booted] = 'booted' in boots ? boots.booted : [];
    if (booted === undefined) throw new Error(`The nodes of the challenge "${world.id}" do not start.`);
    this.stepper = new Stepper(machine, this.test);
    this.start = this.stepper.begin(booted, world.opening ?? []);
  }

  /** `moves` may be any strings. */
  judge(moves: readonly string[]): Judgement {
    const { walk, made, refusal } = this.play(moves);
    return { made, isWon: walk.violation !== undefined, refusal };
  }

  /** `moves` may be any strings. */
  position(moves: readonly string[]): Position {
    const { limits, network, nodes, goal, layout = defaultLayout(nodes) } = this.world;
    const { walk, made, refusal } = this.play(moves);
    const replayed = this.simulate(walk);
    const run = new ShownRun(this.world, this.stage, replayed.events, this.start.steps.length);
    const possible = this.stepper.moves(walk);
    const deliveries = possible.filter(({ step }) => step.kind === 'deliver');
    const counterexample = counterexampleOf(this.test, 0, replayed, this.lab.manifest);
    return {
      moves: moves.slice(0, made),
      refusal,
      fewestMoves: this.fewestMoves,
      limits,
      network,
      layout,
      cuts: cutsOf(this.world),
      rule: { name: goal.id, text: goal.rule },
      violation: walk.violation,
      blame: counterexample === null ? undefined : run.blame(counterexample),
      nodes: run.nodes,
      ...run.messages(new Map(deliveries.map(({ step, name }) => [identityOf(step), name]))),
      options: possible.map((move) => this.optionOf(move)),
      history: run.history,
      log: run.log,
      flawRuns: run.flawRuns(replayed.notes),
    };
  }

  /** Whether a small search proves that no further moves can win. */
  isProvenLost(moves: readonly string[]): boolean {
    const { walk: start } = this.play(moves);
    if (start.violation !== undefined) return false;
    const reached = new Map([[start.state.join(), start]]);
    // This loop also visits the entries that it adds.
    for (const walk of reached.values()) {
      for (const move of this.allowedMoves(walk)) {
        if (move.violation !== undefined || reached.size > LOOKAHEAD_STATES) return false;
        const next = this.stepper.after(walk, move);
        const key = next.state.join();
        if (!reached.has(key)) reached.set(key, next);
      }
    }
    return true;
  }

  /** Null unless the moves win. */
  counterexample(moves: readonly string[]): Counterexample | null {
    const { manifest, picture } = this.lab;
    return counterexampleOf(this.test, 0, this.simulate(this.play(moves).walk), manifest, picture);
  }

  /** The event of each move that can be made, and what has ended them. A handler that fails ends the events. */
  replay(moves: readonly string[]) {
    const { walk, made, refusal } = this.play(moves);
    const { events } = this.simulate(walk);
    const eventOf = (nth: number) =>
      events.find(({ at }) => Math.floor(at / STEP_DURATION) === this.start.steps.length + nth + 1);
    return { events: Array.from({ length: made }, (_, nth) => eventOf(nth)), violation: walk.violation, refusal };
  }

  /** The moves that follow a path of the model checker, after the opening. Throws an Error if there are none. */
  movesAlong(path: readonly PathStep[]): string[] {
    let walk = this.start;
    return path.slice(walk.steps.length).map((step) => {
      const move = this.allowedMoves(walk).find((it) => identityOf(it.step) === identityOf(step));
      if (move === undefined) throw new Error(`No move makes the step ${JSON.stringify(step)}.`);
      walk = this.stepper.after(walk, move);
      return move.name;
    });
  }

  /**
   * Picks each move uniformly from the allowed ones, until it wins, is stuck, or has made `movesMax`. Without
   * `duplicates`, it never delivers the same message of a `set` twice.
   */
  playAtRandom(seed: number, movesMax: number, { duplicates }: { readonly duplicates: boolean }) {
    const draw = drawFrom(seed);
    const moves: string[] = [];
    const wasMade = (name: string) => moves.includes(name) || this.world.opening?.includes(name);
    const isDuplicate = ({ step, name }: NamedMove) =>
      this.world.network === 'set' && step.kind === 'deliver' && step.from !== step.to && wasMade(name);
    let walk = this.start;
    while (moves.length < movesMax) {
      const choices = this.allowedMoves(walk).filter((move) => duplicates || !isDuplicate(move));
      if (choices.length === 0) break;
      const move = draw.pick(choices, moves.length);
      moves.push(move.name);
      walk = this.stepper.after(walk, move);
    }
    return { moves, isWon: walk.violation !== undefined };
  }

  private allowedMoves(walk: Walk): NamedMove[] {
    return this.stepper.moves(walk).filter(({ obstacle }) => obstacle === undefined);
  }

  private play(moves: readonly string[]): { walk: Walk; made: number; refusal?: string } {
    let walk = this.start;
    for (const [made, name] of moves.entries()) {
      if (walk.violation !== undefined) return { walk, made };
      const move = this.stepper.moves(walk).find((it) => it.name === name);
      if (move === undefined) return { walk, made, refusal: 'There is no such move in this position.' };
      const refusal = this.refusalOf(move);
      if (refusal !== undefined) return { walk, made, refusal };
      walk = this.stepper.after(walk, move);
    }
    return { walk, made: moves.length };
  }

  private simulate({ steps }: Walk) {
    const events: TraceEvent[] = [];
    const run = { seed: 0, choices: choicesOf(steps) };
    const record = { event: (event: TraceEvent) => void events.push(event) };
    const backend = new StateBackend(this.program);
    const judged = judgeRun(this.test, run, backend, this.lab.bounds, record);
    return { judged, events, notes: backend.notes };
  }

  private refusalOf({ obstacle, step }: NamedMove): string | undefined {
    const node = step.kind === 'deliver' ? step.to : step.node;
    switch (obstacle) {
      case undefined:
        return undefined;
      case 'pruned':
        return `That goes beyond this challenge, which allows ${this.world.limits}.`;
      case 'own-message-first':
        return 'A node’s message to itself does not cross the network, so it must be delivered first.';
      case 'earlier-message':
        return 'Messages on this link arrive in order, and an earlier one is still in flight.';
      case 'earlier-timer':
        return `Another of ${node}’s timers is due first.`;
      case 'receiver-down':
        return `${node} is down. Restart it first.`;
      default:
        return obstacle satisfies never;
    }
  }

  private optionOf(move: NamedMove): MoveOption {
    const { step, subject } = move;
    const common = { move: move.name, refusal: this.refusalOf(move) };
    switch (step.kind) {
      case 'deliver':
        return { ...common, kind: 'deliver', node: step.to, label: phraseOf(subject, this.stage).words };
      case 'timer':
        return { ...common, kind: 'fire', node: step.node, label: timerLabel(step.name, this.stage) };
      case 'request':
        return { ...common, kind: 'request', node: step.node, label: requestLabel(subject, this.stage) };
      case 'crash':
        return { ...common, kind: 'crash', node: step.node, label: 'Crash' };
      case 'restart':
        return { ...common, kind: 'restart', node: step.node, label: 'Restart' };
      default:
        return step satisfies never;
    }
  }
}

function cutsOf({ partition = [[], []] }: ChallengeWorld): Position['cuts'] {
  const cuts: [NodeId, NodeId][] = [];
  for (const one of partition[0]) for (const other of partition[1]) cuts.push([one, other], [other, one]);
  return cuts;
}
