/**
 * Where a run departs from what its seed says. A run is (test, seed, choices); the choices are a map identity →
 * deviation:
 *
 *     node p3                'out'      the node does not exist, unless another node's options name it
 *     fault 2                'out'      the 2nd of the plan's faults does not happen
 *     filter 1               'out'      the 1st of the network's filters does nothing, if it is a fault
 *     request 7              'out', ms  the 7th of the plan's requests; a number: its time, at most that of the last
 *     asked p1 3             'out'      the workload's 3rd optional request to p1
 *     clock p1               'plain'    the clock starts at 0 and runs at rate 1
 *     times                  'whole'    requests and faults come at whole milliseconds
 *     healing                ms         healing comes this much earlier, as far as requests and faults allow
 *     disk d1                'good'     all its puts and gets succeed; `torn d1` 'old': no crash tears a put
 *     put d1 0/3 5           'good'     the 5th put of copy 0 of its page 3 succeeds; `get d1 0/3 5`: the 5th get
 *     draws                  whole n    the nth alternative set of draws for all messages; 0: the seed's
 *     messages               { … }      every message; `messages ask`, `messages c1>s ask`: the most specific wins
 *     message c1/1>s ask 2   { … }      one message: sender/boot > receiver, type, nth of its type on that link
 *
 * A message's deviation has a `filter` (which probabilistic filter applies to it; 0: none) and a `delay` (ms, 'late',
 * or 'whole': as drawn, rounded). If there is no choice, the seed decides. A deviation that is unknown, or whose target
 * the run does not have, is ignored. A delay stays within the plan's distribution. So every choice leads to a run that
 * the world's promises cover: FIFO links stay ordered and reliable, and healing still ends all faults.
 *
 * Two more kinds of choices take effect earlier, while the test builds its world: see `base/substitutes.ts`.
 * Others hand the run over to an adversary: see `walk-moves.ts`.
 * Another makes the test's peers forgo a liberty: see `grading/course/liberties.ts`.
 */
import type { Json, NodeId } from '#contract';
import { toMicros } from '../base/time.ts';
import type { Copy } from '../trace/events.ts';
import type { Choice } from '../trace/transcript.ts';
import { delayMax, delayMin } from './delay.ts';
import type { DiskDeviations } from './disk.ts';
import type { Sent } from './messages.ts';
import type { AnyWorkload, Distribution, Fault, MessageFilter, NodePlan, WorldPlan } from './plan.ts';

export interface MessageDeviation {
  /** 1-based; 0 means none, and undefined means as drawn. */
  readonly filter: number | undefined;
  readonly delay: number | 'late' | 'whole' | undefined;
}

export class Deviations {
  private readonly map: ReadonlyMap<string, Json>;
  /** Nodes of the plan that this run leaves out. */
  private readonly absent: ReadonlySet<NodeId>;
  private readonly places: ReadonlyMap<NodeId, number>;
  /** Whether any choice is about messages: otherwise `message` need not be called. */
  readonly aboutMessages: boolean;
  /** Salt for the draws about messages; 0: none. */
  readonly draws: number;
  private readonly roundsTimes: boolean;
  /** When the last of the plan's requests comes, ms. */
  private readonly lastRequestAt: number;

  constructor(choices: readonly Choice[], plan: WorldPlan) {
    this.map = new Map(choices.map(({ identity, deviation }) => [identity, deviation]));
    this.places = new Map(plan.nodes.map((node, place) => [node.id, place]));
    const gone = unnamed(plan.nodes).filter(({ id }) => this.map.get(`node ${id}`) === 'out');
    this.absent = new Set(gone.map(({ id }) => id));
    this.aboutMessages = choices.some(({ identity }) => identity.startsWith('message'));
    const draws = this.map.get('draws');
    this.draws = typeof draws === 'number' && Number.isSafeInteger(draws) ? draws : 0;
    this.roundsTimes = this.map.get('times') === 'whole';
    this.lastRequestAt = latestTime(plan.requests ?? []);
  }

  out(kind: 'fault' | 'filter' | 'request', nth: number): boolean {
    return this.map.get(`${kind} ${nth}`) === 'out';
  }

