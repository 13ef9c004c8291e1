/** What the operator's requests mean, and what a leader knows when it acts on them. */
import type { Facts, NodeId, Rule } from '#course';
import * as raft from '#lab/06-raft-replication';

type Configuration = raft.Configuration;

export interface MembershipTypes {
  readonly message: raft.RaftMessage;
  readonly request: raft.MembershipRequest;
  readonly output: raft.MembershipOutput;
  readonly status: raft.MembershipStatus;
  readonly options: raft.MembershipOptions;
}

/** The helpers from labs 05 and 06 type a status with only their own fields. This lab's schema has checked the rest. */
export const statusIn = (status: unknown) => status as raft.MembershipStatus;

export const without = (all: readonly NodeId[], ...some: NodeId[]): NodeId[] => all.filter((id) => !some.includes(id));

/** `promote s4 (id 3)` */
export const describeRequest = (request: raft.OperatorRequest): string =>
  `${request.type} ${request.type === 'reconfigure' ? raft.describeServers(request.voters) : request.server} ` +
  `(id ${request.id})`;

/** The handout's table: the configuration that a change leads to first, or null if the change is invalid. */
export function resultOf(change: raft.Change, present: Configuration): Configuration | null {
  const { voters, learners } = present;
  if (change.type === 'reconfigure') {
    const next = change.voters;
    const isValid =
      next.length > 0 && !raft.sameServers(next, voters) && next.every((id) => raft.isMember(present, id));
    return isValid ? { voters, next, learners: without(learners, ...next) } : null;
  }
  const { type, server } = change;
  const rest = { voters: without(voters, server), next: null, learners: without(learners, server) };
  switch (type) {
    case 'addLearner':
      return raft.isMember(present, server) ? null : { ...rest, learners: [...learners, server] };
    case 'promote':
      return learners.includes(server) ? { ...rest, voters: [...voters, server] } : null;
    case 'remove':
      return raft.isMember(present, server) && rest.voters.length > 0 ? rest : null;
    default:
      return type satisfies never;
  }
}

export function isValid(request: raft.OperatorRequest, present: Configuration, leader: NodeId): boolean {
  if (request.type !== 'transfer') return resultOf(request, present) !== null;
  return request.server !== leader && raft.isVoter(present, request.server);
}

export function leadsTo(request: raft.OperatorRequest, present: Configuration, next: Configuration): boolean {
  const result = request.type === 'transfer' ? null : resultOf(request, present);
  return result !== null && raft.sameConfiguration(result, next);
}

/** Whether the configuration matches the change. */
export function fulfils(configuration: Configuration, change: raft.Change): boolean {
  if (change.type === 'reconfigure')
    return configuration.next === null && raft.sameServers(configuration.voters, change.voters);
  if (change.type === 'promote') return configuration.voters.includes(change.server);
  return raft.isMember(configuration, change.server) === (change.type === 'addLearner');
}

/** What `fulfils` requires: "a configuration without s3". */
export function describeOutcome(change: raft.Change): string {
  if (change.type === 'reconfigure')
    return `a configuration with only the voters ${raft.describeServers(change.voters)}`;
  if (change.type === 'remove') return `a configuration without ${change.server}`;
  return `a configuration with ${change.server} as a ${change.type === 'promote' ? 'voter' : 'member'}`;
}

/** Whether a leader may answer this request with a transfer. */
export const mayTransferFor = (request: raft.OperatorRequest, leader: NodeId): boolean =>
  request.type === 'reconfigure'
    ? !request.voters.includes(leader)
    : request.type === 'transfer' || (request.type === 'remove' && request.server === leader);

/**
 * The index at which the latest configuration took effect. Later entries may repeat it, because some leaders begin
 * their term with their configuration instead of a no-op. The search stops at the first committed one.
 */
export function changeIndexOf(log: raft.StoredLog, commitIndex: number): number {
  const latest = raft.configurationOf(log);
  const settled = Math.max(commitIndex, log.snapshotIndex);
  let index = raft.configurationIndexOf(log);
  while (index > settled && raft.sameConfiguration(raft.configurationOf(log, index - 1), latest))
    index = raft.configurationIndexOf(log, index - 1);
  return index;
}

/**
 * Whether the server was a voter before its latest configuration, which it does not know to be committed
 * (thesis §4.2.2).
 */
export function isLeaving(node: NodeId, log: raft.StoredLog, commitIndex: number): boolean {
  const index = changeIndexOf(log, commitIndex);
  return index > commitIndex && raft.isVoter(raft.configurationOf(log, index - 1), node);
}

export const momentOf = ({ at, ref }: Pick<Facts['request'], 'at' | 'ref'>): raft.Moment => ({ began: at, at, ref });

