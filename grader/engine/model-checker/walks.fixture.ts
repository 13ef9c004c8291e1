/**
 * Runs a lab's programs, correct and wrong, in their own storms. The answers about local states must match what
 * the same program does when it simply runs. Both sides have the same draws, and clocks that only timers move.
 */
import { expect, test } from 'vitest';
import type { Json } from '#contract';
import { buildProgram } from '../../grading/compiler/build-program.ts';
import { compileProtocol } from '../../grading/course/compile-protocol.ts';
import { boundsOf, makeWorld, worldOf } from '../../grading/course/make-world.ts';
import { allTests, type Storm } from '../../grading/course/suite.ts';
import { entriesIn } from '../../grading/judge/lab/lab-files.ts';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { loadSuite } from '../../grading/loader/load-suite.ts';
import { loadVariants } from '../../grading/loader/load-variants.ts';
import { type ProgramSource, readProgram } from '../../grading/loader/read-program.ts';
import { loadUnsandboxed } from '../../grading/sandbox/guest/load-unsandboxed.ts';
import type { NodeBackend, WorldView } from '../simulator/backend.ts';
import { type Bounds, type CallKind, START } from '../simulator/effects.ts';
import { LiveBackend, type LiveProgram } from '../simulator/live-backend.ts';
import { NodeState } from '../simulator/node-state.ts';
import { blind } from '../simulator/observer.ts';
import { LocalStates } from './nodes/local-states.ts';
import type { LocalHistory, Question } from './nodes/node-runner.ts';
import { StateBackend } from './paths/state-backend.ts';

const AUDITED = 40;
const SEED = 7;
const SEEDS_MAX = 10;
/** With some seed, each program must run more handlers than this, or the comparison shows too little. */
const FEW_HANDLERS = 30;

/** Answers for a world's nodes by asking about local states, and runs the program alongside to compare. */
class Twin implements NodeBackend {
  private readonly live: LiveBackend;
  private readonly states: LocalStates;
  private readonly asked: StateBackend;
  private readonly mirrors: { readonly node: NodeState; settled: number }[] = [];
  private view!: { -readonly [K in keyof WorldView]: WorldView[K] }; // set by `begin`
  private question!: Question; // set by every answer
  private reached = -1;
  readonly histories: LocalHistory[] = [];
  private readonly growing: { node: number; left: number; events: Question[]; states: number[] }[] = [];
  handlers = 0;

  constructor(states: LocalStates, program: LiveProgram) {
    this.states = states;
    this.live = new LiveBackend({ ...program, start: program.fresh ?? program.start });
    this.asked = new StateBackend({
      answer: (questions) => {
        this.question = questions[0] as Question; // backends ask one at a time
        const answers = states.answer(questions);
        this.reached = answers[0]?.state ?? -1;
        return answers;
      },
      audit: () => undefined,
    });
  }

  begin(world: WorldView): void {
    this.view = { ...pick(world), now: 0 };
    this.live.begin(this.view);
  }

  handle(node: NodeState, kind: CallKind, subject: Json, from: number): void {
    this.handlers++;
    this.mirrors[node.index] ??= {
      // a clock that moves with timers alone, as in a model check
      node: new NodeState(
        node.index,
        { ...node.plan, clock: { offset: node.plan.clock?.offset ?? 0 } },
        this.view.nodes,
        node.codecs,
        0,
      ),
      settled: 0,
    };
    const mirror = this.mirrors[node.index] as { node: NodeState; settled: number };
    const { node: twin } = mirror;
    for (const effect of twin.run.effects)
      if (effect.kind === 'write' && mirror.settled < node.store.settled) {
        twin.store.settle(effect.lazy);
        mirror.settled++;
      }
    if (kind === START) twin.store.crash();
    this.asked.handle(node, kind, subject, from);
    twin.beginHandler();
    twin.run.effects = [];
    twin.status = null;
    twin.handlerIdentity = this.states.identity(this.question);
    this.view.now = this.question.clock ?? 0;
    this.live.handle(twin, kind, subject, from);
    const status = twin.run.nodeError === undefined ? this.live.status(twin) : undefined;
    same(node.run.effects, twin.run.effects);
    same(node.run.nodeError ?? null, twin.run.nodeError ?? null);
    if (twin.run.nodeError === undefined) same(this.asked.status(node) ?? node.status, status ?? null);
    this.remember(node.index, kind);
  }

