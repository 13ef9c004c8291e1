/** What the world knows about one node. */

import type { Json, NodeId } from '#contract';
import { mix, mixText } from '../base/draw.ts';
import { micros } from '../base/time.ts';
import { Clock } from './clock.ts';
import { Disk, type DiskDeviations } from './disk.ts';
import type { HandlerRun, RoleCodecs } from './effects.ts';
import type { Fault, NodePlan } from './plan.ts';
import type { Entry } from './queue.ts';
import { emptyChain } from './reply-chain.ts';
import { Store } from './store.ts';

/**
 * A model check tries every outcome of this many `random()` calls in one handler. The limit is needed because a program
 * may keep calling it until it likes the result.
 */
export const OUTCOMES_MAX = 8;

export class NodeState {
  readonly index: number;
  /** Its index in the full plan: equals `index`, unless the run leaves nodes out. */
  readonly place: number;
  readonly id: NodeId;
  readonly role: string;
  private readonly nodes: readonly NodeId[];
  readonly plan: NodePlan;
  readonly codecs: RoleCodecs;
  readonly clock: Clock;
  /** Survives crashes. */
  readonly store = new Store();
  /** Survives crashes too. */
  readonly disk: Disk | undefined;
  readonly run: HandlerRun = { effects: [], nodeError: undefined };
  /** Identity of this node in draws. */
  readonly identity: number;
  up = false;
  boot = 0;
  /** Handlers run in this boot. */
  handlers = 0;
  /** The message that the current handler received, and the index of its sender; null and −1 for other handlers. */
  message: Json = null;
  sender = -1;
  /** The replies that led to that handler, if the lab limits their repeats. */
  chain = emptyChain;
  /** When that handler started, µs. */
  began = micros(0);
  /** Identity of the current handler, in draws. */
  handlerIdentity = 0;
  /**
   * For model checks: the values that `random()` returns in the next handlers, starting again from the first in each. A
   * handler that needs more values is aborted. If undefined, and after `OUTCOMES_MAX` calls, values are drawn from the
   * seed.
   */
  outcomes: readonly number[] | undefined;
  /** The handler was aborted because `outcomes` ran out. */
  lacksOutcome = false;
  /** Requests so far: draws identify a request by its number. */
  requests = 0;
  /** Its program has read the clock since this was last set to false. */
  readsClock = false;
  /** The same for code that appears only to print. */
  printsClock = false;
  /** Optional requests from the workload so far, including those left out. */
  asked = 0;
  paused = false;
  /** The pauses that have not ended yet. Null stands for one that a script or a person began. */
  pausedBy: (Fault | null)[] = [];
  /** A durable write is in progress. */
  busy = false;
  /** Records that a crash during that write cut the handler off. */
  recordCut: (() => void) | undefined;
  /** Entries deferred until a pause or a write ends, in order. */
  deferred: Entry[] = [];
  readonly timers = new Map<string, Entry>();
  timersSet = 0;
  /** The result of the last work that it started in this boot. */
  work: Entry | undefined;
  /** `this.options`: frozen JSON data, the same for every boot. */
  readonly options: Json;
  /** The status as last read in this boot; null before the first read. */
  status: Json = null;
  /** How many messages this boot has sent, by receiver and type: draws identify a message by its number. */
  sentCounts: SentCounts | undefined;
  /** A crash that waits for the node's next handler, and strikes inside it. */
  armed:
    | {
        /** How many of the handler's effects take place; undefined to wait for another handler. */
        readonly keep: (run: NodeState['run']) => number | undefined;
        readonly restartAfter: number | undefined;
        readonly deadline: Entry | undefined;
        /** It may wait through many handlers, so a later crash replaces it. */
        readonly isAimed?: boolean;
        /** What an interrupted put leaves behind: a bad page or the old one. If undefined, the seed decides. */
        readonly torn?: 'bad' | 'old' | undefined;
      }
    | undefined;

  constructor(
    index: number,
    plan: NodePlan,
    nodes: readonly NodeId[],
    codecs: RoleCodecs,
    seed: number,
    place = index,
    diskDeviations?: DiskDeviations,
  ) {
    this.index = index;
    this.place = place;
    this.id = plan.id;
    this.role = plan.role;
    this.nodes = nodes;
    this.plan = plan;
    this.codecs = codecs;
    this.options = frozenOnce(plan.options ?? {});
    this.clock = new Clock(plan.clock?.offset ?? 0, plan.clock?.rate ?? 1);
    this.identity = mix(mixText(mix(0, seed), 'node'), place);
    if (plan.storage !== undefined) this.store.load(plan.storage);
    this.disk = plan.disk === undefined ? undefined : new Disk(plan.disk, this.identity, diskDeviations);
  }

  /**
   * `this.peers`, frozen. Built on first use and shared by all worlds with the same nodes, because there are n lists of
   * length n.
   */
  get peers(): readonly NodeId[] {
    let lists = peersCache.get(this.nodes);
    if (lists === undefined) {
      lists = [];
      peersCache.set(this.nodes, lists);
    }
    lists[this.index] ??= Object.freeze(this.nodes.filter((id) => id !== this.id));
    return lists[this.index] as readonly NodeId[]; // just created
  }

  /** Starts a boot with empty memory. */
  beginBoot(): void {
    this.up = true;
    this.boot++;
    this.handlers = 0;
    this.status = null;
    this.sentCounts = undefined;
  }

  beginHandler(): void {
    this.handlers++;
    this.handlerIdentity = mix(mix(this.identity, this.boot), this.handlers);
    const run = this.run;
    if (run.effects.length > 0) run.effects = [];
    run.nodeError = undefined;
  }
}

/** A count for each receiver and type. In a large world most counts are 0, so a map stores only the others. */
export type SentCounts = Uint32Array | Map<number, number>;

const peersCache = new WeakMap<readonly NodeId[], (readonly NodeId[] | undefined)[]>();
const namesCache = new WeakMap<readonly NodePlan[], readonly NodeId[]>();
const optionsCache = new WeakMap<object, Json>();

/** `this.nodes`, frozen: one list for all worlds of a plan. */
export function namesIn(plans: readonly NodePlan[]): readonly NodeId[] {
  const known = namesCache.get(plans);
  if (known !== undefined) return known;
  const names = Object.freeze(plans.map(({ id }) => id));
  namesCache.set(plans, names);
  return names;
}

/** A frozen copy, made once: a thousand nodes often share one options object. */
function frozenOnce(options: Json): Json {
  if (typeof options !== 'object' || options === null) return options;
  const known = optionsCache.get(options);
  if (known !== undefined) return known;
  const copy = frozen(options);
  optionsCache.set(options, copy);
  return copy;
}

/** Programs may read their options but not change them, because boots share them. */
export function frozen(value: Json): Json {
  if (typeof value !== 'object' || value === null) return value;
  const copy: Json = Array.isArray(value)
    ? value.map(frozen)
    : Object.fromEntries(Object.entries(value).map(([key, part]) => [key, frozen(part)]));
  return Object.freeze(copy);
}
