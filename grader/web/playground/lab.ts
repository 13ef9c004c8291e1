/**
 * A lab as the playground sees it. `load-lab.ts` bundles this file with the lab's definitions, for Node.js and for
 * the page's worker.
 */

import { substitutesOf } from '../../engine/base/substitutes.ts';
import type { SearchBounds } from '../../engine/model-checker/model.ts';
import type { Bounds } from '../../engine/simulator/effects.ts';
import type { LiveProgram } from '../../engine/simulator/live-backend.ts';
import type { NodePlan } from '../../engine/simulator/plan.ts';
import type { DrawPicture, Picture } from '../../engine/trace/picture.ts';
import type { StageDescription } from '../../engine/trace/stage.ts';
import { Tracer } from '../../engine/tracer/tracer.ts';
import type { BuiltProgram } from '../../grading/compiler/program.ts';
import { CourseError } from '../../grading/course/errors.ts';
import { borrowedLayout, defaultLayout } from '../../grading/course/layout.ts';
import { backendOf, type WorldTest, worldOf } from '../../grading/course/make-world.ts';
import {
  type Challenge,
  type ChallengeText,
  type ChallengeWorld,
  defaultPlayground,
  type Playground,
  type PlaygroundWorld,
  playTestId,
  type RequestButton,
  testsIn,
} from '../../grading/course/playground.ts';
import { withOnly } from '../../grading/course/rules-of.ts';
import type { Protocol, Test } from '../../grading/course/suite.ts';
import { loadUnsandboxed } from '../../grading/sandbox/guest/load-unsandboxed.ts';
import { whereIn } from '../../grading/sandbox/guest/where.ts';
import { type ChallengeGraph, Game } from './challenge/game.ts';
import { findWin, type SearchedChallenge, shortestWin } from './challenge/search.ts';
import { challengeWorld, challengeWorlds, publicChallenge } from './challenge/worlds.ts';
import { FixedProgram } from './fix/fixed-program.ts';
import type { MarkedProgram } from './fix/flawed-program.ts';
import { flawedRunner, type Loader } from './fix/flawed-runner.ts';
import type { PlayedRun } from './frame.ts';
import { type LabManifest, Session, type SessionSetup } from './session.ts';

export interface LabDefinitions {
  readonly playground?: Playground;
  /** They are not in the menu, and have no texts. */
  readonly examWorlds?: readonly ChallengeWorld[];
  readonly picture?: DrawPicture;
  readonly stage?: StageDescription;
  /** Only needed for a counterexample, or if there is no `playground`. */
  readonly tests: readonly Test[];
  readonly bounds: Bounds;
  readonly manifest: LabManifest;
}

/** What the page needs for its menu. `test` is the id for a `PlayedRun`. */
export interface Menu {
  readonly worlds: readonly {
    readonly test: string;
    readonly title: string;
    readonly parts: string;
    /** It runs by itself, and its model allows crashes or partitions. */
    readonly suitsFaults: boolean;
  }[];
  readonly challenges: readonly (ChallengeText & Pick<Challenge, 'id' | 'variant'>)[];
}

interface OpenOptions extends Pick<SessionSetup, 'onProgress'> {
  /** Frames also have printed lines and the nodes' fields. */
  readonly isTraced?: boolean;
}

/** A lab's program, a chapter's classes, or a public program with its flawed lines. */
type ChallengeProgram = BuiltProgram | LiveProgram | MarkedProgram;

export class PlaygroundLab {
  private readonly lab: LabDefinitions;
  private readonly playground: Playground;
  private readonly own: readonly WorldTest[];
  private readonly load: Loader;

  /** The page's worker passes `loadSealed`. In Node.js, that would seal the whole process. */
  constructor(lab: LabDefinitions, load: Loader = loadUnsandboxed) {
    this.lab = lab;
    this.load = load;
    this.playground = lab.playground ?? defaultPlayground(lab.tests);
    this.own = testsIn(this.playground);
  }

  get menu(): Menu {
    const { worlds, challenges = [] } = this.playground;
    return {
      worlds: worlds.map(({ id, title, parts, ...world }) => ({
        test: playTestId(id),
        title,
        parts,
        suitsFaults: suitsFaults(world),
      })),
      challenges: challenges.map(menuItemOf),
    };
  }

