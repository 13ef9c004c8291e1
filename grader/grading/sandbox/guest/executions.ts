/** Follows a traced run: which lines each handler executes, and what a node reads from its storage after a crash. */

import type { Json, NodeId } from '#contract';
import type { NodeBackend } from '../../../engine/simulator/backend.ts';
import { START } from '../../../engine/simulator/effects.ts';
import { type Boot, handlerNames, type LiveProgram } from '../../../engine/simulator/live-backend.ts';
import { watchingReads } from '../../../engine/simulator/storage-view.ts';
import type { Details } from '../../../engine/trace/details.ts';
import type { RanFunction, Unreached, Unread } from '../../../engine/trace/events.ts';
import { isRecord } from '../../../engine/trace/short.ts';
import type { BuiltProgram, Probe } from '../../compiler/program.ts';

interface Restart {
  readonly event: number;
  readonly node: NodeId;
  /** The file with the node's class. */
  readonly file: string;
  /** What it found in its storage and has not read yet, by key. */
  readonly unread: Map<string, Json | undefined>;
  hasRead: boolean;
}

interface Scope {
  /** Returns the number of the current event. */
  readonly event: () => number;
  /** The number of the last event that is shown. */
  readonly last: number;
  /** Whether the lines of this event may be wanted. */
  readonly isKept: (event: number) => boolean;
}

/** A node may have a key for each of thousands of transactions. */
const KEYS_MAX = 3;

const IMPLICITLY_CALLED = ['constructor', 'status', 'toJSON', 'toString', '(anonymous)'];

export class Executions {
  private readonly built: BuiltProgram;
  private readonly probes: readonly Probe[];
  /** `probes`, and then those in code that only prints. */
  private readonly allProbes: readonly Probe[];
  private readonly scope: Scope;
  /** For some handlers of the student's nodes, by event: the numbers of the probes that it reached, in that order. */
  private readonly byEvent = new Map<number, Set<number>>();
  private readonly reached = new Set<number>();
  /** The files with the classes of the student's nodes. */
  private readonly files = new Set<string>();
  private readonly restarts: Restart[] = [];
  /** The latest of each node. */
  private readonly boots = new Map<NodeId, Readonly<Boot>>();
  /** The handler that is running, with its entry of `byEvent`. */
  private current: { readonly node: NodeId; readonly reached: Set<number> } | undefined;

  constructor(built: BuiltProgram, scope: Scope) {
    this.built = built;
    this.probes = built.probed?.probes ?? [];
    this.allProbes = [...this.probes, ...(built.probed?.prints ?? [])];
    this.scope = scope;
  }

  /** The world does not stop at the violation, and one of its steps may run several handlers. */
  private get isOver(): boolean {
    return this.scope.event() > this.scope.last;
  }

  /** The same program, which reports its probes here. */
  probing(program: LiveProgram): LiveProgram {
    const reach = (probe: number) => {
      if (this.isOver) return;
      this.reached.add(probe);
      const { current } = this;
      // A model check reads the status together with the handler, but the getter is no part of it.
      if (current && this.boots.get(current.node)?.actions.mode !== 'status') current.reached.add(probe);
    };
    const onBoot = (boot: Readonly<Boot>) => {
      program.onBoot?.(boot);
      this.boots.set(boot.actions.node.id, boot);
    };
    return { ...program, onBoot, start: (hooks) => program.start({ ...hooks, reach }) };
  }

  /** The same backend, whose handlers are followed here. */
  watching(backend: NodeBackend, { classes }: LiveProgram): NodeBackend {
    return {
      begin: (world) => backend.begin(world),
      status: (node) =>
        watchingReads(
          (key) => this.noteRead(node.id, key),
          () => backend.status(node),
        ),
      handle: (node, kind, subject, from) => {
        const handle = () => backend.handle(node, kind, subject, from);
        const { file = '' } = classes[node.role] ?? {};
        if (!this.built.own.includes(file) || this.isOver) return handle();
        this.files.add(file);
        const { id, store, boot } = node;
        if (kind === START && boot > 1) {
          const unread = new Map(store.keys('').map((key) => [key, store.get(key)]));
          this.restarts.push({ event: this.scope.event(), node: id, file, unread, hasRead: false });
        }
        this.current = { node: id, reached: new Set() };
        if (this.scope.isKept(this.scope.event())) this.byEvent.set(this.scope.event(), this.current.reached);
        watchingReads((key) => this.noteRead(id, key), handle);
        this.current = undefined;
      },
    };
  }

