/** The rules in words. The monitors decide whether they hold, and `spec.md` gives their margins. */
import { causeOf, type MonitoredRule, type NodeId, Overdue, type Ref, type RuleClass } from '#course';
import * as causes from '../causes/index.ts';
import { awaits, isPromotion, noTimer, type Run } from '../causes/run.ts';
import { noDemotion, noHandOver, noTakeover } from '../worlds/script-words.ts';
import * as commands from './commands.ts';
import * as end from './convergence.ts';
import { fallsSilent, votesTwice } from './evidence.ts';
import * as detection from './failure-detection.ts';
import type { RuleId } from './ids.ts';
import * as migration from './migration.ts';
import * as replication from './replication.ts';
import * as sentinel from './sentinel.ts';
import * as slots from './slots.ts';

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
    const { description, nodes, blames, must, absent, after = '' } = lack;
    const since = sinceOf?.(ending) ?? ending.changes.get(after) ?? 'last-fault';
    return new Overdue({ nodes, blames, must, absent, since }, description);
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

const wrongMoves = [
  replication.undoesWrites,
  replication.dropsId,
  replication.takesForeignHistory,
  replication.takesOlderHistory,
];

const MISCOUNTED_MASTERS =
  'Check the count of masters, in which a master includes itself, and that the wait after reaching a ' +
  'majority ends.';