  /** The classes that a program must export, for the worlds of the menu and for these tests. */
  entriesFor(...tests: readonly string[]): readonly { readonly file: string; readonly export: string }[] {
    const needed = this.worldTests.filter((it) => tests.includes(it.id) || this.own.includes(it));
    const worlds = challengeWorlds(this.lab).filter((it) => !('repair' in it)); // those have programs of their own
    const all = [...needed, ...worlds].flatMap(({ protocol }) => Object.values(protocol.roles));
    return [...new Map(all.map((it) => [`${it.file} ${it.export}`, { file: it.file, export: it.export }])).values()];
  }

  /** The ids of the tests and worlds whose runs it can open. */
  get testIds(): readonly string[] {
    return this.worldTests.map(({ id }) => id);
  }

  /** Starts the run. Throws a CourseError. */
  open(run: PlayedRun, program: BuiltProgram, { onProgress, isTraced = false }: OpenOptions = {}): Session {
    const found = this.worldTests.find(({ id }) => id === run.test);
    if (found === undefined) throw new CourseError(`This lab has no test or world called "${run.test}".`);
    const { bounds, picture, stage, manifest } = this.lab;
    const isScripted = !this.own.includes(found);
    const test = isScripted ? withOnly(found, run.rule ?? null) : found;
    const common = { test, run, bounds, picture, stage, manifest, isScripted, onProgress };
    const { tracer, ...backends } = backendsFor(test, program, bounds, this.load);
    return new Session({ ...common, ...this.controlsOf(test, run), ...backends, ...(isTraced && { tracer }) });
  }

  /** The world of a public challenge, or one of the exam's. Throws a CourseError. */
  challengeWorld(id: string): ChallengeWorld {
    return challengeWorld(this.lab, id);
  }

  /** Throws a CourseError. */
  challenge(id: string): Challenge {
    return publicChallenge(this.lab, id);
  }

  /** A public challenge's program, with other lines in place of the flawed ones. Throws a CourseError. */
  fixedProgram(id: string, fix: MarkedProgram): FixedProgram {
    return new FixedProgram(this.challenge(id), this.lab, fix, this.load);
  }

  /** `graph`: from a search of this challenge. Throws a CourseError. */
  game(id: string, graph: ChallengeGraph): Game {
    return new Game(this.challengeWorld(id), graph, this.lab);
  }

  /** `graph`: from a search of this challenge. Throws a CourseError. */
  shortestWin(id: string, graph: ChallengeGraph): string[] {
    return shortestWin(this.challengeWorld(id), graph, this.lab);
  }

  /** Model-checks a public challenge, and tries its tutorial. Throws a CourseError unless both win. */
  graphOf(id: string, program: ChallengeProgram, bounds?: SearchBounds): SearchedChallenge {
    const found = this.findWin(id, program, bounds);
    if (found === undefined)
      throw new CourseError(`The challenge "${id}" cannot be won: no run violates ${this.challengeWorld(id).goal.id}.`);
    const tutorial = this.playground.challenges?.find((it) => it.id === id)?.tutorial;
    if (tutorial === undefined) return found;
    const { made, isWon } = this.game(id, found.graph).judge(tutorial.map(({ move }) => move));
    if (isWon && made === tutorial.length) return found;
    const example = `A shortest win is: ${found.answer.join(', ')}.`;
    throw new CourseError(`The tutorial of the challenge "${id}" must win with its last move. ${example}`);
  }

  /** Searches every state of a challenge's world. Undefined if no moves win. Throws a CourseError. */
  findWin(id: string, program: ChallengeProgram, bounds?: SearchBounds): SearchedChallenge | undefined {
    const world = this.challengeWorld(id);
    if ('lines' in program)
      return findWin(world, flawedRunner(program.built, program.lines, world.protocol, this.load), this.lab, bounds);
    const live = 'start' in program ? program : liveProgramOf(program, world.protocol, this.load);
    return findWin(world, live, this.lab, bounds);
  }

  /** The panels of the handout's picture. Throws a CourseError if the program fails in that run. */
  example(program: BuiltProgram): { alt: string; panels: { caption: string; picture: Picture }[] } | undefined {
    const { example } = this.playground;
    if (example === undefined) return undefined;
    const session = this.open({ test: playTestId(example.world), seed: 1, actions: example.actions }, program);
    const panels = example.moments.map(({ at, caption }) => {
      session.reach({ at: at * 1000, taken: example.actions.length });
      const { ending, skipped } = session.frame();
      if (ending?.kind === 'failed') throw new CourseError(`The example fails: ${ending.counterexample.because}`);
      if (skipped > 0) throw new CourseError(`An action of the example before ${at} ms does nothing.`);
      return { caption, picture: session.picture() };
    });
    return { alt: example.alt, panels };
  }

