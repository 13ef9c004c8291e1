/** Records the dependence graph of a traced run, and turns it into details: places, values and the slice. */

import type { NodeId } from '#contract';
import type { NodeBackend } from '../../../engine/simulator/backend.ts';
import { TIMER } from '../../../engine/simulator/effects.ts';
import type { Boot, LiveProgram, SiteListener } from '../../../engine/simulator/live-backend.ts';
import type { NodeState } from '../../../engine/simulator/node-state.ts';
import type { Details } from '../../../engine/trace/details.ts';
import { eventOf, type HandlerEvent, type RanFunction, type Ref, refOf, sentOf } from '../../../engine/trace/events.ts';
import type { Place } from '../../../engine/trace/provenance.ts';
import type { SliceCriterion } from '../../../engine/tracer/criterion.ts';
import { DependenceGraph } from '../../../engine/tracer/dependence-graph.ts';
import { describeFailure, describeLine } from '../../../engine/tracer/describe-evaluation.ts';
import { type Evaluation, evaluationsIn, isSameLine, placeOf } from '../../../engine/tracer/evaluation.ts';
import { sliceOf } from '../../../engine/tracer/slice.ts';
import type { BuiltProgram } from '../../compiler/program.ts';

interface Scope {
  /** The handler that is about to run, or running. The world fills in its effects as they take place. */
  readonly handler: () => HandlerEvent | undefined;
  /** Whether an event is recorded even in a long run. */
  readonly isImportant: (event: number) => boolean;
  /** Whether the slice may start at an event. */
  readonly startsSlice: (event: number) => boolean;
  readonly criterion: SliceCriterion | undefined;
  readonly isUntimed: boolean;
}

/**
 * The `DependenceGraph.work` after which no more events of each kind are recorded. An evaluation takes about 300 bytes.
 * The events at which the slice starts tend to come last, and there is no slice without them, so they have a reserve.
 * It is more than the handler before them can use up.
 */
const WORK_MAX = { usual: 40_000, important: 150_000, starting: 210_000 };

export class Provenance {
  private readonly built: BuiltProgram;
  private readonly scope: Scope;
  private readonly graph: DependenceGraph;
  /** The handlers that were recorded, each with the number of effects that the program asked for. */
  private readonly recorded = new Map<HandlerEvent, number>();
  /** For the handlers of nodes that are not the student's, by event: the last send of the student's that led there. */
  private readonly relayed = new Map<number, Ref>();
  private readonly boots = new Map<NodeId, Readonly<Boot>>();
  /** The handler that was recorded last, until its node's status is read. */
  private current: HandlerEvent | undefined;
  private thrown: Evaluation | undefined;

  constructor(built: BuiltProgram, scope: Scope) {
    this.built = built;
    this.scope = scope;
    this.graph = new DependenceGraph(built.probed?.sites ?? []);
  }

  /** The same program, which reports its sites and its effects here. */
  listening(program: LiveProgram): LiveProgram {
    const { graph } = this;
    const sites: SiteListener = {
      enter: (site) => {
        this.noticeStatus();
        graph.enter(site);
      },
      begin: (site) => graph.begin(site),
      finish: (begun, value) => graph.finish(begun, value),
    };
    const onBoot = (boot: Readonly<Boot>) => {
      const { actions } = boot;
      program.onBoot?.(boot);
      this.boots.set(actions.node.id, boot);
      const setting = { nodes: actions.world.nodes, isUntimed: this.scope.isUntimed };
      actions.onEffect = (effect) => graph.noteEffect(effect, actions.node.run.effects.length, setting);
    };
    return { ...program, onBoot, start: (hooks) => program.start({ ...hooks, sites }) };
  }

  /** The same backend, whose handlers are recorded here. */
  watching(backend: NodeBackend, { classes }: LiveProgram): NodeBackend {
    return {
      begin: (world) => backend.begin(world),
      status: (node) => {
        const status = backend.status(node);
        this.noticeError(node);
        return status;
      },
      handle: (node, kind, subject, from) => {
        const handler = this.scope.handler();
        const isOwn = this.built.own.includes(classes[node.role]?.file ?? '');
        this.current = isOwn && handler !== undefined && this.hasRoomFor(handler.n) ? handler : undefined;
        this.graph.stop();
        const sent = handler && this.ownSendBehind(handler);
        if (!isOwn && handler !== undefined && sent !== undefined) this.relayed.set(handler.n, sent);
        if (this.current === undefined) return backend.handle(node, kind, subject, from);
        const { current } = this;
        const timer = kind === TIMER ? String(subject) : undefined;
        this.graph.start(current.n, node.id, { sent, timer });
        backend.handle(node, kind, subject, from);
        this.recorded.set(current, node.run.effects.length);
        this.noticeError(node);
      },
    };
  }

