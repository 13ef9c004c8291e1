/**
 * Searches for a run among the program's own nodes in which a violated step is followed by a violated guarantee. More
 * seeds of a storm seldom find one, because harm needs a second piece of bad luck right after the first. So the search
 * alternates between two kinds of runs:
 *
 * - A *scout* looks for violated steps: the beginning of a scenario, a storm or a failing case of a sweep, or a random
 *   walk from the first boot.
 * - A *fork* repeats a scout up to its violated step, or a little less, and goes on with a random walk.
 *
 * The result depends on the program alone, and the budget is a count of events.
 */
import { type Draw, drawFrom } from '../../../engine/base/draw.ts';
import type { Bounds } from '../../../engine/simulator/effects.ts';
import type { MadeMove, WalkDirector } from '../../../engine/simulator/walk-director.ts';
import { type Walk, type WalkFault, walkChoices } from '../../../engine/simulator/walk-moves.ts';
import { eventOf } from '../../../engine/trace/events.ts';
import { ourPeers } from '../../course/liberties.ts';
import { worldOf } from '../../course/make-world.ts';
import type { Scenario, Storm, Sweep } from '../../course/suite.ts';
import { isStep, ruleFailure, type TestFailure, withStepsBefore } from '../kinds/test-failure.ts';
import type { Runner } from '../workers/guest-runner.ts';
import { judgeRun } from './judge-run.ts';

type SearchedTest = Storm | Sweep | Scenario;

/** A case of a sweep. */
export interface SweptCase {
  readonly test: string;
  readonly seed: number;
}

export interface HarmSearch {
  /** Their properties are the guarantees and the steps to watch, and nothing else. */
  readonly tests: readonly SearchedTest[];
  /** The cases in which the program has violated a step. Only `forksAnywhere` uses a sweep's other cases. */
  readonly cases?: readonly SweptCase[];
  readonly faults: readonly WalkFault[];
  readonly bounds: Bounds;
  /** The events of all runs together. Default: the usual of `harmBudgets`. */
  readonly eventsMax?: number | undefined;
  /** Forks every world at any point, instead of after a violated step. For trying walks on a safe program. */
  readonly forksAnywhere?: boolean;
  /** Called before each run, with the test whose world it has. */
  readonly onRun: (done: number, test: SearchedTest) => void;
}

export interface HarmFound {
  readonly test: SearchedTest;
  /** The violated guarantee. If its run is a walk, it lists all of its moves, so it can be shrunk. */
  readonly failure: TestFailure;
}

/** The events of all runs together. `brief` is for a search on which no cap depends. */
export const harmBudgets = { usual: 400_000, brief: 100_000 } as const;
/** A run counts for more events than it has, because its world has to be built. Unfinished code ends many at once. */
const surcharges = { run: 30, error: 500 } as const;
/** A flood must not make the search slow: this many messages count as an event, and a run has at most so many. */
const MESSAGES_PER_EVENT = 4;
const MESSAGES_MAX = 5000;
/** In one round. There are no forks until a scout has found a violated step. */
const perRound = { storms: 20, walks: 40, forks: 200, forksPerStart: 40 } as const;
/** How many events a scout of a test's own schedule may have. */
const SCOUT_EVENTS = 600;
/** The lengths of random walks, in moves. */
const LENGTHS = [60, 150, 300];
/** Half of the forks leave their scout up to this many events before the violation. */
const EARLIER_MAX = 40;
/** The forks start from the violations that were reached soonest, but from at most this many. */
const STARTS_MAX = 20;
/** A world needs enough nodes for two different majorities. In a large one, a random walk gets nowhere. */
const nodeCounts = { least: 3, most: 10 } as const;
/** How many seeds of each storm are looked at for suitable worlds. */
const SEEDS = 60;

interface SeededWorld {
  readonly test: SearchedTest;
  readonly seed: number;
  readonly nodes: number;
}

/** A scout that has violated a step. */
interface Start {
  readonly world: SeededWorld;
  readonly after: number;
  readonly moves: readonly MadeMove[];
  /** How many events it takes to violate the step. */
  readonly events: number;
}

/**
 * A guarantee may also be violated without any step that the search watches. It then goes on for as many runs again,
 * and a round more, before it settles for that. Throws what the runner throws if the program has to be stopped.
 */