  /**
   * By event. As many list their lines as fit into `size` characters: the `important` ones, and then the latest.
   * `traced`: the other details of the run.
   */
  details(important: readonly number[], size: number, traced: ReadonlyMap<number, Details>): Map<number, Details> {
    const found = new Map<number, Details>();
    const add = (event: number, more: Details) => found.set(event, { ...found.get(event), ...more });
    for (const restart of this.restarts) {
      const unread = this.unreadAfter(restart, traced.get(restart.event));
      if (unread !== undefined) add(restart.event, { unread });
    }
    const latestFirst = [...this.byEvent.keys()].reverse();
    const [last] = latestFirst;
    if (this.built.probed === undefined || last === undefined) return found;
    add(last, { unreached: this.unreached() });
    let left = size;
    for (const event of new Set([...important.toReversed(), ...latestFirst])) {
      const probes = this.byEvent.get(event);
      if (probes === undefined) continue;
      const ran = this.functionsOf(probes);
      left -= JSON.stringify(ran).length;
      if (left < 0) break;
      add(event, { ran });
    }
    return found;
  }

  private noteRead(node: NodeId, key: string): void {
    for (const restart of this.restarts) {
      if (restart.node !== node || this.isOver) continue;
      restart.hasRead = true;
      restart.unread.delete(key);
    }
  }

  /** A program may read a key only when it needs it. So a key counts only if the crash took a field of that name. */
  private unreadAfter({ file, unread, hasRead }: Restart, { changes = [] }: Details = {}): Unread | undefined {
    const lost = changes.flatMap(({ path, text }) => (text === undefined ? [] : path));
    const namesIn = (key: string, value: Json = null) => [key, ...(isRecord(value) ? Object.keys(value) : [])];
    const keys = [...unread].filter((entry) => namesIn(...entry).some((name) => lost.includes(name)));
    if (keys.length === 0) return undefined;
    const ran = new Set(this.probes.filter((_, number) => this.reached.has(number)).map(functionKey));
    const idle = this.probes.filter((it) => it.readsStorage && it.file === file && !ran.has(functionKey(it)));
    // If it has read another key, the functions that did not run are probably for other occasions.
    const readers = hasRead ? [] : [...new Set(idle.map((it) => it.function.name))];
    return { keys: keys.slice(0, KEYS_MAX).map(([key]) => key), readers };
  }

  private functionsOf(reached: ReadonlySet<number>): RanFunction[] {
    const firsts = new Map<string, Probe>();
    for (const number of reached) {
      const probe = this.probes[number];
      // A print or a host may read the status, which changes nothing.
      if (probe === undefined || probe.function.name.endsWith('.status')) continue;
      if (!firsts.has(functionKey(probe))) firsts.set(functionKey(probe), probe);
    }
    return [...firsts.values()].map(({ file, function: { name, from, to } }) => {
      const lines = this.linesOf(reached, (it) => it.file === file && it.function.from === from);
      return { name, file, from, to, lines: lines.flatMap(([line, hasRun]) => (hasRun ? line : [])) };
    });
  }

  private unreached(): Unreached {
    const ranges: { file: string; from: number; to: number }[] = [];
    for (const file of new Set(this.allProbes.map((it) => it.file))) {
      for (const [line, hasRun] of this.linesOf(this.reached, (it) => it.file === file)) {
        const last = ranges.at(-1);
        if (hasRun) continue;
        if (last?.file === file && last.to === line - 1) last.to = line;
        else ranges.push({ file, from: line, to: line });
      }
    }
    // A file that has no part in the run was not expected to print.
    const used = new Set([...this.files, ...[...this.reached].map((number) => this.probes[number]?.file)]);
    const prints = this.built.probed?.prints.filter(
      ({ file, isCall }, place) => isCall && used.has(file) && !this.reached.has(this.probes.length + place),
    );
    const entered = new Set(this.probes.filter((_, number) => this.reached.has(number)).map(functionKey));
    const idle = new Map(this.probes.map((it) => [functionKey(it), { file: it.file, ...it.function }]));
    const names = new Set([
      ...(this.built.probed?.usedNames ?? []),
      ...Object.values(handlerNames),
      ...IMPLICITLY_CALLED,
    ]);
    const isUsed = (name: string) => names.has(name.slice(name.lastIndexOf('.') + 1));
    const functions = [...idle].flatMap(([key, fn]) => (entered.has(key) ? [] : { ...fn, isUsed: isUsed(fn.name) }));
    return { ranges, functions, prints: prints?.map(({ file, line }) => ({ file, line })) ?? [] };
  }

  /** The lines of some probes of one file, in ascending order, and whether any code on each of them ran. */
  private linesOf(reached: ReadonlySet<number>, isWanted: (probe: Probe) => boolean): [number, boolean][] {
    const lines = new Map<number, boolean>();
    for (const [number, probe] of this.allProbes.entries()) {
      if (!isWanted(probe)) continue;
      for (const line of probe.lines) lines.set(line, lines.get(line) || reached.has(number));
    }
    return [...lines].sort(([a], [b]) => a - b);
  }
}

const functionKey = ({ file, function: { name, from } }: Probe): string => `${file}:${from} ${name}`;
