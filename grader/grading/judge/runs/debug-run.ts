/**
 * Runs a program once in this process, so that a debugger can step through its source. There is no sandbox, so this is
 * only for the user's own program and for those of the course.
 */
import type { Json } from '#contract';
import type { BootedProgram, StartBoot } from '../../../engine/simulator/live-backend.ts';
import { describeEvent, describeUntimed } from '../../../engine/trace/describe.ts';
import type { Note, TraceEvent } from '../../../engine/trace/events.ts';
import { Tracer } from '../../../engine/tracer/tracer.ts';
import { buildProgram } from '../../compiler/build-program.ts';
import type { BuiltProgram } from '../../compiler/program.ts';
import { UsageError } from '../../course/errors.ts';
import { backendOf, boundsOf, type Run, type WorldTest } from '../../course/make-world.ts';
import { type PropertyTest, testsAndChecks } from '../../course/suite.ts';
import { loadManifest } from '../../loader/load-manifest.ts';
import { loadSavedTest } from '../../loader/load-playground.ts';
import { loadSuite } from '../../loader/load-suite.ts';
import type { Problem, Program } from '../../loader/program.ts';
import { callFunction } from '../../sandbox/guest/call.ts';
import { loadUnsandboxed } from '../../sandbox/guest/load-unsandboxed.ts';
import { whereIn } from '../../sandbox/guest/where.ts';
import { usablePart } from '../lab/lab-job.ts';
import { endingWords } from './counterexample.ts';
import { watchRun } from './judge-run.ts';

export interface DebugTarget {
  readonly lab: string;
  readonly test: string;
  /** The rule whose violation ends the run. */
  readonly property: string | null;
  readonly run: Run;
  /** For a property test: the arguments of the call. */
  readonly args?: readonly Json[] | undefined;
  /** Where to pause. Default: in the last handler that one of the student's nodes runs. */
  readonly event?: number | undefined;
}

export interface DebugRun {
  /** Where it will pause, in words. */
  readonly stop: string;
  /** Runs the program, and returns a sentence about how that ended. Call it when the debugger is attached. */
  readonly start: (onNote: (note: Note) => void) => string;
}

/** Returns the problems if the program cannot run. Throws a UsageError if there is no such test or event. */
export async function prepareDebugRun(target: DebugTarget, program: Program): Promise<DebugRun | readonly Problem[]> {
  const suite = await loadSuite(target.lab);
  const test =
    (await loadSavedTest(suite, target.test, target.property)) ??
    testsAndChecks(suite).find(({ id }) => id === target.test);
  if (test === undefined)
    throw new UsageError(
      `Lab ${target.lab} no longer has a test "${target.test}". Leave out the file to find a new run.`,
    );
  const entries = test.kind === 'property-test' ? [test.call] : Object.values(test.protocol.roles);
  const input = { ...program, entries, cache: new Map() };
  const plain = usablePart(await buildProgram(input));
  if (entries.some(({ file }) => plain.unusable.has(file))) return plain.problems;
  const sourceRoot = program.folder ?? 'lockstep://program/';
  // Loading it now gives the debugger time to read the source map, and to place its breakpoints.
  const mapped = loaded(usablePart(await buildProgram({ ...input, sourceRoot })).program);
  if (test.kind === 'property-test') return debugCall(target, test, mapped);

  // Breakpoints do not fire in this first run, because its code has no source map.
  const { events, own, ending } = simulate(target, test, loaded(plain.program));
  const n = target.event ?? own.at(-1) ?? 0;
  const event = events.find((it) => it.n === n);
  const describe = test.kind === 'model-check' ? describeUntimed : describeEvent;
  if (event === undefined || !own.includes(n)) {
    const nearest = [own.findLast((it) => it < n), own.find((it) => it > n)].filter((it) => it !== undefined);
    throw new UsageError(
      (event ? `None of your code runs in this event:\n  ${describe(event)}\n` : `This run has no event ${n}. `) +
        `Try ${nearest.map((it) => `--event ${it}`).join(' or ') || 'another test'}.`,
    );
  }
  return {
    stop: describe(event),
    start(onNote) {
      simulate(target, test, mapped, { n, events: events.length, onNote });
      return ending;
    },
  };
}

type Loaded = BuiltProgram & { readonly evaluate: StartBoot };

const loaded = (program: BuiltProgram): Loaded => ({ ...program, evaluate: loadUnsandboxed(program.code) });

function simulate(
  { lab, run }: DebugTarget,
  test: WorldTest,
  program: Loaded,
  debugging?: { readonly n: number; readonly events: number; readonly onNote: (note: Note) => void },
) {
  const bounds = boundsOf(loadManifest(lab));
  const events: TraceEvent[] = [];
  const own: number[] = [];
  const boots: BootedProgram[] = [];
  const printed = new WeakSet<Note>();
  const start: StartBoot = (hooks) => {
    const booted = Object.assign(program.evaluate(hooks), { pauses: world.event === debugging?.n });
    boots.push(booted);
    return booted;
  };
  const live = { start, classes: test.protocol.roles, where: whereIn(program), literals: program.literals };
  const tracer = new Tracer(live, (it) => backendOf(test, it, bounds), {
    files: program.own,
    wants() {
      own.push(world.event);
      for (const booted of boots) booted.pauses = world.event === debugging?.n;
      return debugging !== undefined;
    },
    onDetails({ notes = [] }) {
      for (const note of notes) if (!printed.has(note)) debugging?.onNote(note);
      for (const note of notes) printed.add(note);
    },
  });
  // The debugger's build counts fewer steps, so it might otherwise run past an error about too many.
  const bounded = debugging ? { ...run, eventsMax: debugging.events } : run;
  const { world, judged } = watchRun(test, bounded, tracer, bounds, { event: (event) => events.push(event) });
  world.run();
  return { events, own, ending: endingWords(judged().ending) };
}

function debugCall({ lab, args = [] }: DebugTarget, test: PropertyTest, program: Loaded): DebugRun {
  const bounds = boundsOf(loadManifest(lab));
  return {
    stop: `${test.call.export}(${JSON.stringify(args).slice(1, -1)})`,
    start(onNote) {
      const start: StartBoot = (hooks) => Object.assign(program.evaluate(hooks), { pauses: true });
      const answer = callFunction(start, program, { kind: 'call', ...test.call, args, bounds, trace: 'prints' });
      for (const note of answer.notes ?? []) onNote(note);
      return answer.kind === 'answered' ? `It returned ${JSON.stringify(answer.value)}.` : answer.nodeError.text;
    },
  };
}
