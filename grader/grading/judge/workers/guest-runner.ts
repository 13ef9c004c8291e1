/**
 * Gets the answers of the student's program: from a guest process, or from the same program in this thread
 * (`LocalRunner`).
 */
import type { Json } from '#contract';
import { Reader, Writer } from '../../../engine/base/bytes.ts';
import { LocalStates } from '../../../engine/model-checker/nodes/local-states.ts';
import type { NodeRunner } from '../../../engine/model-checker/nodes/node-runner.ts';
import { Player, Recorder } from '../../../engine/simulator/answers.ts';
import type { NodeBackend } from '../../../engine/simulator/backend.ts';
import type { Bounds } from '../../../engine/simulator/effects.ts';
import type { LiveProgram, StartBoot } from '../../../engine/simulator/live-backend.ts';
import { checkedNodeError, ReplayMismatch } from '../../../engine/simulator/node-error-bytes.ts';
import { blind } from '../../../engine/simulator/observer.ts';
import { areDetails, areNotes, isSlice, type RunDetails } from '../../../engine/trace/details.ts';
import { anyJson } from '../../codec/codec.ts';
import type { BuiltProgram } from '../../compiler/program.ts';
import { backendOf, boundsOf, makeWorld, type Run, settingOf, type WorldTest } from '../../course/make-world.ts';
import type { Manifest } from '../../course/manifest.ts';
import type { ModelCheck, PropertyTest } from '../../course/suite.ts';
import { callFunction } from '../../sandbox/guest/call.ts';
import {
  type CallAnswer,
  type CallCommand,
  type Command,
  type Coverage,
  frameKinds,
} from '../../sandbox/guest/messages.ts';
import { findNeeded, type NeededRequest } from '../../sandbox/guest/needed.ts';
import { type TraceRequest, traceRun } from '../../sandbox/guest/trace.ts';
import { whereIn } from '../../sandbox/guest/where.ts';
import { frameHeaderBytes } from '../../sandbox/process/frames.ts';
import type { WorkerChannel } from '../../sandbox/process/worker-channel.ts';
import { GuestStates } from './guest-states.ts';

export interface Runner {
  /** Announces the runs of a test, in the order in which `next` will request them. */
  begin(test: WorldTest, runs: readonly Run[]): void;
  /** The node backend for the next run. */
  next(): NodeBackend;
  /** The answers of the last run that `next` started, in transcript form. */
  answers(): Uint8Array;
  /** No more runs of this test are wanted. */
  end(): void;
  /** What the program prints in a run, how its fields change and which lines it executes. Call it between tests. */
  trace(test: WorldTest, request: TraceRequest): RunDetails;
  /** The numbers of the events that a run's failure needs; see `findNeeded`. Call it between tests. */
  needed(test: WorldTest, request: NeededRequest): number[] | null;
  /** `trace`: what else the answer has. */
  call(propertyTest: PropertyTest, args: readonly Json[], trace?: CallCommand['trace']): CallAnswer;
  /** Starts a model check. The result is valid until the next call of another method. */
  explore(test: ModelCheck): NodeRunner;
  /** Ends the guest: after an error or an endless run it cannot be used again. */
  discard(): void;
  /** The JavaScript engine's exception messages since the last call. */
  engineNotes(): string[];
}

/**
 * The maximum size of one run's answers, far more than the largest world of the course needs. The limit keeps a program
 * from filling the grader's memory.
 */
const RUN_BYTES_MAX = 64 * 1024 * 1024;
/** The maximum number of engine notes for one test or one batch of runs, far more than anyone would read. */
const NOTES_MAX = 1000;
/** The most runs per command to the guest: enough to keep both processes busy, few enough to stop early. */
const BATCH = 32;

export class GuestRunner implements Runner {
  private readonly channel: WorkerChannel;
  private bounds: Bounds;
  discarded = false;
  private test = '';
  private runs: readonly Run[] = [];
  private batch = BATCH;
  private asked = 0;
  private taken = 0;
  private bytes = new Uint8Array(0);
  private notes: string[] = [];
  private noted = 0;
  private ready = false;
  private readonly reader = new Reader();

  constructor(channel: WorkerChannel, program: BuiltProgram, bounds: Bounds) {
    this.channel = channel;
    this.bounds = bounds;
    this.load(program, bounds);
  }

  /** From now on, the guest runs this program. */
  load(program: BuiltProgram, bounds: Bounds): void {
    this.bounds = bounds;
    this.noted = 0;
    this.send({ kind: 'load', program });
  }

  begin(test: WorldTest, runs: readonly Run[]): void {
    this.test = test.id;
    this.noted = 0;
    this.runs = runs;
    // The guest simulates every requested run even if the test stops early, and a statistical test may have a few long
    // runs.
    this.batch = test.kind === 'statistical-test' ? Math.min(BATCH, Math.ceil(runs.length / BATCH)) : BATCH;
    this.asked = 0;
    this.taken = 0;
    this.requestBatch();
  }

  next(): NodeBackend {
    if (this.taken > 0) this.requestAhead();
    this.bytes = this.readRun();
    this.reader.open(this.bytes);
    this.reader.forget();
    return new Player(this.reader);
  }

