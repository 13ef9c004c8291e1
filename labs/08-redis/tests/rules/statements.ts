/** The rules in words. The monitors decide whether they hold, and `spec.md` gives their margins. */
import { type MonitoredRule, type NodeId, Overdue, type Ref, type RuleClass } from '#course';
import * as cluster from '../causes/cluster.ts';
import * as replication from '../causes/replication.ts';
import { at, isBoot, isCutShort, isPromotion, miscounted, noTimer, saying, secondVote } from '../causes/run.ts';
import * as sentinel from '../causes/sentinel.ts';
import * as end from './convergence.ts';

export interface Ending {
  readonly statuses: end.Statuses;
  readonly changes: ReadonlyMap<NodeId, Ref>;
  /** The setSlot request that last marked a slot. */
  readonly lastMark: Ref | undefined;
  readonly moves: Parameters<typeof end.moveUnfinished>[1];
}

const topics = {
  replication: { source: 'Redis replication', lecture: 'asynchronous-replication' },
  losses: { source: 'Redis replication', lecture: 'which-writes-are-lost' },
  wait: { source: 'Redis, WAIT', lecture: 'wait' },
  sentinel: { source: 'Redis Sentinel', lecture: 'sentinel' },
  epochs: { source: 'Redis Sentinel', lecture: 'epochs' },
  gossip: { source: 'Redis Cluster specification', lecture: 'cluster-gossip' },
  claims: { source: 'Redis Cluster specification', lecture: 'cluster-epochs' },
  moving: { source: 'Valkey, CLUSTER SETSLOT', lecture: 'moving-a-slot' },
};

type Check = { readonly missing?: (ending: Ending) => Overdue | undefined };

const awaiting =
  (lackOf: (ending: Ending) => end.Lack | undefined, sinceOf?: (ending: Ending) => Ref | undefined) =>
  (ending: Ending) => {
    const lack = lackOf(ending);
    if (lack === undefined) return undefined;
    const { because, nodes, duty, after = '' } = lack;
    return new Overdue(
      { nodes, must: duty, since: sinceOf?.(ending) ?? ending.changes.get(after) ?? 'last-fault' },
      because,
    );
  };

/** Adds to a rule's text its class, and the source and the lecture of its topic. */
export function statement<const Text extends object>(
  topic: keyof typeof topics,
  kind: RuleClass | 'guarantee',
  text: Text & Check,
) {
  const rest = { ...topics[topic], class: kind === 'guarantee' ? 'safety' : kind, isGuarantee: kind === 'guarantee' };
  return { ...rest, ...text } as typeof rest & NoInfer<Text>;
}

