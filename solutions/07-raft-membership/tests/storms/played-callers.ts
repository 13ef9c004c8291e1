/** The clients and the operator of a run with played servers. They ask only s1, and do not wait for its answers. */
import type { Draw, WorkloadRequest } from '#course';
import * as raft from '#lab/07-raft-membership';
import type { Cluster } from './played-cluster.ts';
import type { Episode, Tick } from './played-episodes.ts';
import { JUDGED, type Setting } from './played-setting.ts';

type Wish = ReturnType<typeof raft.anyRequest>;

/** Under steady load. A round trip takes more than a quarter of an interval. */
const COMMANDS_PER_INTERVAL = 4;

const isConfiguration = ({ command }: raft.Entry): boolean => command.type === 'configuration';
const endsTerm = (kind: raft.Kind): boolean => kind === 'transfer' || kind === 'remove';

export class Callers {
  private readonly draw: Draw;
  private readonly setting: Setting;
  private readonly cluster: Cluster;
  private readonly outbox: WorkloadRequest[];
  private commands = 0;
  private reads = 0;
  private requests = 0;
  private episode: Episode | undefined;
  private seemsToLead = false;
  private readonly overheard = new Set<string>();
  private isHealed = false;
  /** After healing: what they are waiting for. `wish` is the request that the operator keeps retrying. */
  private readonly unserved = new Set<'command' | 'read'>();
  private wish: { readonly request: Wish; readonly ids: number[] } | undefined;
  private wishes = 0;
  /** Whether the last wish was that s1 should leave. The run then goes on until it steps down. */
  private isLeaving = false;

  constructor(draw: Draw, setting: Setting, cluster: Cluster, outbox: WorkloadRequest[]) {
    this.draw = draw;
    this.setting = setting;
    this.cluster = cluster;
    this.outbox = outbox;
  }

  get areContent(): boolean {
    return this.wishes > this.setting.demand.changes + 1;
  }

  private ask(request: raft.MembershipRequest, after: number): void {
    this.outbox.push({ node: JUDGED, after, request, optional: !this.isHealed });
  }

  private write(after: number): void {
    const seq = ++this.commands;
    this.ask(raft.put(`c${seq % 3}`, seq, `v${seq}`), after);
  }

  /** Each read has a client of its own, because the rules judge only a client's latest operation. */
  private read(after: number): void {
    if (this.setting.demand.reads) this.ask(raft.read(`r${++this.reads}`, 1), after);
  }

  private writeSteadily(duration: number): void {
    const count = Math.ceil((COMMANDS_PER_INTERVAL * duration) / this.setting.options.heartbeatInterval);
    for (let nth = 0; nth < count; nth++) this.write((nth * duration) / count);
  }

  /** Ids are distinct, but need not increase. */
  private order(request: Wish, after: number): number {
    const { firstId } = this.setting.demand;
    const id = firstId + (firstId === raft.promises.firstId.to ? -1 : 1) * this.requests++;
    this.ask({ ...request, id }, after);
    return id;
  }

  /** `anyRequest` removes no other voter when there are two, since that can stall a real cluster. */
  private anyRequest(kinds: readonly raft.Kind[], key: number): Wish {
    const { configuration } = this.cluster.committed;
    const wider = kinds.map((kind) => (kind === 'removeOther' ? 'remove' : kind));
    const request = raft.anyRequest(
      this.draw,
      { kinds: wider, servers: this.setting.machines, configuration },
      JUDGED,
      key,
    );
    const isUnwanted = request.type === 'remove' && request.server === JUDGED && !kinds.includes('remove');
    return isUnwanted ? { type: 'addLearner', server: 'p1' } : request;
  }

  onTick(tick: Tick): void {
    const { draw } = this;
    const { demand, options } = this.setting;
    const { episode, nth, key } = tick;
    this.episode = episode;
    // Requests to a follower show little, so these callers mostly wait until s1 seems to lead.
    const happens = (what: string, ...rates: number[]) =>
      draw.chance(what, key) < draw.pick(rates, 'rate', what, episode.nth) * (this.seemsToLead ? 1 : 0.15);
    const soon = (what: string) => episode.gap * draw.chance('when', what, key);
    const hasRoom = this.commands < 30 * options.maxEntries; // followers must be able to catch up after healing
    const backlogs = [1, ...[1, 1, 2, 3].map((more) => options.maxEntries + more)];
    const isStalled = episode.kind === 'stalled';
    const isLoaded = demand.isSteady && episode.kind === 'busy' && draw.chance('loaded', episode.nth) < 0.4;
    const hasCommands = isStalled
      ? nth === 0 && happens('backlog', options.maxEntries > 5 || episode.isAboutChange ? 0.1 : 0.55)
      : happens('command', 0, 0.2, 0.5);
    if (isLoaded && this.seemsToLead) this.writeSteadily(episode.gap);
    else if (hasRoom && hasCommands)
      for (let left = draw.pick(isStalled ? backlogs : [1, 1, 2], 'commands', key); left > 0; left--)
        this.write(soon('command'));
    if (happens('read', 0, 0.1, 0.3)) this.read(soon('read'));
    const isDue = episode.isAboutChange ? nth === 0 || nth === episode.ticks - 1 : nth >= episode.ticks - 3;
    if ((isStalled && !isDue) || !happens('operator', 1)) return;
    const burst = this.requests < demand.burst + 30 && draw.chance('burst', key) < 0.4 ? demand.burst : 1;
    for (let left = burst; left > 0; left--) this.orderAny(this.kindsOf(episode, key), soon(`operator ${left % 3}`));
  }

