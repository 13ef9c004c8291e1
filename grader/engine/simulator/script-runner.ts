/**
 * Executes a script while the world runs. An instruction that waits for a fact looks back to the last action, so that
 * the order of two effects of one handler does not matter.
 */
import type { Json } from '#contract';
import { checkedBoolean } from '../base/results.ts';
import { toMicros } from '../base/time.ts';
import type { Awaited, Watched } from '../trace/awaited.ts';
import { type Ref, refOf } from '../trace/events.ts';
import type { Facts } from '../trace/facts.ts';
import { isRecord, short, status, typeOf } from '../trace/short.ts';
import { listOf } from '../trace/text.ts';
import { Overdue, type Subject, Violation } from '../trace/violation.ts';
import { followedBy, sentenceOf } from '../trace/violation-data.ts';
import { release } from './apply-effect.ts';
import { crash, restart } from './crashes.ts';
import { changePage, pause, resume } from './faults.ts';
import { type HeldMessage, type Matcher, matcher, type Sent } from './messages.ts';
import type { NodeState } from './node-state.ts';
import { controlEntry, type Entry } from './queue.ts';
import type { Instruction, Leeway, ScriptAction, ScriptBlame, Watch } from './script.ts';
import { request } from './workload.ts';
import type { Director, WorldState } from './world-state.ts';

type Seen =
  | {
      readonly kind: 'sent' | 'delivered';
      readonly ref: Ref;
      readonly sent: Sent;
      readonly at: number;
      readonly send: Ref;
    }
  | { readonly kind: 'output' | 'status'; readonly ref: Ref; readonly node: string; readonly value: Json };

export class ScriptRunner implements Director {
  readonly finalFates = new Map<Ref, 'sent' | 'dropped'>();
  private readonly instructions: readonly Instruction[];
  private world!: WorldState; // set by `begin`, before anything happens
  private current = 0;
  /** Facts since the last action that no instruction has consumed. */
  private seen: Seen[] = [];
  /** By node: its outputs and statuses that have left `seen` unconsumed, since the last action on that node. */
  private readonly early = new Map<string, Seen[]>();
  private showsProgress: ReturnType<NonNullable<Leeway['progress']>> | undefined;
  /** When the current instruction last saw progress, in virtual µs. */
  private progressAt = -Infinity;
  /** How many of `seen` the current instruction has looked at; −1: it has not started. */
  private looked = -1;
  /** When the current instruction started waiting, in virtual µs. */
  private waitsSince = 0;
  private fits: (seen: Seen) => boolean = () => false;
  /** The last action or fact that an instruction consumed; the current instruction waits from that point. */
  private lastRef: Ref = 0;
  private readonly lastRequests = new Map<string | undefined, Ref>();
  private deadline: Entry | undefined;
  private readonly holds: Matcher[] = [];
  private heldBack: (HeldMessage & { readonly at: number })[] = [];
  private readonly identities = new Map<Ref, Sent>();

  constructor(instructions: readonly Instruction[]) {
    this.instructions = instructions;
  }

  begin(world: WorldState): void {
    this.world = world;
    world.queue.push(controlEntry(1, () => this.settle()));
  }

  settle(): void {
    const { world } = this;
    while (world.outcome === undefined) {
      const instruction = this.instructions[this.current];
      if (instruction === undefined || world.now === 0) return;
      if (instruction.kind === 'wait') {
        return this.after(instruction.ms, () => this.next());
      } else if ('what' in instruction) {
        if (!this.look(instruction)) return;
      } else {
        this.setAside(instruction);
        const before = world.event;
        this.act(instruction);
        if (world.event > before) this.lastRef = refOf(world.event, 0);
        this.next();
      }
    }
  }

  /**
   * A request that arrives while an instruction is already waiting is unrelated to that instruction, unless nothing has
   * happened yet and the instruction does not watch some other node.
   */
  requested(node: string): void {
    this.lastRequests.set(node, refOf(this.world.event, 0));
    const isWaiting = this.looked >= 0 && this.world.now > this.waitsSince;
    const instruction = this.instructions[this.current];
    const watched =
      instruction?.kind === 'expect' && 'node' in instruction.what ? (instruction.what.node ?? node) : node;
    if (!isWaiting || (this.lastRef === 0 && watched === node)) this.lastRef = refOf(this.world.event, 0);
  }

  sent(sent: Sent, fact: Facts['send']): 'held' | undefined {
    this.identities.set(fact.ref, sent);
    this.seen.push({ kind: 'sent', ref: fact.ref, sent, at: fact.at, send: fact.ref });
    if (this.showsProgress?.(fact.node, fact.to, fact.message)) this.progressAt = fact.at;
    if (sent.from === sent.to || !this.holds.some((holds) => holds(sent, fact.at))) return undefined;
    this.heldBack.push({ sent, ref: fact.ref, at: fact.at });
    return 'held';
  }

  held(): readonly HeldMessage[] {
    return this.heldBack;
  }

  delivered(_from: NodeState, _to: NodeState, fact: Facts['deliver']): void {
    const sent = this.identities.get(fact.sent);
    if (sent !== undefined) this.seen.push({ kind: 'delivered', ref: fact.ref, sent, at: fact.at, send: fact.sent });
  }

