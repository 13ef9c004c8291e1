/**
 * A sweep in which s1 leads four played followers and loses office. In each role that it has afterwards, their replies
 * arrive again, along with refusals of copies of its old requests.
 */
import { crashOf, disturbed, type NodeId, type PlannedWorld, type Test, times, type WorkloadRequest } from '#course';
import * as raft from '#lab/06-raft-replication';
import { CAMPAIGN, GAP, IDS, playedWorkload, withFourPlayed } from './five-servers.ts';
import { commandFrom, readFrom } from './small-cluster.ts';

const REQUESTS = ['appendEntries', 'installSnapshot', 'requestVote'] as const;
type RequestType = (typeof REQUESTS)[number];

const playedServer = (id: NodeId) => new raft.PlayedServer(id, raft.messagesOf(0, [], IDS).snapshot(0), 0);

const toS1 = (node: NodeId, message: raft.RaftMessage): WorkloadRequest => ({
  node,
  after: 0,
  request: { to: 's1', message },
  optional: true,
});

/** They follow Raft, so whatever they send is legal, even in a shrunk run. */
class Peers {
  readonly outbox: WorkloadRequest[] = [];
  /** The servers that all requests of s1 reach, and those that only its vote requests reach. */
  private reached: readonly NodeId[] = [];
  private voters: readonly NodeId[] = [];
  private readonly p1 = playedServer('p1');
  private readonly p2 = playedServer('p2');
  private readonly others = ['p3', 'p4'].map(playedServer);
  /** The latest term in any message to or from s1. */
  private term = 0;
  /** By type: the last request that s1 sent p1 in its first term. */
  private readonly oldRequests = new Map<string, raft.RaftMessage>();
  /** By sender, type and term: the last message that may arrive again. */
  private readonly copies = new Map<string, WorkloadRequest>();

  listen(reached: readonly NodeId[], voters: readonly NodeId[] = []): void {
    this.reached = reached;
    this.voters = voters;
  }

  receive(id: NodeId, message: raft.RaftMessage): void {
    this.term = Math.max(this.term, message.term);
    if (id === 'p1' && message.term === 1) this.oldRequests.set(message.type, message);
    const server = [this.p1, this.p2, ...this.others].find((it) => it.id === id);
    const arrives = this.reached.includes(id) || (this.voters.includes(id) && message.type === 'requestVote');
    const reply = arrives ? server?.answer('s1', message) : undefined;
    if (reply === undefined) return;
    this.send(id, reply);
    if ((id === 'p1' || id === 'p2') && reply.type !== 'voteReply') this.keep(id, reply);
  }

  /** p2 campaigns in the next term. Unless it asks s1 for a vote, it first wins and commits an entry. */
  depose(type: RequestType): void {
    const { p2, others } = this;
    const rival = new raft.Rival(p2, ++this.term);
    for (const it of others) rival.hears(it.id, it.answer('p2', rival.request));
    if (type === 'requestVote' || !rival.leads) return this.send('p2', rival.request);
    rival.append({ type: 'noop' });
    for (const it of others) rival.replicate(it);
    const last = p2.lastIndex;
    this.send(
      'p2',
      type === 'appendEntries'
        ? p2.entriesAfter(rival.term, last - 1, last)
        : p2.snapshotAt(rival.term, p2.commitIndex),
    );
  }

  /** p1 campaigns in vain, in the latest term if it has not entered that yet. The copies arrive again. */
  campaign(): void {
    this.term = Math.max(this.term, this.p1.term + 1);
    const { request } = new raft.Rival(this.p1, this.term);
    this.keep('p1', request);
    this.repeat();
  }

  /** p1 enters the latest term, and answers the old requests again. Then a copy of each message arrives. */
  repeat(): void {
    this.p1.sees(this.term);
    for (const type of ['appendEntries', 'installSnapshot']) {
      const reply = this.answerAgain(type);
      if (reply !== undefined && reply.term > 1) this.keep('p1', reply);
    }
    this.outbox.push(...this.copies.values());
  }

  /** p1 times out, and then refuses an old request. */
  refuseInNextTerm(type: RequestType): void {
    this.p1.sees(++this.term);
    const reply = this.answerAgain(type);
    if (reply !== undefined) this.send('p1', reply);
  }

  private answerAgain(type: string): raft.RaftMessage | undefined {
    const request = this.oldRequests.get(type);
    return request && this.p1.answer('s1', request);
  }

  private keep(node: NodeId, message: raft.RaftMessage): void {
    this.copies.set(`${node} ${message.type} ${message.term}`, toS1(node, message));
  }

  private send(node: NodeId, message: raft.RaftMessage): void {
    this.outbox.push(toS1(node, message));
  }
}

interface Phase {
  /** In ms. */
  readonly lasts: number;
  readonly begin?: (peers: Peers) => void;
  /** They arrive at s1 at the start of the phase. */
  readonly requests?: readonly raft.ClientRequest[];
  /** Whether s1 restarts at the start of the phase. */
  readonly restarts?: boolean;
}