  private orderAny(kinds: readonly raft.Kind[], after: number): void {
    if (kinds.length > 0) this.order(this.anyRequest(kinds, this.requests), after);
  }

  /** Requests that end the term of s1 are left out of some episodes, so that later ones find it in office. */
  private kindsOf({ kind, nth }: Episode, key: string): readonly raft.Kind[] {
    const { draw } = this;
    const { kinds } = this.setting.demand;
    const promoting = kinds.filter((it) => it === 'promote' || it === 'reconfigure');
    if (kind === 'stalled')
      return draw.pick([kinds, promoting, promoting.slice(-1), promoting.slice(-1)], 'kinds', key);
    const lasting = kinds.filter((it) => !endsTerm(it));
    return draw.pick([kinds, kinds, lasting, ['addLearner'], [draw.pick(kinds, 'favourite', nth)]], 'kinds', nth);
  }

  /** A configuration or a timeoutNow is on its way: a short time in which requests need special care. */
  overhear(message: raft.RaftMessage): void {
    if (message.type !== 'timeoutNow') this.seemsToLead = raft.isFromLeader(message);
    const last = message.type === 'appendEntries' ? message.entries.findLastIndex(isConfiguration) : -1;
    if (this.isHealed || (last < 0 && message.type !== 'timeoutNow')) return;
    const term = message.term + this.setting.lowered;
    const key = `${term}.${message.type === 'appendEntries' ? message.prevLogIndex + last : 'transfer'}`;
    if (this.overheard.has(key)) return;
    this.overheard.add(key);
    const { draw } = this;
    const { kinds } = this.setting.demand;
    if (draw.chance('reads meanwhile', key) < 0.8) this.read(0);
    if (draw.chance('writes meanwhile', key) < 0.25) this.write(0);
    this.orderAny(draw.pick([[], [], kinds, kinds.filter((it) => it === 'transfer')], 'asks meanwhile', key), 0);
  }

  // ── After healing ─────────────────────────────────────────────────────────────────────────────────────────────────

  /** Called every `period` ms. */
  insist(period: number): void {
    if (!this.isHealed) {
      this.isHealed = true;
      this.unserved.add('command');
      if (this.setting.demand.reads) this.unserved.add('read');
    }
    if (this.setting.demand.isSteady) this.writeSteadily(period);
    else if (this.unserved.has('command')) this.write(0);
    if (this.unserved.has('read')) this.read(0);
    if (this.wish !== undefined) this.wish.ids.push(this.order(this.wish.request, 0));
    else this.nextWish();
  }

  /** Once the clients are served come the changes, and last a request that ends the term of s1. */
  private nextWish(): void {
    const { kinds, changes } = this.setting.demand;
    if (this.unserved.size > 0 || this.areContent || this.isLeaving) return;
    const isLast = ++this.wishes > changes;
    const wanted = kinds.filter((kind) => isLast === endsTerm(kind));
    if (wanted.length === 0) this.wishes++;
    if (this.areContent) return;
    const any = this.anyRequest(wanted, this.requests);
    const request =
      any.type === 'remove' && isLast
        ? { ...any, server: JUDGED }
        : any.type === 'reconfigure'
          ? { ...any, voters: [...raft.without(any.voters, JUDGED), JUDGED] }
          : any;
    this.isLeaving = request.type === 'remove' && request.server === JUDGED;
    this.wish = { request, ids: [this.order(request, 0)] };
  }

  receive(output: raft.MembershipOutput): void {
    const { episode } = this;
    if (output.type !== 'applied')
      this.seemsToLead = ('reason' in output ? output.reason : output.type) !== 'notLeader';
    const goesOn = !this.isHealed && episode?.kind === 'busy' && this.draw.chance('goes on', this.requests) < 0.5;
    if (output.type === 'changed' && goesOn) this.orderAny(this.kindsOf(episode, ''), 0);
    if (output.type === 'applied' && output.command.type === 'client') this.unserved.delete('command');
    if (output.type === 'reply' && output.result !== 'ok') this.unserved.delete('read');
    const isFinal = output.type === 'changed' || (output.type === 'refused' && output.reason === 'invalid');
    if (isFinal && this.wish?.ids.includes(output.id)) {
      this.wish = undefined;
      this.isLeaving &&= output.type === 'changed';
      // In a long series, only the changes that are made count.
      const { changes } = this.setting.demand;
      if (output.type === 'refused' && changes > 3 && this.wishes <= changes) this.wishes--;
    }
    if (this.isHealed && this.wish === undefined) this.nextWish();
  }
}