export const statements = {
  A: {
    'replies-correct': statement('replication', 'guarantee', {
      rule: "A reply matches the server's data, and only a master accepts a write.",
      cause: [
        saying('is null, but it holds ""', 'An empty value is mistaken for a missing one.'),
        saying('but answered a set with ok', 'Check how it tests its role before it executes a write.'),
      ],
      goal: 'a master acknowledges a write',
    }),
    'commands-answered': statement('replication', 'liveness', {
      rule: 'A server answers every get, set and ping at once, and refuses a write only when it has to.',
      cause: [
        saying(['refused a write', 'did not accept a write'], replication.refusedDespiteReport),
        saying('two replies', 'Look for a branch that goes on after it has replied.'),
      ],
      goal: 'a server answers a command',
    }),
    'replica-prefix': statement('replication', 'guarantee', {
      rule: "A replica's data are a prefix of a master's history: the same ID and offset mean the same data.",
      cause: [
        saying('sent a partialResync', replication.continuedWrongly),
        saying('was, but has', replication.snapshotMerged),
        saying('was, but has', replication.idReused),
        saying(['was, but has', 'no master has reached'], replication.misapplied),
      ],
      goal: 'a replica copies a write',
    }),
    'writes-kept': statement('losses', 'guarantee', {
      rule: 'A server loses a write only by crashing, or by copying a master that does not have it.',
      cause: [
        saying('went from', replication.misapplied),
        saying(
          ['went from', 'went back', 'now has'],
          'A change of role or of master must keep the data and the offset. A replica also keeps its ID, until ' +
            'its new master gives it another.',
          ({ second }) => second?.before?.master !== second?.after?.master && !isBoot(second),
        ),
      ],
      goal: 'a replica with data moves to another history',
    }),
    'role-kept': statement('replication', 'guarantee', {
      rule: 'A server has the role that the last replicaOf gave it, even after a crash.',
      cause: [saying('was told to be', replication.roleForgotten)],
      goal: 'a server restarts after a replicaOf',
    }),
    'replicas-report': statement('replication', 'cost', {
      rule: 'A replica reports its position to its master in every period.',
      cause: [saying('no psync or ack', noTimer)],
      goal: 'a replica reports',
    }),
    'replicas-converge': statement('replication', 'liveness', {
      rule: "In the end, every replica of a running master has that master's data.",
      cause: [saying('but its master', replication.stuckReplica)],
      missing: awaiting(({ statuses }) => end.replicaBehind(statuses)),
    }),
    'partial-resync': statement('replication', 'result', {
      rule: 'A master sends a snapshot only if the histories have diverged or its backlog is too short.',
      cause: [saying('with a snapshot', replication.needlessSnapshot)],
      goal: 'a master sends a partial resynchronisation',
    }),
    'wait-honest': statement('wait', 'guarantee', {
      rule:
        "WAIT counts only replicas that have the client's last write. No replica reports a position that it has not" +
        ' reached.',
      cause: [saying("the client's last write", replication.overcounted)],
      goal: 'WAIT confirms a write',
    }),
    'wait-answered': statement('wait', 'liveness', {
      rule:
        'WAIT returns as soon as it has enough replicas, at its timeout, or when the master is demoted. A replica ' +
        "counts if its latest report is recent, and has the master's ID and the client's last write.",
      cause: [
        saying('did not answer wait 2 with', replication.unconfirmed),
        saying('which had enough replicas', replication.enoughUnnoticed),
        saying('had reported', replication.laterWriteAwaited),
        saying('had been demoted', 'A demotion must end every wait that is open, for example with UNBLOCKED.'),
        saying(
          'with UNBLOCKED',
          'A replicaOf that repeats the current role must change nothing.',
          ({ second }) => second?.message?.type === 'replicaOf' && second.before?.master === second.after?.master,
        ),
        saying(
          ['block for', 'before its timeout'],
          'Another wait overlapped with this one. If they share a timer or a deadline, give each its own.',
          replication.waitsOverlap,
        ),
      ],
      goal: 'WAIT returns',
    }),
    'min-replicas': statement('losses', 'guarantee', {
      rule: 'A master that hears from too few replicas stops accepting writes.',
      cause: [saying('accepted a write', replication.staleReport)],
      goal: 'a master refuses a write',
    }),
  },
  B: {
    'quorum-detects': statement('sentinel', 'guarantee', {
      rule:
        'A failover starts only when a quorum of sentinels has found the master down, each after downAfter without ' +
        'a valid reply.',
      cause: [
        saying(['said that', 'ms earlier'], sentinel.earlySuspicion),
        saying('current opinion', sentinel.invalidOpinions),
      ],
      goal: 'a sentinel asks for votes',
    }),
    'one-vote': statement('sentinel', 'safety', {
      rule: 'A sentinel votes for at most one sentinel in each epoch, even across crashes.',
      cause: [saying('voted for both', secondVote)],
      goal: 'a sentinel votes for another',
    }),
    'majority-authorises': statement('sentinel', 'guarantee', {
      rule:
        'A sentinel replaces the master only with votes from both a majority and a quorum, and only in the epoch of ' +
        'those votes. It stops if a hello gives it another master, or a configuration from a later epoch than that ' +
        'of the votes.',
      cause: [
        saying('but it needs', miscounted),
        saying('its latest attempt was', sentinel.wrongEpochAnnounced),
        saying(
          'after it had learned',
          'A sentinel must end its own attempt when it adopts a configuration from a hello.',
        ),
      ],
      goal: 'a sentinel promotes a replica',
    }),
    'one-master-per-epoch': statement('epochs', 'guarantee', {
      rule: 'Each epoch has at most one configuration.',
      cause: [saying('which already had', sentinel.secondChoice)],
      goal: 'a sentinel promotes a replica',
    }),
    'best-replica': statement('sentinel', 'guarantee', {
      rule: 'A sentinel promotes the best replica that it knows of: by priority, and then by offset.',
      cause: [
        saying('received no pong', 'The choice must leave out every server without a recent pong.'),
        saying('priority is 0', 'A priority of 0 means "never promote", although a lower number is otherwise better.'),
        saying(
          'instead of',
          'The lowest priority number wins, and the highest offset only breaks a tie. Both must come from the latest ' +
            'pongs.',
        ),
      ],
      goal: 'a sentinel promotes a replica',
    }),
    'configuration-kept': statement('epochs', 'guarantee', {
      rule: 'A sentinel never goes back to an older configuration, even after a crash.',
      cause: [saying('went back', sentinel.wentBack)],
      goal: 'a sentinel adopts a configuration',
    }),
    'configuration-spreads': statement('epochs', 'liveness', {
      rule:
        'A sentinel passes on its latest configuration and epoch, and adopts any newer ones. While it is up, its ' +
        'currentEpoch never falls. It stands only in an epoch that is higher than its configEpoch and every ' +
        'currentEpoch that it has received.',
      cause: [
        saying(
          'ignored the newer configuration',
          'A higher configEpoch must be adopted even if the master stays the same.',
          ({ second }) => second?.message?.type === 'hello' && second.message.master === second.before?.master,
        ),
        saying('lowered its currentEpoch', sentinel.epochCopied),
        saying(
          'although it knew of epoch',
          'currentEpoch must rise to that of every hello, and an attempt must take a higher epoch still.',
        ),
      ],
      goal: 'a sentinel adopts a configuration',
    }),
    'careful-demotion': statement('epochs', 'guarantee', {
      rule: 'A sentinel gives a newer configuration time to arrive before it imposes its own on a server.',
      cause: [
        saying(
          'should regard as down',
          'A sentinel must not correct any server while its own master gives no valid reply. A pong in which that ' +
            'master says that it follows another server is not valid.',
        ),
        saying(
          'had disagreed for only',
          'It may be the sentinel that has missed a failover, so it must wait. The wait must start with the first ' +
            'pong that disagrees.',
        ),
      ],
      goal: 'a sentinel tells a server whom to follow',
    }),
    'demotion-delayed': statement('epochs', 'convention', {
      rule: 'A sentinel lets a server disagree for three periods before it corrects it.',
      cause: [
        saying('had disagreed for only', 'The wait is too short, or starts before the first pong that disagrees.'),
      ],
      goal: 'a sentinel tells a server whom to follow',
    }),
    'attempts-spaced': statement('sentinel', 'cost', {
      rule: 'After a vote, a sentinel does not stand for at least failoverTimeout.',
      cause: [
        saying(
          'after it had voted',
          'That vote was for another sentinel. A voter must wait too, to give the winner time to finish.',
          ({ first }) => !!first?.sends.some(({ message }) => message.type === 'vote'),
        ),
      ],
      goal: 'a sentinel asks for votes',
    }),
    'failover-in-time': statement('sentinel', 'cost', {
      rule:
        'A sentinel sends pings and hellos at least every 1.5 periods, and takes each step of a failover within a ' +
        'few periods of when it becomes possible.',
      cause: [
        saying(
          'did not send its vote',
          'A sentinel must vote even if it regards the master as up.',
          sentinel.votesOnlyIfDown,
        ),
        saying(
          'did not send its vote',
          'An epoch that equals currentEpoch must still get a vote, if it is the first request in that epoch.',
          ({ second }) => second?.message?.type === 'askVote' && second.message.epoch === second.before?.currentEpoch,
        ),
        saying(['did not tell', 'did not ask whether'], sentinel.silenceUnnoticed),
        saying(['no hello', 'no ping'], noTimer),
        saying('did not ask for votes', sentinel.notStanding),
        saying(
          'did not promote',
          'It had enough votes, counting its own, and a replica to choose. Check its threshold, and which ' +
            'servers it leaves out.',
        ),
        saying(
          'did not repeat its order',
          'It must repeat the order until a pong from that server says `master: null`.',
        ),
        saying('is still a master', sentinel.uncorrected),
      ],
      goal: 'a sentinel completes a failover',
    }),
    'one-master': statement('epochs', 'liveness', {
      rule: 'In the end, all sentinels name one running master, and all other servers follow it.',
      cause: [
        saying(['sentinel still names', 'no hello that names'], sentinel.stuckFailover),
        saying('sentinel names', sentinel.uncorrected),
      ],
      missing: awaiting(({ statuses }) => end.masterMissing(statuses)),
    }),
  },
  C: {
    'owner-serves': statement('claims', 'guarantee', {
      rule: "A node's slot table decides which keys it serves and which master it follows.",
      cause: [
        saying(
          'but knows that',
          '`asking` must open only a slot that the node is importing.',
          ({ second }) => !!second?.request && 'asking' in second.request && second.request.asking === true,
        ),
        saying(
          'but knows that',
          'In a cluster, a replica must redirect every command, even a get.',
          ({ second }) => !!second?.after?.master,
        ),
        saying(
          'its table makes',
          'The role must be derived from the table again at every boot, and whenever the table changes.',
        ),
      ],
      goal: 'a master serves a key',
    }),
    'clients-redirected': statement('claims', 'liveness', {
      rule: 'A node serves its own slots and answers MOVED for the others, unless the cluster is down.',
      cause: [
        saying('but its table names', cluster.firstOwnerNamed),
        saying(
          ['had flagged no master', 'did not accept a write'],
          'Check the count of masters, in which a master includes itself, and that the wait after reaching a ' +
            'majority ends.',
          cluster.refusedDespiteHeartbeat,
        ),
      ],
      goal: 'a node answers MOVED',
    }),
    'minority-stops': statement('claims', 'guarantee', {
      rule: 'A node without a majority of the masters stops serving, and waits before it serves again.',
      cause: [
        saying(
          'after reaching a majority',
          'The wait must start again at every boot, and whenever the node finds itself without a majority.',
        ),
        saying(
          'in touch with',
          'Only masters count, and only those that it has heard from in this boot and does not suspect. Half of ' +
            'them are not a majority.',
        ),
      ],
      goal: 'a node answers CLUSTERDOWN',
    }),
    'majority-flags': statement('gossip', 'guarantee', {
      rule:
        'A node is suspected only after nodeTimeout without a heartbeat from it, or while it is flagged FAIL. It is ' +
        'flagged only if a majority of the masters have recently suspected it, or a fail message names it.',
      cause: [saying('of silence', cluster.earlySuspicion), saying('That takes', cluster.invalidReports)],
      goal: 'a node collects a majority of reports',
    }),
    'failures-detected': statement('gossip', 'liveness', {
      rule: 'A failed node is flagged FAIL, and a node that returns is cleared. No node flags itself.',
      cause: [
        saying(
          'a fail message named it',
          'A fail message is enough by itself: its sender has already counted the reports.',
        ),
        saying(
          'flagged itself',
          'A node must ignore what a fail message or a heartbeat says about itself.',
          ({ second }) => second?.message?.type === 'fail' || second?.message?.type === 'heartbeat',
        ),
      ],
      goal: 'a node collects a majority of reports',
    }),
    'newest-claim-wins': statement('claims', 'guarantee', {
      rule:
        "A slot's owner or epoch changes only for a claim to that slot that has a higher epoch or wins a tie. Its " +
        'epoch never falls, even across crashes. The claims that a node sends match its table.',
      cause: [saying(['gave slot', 'changed the epoch', 'booted with slot'], cluster.rowReplaced)],
      goal: 'a node adopts a claim',
    }),
    'claims-spread': statement('claims', 'liveness', {
      rule:
        'A node makes complete claims, adopts newer claims and epochs, and corrects older claims. Any new epoch that ' +
        'it chooses is higher than every epoch in its table and every currentEpoch that it has received. A replica ' +
        'obeys a takeover command.',
      cause: [
        saying(
          'ignored the newer claim',
          'A claim counts whoever sends it, in a heartbeat or in an update.',
          ({ second }) => !!second?.message && 'claim' in second.message && second.message.claim.owner !== second.from,
        ),
        saying(
          'did not tell',
          'A claim is outdated if any of its slots has a higher epoch in the table, even with the same owner.',
          cluster.hasSameOwner,
        ),
        saying(
          'restarted as a master',
          'If it stores a new claim with several writes, a crash can leave a part of it.',
          ({ handlers, second }) => at(handlers, second?.node).some((it) => isCutShort(it) && it.writes.length > 0),
        ),
        saying(
          'as a new epoch',
          'currentEpoch must rise to the epoch of every claim that the node adopts, and to the currentEpoch of ' +
            'every heartbeat. A new epoch is the one after that.',
        ),
      ],
      goal: 'a node adopts a claim',
    }),
    'masters-elect': statement('claims', 'guarantee', {
      rule:
        'Unless it is ordered to, a replica takes over only if it has synchronised and has valid votes from a ' +
        'majority of the masters. Only a master votes, for at most one replica in each epoch, and only to replace an ' +
        'owner that it has flagged FAIL and whose claim is not outdated according to its own table.',
      cause: [
        saying('voted for both', secondVote),
        saying('with the votes of', miscounted),
        saying(
          'the votes were for',
          'A replica must abandon its election, and forget the votes, when its master changes.',
        ),
        saying(
          'without having stood',
          'Check that the claim has the epoch that the votes were for, and not currentEpoch or the one after it.',
          ({ second }) => second?.message?.type === 'vote' && second.message.epoch < (second.after?.currentEpoch ?? 0),
        ),
        saying(
          'copied nothing',
          'A replica without a replication ID must not stand: its win could erase the data of its shard.',
        ),
      ],
      goal: 'a replica wins an election',
    }),
    'best-stands-first': statement('claims', 'result', {
      rule:
        'A replica stands only while its master is flagged FAIL, and first waits one period for each replica that ' +
        'is ahead of it.',
      cause: [saying('its rank was', cluster.replicaAhead)],
      goal: 'a replica asks for votes',
    }),
    'election-in-time': statement('claims', 'cost', {
      rule: 'A node takes each step from a heartbeat to a won election within a few periods.',
      cause: [
        saying('a majority had voted for it', 'Votes are not counted, or the threshold is too high.'),
        saying(
          'did not list',
          'No heartbeat from that node has arrived in this boot, so the silence must count from the boot.',
          ({ first }) => isBoot(first),
        ),
        saying('no heartbeat for', noTimer),
        saying('did not flag', "Check the count of reports. A master's own suspicion counts too."),
        saying('did not ask for votes', 'The wait before it stands is too long, or nothing starts it.'),
      ],
      goal: 'a replica wins an election',
    }),
    'epochs-distinct': statement('claims', 'liveness', {
      rule: 'In the end, no two masters have the same configuration epoch.',
      cause: [saying('still share', cluster.collisionStays)],
      missing: awaiting(({ statuses }) => end.epochShared(statuses)),
    }),
    'one-owner': statement('claims', 'liveness', {
      rule: 'In the end, all nodes agree on the owner of each slot, and a failed master has been replaced.',
      cause: [
        saying(['has not replaced', 'has taken over'], cluster.stuckElection),
        saying('disagree about the owner', cluster.rivalClaims),
      ],
      missing: awaiting(({ statuses }) => end.ownerMissing(statuses)),
    }),
  },
  D: {
    'one-home': statement('moving', 'guarantee', {
      rule:
        'No key has two homes: once the target has served a key, the source never does. The source accepts no write ' +
        'to a key that it has sent. Until the target owns the slot, it executes a command for that slot only if the ' +
        'command has `asking`.',
      cause: [
        saying(
          'does not own slot',
          'The command has no `asking`, so even a node that is importing the slot must redirect it.',
          ({ second }) => !!second?.request && !('asking' in second.request && second.request.asking),
        ),
        saying(
          'after it had sent a copy',
          'The copy has the old value, so the source must answer TRYAGAIN until the key has moved.',
        ),
        saying(
          'after the target had served',
          'This master used to be a replica. Check whether it has the marks and the deletions of its old master.',
          ({ handlers, second }) => at(handlers, second?.node).some(isPromotion),
        ),
      ],
      goal: 'the target serves a client that follows an ASK',
    }),
    'move-keeps-writes': statement('moving', 'guarantee', {
      rule: 'Moving a slot loses no write.',
      cause: [saying('no failover explains', cluster.overwritten)],
      goal: 'a slot with keys changes hands',
    }),
    'steps-replicated': statement('moving', 'safety', {
      rule:
        'A master announces a step of a move only after its replicas have it. Its snapshots include the marks of ' +
        'unfinished moves.',
      cause: [saying('have the mark', cluster.markNotAnEntry), saying(' while ', cluster.announcedEarly)],
      goal: 'a master confirms a step',
    }),
    'ask-followed': statement('moving', 'liveness', {
      rule: 'The source answers ASK for a key that it does not have, and the target then serves that key.',
      cause: [
        saying(
          'but the target is',
          '`ask` must name the slot, and the node that the table now makes the master of the shard in the mark.',
        ),
      ],
      goal: 'the source answers ASK',
    }),
    'move-ends': statement('moving', 'liveness', {
      rule: 'In the end, the target owns the slot, and the source has none of its keys.',
      cause: [saying(['still assigns slot', 'started to move slot'], cluster.stuckMove)],
      missing: awaiting(
        ({ statuses, moves }) => end.moveUnfinished(statuses, moves),
        ({ lastMark }) => lastMark,
      ),
    }),
  },
} satisfies Record<string, Record<string, MonitoredRule<Ending>>>;

type Statements = typeof statements;
export type RuleId = { [Part in keyof Statements]: keyof Statements[Part] }[keyof Statements];