  answers(): Uint8Array {
    return this.bytes;
  }

  end(): void {
    while (this.taken < this.asked) this.readRun();
  }

  trace(test: WorldTest, request: TraceRequest): RunDetails {
    this.send({ kind: 'trace', test: test.id, request, bounds: this.bounds });
    const details = parseJson(this.readRun());
    if (!areDetails(details)) throw new ReplayMismatch('details of an unknown shape');
    return details;
  }

  needed(test: WorldTest, request: NeededRequest): number[] | null {
    this.send({ kind: 'needed', test: test.id, request, bounds: this.bounds });
    const numbers = parseJson(this.readRun());
    if (numbers === null || (Array.isArray(numbers) && numbers.every(Number.isSafeInteger))) return numbers;
    throw new ReplayMismatch('needed events that are not numbers');
  }

  /** The node backend for one run, and its `Coverage`. Call it between tests. */
  cover(
    test: WorldTest,
    run: Run,
    events: readonly number[] = [],
  ): { readonly backend: NodeBackend; readonly coverage: Coverage } {
    this.send({ kind: 'cover', test: test.id, run, events, bounds: this.bounds });
    const backend = new Player(new Reader(this.readRun()));
    return { backend, coverage: checkedCoverage(this.decode(this.readFrame(frameKinds.covered))) };
  }

  call(propertyTest: PropertyTest, args: readonly Json[], trace?: CallCommand['trace']): CallAnswer {
    this.send(callCommand(propertyTest, args, this.bounds, trace));
    return checkedAnswer(this.decode(this.readFrame(frameKinds.called)));
  }

  explore(test: ModelCheck): NodeRunner {
    this.noted = 0;
    this.send({ kind: 'explore', test: test.id, bounds: this.bounds });
    const guest = {
      send: (command: Command) => this.send(command),
      frame: (kind: number) => this.readFrame(kind).body,
    };
    return new GuestStates(guest, settingOf(test, this.bounds));
  }

  discard(): void {
    this.discarded = true;
    this.channel.close();
  }

  engineNotes(): string[] {
    const notes = this.notes;
    this.notes = [];
    return notes;
  }

  /** Batches start small, because a test that stops early tends to do so in its first runs, which may be floods. */
  private get batchNow(): number {
    return Math.min(this.batch, 1 + Math.floor(this.taken / 4));
  }

  private requestAhead(): void {
    while (this.asked < this.runs.length && this.asked - this.taken <= this.batchNow) this.requestBatch();
  }

  private requestBatch(): void {
    const runs = this.runs.slice(this.asked, this.asked + this.batchNow);
    if (runs.length === 0) return;
    this.asked += runs.length;
    this.send({ kind: 'runs', test: this.test, runs, bounds: this.bounds });
  }

  private send(command: Command): void {
    this.channel.send(command);
  }

  /** Reads all answers of the next run. The judge works on one run while the guest simulates the next. */
  private readRun(): Uint8Array<ArrayBuffer> {
    this.taken++;
    const chunks: Uint8Array[] = [];
    let size = 0;
    for (;;) {
      const { kind, body } = this.readFrame();
      size += body.length + frameHeaderBytes;
      if (size > RUN_BYTES_MAX)
        throw new ReplayMismatch('too much data in one run, perhaps because nodes answer each other forever');
      chunks.push(body.slice());
      if (kind === frameKinds.runEnd) break;
      if (kind !== frameKinds.chunk) throw new ReplayMismatch(`a frame of kind ${kind} inside a run`);
    }
    return concat(chunks);
  }

  private readFrame(wanted?: number): { kind: number; body: Uint8Array } {
    for (;;) {
      const frame = this.channel.frames.next();
      if (frame.kind === frameKinds.engineNote) {
        if (++this.noted > NOTES_MAX) throw new ReplayMismatch('too many engine notes');
        this.notes.push(String(this.decode(frame)));
      } else if (frame.kind === frameKinds.ready && !this.ready) {
        this.ready = true;
      } else {
        if (wanted !== undefined && frame.kind !== wanted)
          throw new ReplayMismatch(`a frame of kind ${frame.kind} instead of ${wanted}`);
        return frame;
      }
    }
  }

  private decode({ body }: { body: Uint8Array }): Json {
    return anyJson.decode(new Reader(body));
  }
}

function callCommand(
  { call }: PropertyTest,
  args: readonly Json[],
  bounds: Bounds,
  trace: CallCommand['trace'],
): CallCommand {
  return { kind: 'call', trace, file: call.file, export: call.export, args, bounds };
}

/** Accepts a guest's reply to a call only if it has one of these two forms. */
function checkedAnswer(reply: Json): CallAnswer {
  const { kind, value, nodeError, notes, slice } = (reply ?? {}) as {
    kind?: Json;
    value?: Json;
    nodeError?: Json;
    notes?: unknown;
    slice?: unknown;
  };
  const traced = { ...(areNotes(notes) && { notes }), ...(isSlice(slice) && { slice }) };
  if (kind === 'answered' && value !== undefined) return { kind, value, ...traced };
  if (kind !== 'node-error') throw new ReplayMismatch('a call with neither a result nor a node error');
  return { kind, nodeError: checkedNodeError(nodeError ?? null), ...traced };
}