  private get worldTests(): readonly WorldTest[] {
    return [...this.own, ...this.lab.tests.filter((test) => test.kind !== 'property-test')];
  }

  private controlsOf(
    test: WorldTest,
    { seed, choices = [] }: PlayedRun,
  ): Pick<SessionSetup, 'buttons' | 'isSequential' | 'outsideModel' | 'msPerSecond' | 'layout'> {
    const { worlds } = this.playground;
    const own = worlds.find(({ id }) => playTestId(id) === test.id);
    if (own !== undefined) return { outsideModel: [], layout: defaultLayout(own.plan.nodes), ...own };
    // A counterexample borrows from a similar world. Its nodes have other names, but the same roles.
    const similar = worlds.filter(({ protocol }) => protocol.id === test.protocol.id);
    const like = similar.find(({ parts }) => parts.includes(test.part)) ?? similar[0];
    const nodes = test.kind === 'model-check' ? test.nodes : worldOf(test, seed, substitutesOf(choices)).plan.nodes;
    if (like === undefined) return { buttons: [], layout: defaultLayout(nodes), outsideModel: [] };
    const { outsideModel = [], isSequential = false } = like;
    return { buttons: borrowedButtons(like, nodes), layout: borrowedLayout(like, nodes), outsideModel, isSequential };
  }
}

function suitsFaults({
  hasManualTimers,
  outsideModel = [],
}: Pick<PlaygroundWorld, 'hasManualTimers' | 'outsideModel'>) {
  const canCrash = !outsideModel.includes('crash') && !outsideModel.includes('restart');
  return hasManualTimers !== true && (canCrash || !outsideModel.includes('cut'));
}

/** Leaves out the challenge's world, which is not JSON data. */
function menuItemOf(challenge: Challenge): Menu['challenges'][number] {
  const { id, title, objective, task, hints, moral, fix, difficulty, shipped, tutorial, variant } = challenge;
  const { headline, whyNoRepair } = challenge;
  const optional = {
    ...(headline && { headline }),
    ...(whyNoRepair && { whyNoRepair }),
    ...(shipped && { shipped }),
    ...(tutorial && { tutorial }),
    ...(variant && { variant }),
  };
  return { id, title, objective, task, hints, moral, fix, difficulty, ...optional };
}

/** Added to `nth`, so that a button's ids differ from those in the test's own requests. */
const BORROWED_IDS = 1000;

/** A request that names a node which the test lacks would make even a correct program fail. */
function borrowedButtons({ buttons, plan }: PlaygroundWorld, nodes: readonly NodePlan[]): RequestButton[] {
  const missing = plan.nodes.filter(({ id }) => !nodes.some((it) => it.id === id)).map(({ id }) => `"${id}"`);
  return buttons.map(({ label, nodes: owners, request: original }) => {
    const request: typeof original = (nth, node) => original(BORROWED_IDS + nth, node);
    const roles = plan.nodes.filter(({ id }) => owners?.includes(id) ?? true).map(({ role }) => role);
    const canSend = ({ id, role }: NodePlan) =>
      roles.includes(role) && !missing.some((name) => JSON.stringify(request(1, id)).includes(name));
    return { label, request, nodes: nodes.filter(canSend).map(({ id }) => id) };
  });
}

export const liveProgramOf = (
  program: BuiltProgram,
  protocol: Protocol,
  load: Loader = loadUnsandboxed,
): LiveProgram => ({
  start: load(program.code, program.stateless),
  ...(program.stateless && { fresh: load(program.code) }),
  where: whereIn(program),
  literals: program.literals,
  classes: protocol.roles,
});

function backendsFor(
  test: WorldTest,
  program: BuiltProgram,
  bounds: Bounds,
  load: Loader,
): Pick<SessionSetup, 'backend' | 'tracer' | 'engineNote'> {
  let lastEngineNote: string | undefined;
  const live = {
    ...liveProgramOf(program, test.protocol, load),
    engineNote: (text: string) => (lastEngineNote = text),
  };
  const backend = (it: LiveProgram = live) => {
    lastEngineNote = undefined; // a new simulation has not thrown yet
    return backendOf(test, it, bounds);
  };
  return {
    backend,
    engineNote: () => lastEngineNote,
    tracer: (tracing) => new Tracer(live, backend, { ...tracing, files: program.own }),
  };
}
