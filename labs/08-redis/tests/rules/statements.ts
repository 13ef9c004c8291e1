/** The rules in words. The monitors decide whether they hold, and `spec.md` gives their margins. */
import { type MonitoredRule, type NodeId, Overdue, type Ref, type RuleClass } from '#course';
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
    return new Overdue(because, { nodes, duty, since: sinceOf?.(ending) ?? ending.changes.get(after) ?? 'last-fault' });
  };

export function about<const Text extends object>(
  topic: keyof typeof topics,
  kind: RuleClass | 'guarantee',
  text: Text & Check,
) {
  const rest = { ...topics[topic], class: kind === 'guarantee' ? 'safety' : kind, isGuarantee: kind === 'guarantee' };
  return { ...rest, ...text } as typeof rest & NoInfer<Text>;
}

export const statements = {
  A: {
    'replies-correct': about('replication', 'guarantee', {
      rule: "A reply matches the server's data, and only a master accepts a write.",
      cause: [
        {
          saying: ['told a client that'],
          text: 'A get reads the wrong key, or mistakes an empty value for a missing one.',
        },
        'A command is executed without checking the role, or gets the wrong kind of reply.',
      ],
      goal: 'a master acknowledges a write',
    }),
    'commands-answered': about('replication', 'liveness', {
      rule: 'A server answers every get, set and ping at once, and refuses a write only when it has to.',
      cause: [
        {
          saying: ['refused a write'],
          text:
            'The count for min-replicas-to-write is off by one, or overlooks some ' +
            'reports. A psync is a report too.',
        },
        'A branch does not reply, or does not return after replying.',
      ],
      goal: 'a server answers a command',
    }),
    'replica-prefix': about('replication', 'guarantee', {
      rule: "A replica's data are a prefix of a master's history: the same ID and offset mean the same data.",
      cause: [
        {
          saying: ['continued from'],
          text:
            'The master continues past the point where two histories diverge, or its slice of the backlog is off by ' +
            'one.',
        },
        'An entry is applied at the wrong offset, or the offset does not advance by one for each entry.',
        { when: ['message fullResync'], text: 'A snapshot is merged into the old data instead of replacing it.' },
        {
          when: ['message replicaOf', 'message vote', 'restart'],
          text: 'A new master keeps or reuses an old replication ID.',
        },
      ],
      goal: 'a replica copies a write',
    }),
    'writes-kept': about('losses', 'guarantee', {
      rule: 'A server loses a write only by crashing, or by copying a master that does not have it.',
      cause: [
        {
          when: ['message fullResync'],
          text: 'A snapshot is loaded although it does not answer the latest psync to the current master.',
        },
        'A write is acknowledged but not applied, or a change of role clears the data or the position.',
      ],
      goal: 'a replica with data moves to another history',
    }),
    'role-kept': about('replication', 'guarantee', {
      rule: 'A server has the role that the last replicaOf gave it, even after a crash.',
      cause: [
        { when: ['restart'], text: 'The role is not stored, or a stored null is mistaken for a missing value.' },
        'replicaOf is ignored in one of the roles.',
      ],
      goal: 'a server restarts after a replicaOf',
    }),
    'replicas-report': about('replication', 'cost', {
      rule: 'A replica reports its position to its master in every period.',
      cause: 'The timer is not set again, or not set at all when a master becomes a replica.',
      goal: 'a replica reports',
    }),
    'replicas-converge': about('replication', 'liveness', {
      rule: "In the end, every replica of a running master has that master's data.",
      cause: [
        'A replica does not send psync in every period, or a psync or its answer is not handled.',
        { when: ['loss'], text: 'Nothing recovers from a lost message.' },
        { when: ['restart'], text: 'A replica does not accept the new history of a restarted master.' },
      ],
      missing: awaiting(({ statuses }) => end.replicaBehind(statuses)),
    }),
    'partial-resync': about('replication', 'result', {
      rule: 'A master sends a snapshot only if the histories have diverged or its backlog is too short.',
      cause: 'A promoted replica has no backlog or has forgotten its previous ID, or a bound is off by one.',
      goal: 'a master sends a partial resynchronisation',
    }),
    'wait-honest': about('wait', 'guarantee', {
      rule: "WAIT counts only replicas that have the client's last write.",
      cause:
        'The offset of the client’s write is off by one; or WAIT counts a replica twice, or an offset from another ' +
        'history or from before a change of role.',
      goal: 'WAIT confirms a write',
    }),
    'wait-answered': about('wait', 'liveness', {
      rule: 'WAIT returns as soon as it has enough replicas, at its timeout, or when the master is demoted.',
      cause: "Waits share one timer, or wait for other clients' writes, or are checked only when an ack arrives.",
      goal: 'WAIT returns',
    }),
    'min-replicas': about('losses', 'guarantee', {
      rule: 'A master that hears from too few replicas stops accepting writes.',
      cause: 'Reports never expire, or a new master assumes that its replicas are there.',
      goal: 'a master refuses a write',
    }),
  },
  B: {
    'quorum-detects': about('sentinel', 'guarantee', {
      rule: 'A failover starts only when a quorum of sentinels has found the master down.',
      cause: [
        {
          saying: ['said that', 'had been silent for only'],
          text:
            'The silence is not measured from the current master’s last reply, or ' +
            'is compared with the wrong timeout.',
        },
        'The count is off by one, or an opinion still counts although it has expired, was withdrawn, or was about ' +
          'another master.',
      ],
      goal: 'a sentinel asks for votes',
    }),
    'one-vote': about('sentinel', 'safety', {
      rule: 'A sentinel votes for at most one sentinel in each epoch, even across crashes.',
      cause: [
        { when: ['restart'], text: 'The vote is not stored before it is sent, or is not restored after a crash.' },
        'The epoch of the last vote is not checked, or a candidate forgets that it has voted for itself.',
      ],
      goal: 'a sentinel votes for another',
    }),
    'majority-authorises': about('sentinel', 'guarantee', {
      rule: 'A sentinel replaces the master only with votes from both a majority and a quorum.',
      cause: [
        {
          saying: ['after it had learned'],
          text: 'An attempt continues after another sentinel has replaced the master.',
        },
        'The threshold is not the larger of the quorum and a majority of all sentinels, or votes from another ' +
          'epoch count.',
        { when: ['duplicate vote'], text: 'A duplicate vote counts twice.' },
      ],
      goal: 'a sentinel promotes a replica',
    }),
    'one-master-per-epoch': about('epochs', 'guarantee', {
      rule: 'Each epoch has at most one configuration.',
      cause: 'Two sentinels win one epoch, or the winner chooses again when it repeats its order.',
      goal: 'a sentinel promotes a replica',
    }),
    'best-replica': about('sentinel', 'guarantee', {
      rule: 'A sentinel promotes the best replica that it knows of: by priority, and then by offset.',
      cause: [
        {
          saying: ['had not answered', 'priority is 0', 'set out to replace'],
          text: 'The choice must leave out the old master, silent servers, and those with priority 0.',
        },
        'The order is wrong: the lowest priority wins, and ties go to the highest offset.',
      ],
      goal: 'a sentinel promotes a replica',
    }),
    'configuration-kept': about('epochs', 'guarantee', {
      rule: 'A sentinel never goes back to an older configuration, even after a crash.',
      cause: [
        {
          when: ['restart'],
          text: 'A configuration is announced before it is stored, or is not restored after a crash.',
        },
        'A configuration is adopted without comparing configEpoch.',
      ],
      goal: 'a sentinel adopts a configuration',
    }),
    'configuration-spreads': about('epochs', 'liveness', {
      rule: 'A sentinel passes on its latest configuration and epoch, and adopts any newer ones.',
      cause: [
        {
          saying: ['ignored the newer configuration'],
          text: 'Hello is not handled, or its configEpoch is compared with currentEpoch.',
        },
        'A hello carries an old epoch, or currentEpoch is not kept at the highest epoch seen.',
      ],
      goal: 'a sentinel adopts a configuration',
    }),
    'careful-demotion': about('epochs', 'guarantee', {
      rule: 'A sentinel gives a newer configuration time to arrive before it imposes its own on a server.',
      cause: [
        {
          saying: ['should regard as down'],
          text: 'Servers are corrected even while the sentinel’s own master is down.',
        },
        'A server is corrected as soon as it disagrees, but it may be the sentinel that has missed a failover.',
      ],
      goal: 'a sentinel tells a server whom to follow',
    }),
    'demotion-delayed': about('epochs', 'convention', {
      rule: 'A sentinel lets a server disagree for three periods before it corrects it.',
      cause: 'The wait leaves time for only one hello, and not every hello arrives in time.',
      goal: 'a sentinel tells a server whom to follow',
    }),
    'attempts-spaced': about('sentinel', 'cost', {
      rule: 'After a vote, a sentinel does not stand for at least failoverTimeout.',
      cause: 'Only candidates wait. A voter must also give the winner time to finish.',
      goal: 'a sentinel asks for votes',
    }),
    'failover-in-time': about('sentinel', 'cost', {
      rule: 'A sentinel takes each step of a failover within a few periods of when it becomes possible.',
      cause: [
        {
          saying: ['refused to vote'],
          text:
            'askVote gets no reply, the epochs are compared the wrong way, or a voter insists on seeing the master ' +
            'down itself.',
        },
        { saying: ['did not tell'], text: 'isDown gets no reply, or the silence is measured from the wrong moment.' },
        { saying: ['hello', 'ping'], text: 'This message is not sent to everybody in every period.' },
        'This step of the failover is missing or is tried only once, its threshold is off by one, or state from an ' +
          'earlier attempt blocks it. Or the silence of the master is never noticed.',
      ],
      goal: 'a sentinel completes a failover',
    }),
    'one-master': about('epochs', 'liveness', {
      rule: 'In the end, all sentinels name one running master, and all other servers follow it.',
      cause: [
        {
          saying: ['The sentinels still name'],
          text:
            'No failover completes: a failed attempt is not repeated, or the sentinels keep splitting the vote ' +
            'because their waits are not random.',
        },
        { saying: ['The sentinels name'], text: 'Nobody corrects a server that missed the failover.' },
        'A step of the failover is missing, or its result does not reach the other sentinels in a hello.',
      ],
      missing: awaiting(({ statuses }) => end.masterMissing(statuses)),
    }),
  },
  C: {
    'owner-serves': about('claims', 'guarantee', {
      rule: "A node's slot table decides which keys it serves and which master it follows.",
      cause: 'A replica answers reads, or a node keeps its role after its table has changed.',
      goal: 'a master serves a key',
    }),
    'clients-redirected': about('claims', 'liveness', {
      rule: 'A node serves its own slots and answers MOVED for the others, unless the cluster is down.',
      cause: 'The redirection uses the initial slot table, or a master does not count itself towards the majority.',
      goal: 'a node answers MOVED',
    }),
    'minority-stops': about('claims', 'guarantee', {
      rule: 'A node without a majority of the masters stops serving, and waits before it serves again.',
      cause: [
        {
          saying: ['after reaching a majority'],
          text: 'A node serves as soon as it is in touch with a majority. It must wait first, even at boot.',
        },
        'Replicas or silent masters count towards the majority, or exactly half counts as a majority.',
      ],
      goal: 'a node answers CLUSTERDOWN',
    }),
    'majority-flags': about('gossip', 'guarantee', {
      rule: 'A node is flagged FAIL only if a majority of the masters have recently found it silent.',
      cause: [
        {
          saying: ['of silence'],
          text: 'The silence is not measured from the node’s last heartbeat, or is compared with the wrong timeout.',
        },
        { saying: ['flagged itself'], text: 'A node believes a fail message about itself.' },
        'The count is off by one, or a report still counts although it has expired, was withdrawn, or came from a ' +
          'replica.',
      ],
      goal: 'a node collects a majority of reports',
    }),
    'failures-detected': about('gossip', 'liveness', {
      rule: 'A failed node is flagged FAIL, and a node that returns is cleared.',
      cause: [
        { saying: ['a fail message named it'], text: 'onMessage does not handle `fail`.' },
        { saying: ['still flags'], text: 'A flag is never removed.' },
        'A node believes what the others say about itself.',
      ],
      goal: 'a node collects a majority of reports',
    }),
    'newest-claim-wins': about('claims', 'guarantee', {
      rule: 'A slot changes hands only for a claim with a higher epoch, and a crash never undoes that.',
      cause: [
        'An equal or older claim is adopted, or a claim is applied to the wrong slots.',
        { when: ['restart'], text: 'The table is not stored before it is used, or is not restored after a crash.' },
      ],
      goal: 'a node adopts a claim',
    }),
    'claims-spread': about('claims', 'liveness', {
      rule: 'A node makes complete claims, adopts newer claims and epochs, and corrects older claims.',
      cause: [
        {
          saying: ['ignored the newer claim'],
          text: 'Only claims that come from their owner are adopted, or `update` is not handled.',
        },
        { saying: ['did not tell'], text: 'An outdated claim is not answered with `update`.' },
        { saying: ['ignored a takeover'], text: 'onRequest does not handle `takeover`, or makes it wait.' },
        {
          saying: ['restarted as a master'],
          when: ['restart'],
          text: 'The winner stores its new claim in pieces, and crashes before it has stored them all.',
        },
        'Heartbeats leave something out, or do not raise currentEpoch.',
      ],
      goal: 'a node adopts a claim',
    }),
    'masters-elect': about('claims', 'guarantee', {
      rule: 'A replica takes over only if it has synchronised and has valid votes from a majority of the masters.',
      cause: [
        {
          saying: ['voted for both'],
          text: 'The epoch of the last vote is not checked, or is not stored before the vote is sent.',
        },
        {
          saying: ['with the votes of', 'the votes were for'],
          text: 'The majority is miscounted, or the votes are not cleared for each election and each new master.',
        },
        { saying: ['with the votes of'], when: ['duplicate vote'], text: 'A duplicate vote counts twice.' },
        { saying: ['without having stood'], text: 'The claim uses currentEpoch instead of the epoch that was won.' },
        'A voter or a candidate skips the check that the violation names.',
      ],
      goal: 'a replica wins an election',
    }),
    'best-stands-first': about('claims', 'result', {
      rule: 'Once its master has failed, a replica waits one period for each replica that is ahead of it.',
      cause: 'The rank is ignored, or a timer from the previous master is still running.',
      goal: 'a replica asks for votes',
    }),
    'election-in-time': about('claims', 'cost', {
      rule: 'A node takes each step from a heartbeat to a won election within a few periods.',
      cause: [
        {
          saying: ['no reason to refuse'],
          text: 'askFailover gets no reply, or one of the voter’s checks is too strict.',
        },
        { saying: ['a majority had voted for it'], text: 'Votes are not counted, or the threshold is off by one.' },
        {
          saying: ['did not report'],
          text: 'Silence is not checked in every period, or a node that has never been heard from is never suspected.',
        },
        { saying: ['no heartbeat'], text: 'Heartbeats do not go to every node in every period.' },
        {
          saying: ['did not flag', 'send fail about'],
          text: 'The reports are miscounted (a master’s own suspicion counts too), or `fail` is not sent.',
        },
        'A replica waits too long, stands only once, or stands only if it detected the failure itself.',
      ],
      goal: 'a replica wins an election',
    }),
    'epochs-distinct': about('claims', 'liveness', {
      rule: 'In the end, no two masters have the same configuration epoch.',
      cause: 'Neither master takes a new epoch after a collision, or both do.',
      missing: awaiting(({ statuses }) => end.epochShared(statuses)),
    }),
    'one-owner': about('claims', 'liveness', {
      rule: 'In the end, all nodes agree on the owner of each slot, and a failed master has been replaced.',
      cause: [
        {
          saying: ['has not replaced'],
          text:
            'No election succeeds: the master is never flagged, a failed election is not repeated, or the replicas ' +
            'keep splitting the vote because their waits are not random.',
        },
        'A claim does not reach every node or cover every slot, or a collision is never resolved.',
      ],
      missing: awaiting(({ statuses }) => end.ownerMissing(statuses)),
    }),
  },
  D: {
    'one-home': about('moving', 'guarantee', {
      rule: 'No key has two homes: once the target has served a key, the source never does.',
      cause: 'The source changes a key that it has sent, or a promoted replica does not know of the move.',
      goal: 'the target serves a client that follows an ASK',
    }),
    'move-keeps-writes': about('moving', 'guarantee', {
      rule: 'Moving a slot loses no write.',
      cause:
        "A copy overwrites a newer value at the target, or the source deletes a key before the target's replicas " +
        'have it.',
      goal: 'a slot with keys changes hands',
    }),
    'steps-replicated': about('moving', 'safety', {
      rule: 'A master announces a step of a move only after its replicas have it.',
      cause: 'The step is not in the stream, or a repeated request is confirmed without waiting.',
      goal: 'a master confirms a step',
    }),
    'ask-followed': about('moving', 'liveness', {
      rule: 'The source answers ASK for a key that it does not have, and the target then serves that key.',
      cause:
        'The key has not moved, because `restore` is sent only once, or to a former master. ' +
        'Or a snapshot leaves out the marks.',
      goal: 'the source answers ASK',
    }),
    'move-ends': about('moving', 'liveness', {
      rule: 'In the end, the target owns the slot, and the source has none of its keys.',
      cause: [
        'A step of the move is never taken or never confirmed.',
        { when: ['loss'], text: 'A message is sent only once, and was lost.' },
        { when: ['crash', 'partition', 'pause'], text: 'A master waits for a replica that is flagged FAIL.' },
      ],
      missing: awaiting(
        ({ statuses, moves }) => end.moveUnfinished(statuses, moves),
        ({ lastMark }) => lastMark,
      ),
    }),
  },
} satisfies Record<string, Record<string, MonitoredRule<Ending>>>;

type Statements = typeof statements;
export type RuleId = { [Part in keyof Statements]: keyof Statements[Part] }[keyof Statements];
