/** A challenge's program with the player's lines in it. A browser and `lockstep check` judge it in the same way. */
import { explore, type ModelCheck } from '../../../engine/model-checker/explore.ts';
import { canonical } from '../../../engine/model-checker/nodes/canonical.ts';
import type { NodeRunner } from '../../../engine/model-checker/nodes/node-runner.ts';
import { Unreadable } from '../../../engine/model-checker/paths/state-backend.ts';
import { OpeningError } from '../../../engine/model-checker/paths/stepper.ts';
import { ClockRead } from '../../../engine/model-checker/states/answers.ts';
import type { NodeError, TraceEvent } from '../../../engine/trace/events.ts';
import { settingOf } from '../../../grading/course/make-world.ts';
import { propertyOfMilestone } from '../../../grading/course/milestone.ts';
import { type Challenge, type ChallengeWorld, modelCheckOf } from '../../../grading/course/playground.ts';
import { Game, type GameLab } from '../challenge/game.ts';
import type { Position } from '../challenge/position.ts';
import { isInRange, type LineRange, type MarkedProgram } from './flawed-program.ts';
import { flawedRunner, type Loader, type RunnerFor } from './flawed-runner.ts';
import type { Replay, Verdict } from './verdict.ts';

/** What a browser can search in a few seconds. A fix that adds a counter can make the search endless. */
const FIX_BOUNDS = { states: 500_000, depth: 200, handlers: 50_000 };

class TooManyHandlers extends Error {}

export class FixedProgram {
  private readonly challenge: Challenge;
  private readonly lab: GameLab;
  private readonly lines: LineRange;
  private readonly watched: RunnerFor;
  private readonly plain: RunnerFor;
  private game: Game | undefined;
  private readsClock = false;

  constructor(challenge: Challenge, lab: GameLab, { built, lines }: MarkedProgram, load: Loader) {
    const { probed: _, ...faster } = built;
    this.challenge = challenge;
    this.lab = lab;
    this.lines = lines;
    this.watched = flawedRunner(built, lines, challenge.protocol, load);
    this.plain = flawedRunner(faster, lines, challenge.protocol, load);
  }

  /** `moves`: the start of those in a verdict. */
  position(moves: readonly string[]): Position {
    return this.play((game) => game.position(moves));
  }

  /** `attack` wins against `flawed`. `onWork` is called often, for as long as a search makes progress. */
  judge(attack: readonly string[], flawed: Game, onWork = () => {}): Verdict {
    let replay: Replay | undefined;
    try {
      const start = this.search(this.challenge, onWork, 1);
      if (start.end.kind === 'threw' && start.end.steps.length === 0) return this.failure([], start.end.nodeError);
      if (start.end.kind === 'not-established' && start.end.why === 'hidden-state')
        return { kind: 'unfinished', because: start.end.because };
      const { events, violation, refusal } = this.play((game) => game.replay(attack));
      const moves = attack.slice(0, events.length);
      const failed = events.findIndex((it) => errorIn(it) !== undefined);
      const error = errorIn(events[failed]);
      if (error !== undefined) return this.failure(moves.slice(0, failed + 1), error);
      if (violation !== undefined) return { kind: 'same-attack', moves };
      const differsAt = firstDifference(flawed.replay(attack).events, events);
      replay = { moves, ...(refusal && { refusal }), ...(differsAt && { differsAt }) };
      return this.judgeAllRuns(replay, onWork);
    } catch (error) {
      if (error instanceof OpeningError) return { kind: 'no-opening' };
      if (error instanceof TooManyHandlers || error instanceof Unreadable)
        return { kind: 'unfinished', ...(replay && { replay }), because: error.message };
      throw error;
    }
  }

