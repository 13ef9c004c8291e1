/**
 * Executes a script while the world runs. A step that waits for a fact looks back to the last action, so that the order
 * of two effects of one handler does not matter.
 */
import type { Json } from '#contract';
import { toMicros } from '../base/time.ts';
import type { Awaited, Expected } from '../trace/awaited.ts';
import { type Ref, refOf } from '../trace/events.ts';
import type { Facts } from '../trace/facts.ts';
import { isRecord, short, status, typeOf } from '../trace/short.ts';
import { listOf } from '../trace/text.ts';
import { release } from './apply-effect.ts';
import { crash, restart } from './crashes.ts';
import { changePage, pause, resume } from './faults.ts';
import { type HeldMessage, type Matcher, matcher, type Sent } from './messages.ts';
import type { NodeState } from './node-state.ts';
import { controlEntry, type Entry } from './queue.ts';
import type { Leeway, ScriptAction, Step, Watch } from './script.ts';
import { request } from './workload.ts';
import type { Director, WorldState } from './world-state.ts';

type Seen =
  | { readonly kind: 'sent' | 'delivered'; readonly ref: Ref; readonly sent: Sent; readonly at: number }
  | { readonly kind: 'output' | 'status'; readonly ref: Ref; readonly node: string; readonly value: Json };

export class ScriptRunner implements Director {
  readonly finalFates = new Map<Ref, 'sent' | 'dropped'>();
  private readonly steps: readonly Step[];
  private world!: WorldState; // set by `begin`, before anything happens
  private stepIndex = 0;
  /** Facts since the last action that no step has consumed. */
  private seen: Seen[] = [];
  /** By node: its outputs and statuses that have left `seen` unconsumed, since the last action on that node. */
  private readonly early = new Map<string, Seen[]>();
  private showsProgress: ReturnType<NonNullable<Leeway['progress']>> | undefined;
  /** When the current step last saw progress, in virtual µs. */
  private progressAt = -Infinity;
  /** How many of `seen` the current step has looked at; −1: it has not started. */
  private looked = -1;
  /** When the current step started waiting, in virtual µs. */
  private waitsSince = 0;
  private fits: (seen: Seen) => boolean = () => false;
  /** The last action or fact that a step consumed; the current step waits from that point. */
  private lastRef: Ref = 0;
  private readonly lastRequests = new Map<string | undefined, Ref>();
  private deadline: Entry | undefined;
  private readonly holds: Matcher[] = [];
  private heldBack: (HeldMessage & { readonly at: number })[] = [];
  private readonly identities = new Map<Ref, Sent>();

  constructor(steps: readonly Step[]) {
    this.steps = steps;
  }

  begin(world: WorldState): void {
    this.world = world;
    world.queue.push(controlEntry(1, () => this.settle()));
  }

  settle(): void {
    const { world } = this;
    while (world.outcome === undefined) {
      const step = this.steps[this.stepIndex];
      if (step === undefined || world.now === 0) return;
      if (step.kind === 'wait') {
        return this.after(step.ms, () => this.next());
      } else if ('what' in step) {
        if (!this.look(step)) return;
      } else {
        this.setAside(step);
        const before = world.event;
        this.act(step);
        if (world.event > before) this.lastRef = refOf(world.event, 0);
        this.next();
      }
    }
  }

  /**
   * A request that arrives while a step is already waiting is unrelated to that step, unless nothing has happened yet
   * and the step does not watch some other node.
   */
  requested(node: string): void {
    this.lastRequests.set(node, refOf(this.world.event, 0));
    const isWaiting = this.looked >= 0 && this.world.now > this.waitsSince;
    const step = this.steps[this.stepIndex];
    const watched = step?.kind === 'expect' && 'node' in step.what ? (step.what.node ?? node) : node;
    if (!isWaiting || (this.lastRef === 0 && watched === node)) this.lastRef = refOf(this.world.event, 0);
  }

  sent(sent: Sent, fact: Facts['send']): 'held' | undefined {
    this.identities.set(fact.ref, sent);
    this.seen.push({ kind: 'sent', ref: fact.ref, sent, at: fact.at });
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
    if (sent !== undefined) this.seen.push({ kind: 'delivered', ref: fact.ref, sent, at: fact.at });
  }

  output(fact: Facts['output']): void {
    this.seen.push({ kind: 'output', ref: fact.ref, node: fact.node, value: fact.value });
  }

  status(fact: Facts['status']): void {
    this.seen.push({ kind: 'status', ref: fact.ref, node: fact.node, value: fact.after });
  }

