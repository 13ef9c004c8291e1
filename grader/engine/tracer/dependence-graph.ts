/**
 * Builds the dynamic dependence graph of a run from what the program's sites report: which write each read saw, and
 * which condition let each statement run. Origins travel beside messages and stored records, so the graph spans
 * handlers, nodes and crashes. It only observes: it never calls or changes anything of the program's.
 */
import type { NodeId } from '#contract';
import type { Effect } from '../simulator/effects.ts';
import type { SiteListener } from '../simulator/live-backend.ts';
import { isPrinting } from '../simulator/printing.ts';
import { nameOfLog } from '../simulator/storage-view.ts';
import { type Ref, refOf } from '../trace/events.ts';
import type { SourceLine } from '../trace/provenance.ts';
import { describeCall, type Setting } from './describe-evaluation.ts';
import {
  argumentsOf,
  type Evaluation,
  type Frame,
  type Handler,
  isObject,
  isSameLine,
  type Origin,
  operandOf,
  rootOf,
} from './evaluation.ts';
import { Heap } from './heap.ts';
import { type Binding, mutators, OUTSIDE, type Site, type Variable } from './sites.ts';
import { briefText, collectionSizeOf, propertyOf } from './snapshot.ts';

/** An effect, or a status. */
export interface Made {
  /** The call that had the effect, or the `return` of the status. */
  readonly by: Evaluation;
  /** Of its value, in the shape of `valueOfEffect`. */
  readonly origin: Origin;
  /** The `order` of the next evaluation. */
  readonly order: number;
}

/** What outlasts a node's handlers. */
interface NodeRecord {
  /** The initial values of fields, by name. */
  readonly fields: Map<string, Evaluation>;
  /** The call that last set each timer. */
  readonly timers: Map<string, Evaluation>;
  /** The last write to each key, entry of a log and page, and to each log as a whole. */
  readonly stored: Map<string, Made>;
  /** The latest frame of each function. A closure finds its variables there. */
  readonly frames: Map<number, Frame>;
}

/** What a handler is called with. Both are absent for a request. */
export interface Input {
  /** The send of its message. */
  readonly sent?: Ref | undefined;
  readonly timer?: string | undefined;
}

/** An infinite loop must not use up the budget of the whole run. */
const HANDLER_WORK_MAX = 20_000;
const RETURNS_MAX = 8;
/** `begin` returns it for an evaluation that is not recorded. */
const IGNORED = -1;

export class DependenceGraph implements SiteListener {
  readonly sites: readonly Site[];
  readonly heap = new Heap();
  /** The evaluations of the whole statements of each handler that was recorded, by event, in order. */
  readonly statements = new Map<number, Evaluation[]>();
  readonly effects = new Map<Ref, Made>();
  /** By event. */
  readonly statuses = new Map<number, Made>();
  /** The events in which a pattern has assigned to a member, as in `[this.a, this.b] = …`. */
  readonly unrecordedWrites = new Set<number>();
  /** The evaluations so far, and the parts of objects that were read to describe their values. */
  work = 0;
  private readonly nodes = new Map<NodeId, NodeRecord>();
  /** By event: the first evaluation that a crash took back, and the statement that it interrupted. */
  private readonly crashes = new Map<number, { order: number; statement: Evaluation | undefined }>();
  private readonly incomplete = new Set<number>();
  private readonly storages = new WeakSet<object>();
  /** The evaluations that have begun and not finished, outermost first. */
  private open: Evaluation[] = [];
  private handler: Handler | undefined;
  private node!: NodeRecord; // set with `handler`
  /** Of the message, or of the timer's name. */
  private message: Origin | undefined;
  private frame: Frame | undefined;
  private workMax = 0;

  constructor(sites: readonly Site[]) {
    this.sites = sites;
  }

  /** Records from now on, until `stop`, or until the handler has done too much. */
  start(event: number, node: NodeId, { sent, timer }: Input, isStatus = false): void {
    this.node = this.nodes.get(node) ?? { fields: new Map(), timers: new Map(), stored: new Map(), frames: new Map() };
    this.nodes.set(node, this.node);
    const send = sent === undefined ? undefined : this.effects.get(sent);
    const trigger = timer === undefined ? send?.by : this.node.timers.get(timer);
    this.handler = { event, node, trigger, isStatus };
    this.message = timer === undefined ? send?.origin : { by: trigger && argumentsOf(trigger)[0] };
    this.open = [];
    this.frame = undefined;
    this.workMax = this.work + HANDLER_WORK_MAX;
    if (!this.statements.has(event)) this.statements.set(event, []);
  }

  stop(): void {
    this.handler = undefined;
  }