function parseJson(json: Uint8Array): unknown {
  try {
    return JSON.parse(new TextDecoder().decode(json));
  } catch {
    throw new ReplayMismatch('an answer that is not JSON');
  }
}

function checkedCoverage(reply: Json): Coverage {
  const isPair = (it: Json) => Array.isArray(it) && it.length === 2 && it.every(Number.isInteger);
  if (!Array.isArray(reply) || !reply.every(isPair)) throw new ReplayMismatch('coverage of an unknown shape');
  return reply;
}

function concat(chunks: readonly Uint8Array[]): Uint8Array<ArrayBuffer> {
  const whole = new Uint8Array(chunks.reduce((sum, chunk) => sum + chunk.length, 0));
  let at = 0;
  for (const chunk of chunks) {
    whole.set(chunk, at);
    at += chunk.length;
  }
  return whole;
}

/** `load`: `loadSealed` or `loadUnsandboxed`. */
export const localRunner = (
  program: BuiltProgram,
  manifest: Manifest,
  load: (code: string, stateless?: boolean) => StartBoot,
): LocalRunner =>
  new LocalRunner(
    program,
    load(program.code, program.stateless),
    boundsOf(manifest),
    program.stateless ? load(program.code) : undefined,
    load,
  );

/** Runs the program in the judge's own thread, so only for the course's programs, or for a visitor's own. */
export class LocalRunner implements Runner {
  private readonly program: BuiltProgram;
  private readonly start: StartBoot;
  /** Evaluates the program afresh for each boot. Present only if `start` shares one evaluation among all boots. */
  private readonly fresh: StartBoot | undefined;
  private readonly load: ((code: string) => StartBoot) | undefined;
  private readonly bounds: Bounds;
  private probed: StartBoot | undefined;
  private test: WorldTest | undefined;
  private runs: readonly Run[] = [];
  private taken = 0;
  private notes: string[] = [];

  /** `load`: for the program with probes. Without it, a trace does not say which lines ran. */
  constructor(
    program: BuiltProgram,
    start: StartBoot,
    bounds: Bounds,
    fresh?: StartBoot,
    load?: (code: string) => StartBoot,
  ) {
    this.load = load;
    this.program = program;
    this.start = start;
    this.bounds = bounds;
    this.fresh = fresh;
  }

  begin(test: WorldTest, runs: readonly Run[]): void {
    this.test = test;
    this.runs = runs;
    this.taken = 0;
  }

  next(): NodeBackend {
    this.taken++;
    return this.backend((note) => this.notes.push(note));
  }

  answers(): Uint8Array {
    const writer = new Writer();
    const test = this.test as WorldTest; // set by `begin`
    makeWorld(
      test,
      this.runs[this.taken - 1] as Run, // `next` took it
      new Recorder(this.backend(), writer),
      () => blind,
      this.bounds,
    ).run();
    return writer.take();
  }

  end(): void {}

  discard(): void {}

  trace(test: WorldTest, request: TraceRequest): RunDetails {
    const { probed, ...plain } = this.program;
    const withProbes = this.withProbes();
    const program = { ...this.live(test, () => {}), start: withProbes ?? this.fresh ?? this.start };
    return traceRun(test, request, program, { bounds: this.bounds, built: withProbes ? this.program : plain });
  }

  needed(test: WorldTest, request: NeededRequest): number[] | null {
    const program = this.live(test, () => {});
    return findNeeded(test, request, () => backendOf(test, program, this.bounds), this.bounds);
  }

  call(propertyTest: PropertyTest, args: readonly Json[], trace?: CallCommand['trace']): CallAnswer {
    const traced = (trace === 'slice' ? this.withProbes() : undefined) ?? this.fresh ?? this.start;
    const start = trace === undefined ? this.start : traced;
    const answer = callFunction(start, this.program, callCommand(propertyTest, args, this.bounds, trace));
    if (answer.engineNote !== undefined) this.notes.push(answer.engineNote);
    return answer;
  }

  engineNotes(): string[] {
    const notes = this.notes;
    this.notes = [];
    return notes;
  }

  explore(test: ModelCheck): NodeRunner {
    const live = this.live(test, (note) => this.notes.push(note));
    const { fresh } = this;
    return new LocalStates(settingOf(test, this.bounds), fresh === undefined ? live : { ...live, fresh });
  }

  private withProbes(): StartBoot | undefined {
    const { probed } = this.program;
    this.probed ??= probed && this.load?.(probed.code);
    return this.probed;
  }

  private backend(engineNote: (text: string) => void = () => {}): NodeBackend {
    const test = this.test as WorldTest; // set by `begin`
    return backendOf(test, this.live(test, engineNote), this.bounds);
  }

  private live({ protocol }: WorldTest, engineNote: (text: string) => void): LiveProgram {
    return {
      start: this.start,
      classes: protocol.roles,
      where: whereIn(this.program),
      literals: this.program.literals,
      engineNote,
    };
  }
}