const threeOf = (requestFrom: (client: string) => raft.ClientRequest, name: string) =>
  times(3, (i) => requestFrom(`${name}${i + 1}`));

/** s1 commits and compacts without p1, then repairs it, and ends with entries that only p1 has acknowledged. */
const firstReign: readonly Phase[] = [
  { lasts: CAMPAIGN, begin: (peers) => peers.listen(['p2', 'p3']) },
  { lasts: raft.MOMENT, requests: threeOf(commandFrom, 'a') },
  { lasts: GAP, requests: threeOf(readFrom, 'b') },
  { lasts: raft.INTERVAL + GAP, begin: (peers) => peers.listen(['p1']) },
  { lasts: raft.MOMENT, requests: threeOf(commandFrom, 'c') },
];

const silence: Phase = { lasts: GAP, begin: (peers) => peers.listen([]) };
const restart: Phase = { ...silence, restarts: true };

/** The restarts come so soon that a leader that writes lazily loses what its followers have acknowledged. */
const falls: readonly { readonly name: string; readonly phases: readonly Phase[] }[] = [
  ...REQUESTS.map((type) => ({
    name: `p2 deposes s1 with its ${type}`,
    phases: [silence, { lasts: GAP, begin: (peers: Peers) => peers.depose(type) }],
  })),
  { name: 's1 sends p1 an entry and restarts', phases: [{ lasts: GAP, requests: [commandFrom('d')] }, restart] },
  {
    name: 's1 commits an entry, sends p1 a snapshot and restarts',
    phases: [
      {
        lasts: 2.5 * GAP,
        begin: (peers) => peers.listen(['p2', 'p3', 'p4']),
        requests: [commandFrom('d'), readFrom('e')],
      },
      { lasts: GAP, begin: (peers) => peers.listen(['p1']), requests: [readFrom('f')] },
      restart,
    ],
  },
];

type Sequel = Phase & { readonly name: string };

const wins: Sequel = { name: 'it wins', lasts: CAMPAIGN, begin: (peers) => peers.listen(['p3', 'p4']) };
const sequels: readonly Sequel[] = [
  { name: 'it stays a follower', lasts: 0 },
  { name: 'it campaigns in vain', lasts: CAMPAIGN },
  { name: 'it wins, but commits nothing', lasts: CAMPAIGN, begin: (peers) => peers.listen(['p4'], ['p3']) },
  wins,
];

function world(phases: readonly Phase[]): PlannedWorld {
  const startOf = (nth: number) => phases.slice(0, nth).reduce((sum, { lasts }) => sum + lasts, 0);
  const parts = phases.map(({ requests = [], restarts }, nth) => ({
    requests: requests.map((request, i) => ({ at: startOf(nth) + i / 10, node: 's1', request })),
    ...(restarts && crashOf(['s1'], 1)(startOf(nth))),
  }));
  const nodes = withFourPlayed({ compactAfter: 1 });
  const reactionOf = (state: Peers) => ({ state, requests: state.outbox.splice(0) });
  return {
    plan: disturbed({ nodes, network: { delay: raft.DELAY }, until: startOf(phases.length) }, ...parts),
    workload: playedWorkload<Peers>({
      init: () => ({ state: new Peers(), wake: phases.map((_, nth) => ({ after: startOf(nth), key: `${nth}` })) }),
      onTime(peers, key) {
        phases[Number(key)]?.begin?.(peers);
        return reactionOf(peers);
      },
      onOutput(peers, node, output) {
        if (!raft.isJudged(node)) peers.receive(node, output);
        return reactionOf(peers);
      },
    }),
  };
}

const repeat: Phase = { lasts: GAP, begin: (peers) => peers.repeat() };
const campaign: Phase = { lasts: GAP, begin: (peers) => peers.campaign() };

export const lateReplySweep: Test = raft.partD.sweep({
  id: 'late-reply-sweep',
  title: 'a leader loses office, and replies to its entries and its snapshot arrive in each of its later roles',
  properties: raft.stormRules.scriptedD,
  dimensions: {
    'loss of office': falls,
    afterwards: sequels,
    'later reads': [0, 3, 4],
    'refused in a later term': REQUESTS,
  },
  // The number of reads makes the new round lower than the old snapshot's, equal or higher. Only a leader has rounds.
  skips: ({ 'later reads': reads, afterwards, 'refused in a later term': type }) =>
    (reads > 0 && type !== 'installSnapshot') || (reads === 3 && afterwards !== wins),
  world: ({ 'loss of office': fall, afterwards, 'later reads': reads, 'refused in a later term': type }) =>
    world([
      ...firstReign,
      ...fall.phases,
      repeat,
      campaign,
      afterwards,
      campaign,
      ...(reads === 0 ? [] : [{ lasts: GAP, requests: times(reads, (i) => readFrom(`g${i + 1}`)) }, repeat]),
      { lasts: GAP, begin: (peers) => peers.refuseInNextTerm(type) },
    ]),
});
