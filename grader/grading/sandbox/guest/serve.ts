/**
 * The guest's main loop. It executes the judge's commands with the student's program and streams what the nodes did. It
 * never judges: the judge derives every verdict itself, whatever a guest sends.
 */
import type { Json } from '#contract';
import { Writer } from '../../../engine/base/bytes.ts';
import { Recorder } from '../../../engine/simulator/answers.ts';
import type { NodeBackend } from '../../../engine/simulator/backend.ts';
import type { Bounds } from '../../../engine/simulator/effects.ts';
import type { LiveProgram, StartBoot } from '../../../engine/simulator/live-backend.ts';
import { blind } from '../../../engine/simulator/observer.ts';
import type { World } from '../../../engine/simulator/world.ts';
import { anyJson } from '../../codec/codec.ts';
import type { BuiltProgram } from '../../compiler/program.ts';
import { backendOf, makeWorld, type Run, settingOf, type WorldTest } from '../../course/make-world.ts';
import { type Protocol, type Suite, type Test, testsAndChecks } from '../../course/suite.ts';
import { type GuestChannel, openGuestChannel } from '../process/guest-channel.ts';
import { tuneEngine } from '../process/tune-engine.ts';
import { withdrawHost } from '../process/withdraw-host.ts';
import { callFunction } from './call.ts';
import { Explore } from './explore.ts';
import { loadSealed, sealRealm } from './load.ts';
import { type CallAnswer, type Command, frameBytes, frameKinds } from './messages.ts';
import { findNeeded, type NeededRequest } from './needed.ts';
import { type TraceRequest, traceRun } from './trace.ts';
import { whereIn } from './where.ts';

/** After this many handlers the guest sends what it has, as a sign of life. */
const FLUSH_EVERY = 512;
/**
 * The maximum number of engine messages per model check, which may hit the same exception in thousands of local states.
 */
const ENGINE_NOTES_MAX = 20;

const utf8 = new TextEncoder();

/** Never returns: the process ends when its input does. */
export function serveGuest(suite: Suite): void {
  tuneEngine();
  const channel = openGuestChannel();
  sealRealm();
  withdrawHost();
  const server = new Server(channel, suite);
  channel.write(frameKinds.ready, new Uint8Array(0));
  for (;;) server.execute(channel.readCommand() as Command); // the judge sends nothing else
}

interface Loaded {
  readonly start: StartBoot;
  fresh?: StartBoot;
  probed?: StartBoot;
  readonly program: BuiltProgram;
}

class Server {
  private readonly channel: GuestChannel;
  private readonly tests: ReadonlyMap<string, Test>;
  private readonly writer = new Writer();
  private loaded: Loaded | undefined;
  private exploring: Explore | undefined;

  constructor(channel: GuestChannel, suite: Suite) {
    this.channel = channel;
    this.tests = new Map(testsAndChecks(suite).map((test) => [test.id, test]));
  }

  execute(command: Command): void {
    switch (command.kind) {
      case 'load': {
        const { program } = command;
        this.loaded = { start: loadSealed(program.code, program.stateless), program };
        return;
      }
      case 'runs':
        return this.simulate(command.test, command.runs, command.bounds);
      case 'trace':
        return this.trace(command.test, command.request, command.bounds);
      case 'needed':
        return this.needed(command.test, command.request, command.bounds);
      case 'cover':
        return this.cover(command.test, command.run, command.bounds, new Set(command.events));
      case 'explore':
        return this.explore(command.test, command.bounds);
      case 'ask':
        return this.modelCheck().ask(command.questions);
      case 'audit':
        return this.modelCheck().audit(command.history);
      case 'call': {
        const { start, program } = this.program();
        const traced = () => (command.trace === 'slice' ? this.probed() : this.fresh());
        const answer = callFunction(command.trace === undefined ? start : traced(), program, command);
        return this.sendJson(frameKinds.called, answer);
      }
      default:
        throw new Error(`unknown command ${JSON.stringify(command satisfies never)}`);
    }
  }

  private program(): Loaded {
    if (this.loaded === undefined) throw new Error('no program is loaded');
    return this.loaded;
  }

  private modelCheck(): Explore {
    if (this.exploring === undefined) throw new Error('no model check has started');
    return this.exploring;
  }

  /** Evaluates the program again at each call. */
  private fresh(): StartBoot {
    const loaded = this.program();
    loaded.fresh ??= loadSealed(loaded.program.code);
    return loaded.fresh;
  }

  /** The program with probes, if it has any. It too is evaluated again at each call. */
  private probed(): StartBoot {
    const loaded = this.program();
    const { probed } = loaded.program;
    if (probed === undefined) return this.fresh();
    loaded.probed ??= loadSealed(probed.code);
    return loaded.probed;
  }

