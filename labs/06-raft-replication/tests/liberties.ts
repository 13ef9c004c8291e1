/**
 * What the played servers do in replication, although some designs never would. `scenarios/liberties.ts` tries each.
 * Lab 07 uses them too.
 */
import { type Liberty, type NodeId, type Rule, typed } from '#course';
import * as raft from '#lab/shared/raft';
import { acknowledged } from './rules/stored-log.ts';
import { LARGE, ranges } from './worlds/domain.ts';

const { liberty } = typed<raft.RaftTypes>();

const endOf = ({ prevLogIndex, entries }: raft.AppendEntries): number => prevLogIndex + entries.length;

const withLimitedCommit = (request: raft.AppendEntries): raft.AppendEntries => ({
  ...request,
  leaderCommit: Math.min(request.leaderCommit, endOf(request)),
});

/** The leader in Raft's TLA+ specification never does this, and its follower takes leaderCommit as it is. */
const commitsAhead = (setting: raft.LibertySetting) =>
  liberty({
    ...setting,
    id: 'commits-ahead',
    does: 'sends a leaderCommit beyond the last index of its request',
    instead: ({ message }) =>
      message.type === 'appendEntries' && message.leaderCommit > endOf(message)
        ? [withLimitedCommit(message)]
        : undefined,
  });

/** The same entries, in requests of at most this many. */
function split(message: raft.AppendEntries, most: number, isFifo: boolean): raft.AppendEntries[] {
  const { prevLogIndex, prevLogTerm, entries } = message;
  // A script relies on all entries arriving. In a storm, the leader sends the rest after the reply.
  const end = isFifo ? entries.length : most;
  const requests: raft.AppendEntries[] = [];
  for (let start = 0; start < end; start += most) {
    const previous = { prevLogIndex: prevLogIndex + start, prevLogTerm: entries[start - 1]?.term ?? prevLogTerm };
    const request = { ...message, ...previous, entries: entries.slice(start, start + most) };
    requests.push(endOf(request) < endOf(message) ? withLimitedCommit(request) : request);
  }
  return requests;
}

/**
 * A program whose leader has any lower limit need not cope with the batches of ours, which then keep to the largest
 * `maxEntries`. Its own nodes try the sizes in between, in `long-backlog`.
 */
const sendsLargeBatches = (setting: raft.LibertySetting) =>
  liberty({
    ...setting,
    id: 'sends-large-batches',
    does: `sends as many as ${LARGE.batch} entries in a request`,
    instead({ node, message }, _, isFifo) {
      const most = raft.isJudged(node) ? LARGE.batch - 1 : ranges.maxEntries.to;
      return message.type === 'appendEntries' && message.entries.length > most
        ? split(message, most, isFifo)
        : undefined;
    },
  });

/** The leader in Raft's TLA+ specification sends one entry at a time. */
const sendsBatches = (setting: raft.LibertySetting) =>
  liberty({
    ...setting,
    id: 'sends-more-than-1',
    does: 'sends more than one entry in a request',
    instead: ({ message }, _, isFifo) =>
      message.type === 'appendEntries' && message.entries.length > 1 ? split(message, 1, isFifo) : undefined,
  });

const keyOf = (follower: NodeId, term: number): string => `${term} ${follower}`;

/** etcd's leader never does this, and its follower does not compare a heartbeat with its log. */
const beatsAhead = (setting: raft.LibertySetting) =>
  liberty<{ [followerInTerm: string]: number }>({
    ...setting,
    id: 'beats-ahead',
    does: 'sends an empty request with an index that the follower has not acknowledged',
    memory: {
      initial: () => ({}),
      note(matches, { node, message }) {
        const key = keyOf(node, message.term);
        if (acknowledged(message) > (matches[key] ?? 0)) matches[key] = acknowledged(message);
      },
    },
    instead({ to, message }, matches) {
      if (message.type !== 'appendEntries' || message.entries.length > 0) return undefined;
      const match = matches[keyOf(to, message.term)] ?? 0;
      if (message.prevLogIndex > match) return [raft.heartbeat(message.term, message.round)];
      return message.leaderCommit > match ? [withLimitedCommit(message)] : undefined;
    },
  });

const isRefusal = (message: raft.RaftMessage): message is raft.AppendReply =>
  message.type === 'appendReply' && !message.success;