  /** Where the current handler has changed a field. `path`: as in `FieldChange`. */
  placeOfChange(owner: object, path: readonly string[]): Place | undefined {
    const write = this.graph.heap.lastWrite(owner, path.map(unquoted));
    if (write === undefined || write.frame.handler.event !== this.scope.handler()?.n) return undefined;
    const { event } = write.frame.handler;
    return this.graph.isComplete(event) && !this.graph.unrecordedWrites.has(event) ? placeOf(write) : undefined;
  }

  /** Call it once, after the run. Adds places and the slice, and values to the lines that ran. */
  addTo(details: Map<number, Details>): void {
    const { graph, thrown } = this;
    const add = (event: number, more: Details) => details.set(event, { ...details.get(event), ...more });
    for (const [{ n, effects, cut }, asked] of this.recorded) {
      if (cut?.lost) graph.noteCrash(n, effects.length);
      const { ran } = details.get(n) ?? {};
      if (ran !== undefined && graph.isComplete(n)) add(n, { ran: this.withValues(ran, n) });
      // A test may add or drop the messages of a node that stands in for the solution's, which changes their numbers.
      const isNumberedAlike = effects.length + (cut?.lost ?? 0) === asked;
      const places = effects.map((_, place) => graph.effects.get(refOf(n, place + 1))?.by);
      if (ran !== undefined && isNumberedAlike && places.some((it) => it !== undefined))
        add(n, { places: places.map((it) => (it === undefined ? null : placeOf(it))) });
    }
    if (thrown !== undefined) add(thrown.frame.handler.event, { errorPlace: placeOf(thrown) });
    const { criterion } = this.scope;
    for (const [n, line] of criterion === undefined ? [] : sliceOf(graph, criterion, thrown))
      add(n, { slice: [...(details.get(n)?.slice ?? []), line] });
  }

  /** Our nodes are not recorded, but what they send often echoes the message that they have just got. */
  private ownSendBehind(handler: HandlerEvent): Ref | undefined {
    const sent = sentOf(handler);
    return sent === undefined ? undefined : (this.relayed.get(eventOf(sent)) ?? sent);
  }

  private hasRoomFor(event: number): boolean {
    const { work } = this.graph;
    if (this.scope.startsSlice(event)) return work < WORK_MAX.starting;
    return work < (this.scope.isImportant(event) ? WORK_MAX.important : WORK_MAX.usual);
  }

  /** A model check reads the status together with the handler, so only the program's mode tells them apart. */
  private noticeStatus(): void {
    const { current } = this;
    if (current === undefined || this.boots.get(current.node)?.actions.mode !== 'status') return;
    this.current = undefined;
    if (this.scope.criterion !== undefined && this.scope.isImportant(current.n))
      this.graph.start(current.n, current.node, {}, true);
    else this.graph.stop();
  }

  /** A crash inside the handler may take the error back, so a later one replaces it. */
  private noticeError({ run }: NodeState): void {
    const event = this.scope.handler()?.n;
    if (run.nodeError?.at !== undefined && event !== undefined)
      this.thrown = this.graph.failedAt(run.nodeError.at, event);
  }

  private withValues(functions: readonly RanFunction[], event: number): RanFunction[] {
    const { thrown } = this;
    const latest = new Map<string, Evaluation>();
    for (const it of this.graph.statements.get(event)?.flatMap(evaluationsIn) ?? []) {
      const startsLine = it.parent === undefined || !isSameLine(it.parent.site, it.site);
      if (!startsLine || it.frame.handler.isStatus || this.graph.isUndone(it)) continue;
      const key = `${it.site.file}:${it.site.line}`;
      // A statement says more than a callback on the same line does.
      const isCallback = it.frame.call !== undefined && isSameLine(it.frame.call.site, it.site);
      if (!isCallback) latest.set(key, it);
    }
    return functions.map((fn) => {
      const values = fn.lines.flatMap((line) => {
        const it = latest.get(`${fn.file}:${line}`);
        const isFailure = thrown?.frame.handler.event === event && isSameLine(thrown.site, { file: fn.file, line });
        const text = isFailure ? describeFailure(thrown) : it && describeLine(it);
        return text ? [[line, text] as const] : [];
      });
      return values.length === 0 ? fn : { ...fn, values };
    });
  }
}

/** A `FieldChange` quotes the keys that are not names. */
function unquoted(key: string): string {
  return /^"[^\\]*"$/.test(key) ? key.slice(1, -1) : key;
}