/** What a server knows in its latest term. */
export class Office {
  /** By id. */
  readonly open = new Map<number, raft.OperatorRequest>();
  readonly matches = new raft.Matches();
  /** When each follower last sent a success reply. */
  readonly heard = new Map<NodeId, raft.Moment>();
  /** The entries that it has appended as leader. */
  own: (raft.Moment & { readonly index: number })[] = [];
  term = 0;
  /** Its commitIndex when this handler started. */
  commitIndex = 0;
  /** As `raft.Server.resumed`. */
  resumed = 0;
  /** The term of the leader whose message it is handling. */
  follows = 0;
  /** The configuration before its latest change. */
  replaced: raft.Replaced | undefined;

  enter(term: number): void {
    if (term <= this.term) return;
    this.term = term;
    this.own = [];
    this.heard.clear();
  }

  /** Whether a quorum has this index, along with an entry from this term. */
  hasCommitted(index: number, node: NodeId, cluster: Configuration): boolean {
    if (index <= this.commitIndex) return true;
    const [first] = this.own;
    if (first === undefined) return false;
    const having = [node, ...this.matches.followersWith(Math.max(index, first.index), this.term)];
    const old = this.replaced && raft.stillCounts(this.replaced, this) ? [this.replaced.cluster] : [];
    return [cluster, ...old].some((it) => raft.isQuorum(it, (id) => having.includes(id)));
  }
}

/** A leader appends an entry. Its log and its `office` have not been updated yet. */
export interface Appending extends raft.OfNode, raft.Moment {
  readonly index: number;
  readonly entry: raft.Entry;
  readonly configuration: raft.Configuration | undefined;
}

export interface Leader<M> {
  readonly log: raft.StoredLog;
  readonly office: Office;
  readonly options: raft.ReplicationOptions;
  /** The rule's own state, which is reset when the server crashes. */
  readonly memory: M;
}

type Judge<F, M> = (fact: F, leader: Leader<M>) => raft.Finding;

interface LeaderRule<M> extends Rule {
  readonly goal: string;
  readonly memory?: () => M;
  readonly request?: Judge<raft.RaftFacts<MembershipTypes>['request'], M>;
  readonly append?: Judge<Appending, M>;
  readonly send?: Judge<raft.RaftFacts['send'], M>;
  readonly output?: Judge<raft.RaftFacts<MembershipTypes>['output'], M>;
  readonly handled?: Judge<raft.RaftFacts['handled'], M>;
}

/** Each function sees `office` as it was before its fact. */
export function leaderRule<M = null>({ memory, request, append, send, output, handled, ...rule }: LeaderRule<M>) {
  type Server = raft.Replica<{ readonly office: Office; readonly own: M }>;
  const judge = <F extends raft.OfNode>(step: Judge<F, M> | undefined, fact: F, server: Server, options: Options) => {
    const { log, memory } = server;
    return step?.(fact, { log, office: memory.office, options: options(fact.node), memory: memory.own });
  };
  type Options = (node: NodeId) => raft.ReplicationOptions;
  return raft.logRule<Server['memory'], Options, MembershipTypes>({
    ...rule,
    memory: () => ({ office: new Office(), own: (memory?.() ?? null) as M }), // null for a rule without one
    shared:
      (context): Options =>
      (node) =>
        raft.optionsOf(context, node),
    on: {
      request(fact, server, options) {
        const found = judge(request, fact, server, options);
        const asked = fact.request;
        if ('id' in asked) server.memory.office.open.set(asked.id, asked);
        return found;
      },
      deliver(fact, { memory: { office } }) {
        const { from, message } = fact;
        office.matches.add(fact);
        if (raft.isFromLeader(message)) office.follows = message.term;
        const isSuccess = raft.acknowledged(message) > 0 || (message.type === 'appendReply' && message.success);
        if (isSuccess && message.term === office.term) office.heard.set(from, momentOf(fact));
      },
      write(fact, server, options) {
        const { office } = server.memory;
        const added = raft.appended(fact);
        if (added === undefined || added.entry.term <= office.follows) return false;
        office.enter(added.entry.term);
        const { node, at, ref } = fact;
        const { index, entry } = added;
        const appending = { node, began: at, at, ref, index, entry, configuration: raft.appendedConfiguration(fact) };
        const found = judge(append, appending, server, options);
        office.own.push(appending);
        office.replaced = raft.replacedBy(fact, server.log) ?? office.replaced;
        return found;
      },
      ...(send && { send: (fact, server, options) => judge(send, fact, server, options) }),
      output(fact, server, options) {
        const found = judge(output, fact, server, options);
        const answer = fact.value;
        if ('id' in answer) server.memory.office.open.delete(answer.id);
        return found;
      },
      resume({ at }, { memory }) {
        memory.office.resumed = at;
      },
      handled(fact, server, options) {
        const { office } = server.memory;
        if (fact.at > fact.began) office.resumed = fact.at;
        const found = judge(handled, fact, server, options);
        if (fact.after.role !== 'leader') office.open.clear();
        office.enter(fact.after.term);
        office.commitIndex = fact.after.commitIndex;
        office.follows = 0;
        return found;
      },
    },
  });
}