  status(node: NodeState): Json | undefined {
    return this.asked.status(node);
  }

  private remember(node: number, kind: CallKind): void {
    if (kind === START) {
      const history = { node, left: this.question.state, events: [], states: [] };
      this.growing[node] = history;
      this.histories.push(history);
    }
    const history = this.growing[node];
    if (history === undefined || this.reached < 0 || history.states.length > AUDITED) return;
    if (kind !== START) history.events.push(this.question);
    history.states.push(this.reached);
  }
}

const pick = ({ nodes, roles, placeOf, protocol, bounds }: WorldView) => ({ nodes, roles, placeOf, protocol, bounds });

/** `toEqual` alone is too slow for this many comparisons. */
function same(found: unknown, wanted: unknown): void {
  if (JSON.stringify(found) !== JSON.stringify(wanted)) expect(found).toEqual(wanted);
}

/** Declares a test for each of these programs. */
export async function walkTests(lab: string, sources: readonly ProgramSource[]): Promise<void> {
  const suite = await loadSuite(lab);
  const { variants } = loadVariants(lab);
  const bounds: Bounds = boundsOf(loadManifest(lab));
  // Model checks have no disks, and tell classes apart by their names: a mixed cluster has two of each.
  const isMixed = ({ protocol: { roles } }: Storm) =>
    new Set(Object.values(roles).map((it) => it.export)).size <
    new Set(Object.values(roles).map((it) => `${it.file} ${it.export}`)).size;
  // Nor can they save a node that contains another, as lab 10's servers contain a Raft server.
  const isNested = ({ protocol }: Storm) => protocol.id === 'sharded-store-on-raft';
  const storms = allTests(suite).flatMap((it) =>
    it.kind === 'storm' && !isMixed(it) && !isNested(it) && !worldOf(it, SEED).plan.nodes.some(({ disk }) => disk)
      ? [it]
      : [],
  );
  /** A variant runs in the storm that catches it, or else in the first one. */
  const stormsFor = (source: ProgramSource) => {
    if (source.kind !== 'variant') return storms;
    const caughtBy = variants.find(({ id }) => id === source.id)?.caughtBy;
    return [storms.find(({ id }) => id === caughtBy) ?? storms[0]].flatMap((storm) => storm ?? []);
  };
  const cache = new Map();

  test.each(sources.map((source) => ({ name: 'id' in source ? source.id : source.kind, source })))(
    '$name',
    async ({ source }) => {
      const { files } = readProgram(lab, source);
      const built = await buildProgram({ files, entries: entriesIn(suite), cache });
      if (built.kind === 'rejected') throw new Error('does not build');
      const { code, stateless } = built.program;
      /** Returns how many handlers it has compared. */
      const compare = (storm: Storm, seed: number): number => {
        const program: LiveProgram = {
          start: loadUnsandboxed(code, stateless),
          ...(stateless ? { fresh: loadUnsandboxed(code) } : {}),
          classes: storm.protocol.roles,
          where: () => undefined,
        };
        const { plan } = worldOf(storm, seed);
        const states = new LocalStates(
          { nodes: plan.nodes, protocol: compileProtocol(storm.protocol), bounds, tellsApart: true },
          program,
        );
        const twin = new Twin(states, program);
        makeWorld(storm, { seed, choices: [] }, twin, () => blind, bounds).run();
        for (const history of twin.histories.slice(0, 6)) expect(states.audit(history)).toBe(undefined);
        return twin.handlers;
      };
      // A wrong program may deadlock at the very start of a run. It then gets another seed as well.
      let handlers = 0;
      for (let seed = SEED; seed < SEED + SEEDS_MAX && handlers <= FEW_HANDLERS; seed++)
        handlers = stormsFor(source).reduce((sum, storm) => sum + compare(storm, seed), 0);
      expect(handlers).toBeGreaterThan(FEW_HANDLERS);
    },
  );
}