  private judgeAllRuns(replay: Replay, onWork: () => void): Verdict {
    const { challenge } = this;
    const { end, violated, states } = this.search(challenge, onWork);
    const path = violated[0]?.steps;
    if (path !== undefined) return { kind: 'other-attack', replay, moves: this.play((it) => it.movesAlong(path)) };
    if (end.kind === 'threw') {
      const moves = this.play((it) => it.movesAlong(end.steps));
      return { ...this.failure(moves, end.nodeError), replay };
    }
    if (end.kind === 'not-established') return { kind: 'unfinished', replay, because: end.because };

    const reached: string[] = [];
    const missed: string[] = [];
    for (const milestone of challenge.repair?.stillWorks ?? []) {
      const { requests = challenge.requests ?? [] } = milestone;
      const found = this.search({ ...challenge, requests, goal: propertyOfMilestone(milestone) }, onWork);
      if (found.reached.size > 0) reached.push(milestone.what);
      else if (found.end.kind === 'not-established') return { kind: 'unfinished', replay, because: found.end.because };
      // An error ends the search, so the milestone may still be within reach.
      else if (found.end.kind === 'threw')
        return { kind: 'unfinished', replay, because: `With other requests, ${found.end.nodeError.text}.` };
      else missed.push(milestone.what);
    }
    return missed.length > 0 ? { kind: 'stalls', replay, missed } : { kind: 'fixed', replay, states, reached };
  }

  private failure(moves: string[], { kind, at, ...error }: NodeError): Extract<Verdict, { kind: 'error' }> {
    // The simulator's advice is about the average cost of a handler in a long run.
    const text =
      kind === 'overrun'
        ? 'A handler took too many steps, so it was stopped. Look for an endless loop or recursion.'
        : error.text;
    const isOwn = at !== undefined && isInRange(this.lines, at);
    return { kind: 'error', moves, text, ...(isOwn && { line: at.line - this.lines.from + 1 }) };
  }

  /** Ends as soon as the world's goal is violated or reached. */
  private search(world: ChallengeWorld, onWork: () => void, states = FIX_BOUNDS.states): ModelCheck {
    const test = { ...modelCheckOf(world), bounds: { states, depth: FIX_BOUNDS.depth } };
    const setting = this.setting;
    const runner = this.plain(setting);
    let handlers = 0;
    const counted: NodeRunner = {
      answer: (questions) =>
        questions.flatMap((question) => {
          handlers++;
          if (handlers > FIX_BOUNDS.handlers)
            throw new TooManyHandlers(`The bound of ${FIX_BOUNDS.handlers} different handler calls was reached.`);
          onWork();
          return runner.answer([question]);
        }),
      audit: (history) => runner.audit(history),
    };
    return explore(test, setting.protocol, counted, { opening: world.opening ?? [], onProgress: onWork });
  }

  private get setting() {
    return { ...settingOf(modelCheckOf(this.challenge), this.lab.bounds), tellsApart: true };
  }

  /** Like a search, a game starts again when the program turns out to read its clock. */
  private play<T>(work: (game: Game) => T): T {
    try {
      const { challenge, readsClock, lab } = this;
      this.game ??= new Game(challenge, { runner: this.watched(this.setting), readsClock, fewestMoves: 0 }, lab);
      return work(this.game);
    } catch (error) {
      if (!(error instanceof ClockRead)) throw error;
      this.readsClock = true;
      this.game = undefined;
      return this.play(work);
    }
  }
}

const errorIn = (event: TraceEvent | undefined) => (event?.kind === 'handler' ? event.nodeError : undefined);

/** The number of the first move that sends or outputs something else, or else of the first that differs at all. */
function firstDifference(before: readonly (TraceEvent | undefined)[], after: typeof before): number | undefined {
  const visible = (event: TraceEvent | undefined) =>
    (event?.kind === 'handler' ? event.effects : []).flatMap((it) => {
      if (it.kind === 'send') return [[it.to, it.message]];
      return it.kind === 'output' ? [[it.value]] : [];
    });
  const status = (event: TraceEvent | undefined) => (event?.kind === 'handler' ? (event.status ?? null) : null);
  for (const aspectOf of [visible, status]) {
    const place = after.findIndex((it, nth) => canonical(aspectOf(it)) !== canonical(aspectOf(before[nth])));
    if (place >= 0) return place + 1;
  }
  return undefined;
}