  /** When the plan's nth request comes, in ms. */
  requestAt(nth: number, at: number): number {
    const moved = this.map.get(`request ${nth}`);
    return typeof moved === 'number' ? Math.min(Math.max(moved, 0), this.lastRequestAt) : at;
  }

  /** The workload's nth optional request to a node. */
  leavesOutAsked(node: NodeId, nth: number): boolean {
    return this.map.get(askedIdentity(node, nth)) === 'out';
  }

  /** Puts and gets that succeed whatever the seed says. */
  disk(node: NodeId): DiskDeviations {
    const all = this.map.get(`disk ${node}`) === 'good';
    const goesWell = (what: 'put' | 'get') => (copy: Copy, page: number, nth: number) =>
      all || this.map.get(diskIdentity(node, what, copy, page, nth)) === 'good';
    return { puts: goesWell('put'), gets: goesWell('get') };
  }

  /** No crash tears a put. */
  tearsNothing(node: NodeId): boolean {
    return this.map.get(`torn ${node}`) === 'old';
  }

  isAbsent(node: NodeId): boolean {
    return this.absent.has(node);
  }

  /** The request names a node that is left out, so no program could carry it out. */
  namesAbsent(request: Json): boolean {
    return this.absent.size > 0 && stringsIn(request).some((text) => this.absent.has(text));
  }

  /** The node's index in the full plan, which draws depend on. */
  placeOf(node: NodeId): number | undefined {
    return this.places.get(node);
  }

  /**
   * Virtual µs, rounded to whole milliseconds if `times` says so. Moments keep their order as long as only the later
   * one is rounded `up`.
   */
  moment(micros: number, up = false): number {
    if (!this.roundsTimes) return micros;
    return 1000 * (up ? Math.ceil(micros / 1000) : Math.floor(micros / 1000));
  }

  message(sent: Sent): MessageDeviation | undefined {
    const names = [messageIdentity(sent), `messages ${linkOf(sent)} ${sent.type}`, `messages ${sent.type}`, 'messages'];
    const found = names.flatMap((name) => {
      const deviation = this.map.get(name);
      return typeof deviation === 'object' && deviation !== null && !Array.isArray(deviation) ? [deviation] : [];
    }) as { readonly [key: string]: Json }[]; // neither null nor a list
    if (found.length === 0) return undefined;
    const field = (name: string) => found.find((deviation) => Object.hasOwn(deviation, name))?.[name];
    const delay = field('delay');
    const known = delay === 'late' || delay === 'whole' || (typeof delay === 'number' && delay >= 0);
    const filter = field('filter');
    return { filter: typeof filter === 'number' ? filter : undefined, delay: known ? delay : undefined };
  }

  /**
   * The plan with the omitted parts removed. Filters keep their positions in the list, because draws depend on them.
   */
  applied(plan: WorldPlan, workload: AnyWorkload | undefined): WorldPlan {
    if (this.map.size === 0) return plan;
    const nodes = plan.nodes.filter((node) => !this.isAbsent(node.id));
    const ids = nodes.map((node) => node.id);
    const faults = plan.faults?.flatMap((fault, i) => (this.out('fault', i + 1) ? [] : restrictedTo(fault, ids)));
    const { network } = plan;
    const filters = network.filters?.map((filter, i) =>
      this.out('filter', i + 1) && mayBeLeftOut(filter) ? { ...filter, chance: 0 } : filter,
    );
    return {
      ...plan,
      nodes: nodes.map((node) => this.withChosenClock(node)),
      network: filters === undefined ? network : { ...network, filters },
      ...(faults === undefined ? {} : { faults: faults.map((fault) => this.withRoundedTimes(fault)) }),
      ...(workload === undefined ? this.earlierHealing(plan, faults ?? []) : {}),
    };
  }

  private withRoundedTimes(fault: Fault): Fault {
    if (!this.roundsTimes) return fault;
    const at = Math.floor(fault.at);
    return 'for' in fault ? { ...fault, at, for: Math.floor(fault.at + fault.for) - at } : { ...fault, at };
  }

  private withChosenClock(node: NodePlan): NodePlan {
    if (this.map.get(`clock ${node.id}`) !== 'plain') return node;
    const { clock: _, ...withoutClock } = node;
    return withoutClock;
  }