  /** Whether the handler was recorded to its end, if at all. Otherwise what a line did last is not known. */
  isComplete(event: number): boolean {
    return !this.incomplete.has(event);
  }

  /** Call it after a handler has failed at this line. Returns what it was evaluating, if that was recorded. */
  failedAt(line: SourceLine, event: number): Evaluation | undefined {
    if (!this.isComplete(event)) return undefined;
    const innermost = this.open.at(-1);
    const isThere = (it: Evaluation) => isSameLine(it.site, line) || isSameLine(rootOf(it).site, line);
    if (innermost?.frame.handler.event === event && isThere(innermost)) return innermost;
    return this.statements.get(event)?.findLast(isThere);
  }

  /** Call it at the effect with this number, from 1. */
  noteEffect(effect: Effect, number: number, setting: Setting): void {
    const by = this.open.at(-1);
    if (!this.records() || by === undefined || this.handler === undefined) return;
    const { form } = by.site;
    by.effect ??= describeCall(effect, setting, form.kind === 'call' && form.name === 'broadcast');
    const made = { by, origin: this.originOfEffect(effect, by), order: this.work };
    this.effects.set(refOf(this.handler.event, number), made);
    if (effect.kind === 'set-timer') this.node.timers.set(effect.name, by);
    if (effect.kind === 'put') this.node.stored.set(`page ${effect.copy} ${effect.page}`, made);
    if (effect.kind !== 'write') return;
    const { op } = effect;
    this.node.stored.set('key' in op ? `key ${op.key}` : `log ${op.log}`, made);
    if (op.kind === 'append') this.node.stored.set(`entry ${op.index} ${op.log}`, made);
  }

  /** The simulator runs a handler to its end, and a crash then takes back all but the first `kept` of its effects. */
  noteCrash(event: number, kept: number): void {
    const lost = this.effects.get(refOf(event, kept + 1));
    if (lost === undefined) return;
    // A broadcast may be cut off in the middle.
    const hasBegun = this.effects.get(refOf(event, kept))?.by === lost.by;
    this.crashes.set(event, { order: lost.order, statement: hasBegun ? undefined : rootOf(lost.by) });
  }

  /** Whether the node crashed before this evaluation could take effect. */
  isUndone(it: Evaluation): boolean {
    const crash = this.crashes.get(it.frame.handler.event);
    return crash !== undefined && (it.order >= crash.order || rootOf(it) === crash.statement);
  }

  enter(fn: number): void {
    const form = this.sites[fn]?.form;
    if (!this.records() || form?.kind !== 'function') return;
    const call = this.open.at(-1);
    this.frame = this.newFrame(fn, call);
    const given = call === undefined ? [] : argumentsOf(call);
    // A function that is not among the sites of the arguments, as in `list.map((it) => …)`, is a callback.
    const isCallback = call !== undefined && given.length === 0 && call.site.form.kind === 'call';
    for (const [place, bindings] of form.parameters.entries()) {
      const by = isCallback ? operandOf(call, 'object') : given[place];
      // A host may pass the message on in any position.
      if (call === undefined) this.bind(bindings, this.message ?? { by: undefined }, undefined);
      else this.bind(bindings, { by }, isCallback ? undefined : by?.value);
    }
    if (call !== undefined) call.returns ??= [];
  }

  begin(number: number): number {
    const site = this.sites[number];
    if (!this.records() || site === undefined) return IGNORED;
    const around = site.parent === undefined ? undefined : this.sites[site.parent];
    const parent = around && this.open.findLast((it) => it.site === around);
    const frame = parent?.frame ?? this.frameOf(site.owner);
    // An exception leaves evaluations open, and a statement that runs after it shows that they are over.
    if (site.parent === undefined && site.owner !== OUTSIDE && frame.handler === this.handler)
      this.open.length = Math.min(this.open.length, frame.depth);
    const evaluation: Evaluation = {
      order: this.work++,
      site,
      frame,
      parent,
      operands: [],
      guard: parent === undefined ? frame.conditions.get(site.guard ?? -1) : parent.guard,
      isFinished: false,
      value: undefined,
    };
    (parent?.operands ?? this.statements.get(frame.handler.event))?.push(evaluation);
    this.open.push(evaluation);
    this.frame = frame;
    if (parent === undefined) this.noteCondition(number, evaluation);
    return evaluation.order;
  }

  finish(begun: number, value: unknown): void {
    const place = begun === IGNORED || !this.records() ? -1 : this.open.findLastIndex((it) => it.order === begun);
    const evaluation = this.open[place];
    if (evaluation === undefined) return;
    this.open.length = place;
    this.frame = evaluation.frame;
    evaluation.isFinished = true;
    evaluation.value = value;
    this.evaluate(evaluation);
    this.use(evaluation);
    if (!isObject(value) || evaluation.site.form.kind === 'this') return;
    evaluation.writes ??= this.heap.writesTo(value);
    const { text, parts } = briefText(value);
    evaluation.text = text;
    this.work += parts;
  }