export function searchHarm(search: HarmSearch, runner: Runner): { found: HarmFound | undefined; runs: number } {
  const starts: Start[] = [];
  const draw = drawFrom(1).sequence('harm');
  let found: HarmFound | undefined;
  let runs = 0;
  let runsMax = Number.POSITIVE_INFINITY;
  let events = 0;
  const worlds = worldsOf(search);
  const all = search.forksAnywhere
    ? anyForks(worlds, search.faults, draw)
    : attempts(worlds, starts, search.faults, draw);
  for (const { world, walk, isScout } of all) {
    if (events >= (search.eventsMax ?? harmBudgets.usual) || runs >= runsMax) break;
    const { test, seed } = world;
    search.onRun(runs++, test);
    const run = { seed, choices: walkChoices(walk), eventsMax: eventsMaxOf(walk), messagesMax: MESSAGES_MAX };
    runner.begin(test, [run]);
    const judged = judgeRun(test, run, runner.next(), search.bounds, { toTheEnd: true });
    runner.end();
    const work = Math.max(judged.events, judged.world.messages / MESSAGES_PER_EVENT);
    events += work + (judged.ending.kind === 'node-error' ? surcharges.error : surcharges.run);

    const director = judged.world.setup.director as WalkDirector; // the run is a walk
    const failures = judged.violations.flatMap(({ property, because, found: fact }) =>
      property === null ? [] : { ...ruleFailure(property, because), length: eventOf(fact) + 1 },
    );
    const harms = failures.filter(({ isGuarantee }) => isGuarantee).map((it) => withStepsBefore(it, failures));
    const harm = harms.find(({ afterSteps }) => afterSteps !== undefined) ?? (found ? undefined : harms[0]);
    if (harm !== undefined) {
      const isBeforeWalk = harm.length < (director.tookOverAfter ?? judged.events + 1);
      const choices = isBeforeWalk ? [] : walkChoices(upTo(harm.length, walk.after, director.made));
      found = { test, failure: { ...harm, run: { seed, choices } } };
      runsMax = harm.afterSteps === undefined ? 2 * runs + perRound.forks : runs;
    }
    const step = failures.find(isStep);
    if (isScout && step !== undefined)
      starts.push({ world, after: walk.after, moves: director.made, events: step.length });
  }
  return { found, runs };
}

/** Generous, since it only has to stop a program that keeps itself busy forever. */
const eventsMaxOf = ({ after, moves, random }: Walk): number => after + 10 * (moves.size + (random?.count ?? 0)) + 100;

/** The part of a walk that leads to its first so many events. */
const upTo = (events: number, after: number, made: readonly MadeMove[]): Walk => ({
  after: Math.min(after, events),
  moves: new Map(made.filter((it) => it.after < events).map(({ number, move }) => [number, move])),
});

/** The worlds of these tests that have only the program's own nodes, and are small enough. Storms take turns. */
function worldsOf({ tests, cases = [], forksAnywhere }: HarmSearch): SeededWorld[] {
  const worlds: SeededWorld[] = [];
  function consider(test: SearchedTest, seed: number): void {
    const { nodes } = worldOf(test, seed).plan;
    const isSuitable = nodes.length >= nodeCounts.least && nodes.length <= nodeCounts.most;
    if (isSuitable && ourPeers(nodes, test.protocol).length === 0) worlds.push({ test, seed, nodes: nodes.length });
  }
  const seedsOf = { storm: SEEDS, scenario: 1, sweep: forksAnywhere ? SEEDS : 0 };
  for (let seed = 1; seed <= SEEDS; seed++)
    for (const test of tests) if (seed <= seedsOf[test.kind]) consider(test, seed);
  for (const test of tests) for (const it of cases) if (it.test === test.id) consider(test, it.seed);
  return worlds;
}

const noMoves: Walk['moves'] = new Map();

const randomMovesOf = (faults: readonly WalkFault[], draw: Draw) => ({
  seed: draw.integer(0, 2 ** 30),
  count: draw.pick(LENGTHS),
  faults,
});

/** Never ends, unless there is no world. The first seeds come first, so every test soon has its turn. */
function* anyForks(worlds: readonly SeededWorld[], faults: readonly WalkFault[], draw: Draw) {
  while (worlds.length > 0)
    for (const world of worlds) {
      const after = draw.integer(0, world.test.kind === 'storm' ? SCOUT_EVENTS : EARLIER_MAX);
      yield { world, walk: { after, moves: noMoves, random: randomMovesOf(faults, draw) }, isScout: false };
    }
}

/** The runs to try. The caller adds to `starts` as it goes. Never ends, unless there is no storm. */
function* attempts(worlds: readonly SeededWorld[], starts: Start[], faults: readonly WalkFault[], draw: Draw) {
  const storms = worlds.filter(({ test }) => test.kind === 'storm');
  const randomMoves = () => randomMovesOf(faults, draw);
  const scout = (world: SeededWorld, walk: Walk) => ({ world, walk, isScout: true });
  const smallStorm = () => [draw.pick(storms), draw.pick(storms)].reduce((a, b) => (b.nodes < a.nodes ? b : a));

  for (const world of worlds)
    if (world.test.kind !== 'storm') yield scout(world, { after: SCOUT_EVENTS, moves: noMoves });
  for (let round = 0; storms.length > 0; round++) {
    for (let i = 0; i < perRound.storms; i++) {
      const world = storms[round * perRound.storms + i];
      if (world !== undefined) yield scout(world, { after: SCOUT_EVENTS, moves: noMoves });
    }
    for (let i = 0; i < perRound.walks; i++)
      yield scout(smallStorm(), { after: 0, moves: noMoves, random: randomMoves() });

    const cost = ({ events, world }: Start) => events * world.nodes;
    const best = starts
      .splice(0)
      .sort((a, b) => cost(a) - cost(b))
      .slice(0, STARTS_MAX);
    for (let i = 0; i < Math.min(perRound.forks, perRound.forksPerStart * best.length); i++) {
      const { world, after, moves, events } = best[i % best.length] as Start; // within the list
      const earlier = draw.oneIn(2) ? 0 : draw.integer(1, EARLIER_MAX);
      const walk = { ...upTo(Math.max(0, events - earlier), after, moves), random: randomMoves() };
      yield { world, walk, isScout: false };
    }
  }
}