  output(fact: Facts['output']): void {
    this.seen.push({ kind: 'output', ref: fact.ref, node: fact.node, value: fact.value });
  }

  status(fact: Facts['status']): void {
    this.seen.push({ kind: 'status', ref: fact.ref, node: fact.node, value: fact.after });
  }

  unfinished(): ReturnType<Director['unfinished']> {
    const left = this.instructions.length - this.current;
    return left === 0
      ? undefined
      : {
          kind: 'unmet-assumption',
          because: `The run ended with ${left} of the script's ${this.instructions.length} instructions remaining.`,
        };
  }

  /** Empties `seen` before an action. */
  private setAside(action: ScriptAction): void {
    for (const fact of this.seen) {
      if (!('node' in fact)) continue;
      if (!this.early.has(fact.node)) this.early.set(fact.node, []);
      this.early.get(fact.node)?.push(fact);
    }
    this.seen = [];
    if ('node' in action) this.early.delete(action.node);
  }

  /** Consumes a fact in `early` that fits the current instruction, if there is one. */
  private takeEarly(): boolean {
    for (const facts of this.early.values()) {
      const place = facts.findIndex(this.fits);
      if (place < 0) continue;
      facts.splice(place, 1);
      return true;
    }
    return false;
  }

  private next(): void {
    this.current++;
    this.showsProgress = undefined;
    this.progressAt = -Infinity;
    this.looked = -1;
    if (this.deadline !== undefined) this.world.queue.remove(this.deadline);
    this.deadline = undefined;
  }

  /** Calls `then` `ms` after the instruction started, if the instruction is still the current one. */
  private after(ms: number, then: () => void): void {
    if (this.deadline !== undefined) return;
    const { current } = this;
    this.deadline = controlEntry(this.world.now + toMicros(ms), () => {
      if (this.current === current) then();
    });
    this.world.queue.push(this.deadline);
  }

  /** True when the fact that the instruction waits for was seen. */
  private look(instruction: Exclude<Instruction, ScriptAction>): boolean {
    if (this.looked < 0) {
      this.looked = 0;
      this.waitsSince = this.world.now;
      this.fits = predicateFor(instruction.what);
      if (instruction.kind === 'expect') this.showsProgress = instruction.progress?.();
      if (instruction.kind === 'expect' && instruction.mayBeEarly && this.takeEarly()) {
        this.next();
        return true;
      }
    }
    let place = this.looked;
    while (place < this.seen.length && !this.fits(this.seen[place] as Seen)) place++; // place < length
    this.looked = place;
    const found = this.seen[place];
    if (found !== undefined) {
      this.seen.splice(place, 1);
      if (instruction.kind === 'never') {
        const evidence = {
          facts: [this.lastRef, found.ref],
          subject: subjectOf(found, instruction.what),
          ...this.blameOf(instruction),
        } as const;
        this.world.outcome = { kind: 'unexpected', violation: new Violation(evidence, instruction.description) };
      }
      this.lastRef = found.ref;
      this.next();
      return true;
    }
    this.after(instruction.within, () => this.timeOut(instruction));
    return false;
  }

  private timeOut(instruction: Exclude<Instruction, ScriptAction>): void {
    const { world } = this;
    const extension = this.progressAt + toMicros(instruction.within / 2) - world.now;
    if (extension > 0) {
      this.deadline = undefined;
      return this.after(extension / 1000, () => this.timeOut(instruction));
    }
    if (instruction.kind === 'expect') {
      const since = this.lastRequests.get(instruction.sinceRequestTo) ?? this.lastRef;
      const unmatched = this.seen.flatMap(({ kind, ref }) => (kind === instruction.what.kind ? ref : []));
      const awaited = awaitedBy(instruction.what, since === 0 ? 'start' : since, { after: this.lastRef, unmatched });
      const wasEarly = instruction.what.kind === 'output' && this.takeEarly();
      const note = wasEarly ? ' There was such an output before the test began to wait, which does not count.' : '';
      const described = instruction.explain?.(this.statuses()) ?? instruction.description;
      const description = followedBy(described, note);
      world.outcome = {
        kind: 'overdue',
        violation: new Overdue({ ...awaited, ...this.blameOf(instruction) }, description),
      };
    } else if (instruction.kind === 'assume') {
      world.outcome = { kind: 'unmet-assumption', because: sentenceOf(instruction.description) };
    }
    this.next();
  }

  /** The last status of each node that is up. */
  private statuses() {
    return Object.fromEntries(this.world.states.filter(({ up }) => up).map(({ id, status }) => [id, status]));
  }

  private blameOf({ blames }: ScriptBlame) {
    return { blames: typeof blames === 'function' ? blames(this.statuses()) : blames };
  }