  /** Stops once the handler has done too much. */
  private records(): boolean {
    if (this.handler !== undefined && this.work > this.workMax) {
      this.incomplete.add(this.handler.event);
      this.stop();
    }
    return this.handler !== undefined && !isPrinting();
  }

  private newFrame(fn: number, call: Evaluation | undefined, variables = new Map<number, Origin>()): Frame {
    const handler = this.handler as Handler; // only called while recording
    const frame = {
      fn,
      start: this.sites[fn],
      handler,
      call,
      variables,
      conditions: new Map(),
      depth: this.open.length,
    };
    this.node.frames.set(fn, frame);
    return frame;
  }

  /** The frame of this function among those that are running, or else its latest one. */
  private findFrame(fn: number): Frame | undefined {
    for (let it = this.frame; it !== undefined; it = it.call?.frame) if (it.fn === fn) return it;
    return this.node.frames.get(fn);
  }

  /** A generator, and the code outside all functions, may go on in a later handler. */
  private frameOf(fn: number): Frame {
    const found = this.findFrame(fn);
    if (found !== undefined && found.handler === this.handler) return found;
    return this.newFrame(fn, this.open.at(-1), found?.variables);
  }

  private noteCondition(number: number, evaluation: Evaluation): void {
    const { conditions } = evaluation.frame;
    const { use } = evaluation.site;
    if (use.kind === 'condition' && use.isLoop) evaluation.isEmpty = !use.isAfterBody && !conditions.get(number)?.value;
    if (use.kind === 'condition' || use.kind === 'switch' || use.kind === 'loop') conditions.set(number, evaluation);
  }

  /** `value`: the one that is destructured, if it is known. */
  private bind(bindings: readonly Binding[], whole: Origin, value: unknown): void {
    for (const { number, owner, path } of bindings) {
      let origin = whole;
      let part = value;
      for (const key of path) {
        origin = this.heap.partOf(part, key) ?? origin.parts?.get(key) ?? { by: origin.by };
        part = isObject(part) ? propertyOf(part, key) : undefined;
      }
      this.findFrame(owner)?.variables.set(number, origin);
    }
  }

  private originOf({ number, owner }: Variable): Origin | undefined {
    return this.findFrame(owner)?.variables.get(number);
  }

  /** Follows what the expression itself has done. */
  private evaluate(it: Evaluation): void {
    const { form } = it.site;
    const { heap } = this;
    const object = operandOf(it, 'object');
    switch (form.kind) {
      case 'variable':
        return this.read(it, this.originOf(form.variable));
      case 'member':
        if (form.name === 'storage' && isObject(it.value)) this.storages.add(it.value);
        return this.readPart(it, object, form.name ?? operandOf(it, 'key')?.value);
      case 'assign-variables': {
        const [first] = form.bindings;
        if (form.reads && first !== undefined) it.source = this.originOf(first)?.by;
        if (form.hasMembers) this.unrecordedWrites.add(it.frame.handler.event);
        return this.bind(form.bindings, { by: it }, it.value);
      }
      case 'assign-member':
      case 'delete': {
        const key = form.name ?? operandOf(it, 'key')?.value;
        if (form.kind === 'assign-member' && form.reads) it.source = this.partOf(object, key)?.by;
        return heap.write(object?.value, key, it, form.kind === 'assign-member' ? it.value : undefined);
      }
      case 'object':
      case 'array':
        return this.build(it);
      case 'call':
        if (it.returns === undefined || mutators.has(form.name ?? '')) this.callBuiltIn(it, object, form.name ?? '');
        return heap.adopt(it.value, { by: it });
      default:
        return heap.adopt(it.value, { by: it });
    }
  }

  /** Follows what the code around the expression does with its value. */
  private use(it: Evaluation): void {
    const { use } = it.site;
    const { call, handler } = it.frame;
    switch (use.kind) {
      case 'declaration':
        return this.bind(use.bindings, { by: it }, it.value);
      case 'loop':
        it.isEmpty = collectionSizeOf(it.value, use.isIn) === 0;
        return this.bind(use.bindings, { by: it }, undefined);
      case 'field':
        this.node.fields.set(use.name, it);
        return;
      case 'return':
        // A generator returns long after its call has finished.
        if (call?.isFinished === false && call.returns !== undefined && call.returns.length < RETURNS_MAX)
          call.returns.push(it);
        if (call === undefined && handler.isStatus)
          this.statuses.set(handler.event, { by: it, origin: this.heap.copyOf(it.value, it), order: this.work });
        return;
      default:
    }
  }