  /**
   * Moves healing earlier. The remaining requests and faults stay at least as far before healing as the plan put them,
   * and the time from healing to the end is unchanged. Healing does not move if there is a workload, which may make a
   * request at any time.
   */
  private earlierHealing(
    plan: WorldPlan,
    faults: readonly Fault[],
  ): { readonly healAt?: number; readonly until?: number } {
    const { healAt, until, requests = [] } = plan;
    const wanted = this.map.get('healing');
    if (healAt === undefined || typeof wanted !== 'number' || !(wanted > 0)) return {};
    const left = requests.flatMap(({ node, at }, i) =>
      this.out('request', i + 1) || this.isAbsent(node) ? [] : [{ at: this.requestAt(i + 1, at) }],
    );
    const slack = Math.min(earlier(requests, left), earlier(plan.faults ?? [], faults), healAt);
    const by = Math.min(Math.floor(wanted), Math.floor(slack));
    return by > 0 ? { healAt: healAt - by, until: until - by } : {};
  }
}

export const askedIdentity = (node: NodeId, nth: number): string => `asked ${node} ${nth}`;

/** The nth put, or get, of one copy of a page. */
export const diskIdentity = (node: NodeId, what: 'put' | 'get', copy: Copy, page: number, nth: number): string =>
  `${what} ${node} ${copy}/${page} ${nth}`;

const linkOf = ({ from, to }: Sent): string => `${from.id}>${to.id}`;

export const messageIdentity = ({ from, to, type, nth }: Sent): string =>
  `message ${from.id}/${from.boot}>${to.id} ${type} ${nth}`;

/** How much earlier the last item in `left` is than the last item overall. */
function earlier(all: readonly { readonly at: number }[], left: readonly { readonly at: number }[]): number {
  return left.length === 0 ? Number.POSITIVE_INFINITY : latestTime(all) - latestTime(left);
}

const latestTime = (list: readonly { readonly at: number }[]): number =>
  list.reduce((latest, { at }) => Math.max(latest, at), 0);

/** The requested delay in microseconds, clamped to the range of the distribution `from`. */
export function deviated(drawn: number, wanted: MessageDeviation['delay'], from: Distribution): number {
  if (wanted === undefined) return drawn;
  const least = delayMin(from);
  const most = delayMax(from);
  if (wanted === 'late') return most;
  const micros = wanted === 'whole' ? 1000 * Math.round(drawn / 1000) : toMicros(wanted);
  return Math.min(Math.max(micros, least), most);
}

/** Whether a filter may be left out. A filter that delivers may not be: its delay may be what a link promises. */
export const mayBeLeftOut = (filter: MessageFilter): boolean => filter.then.kind !== 'deliver';

/** The nodes that may be left out: no other node's options name them. */
export function unnamed(nodes: readonly NodePlan[]): readonly NodePlan[] {
  const named = new Set(nodes.flatMap(({ id, options = null }) => stringsIn(options).filter((text) => text !== id)));
  return nodes.filter(({ id }) => !named.has(id));
}

/** All strings in the value, including keys. */
function stringsIn(value: Json): readonly string[] {
  if (typeof value !== 'object' || value === null) return typeof value === 'string' ? [value] : [];
  return Object.entries(value).flatMap(([key, item]) => [key, ...stringsIn(item)]);
}

/** Restricts the fault to these nodes; empty if it affects none of them. */
function restrictedTo(fault: Fault, ids: readonly NodeId[]): readonly Fault[] {
  switch (fault.kind) {
    case 'crash':
    case 'pause':
    case 'clock':
    case 'decay':
    case 'revive':
      return ids.includes(fault.node) ? [fault] : [];
    case 'triggered':
      return [fault]; // it finds its victim among the nodes that exist
    case 'partition': {
      const left = fault.sides[0].filter((id) => ids.includes(id));
      const right = fault.sides[1].filter((id) => ids.includes(id));
      return left.length > 0 && right.length > 0 ? [{ ...fault, sides: [left, right] }] : [];
    }
    default:
      return fault satisfies never;
  }
}