export const statements = {
  A: {
    'replies-correct': statement('replication', 'guarantee', {
      rule: "A reply matches the server's data, and only a master accepts a write.",
      cause: [
        causeOf(commands.repliesAgainstData, 'An empty value is mistaken for a missing one.', {
          if: (_, { said, held }) => said === null && held === '',
        }),
        causeOf(commands.repliesAgainstRole, 'Check how it tests its role before it executes a write.', {
          if: (_, { command, reply }) => command.type === 'set' && reply.type === 'ok',
        }),
      ],
      goal: 'a master acknowledges a write',
    }),
    'commands-answered': statement('replication', 'liveness', {
      rule: 'A server answers every get, set and ping at once, and refuses a write only when it has to.',
      cause: [
        causeOf(commands.refusesWrite, causes.refusedDespiteReport),
        { text: causes.refusedDespiteReport, if: awaits('ok') },
        causeOf(commands.repliesTwice, 'Look for a branch that goes on after it has replied.'),
      ],
      goal: 'a server answers a command',
    }),
    'replica-prefix': statement('replication', 'guarantee', {
      rule: "A replica's data are a prefix of a master's history: the same ID and offset mean the same data.",
      cause: [
        causeOf(replication.continuesWrongly, causes.continuedWrongly),
        causeOf(replication.diverges, causes.snapshotMerged),
        causeOf(replication.diverges, causes.idReused),
        causeOf([replication.diverges, replication.overtakesMasters], causes.misapplied),
      ],
      goal: 'a replica copies a write',
    }),
    'writes-kept': statement('losses', 'guarantee', {
      rule: 'A server loses a write only by crashing, or by copying a master that does not have it.',
      cause: [
        causeOf(wrongMoves, causes.misapplied),
        causeOf<object, Run>(
          [...wrongMoves, replication.lowersOffset, replication.changesData],
          'A change of role or of master must keep the data and the offset. A replica also keeps its ID, until ' +
            'its new master gives it another.',
          { if: ({ second }: Run) => second?.before?.master !== second?.after?.master && !second?.isBoot },
        ),
      ],
      goal: 'a replica with data moves to another history',
    }),
    'role-kept': statement('replication', 'guarantee', {
      rule: 'A server has the role that the last replicaOf gave it, even after a crash.',
      cause: [causeOf(replication.disobeysOrder, causes.roleForgotten)],
      goal: 'a server restarts after a replicaOf',
    }),
    'replicas-report': statement('replication', 'cost', {
      rule: 'A replica reports its position to its master in every period.',
      cause: [causeOf(fallsSilent, noTimer)],
      goal: 'a replica reports',
    }),
    'replicas-converge': statement('replication', 'liveness', {
      rule: "In the end, every replica of a running master has that master's data.",
      cause: [causes.stuckReplica],
      missing: awaiting(({ statuses }) => end.replicaBehind(statuses)),
    }),
    'partial-resync': statement('replication', 'result', {
      rule: 'A master sends a snapshot only if the histories have diverged or its backlog is too short.',
      cause: [causes.needlessSnapshot],
      goal: 'a master sends a partial resynchronisation',
    }),
    'wait-honest': statement('wait', 'guarantee', {
      rule:
        "WAIT counts only replicas that have the client's last write. No replica reports a position that it has not" +
        ' reached.',
      cause: [causeOf(commands.countsTooMany, causes.overcounted)],
      goal: 'WAIT confirms a write',
    }),
    'wait-answered': statement('wait', 'liveness', {
      rule:
        'WAIT returns as soon as it has enough replicas, at its timeout, or when the master is demoted. A replica ' +
        "counts if its latest report is recent, and has the master's ID and the client's last write.",
      cause: [
        { text: causes.unconfirmed, if: awaits('waited') },
        causeOf(commands.waitsDespiteReplicas, causes.enoughUnnoticed),
        causeOf(commands.countsTooFew, causes.laterWriteAwaited),
        causeOf(
          commands.waitsDespiteDemotion,
          'A demotion must end every wait that is open, for example with UNBLOCKED.',
        ),
        causeOf(commands.unblocksAsMaster, 'A replicaOf that repeats the current role must change nothing.', {
          if: ({ second }: Run) =>
            second?.message?.type === 'replicaOf' && second.before?.master === second.after?.master,
        }),
        causeOf<object, Run>(
          [commands.timesOutLate, commands.timesOutEarly],
          'Another wait overlapped with this one. If they share a timer or a deadline, give each its own.',
          { if: causes.waitsOverlap },
        ),
      ],
      goal: 'WAIT returns',
    }),
    'min-replicas': statement('losses', 'guarantee', {
      rule: 'A master that hears from too few replicas stops accepting writes.',
      cause: [causeOf(commands.acceptsWriteAlone, causes.staleReport)],
      goal: 'a master refuses a write',
    }),
  },
  B: {
    'quorum-detects': statement('sentinel', 'guarantee', {
      rule:
        'A failover starts only when a quorum of sentinels has found the master down, each after downAfter without ' +
        'a valid reply.',
      cause: [
        causeOf<object, Run>([sentinel.saysDownEarly, sentinel.standsEarly], causes.staleSuspicion),
        causeOf(sentinel.standsWithoutQuorum, causes.invalidOpinions),
      ],
      goal: 'a sentinel asks for votes',
    }),
    'one-vote': statement('sentinel', 'safety', {
      rule: 'A sentinel votes for at most one sentinel in each epoch, even across crashes.',
      cause: [causeOf(votesTwice, causes.secondVote)],
      goal: 'a sentinel votes for another',
    }),
    'majority-authorises': statement('sentinel', 'guarantee', {
      rule:
        'A sentinel replaces the master only with votes from both a majority and a quorum, and only in the epoch of ' +
        'those votes. It stops if a hello gives it another master, or a configuration from a later epoch than that ' +
        'of the votes.',
      cause: [
        causeOf(sentinel.promotesWithoutVotes, causes.miscounted),
        causeOf(sentinel.announcesOtherEpoch, causes.wrongEpochAnnounced),
        causeOf(
          sentinel.promotesAfterHello,
          'A sentinel must end its own attempt when it adopts a configuration from a hello.',
        ),
      ],
      goal: 'a sentinel promotes a replica',
    }),
    'one-master-per-epoch': statement('epochs', 'guarantee', {
      rule: 'Each epoch has at most one configuration.',
      cause: [causes.secondChoice],
      goal: 'a sentinel promotes a replica',
    }),
    'best-replica': statement('sentinel', 'guarantee', {
      rule: 'A sentinel promotes the best replica that it knows of: by priority, and then by offset.',
      cause: [
        causeOf(sentinel.promotesSilentServer, 'The choice must leave out every server without a recent pong.'),
        causeOf(
          sentinel.promotesBarredServer,
          'A priority of 0 means "never promote", although a lower number is otherwise better.',
        ),
        causeOf(
          sentinel.promotesWorseServer,
          'The lowest priority number wins, and the highest offset only breaks a tie. Both must come from the latest ' +
            'pongs.',
        ),
      ],
      goal: 'a sentinel promotes a replica',
    }),
    'configuration-kept': statement('epochs', 'guarantee', {
      rule: 'A sentinel never goes back to an older configuration, even after a crash.',
      cause: [causes.wentBack],
      goal: 'a sentinel adopts a configuration',
    }),
    'configuration-spreads': statement('epochs', 'liveness', {
      rule:
        'A sentinel passes on its latest configuration and epoch, and adopts any newer ones. While it is up, its ' +
        'currentEpoch never falls. It stands only in an epoch that is higher than its configEpoch and every ' +
        'currentEpoch that it has received.',
      cause: [
        causeOf(
          sentinel.ignoresConfiguration,
          'A higher configEpoch must be adopted even if the master stays the same.',
          {
            if: ({ second }: Run) =>
              second?.message?.type === 'hello' && second.message.master === second.before?.master,
          },
        ),
        causeOf(sentinel.lowersEpoch, causes.epochCopied),
        causeOf(
          sentinel.standsInOldEpoch,
          'currentEpoch must rise to that of every hello, and an attempt must take a higher epoch still.',
        ),
      ],
      goal: 'a sentinel adopts a configuration',
    }),
    'careful-demotion': statement('epochs', 'guarantee', {
      rule: 'A sentinel gives a newer configuration time to arrive before it imposes its own on a server.',
      cause: [
        causeOf(
          sentinel.imposesSilentMaster,
          'A sentinel must not correct any server while its own master gives no valid reply. A pong in which that ' +
            'master says that it follows another server is not valid.',
        ),
        causeOf(
          sentinel.demotesEarly,
          'It may be the sentinel that has missed a failover, so it must wait. The wait must start with the first ' +
            'pong that disagrees.',
        ),
      ],
      goal: 'a sentinel tells a server whom to follow',
    }),
    'demotion-delayed': statement('epochs', 'convention', {
      rule: 'A sentinel lets a server disagree for three periods before it corrects it.',
      cause: [causeOf(sentinel.demotesEarly, 'The wait is too short, or starts before the first pong that disagrees.')],
      goal: 'a sentinel tells a server whom to follow',
    }),
    'attempts-spaced': statement('sentinel', 'cost', {
      rule: 'After a vote, a sentinel does not stand for at least failoverTimeout.',
      cause: [
        {
          text: 'That vote was for another sentinel. A voter must wait too, to give the winner time to finish.',
          if: ({ first }: Run) => !!first?.sends.some(({ message }) => message.type === 'vote'),
        },
      ],
      goal: 'a sentinel asks for votes',
    }),
    'failover-in-time': statement('sentinel', 'cost', {
      rule:
        'A sentinel sends pings and hellos at least every 1.5 periods, and takes each step of a failover within a ' +
        'few periods of when it becomes possible.',
      cause: [
        causeOf(sentinel.withholdsVote, 'A sentinel must vote even if it regards the master as up.', {
          if: causes.votesOnlyIfDown,
        }),
        causeOf(
          sentinel.withholdsVote,
          'An epoch that equals currentEpoch must still get a vote, if it is the first request in that epoch.',
          {
            if: ({ second }: Run) =>
              second?.message?.type === 'askVote' && second.message.epoch === second.before?.currentEpoch,
          },
        ),
        causeOf(fallsSilent, noTimer),
        causeOf(
          sentinel.doesNotPromote,
          'It had enough votes, counting its own, and a replica to choose. Check its threshold, and which ' +
            'servers it leaves out.',
        ),
        causeOf(
          sentinel.doesNotRepeatOrder,
          'It must repeat the order until a pong from that server says `master: null`.',
        ),
        causeOf(noDemotion, causes.uncorrected),
      ],
      goal: 'a sentinel completes a failover',
    }),
    'one-master': statement('epochs', 'liveness', {
      rule: 'In the end, all sentinels name one running master, and all other servers follow it.',
      cause: [
        causeOf(end.namesDeadMaster, causes.stuckFailover),
        { text: causes.stuckFailover, if: awaits('hello') },
        causeOf(end.hasUncorrectedRole, causes.uncorrected),
      ],
      missing: awaiting(({ statuses }) => end.masterMissing(statuses)),
    }),
  },
  C: {
    'owner-serves': statement('claims', 'guarantee', {
      rule: "A node's slot table decides which keys it serves and which master it follows.",
      cause: [
        causeOf(detection.servesForeignSlot, '`asking` must open only a slot that the node is importing.', {
          if: ({ second }: Run) => !!second?.request && 'asking' in second.request && second.request.asking === true,
        }),
        causeOf(detection.servesForeignSlot, 'In a cluster, a replica must redirect every command, even a get.', {
          if: ({ second }: Run) => !!second?.after?.master,
        }),
        causeOf(
          slots.hasWrongRole,
          'The role must be derived from the table again at every boot, and whenever the table changes.',
        ),
      ],
      goal: 'a master serves a key',
    }),
    'clients-redirected': statement('claims', 'liveness', {
      rule: 'A node serves its own slots and answers MOVED for the others, unless the cluster is down.',
      cause: [
        causeOf(detection.redirectsWrongly, causes.firstOwnerNamed),
        causeOf(detection.staysDown, MISCOUNTED_MASTERS, { if: causes.refusedDespiteHeartbeat }),
        { text: MISCOUNTED_MASTERS, if: (run: Run) => awaits('ok')(run) && causes.refusedDespiteHeartbeat(run) },
      ],
      goal: 'a node answers MOVED',
    }),
    'minority-stops': statement('claims', 'guarantee', {
      rule: 'A node without a majority of the masters stops serving, and waits before it serves again.',
      cause: [
        causeOf(
          detection.servesEarly,
          'The wait must start again at every boot, and whenever the node finds itself without a majority.',
        ),
        causeOf(
          detection.servesInMinority,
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
      cause: [
        causeOf(detection.suspectsEarly, causes.earlySuspicion),
        causeOf(detection.flagsWithoutMajority, causes.invalidReports),
      ],
      goal: 'a node collects a majority of reports',
    }),
    'failures-detected': statement('gossip', 'liveness', {
      rule: 'A failed node is flagged FAIL, and a node that returns is cleared. No node flags itself.',
      cause: [
        causeOf(
          detection.ignoresFail,
          'A fail message is enough by itself: its sender has already counted the reports.',
        ),
        causeOf(detection.flagsItself, 'A node must ignore what a fail message or a heartbeat says about itself.', {
          if: ({ second }: Run) => second?.message?.type === 'fail' || second?.message?.type === 'heartbeat',
        }),
      ],
      goal: 'a node collects a majority of reports',
    }),
    'newest-claim-wins': statement('claims', 'guarantee', {
      rule:
        "A slot's owner or epoch changes only for a claim to that slot that has a higher epoch or wins a tie. Its " +
        'epoch never falls, even across crashes. The claims that a node sends match its table.',
      cause: [causeOf([slots.takesOlderRow, slots.takesUnclaimedRow], causes.rowReplaced)],
      goal: 'a node adopts a claim',
    }),
    'claims-spread': statement('claims', 'liveness', {
      rule:
        'A node makes complete claims, adopts newer claims and epochs, and corrects older claims. Any new epoch that ' +
        'it chooses is higher than every epoch in its table and every currentEpoch that it has received. A replica ' +
        'obeys a takeover command.',
      cause: [
        causeOf(slots.ignoresClaim, 'A claim counts whoever sends it, in a heartbeat or in an update.', {
          if: ({ second }: Run) =>
            !!second?.message && 'claim' in second.message && second.message.claim.owner !== second.from,
        }),
        causeOf(
          slots.withholdsUpdate,
          'A claim is outdated if any of its slots has a higher epoch in the table, even with the same owner.',
          { if: causes.hasSameOwner },
        ),
        causeOf(
          slots.bootsWithPartOfClaim,
          'If it stores a new claim with several writes, a crash can leave a part of it.',
          { if: (run: Run) => run.handlersOf(run.second?.node).some((it) => it.isCutShort && it.writes.length > 0) },
        ),
        causeOf(
          slots.choosesOldEpoch,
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
        causeOf(votesTwice, causes.secondVote),
        causeOf(slots.claimsWithoutVotes, causes.miscounted),
        causeOf(
          slots.replacesOtherMaster,
          'A replica must abandon its election, and forget the votes, when its master changes.',
        ),
        causeOf(
          slots.claimsWithoutStanding,
          'Check that the claim has the epoch that the votes were for, and not currentEpoch or the one after it.',
          {
            if: ({ second }: Run) =>
              second?.message?.type === 'vote' && second.message.epoch < (second.after?.currentEpoch ?? 0),
          },
        ),
        causeOf(
          slots.standsUnsynchronised,
          'A replica without a replication ID must not stand: its win could erase the data of its shard.',
        ),
      ],
      goal: 'a replica wins an election',
    }),
    'best-stands-first': statement('claims', 'result', {
      rule:
        'A replica stands only while its master is flagged FAIL, and first waits one period for each replica that ' +
        'is ahead of it.',
      cause: [causeOf(slots.standsBeforeItsTurn, causes.replicaAhead)],
      goal: 'a replica asks for votes',
    }),
    'election-in-time': statement('claims', 'cost', {
      rule: 'A node takes each step from a heartbeat to a won election within a few periods.',
      cause: [
        causeOf(slots.doesNotTakeOver, 'Votes are not counted, or the threshold is too high.'),
        causeOf(
          detection.doesNotSuspect,
          'No heartbeat from that node has arrived in this boot, so the silence must count from the boot.',
          { if: ({ first }: Run) => !!first?.isBoot },
        ),
        causeOf(fallsSilent, noTimer),
        causeOf(detection.doesNotFlag, "Check the count of reports. A master's own suspicion counts too."),
        causeOf(slots.doesNotStand, 'The wait before it stands is too long, or nothing starts it.'),
      ],
      goal: 'a replica wins an election',
    }),
    'epochs-distinct': statement('claims', 'liveness', {
      rule: 'In the end, no two masters have the same configuration epoch.',
      cause: [causes.collisionStays],
      missing: awaiting(({ statuses }) => end.epochShared(statuses)),
    }),
    'one-owner': statement('claims', 'liveness', {
      rule: 'In the end, all nodes agree on the owner of each slot, and a failed master has been replaced.',
      cause: [
        causeOf<object, Run>([end.followsDeadMaster, noTakeover], causes.stuckElection),
        causeOf(end.disagreeAboutOwner, causes.rivalClaims),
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
        causeOf(
          migration.servesUninvited,
          'The command has no `asking`, so even a node that is importing the slot must redirect it.',
          { if: ({ second }: Run) => !!second?.request && !('asking' in second.request && second.request.asking) },
        ),
        causeOf(
          migration.writesAfterCopy,
          'The copy has the old value, so the source must answer TRYAGAIN until the key has moved.',
        ),
        causeOf(
          migration.servesAfterTarget,
          'This master used to be a replica. Check whether it has the marks and the deletions of its old master.',
          { if: (run: Run) => run.handlersOf(run.second?.node).some(isPromotion) },
        ),
      ],
      goal: 'the target serves a client that follows an ASK',
    }),
    'move-keeps-writes': statement('moving', 'guarantee', {
      rule: 'Moving a slot loses no write.',
      cause: [causeOf(migration.losesWrite, causes.overwritten)],
      goal: 'a slot with keys changes hands',
    }),
    'steps-replicated': statement('moving', 'safety', {
      rule:
        'A master announces a step of a move only after its replicas have it. Its snapshots include the marks of ' +
        'unfinished moves.',
      cause: [
        causeOf(migration.announcesBeforeMark, causes.markNotAnEntry),
        causeOf(
          [migration.announcesBeforeMark, migration.announcesBeforeCopy, migration.announcesBeforeDeletion],
          causes.announcedEarly,
        ),
      ],
      goal: 'a master confirms a step',
    }),
    'ask-followed': statement('moving', 'liveness', {
      rule: 'The source answers ASK for a key that it does not have, and the target then serves that key.',
      cause: [
        causeOf(
          migration.asksWrongly,
          '`ask` must name the slot, and the node that the table now makes the master of the shard in the mark.',
          { if: (_, { isOwner }) => isOwner },
        ),
      ],
      goal: 'the source answers ASK',
    }),
    'move-ends': statement('moving', 'liveness', {
      rule: 'In the end, the target owns the slot, and the source has none of its keys.',
      cause: [causeOf([end.keepsOldOwner, noHandOver], causes.stuckMove)],
      missing: awaiting(
        ({ statuses, moves }) => end.moveUnfinished(statuses, moves),
        ({ lastMark }) => lastMark,
      ),
    }),
  },
} satisfies Record<string, { [id in RuleId]?: MonitoredRule<Ending> }>;
