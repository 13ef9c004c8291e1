/**
 * The guest's main loop: carries out the judge's commands with the student's program and streams what the nodes did. It
 * never judges: the judge derives every verdict itself, whatever a guest sends.
 */
import type { Json } from '#contract';
import { Writer } from '../../base/bytes.ts';
import { anyJson } from '../../course/codec/index.ts';
import { hostOf, makeWorld, type Run, settingOf } from '../../course/make-world.ts';
import { allTests, type Exploration, type Protocol, type Suite, type Test } from '../../course/suite.ts';
import { Recorder } from '../../simulator/answers.ts';
import type { Bounds } from '../../simulator/effects.ts';
import type { LiveProgram, StartBoot } from '../../simulator/live-host.ts';
import { blind } from '../../simulator/observer.ts';
import type { BuiltProgram } from '../build/program.ts';
import { type GuestPipe, openPipe } from '../process/guest-pipe.ts';
import { tuneEngine } from '../process/tune-engine.ts';
import { withdrawHost } from '../process/withdraw-host.ts';
import { callFunction } from './call.ts';
import { Explore } from './explore.ts';
import { loadSealed, sealRealm } from './load.ts';
import { type Command, frameBytes, frameKinds } from './messages.ts';
import { whereIn } from './where.ts';

/** After this many handlers the guest sends what it has, as a sign of life. */
const FLUSH_EVERY = 512;
/** How many engine messages an exploration sends: it may meet the same exception in thousands of local states. */
const ENGINE_NOTES_MAX = 20;

/** Never returns: the process ends when its input does. */
export function serveGuest(suite: Suite): void {
  tuneEngine();
  const pipe = openPipe();
  sealRealm();
  withdrawHost();
  const server = new Server(pipe, suite);
  pipe.write(frameKinds.ready, new Uint8Array(0));
  for (;;) server.carryOut(pipe.readCommand() as Command); // the judge sends nothing else
}

interface Loaded {
  readonly start: StartBoot;
  readonly program: BuiltProgram;
}

class Server {
  private readonly pipe: GuestPipe;
  private readonly tests: ReadonlyMap<string, Test | Exploration>;
  private readonly writer = new Writer();
  private loaded: Loaded | undefined;
  private exploring: Explore | undefined;

  constructor(pipe: GuestPipe, suite: Suite) {
    this.pipe = pipe;
    this.tests = new Map(allTests(suite).map((test) => [test.id, test]));
  }

  carryOut(command: Command): void {
    switch (command.kind) {
      case 'load': {
        const { program } = command;
        this.loaded = { start: loadSealed(program.code, program.stateless), program };
        return;
      }
      case 'runs':
        return this.play(command.test, command.runs, command.bounds);
      case 'explore':
        return this.explore(command.test, command.bounds);
      case 'ask':
        return this.exploration().ask(command.questions);
      case 'audit':
        return this.exploration().audit(command.history);
      case 'call': {
        const { start, program } = this.program();
        return this.sendJson(frameKinds.called, callFunction(start, program, command) as unknown as Json);
      }
      default:
        throw new Error(`unknown command ${JSON.stringify(command satisfies never)}`);
    }
  }

  private program(): Loaded {
    if (this.loaded === undefined) throw new Error('no program is loaded');
    return this.loaded;
  }

  private exploration(): Explore {
    if (this.exploring === undefined) throw new Error('no exploration has begun');
    return this.exploring;
  }

  private play(id: string, runs: readonly Run[], bounds: Bounds): void {
    const test = this.tests.get(id);
    if (test === undefined || test.kind === 'law') throw new Error(`no world for ${id}`);
    const live = this.liveProgram(test, Number.MAX_SAFE_INTEGER);
    const { pipe, writer } = this;
    for (const run of runs) {
      writer.forget();
      let handlers = 0;
      const recorder = new Recorder(hostOf(test, live, bounds), writer, () => {
        handlers++;
        const due = handlers % FLUSH_EVERY === 0; // slow handlers must not look like silence
        if (writer.length >= frameBytes || (due && writer.length > 0)) {
          pipe.write(frameKinds.chunk, writer.view());
          writer.reset();
          if (due) pipe.flush();
        }
      });
      makeWorld(test, run, recorder, () => blind, bounds).run();
      pipe.write(frameKinds.runEnd, writer.view());
      writer.reset();
      pipe.flush(); // every run counts as a sign of life
    }
  }

  private explore(id: string, bounds: Bounds): void {
    const test = this.tests.get(id);
    if (test?.kind !== 'exploration') throw new Error(`nothing to explore for ${id}`);
    const live = this.liveProgram(test, ENGINE_NOTES_MAX);
    const { code, stateless } = this.program().program;
    const program = stateless ? { ...live, fresh: loadSealed(code) } : live;
    this.exploring = new Explore(this.pipe, settingOf(test, bounds), program);
  }

  /** `notesMax`: this many exceptions are also sent with the engine's own message. */
  private liveProgram({ protocol }: { readonly protocol: Protocol }, notesMax: number): LiveProgram {
    const { start, program } = this.program();
    let notesLeft = notesMax;
    return {
      start,
      classes: protocol.roles,
      where: whereIn(program),
      engineNote: (text) => {
        if (notesLeft-- > 0) this.sendJson(frameKinds.engineNote, text);
      },
    };
  }

  private sendJson(kind: number, value: Json): void {
    const note = new Writer();
    anyJson.encode(note, anyJson.copy(value) as Json); // a copy has its keys in the order that the decoder requires
    this.pipe.write(kind, note.take());
  }
}