  private read(it: Evaluation, origin: Origin | undefined): void {
    it.source = origin?.by;
    it.copier = origin?.copier;
    this.heap.adopt(it.value, origin ?? { by: undefined });
  }

  private partOf(object: Evaluation | undefined, key: unknown): Origin | undefined {
    const part = this.heap.partOf(object?.value, key);
    if (part !== undefined || object?.site.form.kind !== 'this') return part;
    return { by: this.node.fields.get(typeof key === 'string' ? key : '') };
  }

  private readPart(it: Evaluation, object: Evaluation | undefined, key: unknown): void {
    const log = isObject(object?.value) ? nameOfLog(object.value) : undefined;
    this.read(it, log === undefined ? this.partOf(object, key) : this.node.stored.get(`log ${log}`));
  }

  private build(it: Evaluation): void {
    this.heap.adopt(it.value, { by: it });
    // The places of an array's elements are known only up to its first spread.
    let next: number | undefined = 0;
    for (const part of it.operands) {
      const { use } = part.site;
      if (use.kind === 'property') this.heap.initialise(it.value, use.name, { by: part });
      if (use.kind === 'element' && next !== undefined) this.heap.initialise(it.value, next++, { by: part });
      if (use.kind !== 'spread') continue;
      next = undefined;
      if (it.site.form.kind === 'object')
        for (const [key, origin] of this.heap.partsOf(part.value))
          this.heap.initialise(it.value, key, { ...origin, copier: part });
    }
  }

  private callBuiltIn(it: Evaluation, receiver: Evaluation | undefined, name: string): void {
    const object = receiver?.value;
    const { form } = it.site;
    if (form.kind === 'call' && form.object === 'Object' && name === 'assign') {
      const [target, ...others] = argumentsOf(it).map(({ value }) => value);
      for (const key of others.flatMap((other) => (isObject(other) ? Object.keys(other) : [])))
        this.heap.write(target, key, it, undefined);
    }
    if (!isObject(object) || it.effect !== undefined) return;
    const [first, second] = argumentsOf(it).map(({ value }) => value);
    if (Array.isArray(object)) {
      if (name === 'push') this.heap.write(object, object.length - 1, it, first);
      else if (mutators.has(name)) this.heap.writeAll(object, it);
    } else if (collectionSizeOf(object) !== undefined) {
      if (name === 'get' || name === 'has') this.readPart(it, receiver, first);
      else if (name === 'clear') this.heap.writeAll(object, it);
      else if (mutators.has(name)) this.heap.write(object, first, it, second);
      // It may well explain a failure, but it has changed nothing.
      if (name === 'delete' && it.value === false) it.isWrite = false;
    } else this.readStored(it, object, name, [first, second]);
  }

  private readStored(it: Evaluation, object: object, name: string, [first, second]: readonly unknown[]): void {
    const { stored } = this.node;
    const log = nameOfLog(object);
    const isPlain = typeof first === 'string' || typeof first === 'number';
    if (!isPlain) return;
    if (name === 'get' && typeof second === 'number')
      return this.read(it, stored.get(`page ${first} ${second}`)?.origin);
    let made: Made | undefined;
    if (name === 'get' && this.storages.has(object)) made = stored.get(`key ${first}`);
    if (name === 'read' && log !== undefined) made = stored.get(`entry ${first} ${log}`);
    if (made === undefined) return;
    this.read(it, made.origin.parts?.get('value'));
    it.writes = [made.by];
  }

  private originOfEffect(effect: Effect, call: Evaluation): Origin {
    const [first, second, third] = argumentsOf(call);
    const of = (it: Evaluation | undefined) => this.heap.copyOf(it?.value, it ?? call);
    const withParts = (parts: Record<string, Evaluation | undefined>): Origin => ({
      by: call,
      parts: new Map(Object.entries(parts).map(([key, it]) => [key, of(it)])),
    });
    switch (effect.kind) {
      case 'send':
      case 'output':
        return of(second ?? first);
      case 'set-timer':
      case 'cancel-timer':
        return withParts({ name: first, ms: second });
      case 'put':
      case 'get':
        return withParts({ copy: first, page: second, data: third });
      case 'write':
        if (effect.op.kind === 'set') return withParts({ key: first, value: second });
        return withParts({ [argumentNames[effect.op.kind]]: first });
      default:
        return effect satisfies never;
    }
  }
}

/** The field of a `WriteOp` that holds the call's first argument. */
const argumentNames = { delete: 'key', append: 'value', truncate: 'from', discard: 'before' } as const;