  private worldTest(id: string): WorldTest {
    const test = this.tests.get(id);
    if (test === undefined || test.kind === 'property-test') throw new Error(`no world for ${id}`);
    return test;
  }

  private cover(id: string, run: Run, bounds: Bounds, events: ReadonlySet<number>): void {
    const coverage: [probe: number, event: number][] = [];
    const lastListed = new Map<number, number>();
    const { probes = [] } = this.program().program.probed ?? {};
    this.simulate(id, [run], bounds, (probe, { event, outcome }) => {
      // The handler of the event that exceeds a run's bound is not part of the run.
      if (outcome !== undefined || probes[probe] === undefined) return;
      const last = lastListed.get(probe);
      if (last !== undefined && (last === event || !events.has(event))) return;
      lastListed.set(probe, event);
      coverage.push([probe, event]);
    });
    this.sendJson(frameKinds.covered, coverage);
  }

  private simulate(
    id: string,
    runs: readonly Run[],
    bounds: Bounds,
    onProbe?: (probe: number, world: World) => void,
  ): void {
    const test = this.worldTest(id);
    let world: World;
    let live = this.liveProgram(test, onProbe === undefined ? Number.MAX_SAFE_INTEGER : 0);
    if (onProbe !== undefined) {
      const start = this.probed();
      live = { ...live, start: (hooks) => start({ ...hooks, reach: (probe) => onProbe(probe, world) }) };
    }
    const { channel, writer } = this;
    for (const run of runs) {
      writer.forget();
      let handlers = 0;
      const recorder = new Recorder(backendOf(test, live, bounds), writer, () => {
        handlers++;
        const due = handlers % FLUSH_EVERY === 0; // slow handlers must not look like silence
        if (writer.length >= frameBytes || (due && writer.length > 0)) {
          channel.write(frameKinds.chunk, writer.view());
          writer.reset();
          if (due) channel.flush();
        }
      });
      try {
        world = makeWorld(test, run, recorder, () => blind, bounds);
        world.run();
      } catch {
        // The backend catches what the program throws, so this comes from the test. The judge gets the answers so far,
        // meets the same exception and reports it. If it does not, it runs out of answers and stops the program.
      }
      channel.write(frameKinds.runEnd, writer.view());
      writer.reset();
      channel.flush(); // every run counts as a sign of life
    }
  }

  private trace(id: string, request: TraceRequest, bounds: Bounds): void {
    const { channel } = this;
    const test = this.worldTest(id);
    const pause = this.signsOfLife();
    const program = { ...this.liveProgram(test, 0), start: this.probed() };
    const details = traceRun(test, request, program, { bounds, built: this.program().program, pause });
    channel.write(frameKinds.runEnd, utf8.encode(JSON.stringify(details)));
  }

  private needed(id: string, request: NeededRequest, bounds: Bounds): void {
    const test = this.worldTest(id);
    const program = this.liveProgram(test, 0);
    const pause = this.signsOfLife();
    const newBackend = (): NodeBackend => {
      const live = backendOf(test, program, bounds);
      return {
        begin: (world) => live.begin(world),
        status: (node) => live.status(node),
        handle(node, kind, subject, from) {
          pause();
          live.handle(node, kind, subject, from);
        },
      };
    };
    this.channel.write(frameKinds.runEnd, utf8.encode(JSON.stringify(findNeeded(test, request, newBackend, bounds))));
  }

  /** For a command that answers only at its end: a function to call between handlers. */
  private signsOfLife(): () => void {
    let handlers = 0;
    return () => {
      if (++handlers % FLUSH_EVERY !== 0) return;
      this.channel.write(frameKinds.chunk, new Uint8Array(0));
      this.channel.flush();
    };
  }

  private explore(id: string, bounds: Bounds): void {
    const test = this.tests.get(id);
    if (test?.kind !== 'model-check') throw new Error(`nothing to explore for ${id}`);
    const live = this.liveProgram(test, ENGINE_NOTES_MAX);
    const program = this.program().program.stateless ? { ...live, fresh: this.fresh() } : live;
    this.exploring = new Explore(this.channel, settingOf(test, bounds), program);
  }

  /** The first `notesMax` exceptions are also sent with the JavaScript engine's own message. */
  private liveProgram({ protocol }: { readonly protocol: Protocol }, notesMax: number): LiveProgram {
    const { start, program } = this.program();
    let notesLeft = notesMax;
    return {
      start,
      classes: protocol.roles,
      where: whereIn(program),
      literals: program.literals,
      engineNote: (text) => {
        if (notesLeft-- > 0) this.sendJson(frameKinds.engineNote, text);
      },
    };
  }

  private sendJson(kind: number, value: Json | CallAnswer): void {
    const note = new Writer();
    anyJson.encode(note, anyJson.copy(value) as Json); // a copy has its keys in the order that the decoder requires
    this.channel.write(kind, note.take());
  }
}
