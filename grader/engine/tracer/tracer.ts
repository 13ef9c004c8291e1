/** A node backend that runs a program, and reports the details of each handler (`trace/details.ts`). */
import type { Json, NodeId } from '#contract';
import type { NodeBackend, WorldView } from '../simulator/backend.ts';
import { type CallKind, START } from '../simulator/effects.ts';
import type { Boot, LiveProgram } from '../simulator/live-backend.ts';
import type { NodeState } from '../simulator/node-state.ts';
import { listening } from '../simulator/printing.ts';
import type { Details } from '../trace/details.ts';
import { type Composite, changesBetween, type FieldChange, noFields } from '../trace/values.ts';
import { Printer } from './printer.ts';
import { fieldsOf, ownerOfFields } from './snapshot.ts';

export interface Tracing {
  /** The student's files. Nodes from other files belong to the test or to the solution, and are not traced. */
  readonly files: readonly string[];
  /** Called before each handler of the student's nodes. Reading fields is slow, so a long run may skip some. */
  readonly wants: () => boolean;
  /** Called for a handler that is not wanted: whether to report what it prints all the same. Default: no. */
  readonly wantsNotes?: () => boolean;
  /** Where the handler that has just run has changed this part of `owner`, which has the node's fields. */
  readonly placeOfChange?: (owner: object, path: FieldChange['path']) => FieldChange['at'];
  /** Called after each handler that was wanted. `parts`: how many values had to be read. */
  readonly onDetails: (details: Details, parts: number) => void;
}

interface TracedNode {
  boot: Readonly<Boot>;
  printer: Printer;
  readonly hosted: readonly string[] | undefined;
  /** What the changes so far add up to. */
  fields: Composite;
  /** A handler has run since `fields` was read. */
  isStale: boolean;
}

export class Tracer implements NodeBackend {
  private readonly program: LiveProgram;
  private readonly tracing: Tracing;
  private readonly backend: NodeBackend;
  private readonly nodes = new Map<NodeId, TracedNode>();
  private world!: WorldView; // set by `begin`
  /** Those of the last handler, if it was wanted. */
  private details: Details | undefined;

  /** `backendOf` makes the backend that would run the program without a tracer. */
  constructor({ fresh, ...program }: LiveProgram, backendOf: (program: LiveProgram) => NodeBackend, tracing: Tracing) {
    this.program = program;
    this.tracing = tracing;
    // Evaluating the program for each boot shows what it prints outside its classes, whatever has run before.
    this.backend = backendOf({ ...program, start: fresh ?? program.start, onBoot: (boot) => this.onBoot(boot) });
  }

  begin(world: WorldView): void {
    this.world = world;
    this.backend.begin(world);
  }

  handle(node: NodeState, kind: CallKind, subject: Json, from: number): void {
    const run = () => this.backend.handle(node, kind, subject, from);
    const known = this.nodes.get(node.id);
    this.details = undefined;
    if (!this.isTraced(node)) return run();
    if (!this.tracing.wants()) {
      if (known !== undefined) known.isStale = true;
      return this.tracing.wantsNotes?.() ? this.reportNotes(node, run) : run();
    }
    const missed = known?.isStale ? this.update(known).changes.map(unlisted) : [];
    this.listen(node, run);
    const traced = this.nodes.get(node.id) as TracedNode; // it has booted by now
    const { changes, parts } = this.update(traced);
    const isFirstBoot = kind === START && known === undefined;
    const listed = changes.map((change) =>
      isFirstBoot && !isNotable(change) ? unlisted(change) : this.located(change, traced),
    );
    const all = [...missed, ...listed];
    const notes = traced.printer.take();
    this.details = {
      ...(notes.length > 0 && { notes }),
      ...(all.length > 0 && { changes: all }),
      ...(kind === START && { file: this.program.classes[node.role]?.hosts ?? this.fileOf(node) }),
    };
    this.tracing.onDetails(this.details, parts);
  }

  /** If the getter prints, the details of the last handler are reported again, with those notes added. */
  status(node: NodeState): Json | undefined {
    const { details } = this;
    if (details === undefined) return this.backend.status(node);
    const status = this.listen(node, () => this.backend.status(node));
    const notes = this.nodes.get(node.id)?.printer.take() ?? [];
    if (notes.length > 0) this.tracing.onDetails({ ...details, notes: [...(details.notes ?? []), ...notes] }, 0);
    return status;
  }

  /** The node's fields now. Undefined if it has not booted, or is not the student's. */
  fieldsOf(node: NodeId): Composite | undefined {
    const traced = this.nodes.get(node);
    return traced?.isStale ? fieldsOf(traced.boot.instance ?? {}, traced.hosted).fields : traced?.fields;
  }

  /** The object of the node's latest boot, if it is the student's. */
  instanceOf(node: NodeId): object | undefined {
    return this.nodes.get(node)?.boot.instance;
  }

  private reportNotes(node: NodeState, run: () => void): void {
    this.listen(node, run);
    const notes = this.nodes.get(node.id)?.printer.take() ?? [];
    if (notes.length > 0) this.tracing.onDetails({ notes }, 0);
  }

  private located(change: FieldChange, { boot, hosted }: TracedNode): FieldChange {
    const at = this.tracing.placeOfChange?.(ownerOfFields(boot.instance ?? {}, hosted), change.path);
    return at === undefined ? change : { ...change, at };
  }

  private fileOf({ role }: NodeState): string {
    return this.program.classes[role]?.file ?? '';
  }

  private isTraced(node: NodeState): boolean {
    return this.tracing.files.includes(this.fileOf(node));
  }

  /** A boot replaces the node's printer, so it is looked up at each call. */
  private listen<T>({ id }: NodeState, work: () => T): T {
    return listening({ print: (method, values) => this.nodes.get(id)?.printer.print(method, values) }, work);
  }

  private onBoot(boot: Readonly<Boot>): void {
    this.program.onBoot?.(boot);
    const { node } = boot.actions;
    if (!this.isTraced(node)) return;
    const place = () => ({ at: this.program.where(boot.program?.position() ?? -1), after: node.run.effects.length });
    const printer = new Printer(place, () => this.world.now);
    // A restart is compared with the state before the crash, which shows what the node has forgotten.
    const fields = this.nodes.get(node.id)?.fields ?? noFields;
    const hosted = this.program.classes[node.role]?.hostedFields;
    this.nodes.set(node.id, { boot, printer, hosted, fields, isStale: true });
  }

  private update(node: TracedNode): { readonly changes: FieldChange[]; readonly parts: number } {
    const { fields, parts } = fieldsOf(node.boot.instance ?? {}, node.hosted);
    const changes = changesBetween(node.fields, fields);
    node.fields = fields;
    node.isStale = false;
    return { changes, parts };
  }
}

const unlisted = ({ text: _, ...change }: FieldChange): FieldChange => change;

/** Most initial values are plain from the source. What a collection starts with, or a computed number, may not be. */
const isNotable = ({ value = '' }: FieldChange): boolean =>
  typeof value === 'string' ? /^(NaN|-?\d+\.\d+)$/.test(value) : value.kind !== 'object' && value.entries.length > 0;
