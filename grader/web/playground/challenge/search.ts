/** Model-checks a program in a challenge's world. */
import { explore } from '../../../engine/model-checker/explore.ts';
import type { SearchBounds } from '../../../engine/model-checker/model.ts';
import { LocalStates } from '../../../engine/model-checker/nodes/local-states.ts';
import type { NodeRunner } from '../../../engine/model-checker/nodes/node-runner.ts';
import { GraphPlayer, GraphRecorder } from '../../../engine/model-checker/nodes/state-graph.ts';
import type { LiveProgram } from '../../../engine/simulator/live-backend.ts';
import { compileProtocol } from '../../../grading/course/compile-protocol.ts';
import { CourseError } from '../../../grading/course/errors.ts';
import { settingOf } from '../../../grading/course/make-world.ts';
import { type ChallengeWorld, modelCheckOf } from '../../../grading/course/playground.ts';
import type { RunnerFor } from '../fix/flawed-runner.ts';
import { type ChallengeGraph, Game, type GameLab } from './game.ts';

export interface SearchedChallenge {
  readonly graph: ChallengeGraph;
  readonly states: number;
  /** The moves of a shortest win. */
  readonly answer: readonly string[];
}

/** A challenge that needs more states would keep its author waiting. */
const DEFAULT_BOUNDS: SearchBounds = { states: 1_000_000 };

/** Searches every state. Returns undefined if no moves win. Throws a CourseError if the search cannot be finished. */
export function findWin(
  world: ChallengeWorld,
  program: LiveProgram | RunnerFor,
  lab: GameLab,
  bounds = DEFAULT_BOUNDS,
): SearchedChallenge | undefined {
  const problem = (text: string) => new CourseError(`The challenge "${world.id}" ${text}`);
  const { opening = [], goal } = world;
  if (goal.kind !== 'always') throw problem('needs an `always` property as its goal.');
  const test = { ...modelCheckOf(world), bounds };
  const setting = { ...settingOf(test, lab.bounds), tellsApart: true };
  const recorder = new GraphRecorder('start' in program ? new LocalStates(setting, program) : program(setting));
  // The player may wander anywhere before winning, so the graph needs more than the states up to the first win.
  const { end, violated, states } = explore(test, setting.protocol, recorder, { opening, isExhaustive: true });
  if (end.kind === 'not-established' && end.why !== 'bound') throw problem(`cannot be searched. ${end.because}`);
  if (recorder.failure !== undefined) throw problem(`has a program that fails: ${recorder.failure}`);
  if (end.kind !== 'exhausted') throw problem(`cannot be searched in full (${states} states). Add prunes.`);

  const path = violated[0]?.steps;
  if (path === undefined) return undefined;
  if (path.length === 0) throw problem('is won without a single move.');
  const graph = { ...recorder.graph, fewestMoves: path.length - opening.length };
  const game = new Game(world, graph, lab);
  const answer = game.movesAlong(path);
  if (game.counterexample(answer)?.property !== goal.id)
    throw problem(`has a win that the simulator does not confirm: ${answer.join(', ')}.`);
  return { graph, states, answer };
}

/** The moves of a shortest win. `graph`: from `findWin`, for this world. It stops at the first win, so it is quick. */
export function shortestWin(world: ChallengeWorld, graph: ChallengeGraph, lab: GameLab): string[] {
  const { protocol, opening = [] } = world;
  const test = { ...modelCheckOf(world), bounds: DEFAULT_BOUNDS };
  const player = new GraphPlayer(graph);
  // The search tells times apart only once an answer says that the program reads the clock.
  const runner: NodeRunner = {
    answer: (questions) => player.answer(questions).map((it) => ({ ...it, readsClock: graph.readsClock })),
    audit: () => undefined,
  };
  const { violated } = explore(test, compileProtocol(protocol), runner, { opening });
  return new Game(world, graph, lab).movesAlong(violated[0]?.steps ?? []);
}