  private act(action: Exclude<ScriptAction, { kind: 'wait' }>): void {
    const { world } = this;
    switch (action.kind) {
      case 'request':
        this.requireNode(action.node);
        return request(world, action.node, world.now, action.request);
      case 'crash':
        return crash(world, this.requireNode(action.node), undefined, false);
      case 'restart':
        return restart(world, this.requireNode(action.node));
      case 'pause':
        return pause(world, this.requireNode(action.node));
      case 'resume':
        return resume(world, this.requireNode(action.node));
      case 'crash-inside':
        this.requireNode(action.node).armed = {
          keep: () => action.keep,
          restartAfter: undefined,
          deadline: undefined,
          torn: action.torn,
        };
        return;
      case 'decay':
      case 'revive':
        this.requireNode(action.node);
        return changePage(world, action.kind === 'decay' ? { ...action, kind: 'decay', disaster: true } : action);
      case 'disk-outcomes':
        return this.requireNode(action.node).disk?.setNext(action.puts ?? [], action.softGets ?? []);
      case 'end':
        world.outcome = { kind: 'finished' };
        return;
      case 'hold':
        this.holds.push(matcher(action.match));
        return;
      case 'release':
      case 'discard':
      case 'release-all':
        return this.release(action);
      default:
        return action satisfies never;
    }
  }

  private requireNode(id: string): NodeState {
    const node = this.world.findNode(id);
    if (node === undefined) throw new Error(`The script names ${id}, which is not in its world.`);
    return node;
  }

  private release(action: Extract<ScriptAction, { kind: 'release' | 'discard' | 'release-all' }>): void {
    if (action.kind === 'release-all') this.holds.length = 0;
    const stillHeld: typeof this.heldBack = [];
    const wanted = action.kind === 'release-all' ? () => true : matcher(action.match);
    for (const item of this.heldBack) {
      if (!wanted(item.sent, this.world.now)) stillHeld.push(item);
      else if (action.kind === 'discard') this.finalFates.set(item.ref, 'dropped');
      else {
        if (item.at === this.world.now) this.finalFates.set(item.ref, 'sent');
        release(this.world, item.sent, item.ref);
      }
    }
    this.heldBack = stillHeld;
  }
}

/**
 * A predicate cannot be put into words, and `fields` may be only a part of it. So the instruction's sentence has to say
 * what "the expected" means.
 */
function awaitedBy(what: Watch, since: Awaited['since'], watched: Watched): Awaited {
  switch (what.kind) {
    case 'sent':
    case 'delivered': {
      const { match, fields } = what;
      const nodes = [match.from ?? []].flat();
      const to = [match.to ?? []].flat();
      const types = [match.type ?? []].flat();
      const wanted =
        fields !== undefined && hasDetails(fields) ? short(fields, 80) : `${listOf(types, 'or')} message`.trim();
      const must = `send the expected ${wanted}${to.length === 0 ? '' : ` to ${listOf(to, 'or')}`}`;
      const absent = {
        kind: 'send',
        pattern: fields,
        ...(types.length > 0 && { types }),
        ...(to.length > 0 && { to }),
      } as const;
      const awaited = { nodes, ...(nodes.length > 1 && { isAny: true }), must, absent, since };
      // A message that is not delivered may well have been sent.
      if (what.kind === 'delivered') return awaited;
      return { ...awaited, watched };
    }
    case 'output': {
      const { node, fields } = what;
      const nodes = node === undefined ? [] : [node];
      return { nodes, must: outputWords(fields), absent: { kind: 'output', pattern: fields }, since, watched };
    }
    case 'status': {
      const absent = { kind: 'status', pattern: what.fields } as const;
      return { nodes: [what.node], must: 'reach the expected status', absent, since, watched };
    }
    default:
      return what satisfies never;
  }
}

/** What a `never` has seen. A status always exists, so there the first of the watched fields is what is wrong. */
function subjectOf(seen: Seen, { fields }: Watch): Subject {
  if ('send' in seen) return { kind: 'send', in: seen.send };
  const [field] = seen.kind === 'status' && fields !== undefined && isRecord(fields) ? Object.keys(fields) : [];
  return field === undefined ? { kind: seen.kind } : { kind: 'status', path: [field] };
}

const hasDetails = (fields: Json): boolean => isRecord(fields) && Object.keys(fields).some((key) => key !== 'type');

function outputWords(fields: Json = null): string {
  const type = isRecord(fields) ? typeOf(fields) : '';
  if (!hasDetails(fields)) return `produce the expected ${`${type} output`.trim()}`;
  return type === ''
    ? `produce the expected output (${status(fields, 80)})`
    : `output the expected ${short(fields, 80)}`;
}

function predicateFor(what: Watch): (seen: Seen) => boolean {
  switch (what.kind) {
    case 'sent':
    case 'delivered': {
      const matches = matcher(what.match);
      return (seen) => seen.kind === what.kind && 'sent' in seen && matches(seen.sent, seen.at);
    }
    case 'output':
      return (seen) =>
        seen.kind === 'output' &&
        (what.node === undefined || seen.node === what.node) &&
        (what.where === undefined || checkedBoolean('The `where` of an output', what.where(seen.value)));
    case 'status':
      return (seen) =>
        seen.kind === 'status' &&
        seen.node === what.node &&
        checkedBoolean('The `where` of a status', what.where(seen.value));
    default:
      return what satisfies never;
  }
}