/** A played follower has no hint for a request from an older term. A hint there means nothing, so any will do. */
const omitsHint = (setting: raft.LibertySetting) =>
  liberty({
    ...setting,
    id: 'omits-hint',
    does: 'refuses a request without a hint',
    instead: ({ message }) =>
      isRefusal(message) && message.conflictIndex === undefined
        ? [{ ...message, conflictIndex: 1, conflictTerm: message.term }]
        : undefined,
  });

/** Where a log is too short, some designs send 0, which is the term of no entry. */
const omitsConflictTerm = (setting: raft.LibertySetting) =>
  liberty({
    ...setting,
    id: 'omits-conflict-term',
    does: 'sends a conflictIndex without a conflictTerm',
    instead: ({ message }) =>
      isRefusal(message) && message.conflictIndex !== undefined && message.conflictTerm === undefined
        ? [{ ...message, conflictTerm: 0 }]
        : undefined,
  });

/** A failure is blamed on the first that cures it, and a heartbeat that is ahead may commit ahead too. */
export const replicationLiberties = (setting: raft.LibertySetting): Liberty[] => [
  sendsLargeBatches(setting),
  sendsBatches(setting),
  commitsAhead(setting),
  beatsAhead(setting),
  omitsHint(setting),
  omitsConflictTerm(setting),
  raft.refusesVotes(setting),
];

/**
 * Such a refusal pairs the follower's term with a round from an earlier one. If followers stay silent, any reply
 * of the leader's term can confirm a read. Lab 07 lacks this liberty, because `checkQuorum` requires the refusal.
 */
export const refusesOldRequests = (convention: Rule): Liberty =>
  liberty<{ [request: string]: true }>({
    id: 'refuses-old-requests',
    does: 'refuses an appendEntries or installSnapshot from an earlier term instead of staying silent',
    convention,
    watchedIn: ['old-requests'],
    alsoWatchedIn: ['old-snapshots'],
    memory: {
      initial: () => ({}),
      note(requests, { node, to, message }) {
        if (message.type === 'appendEntries' || message.type === 'installSnapshot')
          requests[`${node} ${to} ${message.term} ${message.round}`] = true;
      },
    },
    instead({ node, to, message }, requests) {
      if (message.type !== 'appendReply' && message.type !== 'snapshotReply') return undefined;
      // A script's replies have round 0, whatever they answer.
      const isOld = message.round !== 0 && !requests[`${to} ${node} ${message.term} ${message.round}`];
      const refuses = message.type === 'appendReply' ? !message.success : message.matchIndex === 0;
      return isOld && refuses ? [] : undefined;
    },
  });

/** The keys that a message has values or commands for, each with the index at which it does. */
function keysIn(message: raft.RaftMessage): { key: string; index: number }[] {
  if (message.type === 'installSnapshot')
    return message.data.store.map(({ key }) => ({ key, index: message.lastIncludedIndex }));
  if (message.type !== 'appendEntries') return [];
  return message.entries.flatMap(({ command }, offset) =>
    command.type === 'client' ? { key: command.op.key, index: message.prevLogIndex + 1 + offset } : [],
  );
}

/** If no snapshot ever lacks a key, a follower can write it over its old store. */
export const omitsEmptyKeys = (convention: Rule): Liberty =>
  liberty<{ [quotedKey: string]: { key: string; index: number } }>({
    id: 'omits-empty-keys',
    does: 'leaves a key with an empty value out of its snapshot',
    convention,
    watchedIn: ['emptied-key'],
    memory: {
      initial: () => ({}),
      note(firstUses, { message }) {
        for (const use of keysIn(message)) {
          const quoted = JSON.stringify(use.key); // it may be __proto__
          if (use.index < (firstUses[quoted]?.index ?? Infinity)) firstUses[quoted] = use;
        }
      },
    },
    instead({ message }, firstUses) {
      if (message.type !== 'installSnapshot') return undefined;
      const { data, lastIncludedIndex } = message;
      const listed = new Set(data.store.map(({ key }) => key));
      const omitted = Object.values(firstUses).filter(
        ({ key, index }) => index <= lastIncludedIndex && !listed.has(key),
      );
      if (omitted.length === 0) return undefined;
      const store = [...data.store, ...omitted.map(({ key }) => ({ key, value: '' }))];
      return [{ ...message, data: { ...data, store } }];
    },
  });