  unfinished(): ReturnType<Director['unfinished']> {
    const left = this.steps.length - this.stepIndex;
    return left === 0
      ? undefined
      : {
          kind: 'not-given',
          because: `The run ended with ${left} of the script's ${this.steps.length} steps remaining.`,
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

  /** Consumes a fact in `early` that fits the current step, if there is one. */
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
    this.stepIndex++;
    this.showsProgress = undefined;
    this.progressAt = -Infinity;
    this.looked = -1;
    if (this.deadline !== undefined) this.world.queue.remove(this.deadline);
    this.deadline = undefined;
  }

  /** Calls `then` `ms` after the step started, if the step is still the current one. */
  private after(ms: number, then: () => void): void {
    if (this.deadline !== undefined) return;
    const { stepIndex } = this;
    this.deadline = controlEntry(this.world.now + toMicros(ms), () => {
      if (this.stepIndex === stepIndex) then();
    });
    this.world.queue.push(this.deadline);
  }

  /** True when the fact that the step waits for was seen. */
  private look(step: Exclude<Step, ScriptAction>): boolean {
    if (this.looked < 0) {
      this.looked = 0;
      this.waitsSince = this.world.now;
      this.fits = predicateFor(step.what);
      if (step.kind === 'expect') this.showsProgress = step.progress?.();
      if (step.kind === 'expect' && step.mayBeEarly && this.takeEarly()) {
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
      if (step.kind === 'never')
        this.world.outcome = { kind: 'unexpected', because: step.sentence, first: this.lastRef, second: found.ref };
      this.lastRef = found.ref;
      this.next();
      return true;
    }
    this.after(step.within, () => this.timeOut(step));
    return false;
  }

  private timeOut(step: Exclude<Step, ScriptAction>): void {
    const { world } = this;
    const extension = this.progressAt + toMicros(step.within / 2) - world.now;
    if (extension > 0) {
      this.deadline = undefined;
      return this.after(extension / 1000, () => this.timeOut(step));
    }
    if (step.kind === 'expect') {
      const since = this.lastRequests.get(step.sinceRequestTo) ?? this.lastRef;
      const unmatched = this.seen.flatMap(({ kind, ref }) => (kind === step.what.kind ? ref : []));
      const awaited = awaitedBy(step.what, since === 0 ? 'start' : since, { after: this.lastRef, unmatched });
      const wasEarly = step.what.kind === 'output' && this.takeEarly();
      const note = wasEarly ? ' There was such an output before the test began to wait, which does not count.' : '';
      const statuses = world.states.filter(({ up }) => up).map(({ id, status }) => [id, status]);
      const explanation = step.explain?.(Object.fromEntries(statuses));
      const because = step.sentence + note + (explanation ? ` ${explanation}` : '');
      world.outcome = { kind: 'overdue', because, awaited };
    } else if (step.kind === 'given') {
      world.outcome = { kind: 'not-given', because: step.sentence };
    }
    this.next();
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
 * A predicate cannot be put into words, and `fields` may be only a part of it. So the step's sentence has to say what
 * "the expected" means.
 */
function awaitedBy(what: Watch, since: Awaited['since'], window: Pick<Expected, 'after' | 'unmatched'>): Awaited {
  switch (what.kind) {
    case 'sent':
    case 'delivered': {
      const { match, fields } = what;
      const nodes = [match.from ?? []].flat();
      const to = [match.to ?? []].flat();
      const types = [match.type ?? []].flat();
      const wanted =
        fields !== undefined && hasDetails(fields) ? short(fields, 80) : `${listOf(types, 'or')} message`.trim();
      const duty = `send the expected ${wanted}${to.length === 0 ? '' : ` to ${listOf(to, 'or')}`}`;
      const awaited = { nodes, ...(nodes.length > 1 && { isAny: true }), duty, since };
      // A message that is not delivered may well have been sent.
      if (what.kind === 'delivered') return awaited;
      return { ...awaited, expected: { kind: 'send', types, to, fields, ...window } };
    }
    case 'output': {
      const { node, fields } = what;
      const nodes = node === undefined ? [] : [node];
      return { nodes, duty: outputDuty(fields), since, expected: { kind: 'output', fields, ...window } };
    }
    case 'status':
      return { nodes: [what.node], duty: 'reach the expected status', since, expected: { kind: 'status', ...window } };
    default:
      return what satisfies never;
  }
}

const hasDetails = (fields: Json): boolean => isRecord(fields) && Object.keys(fields).some((key) => key !== 'type');

function outputDuty(fields: Json = null): string {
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
        (what.where === undefined || what.where(seen.value));
    case 'status':
      return (seen) => seen.kind === 'status' && seen.node === what.node && what.where(seen.value);
    default:
      return what satisfies never;
  }
}
