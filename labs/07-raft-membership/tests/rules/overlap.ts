/**
 * The invariant behind all the other rules. It is violated when disjoint sets of servers make contradictory decisions.
 * Model checks use it too.
 */
import { causeOf, type NodeId, type Ref, typed, Violation, violationKind } from '#course';
import * as raft from '#lab/06-raft-replication';
import { disjointQuorums } from '../causes/overlap.ts';
import type { MembershipTypes } from '../protocol.ts';

const { nodeRule } = typed<MembershipTypes>();

interface Decision {
  readonly node: NodeId;
  readonly term: number;
  readonly carriers: readonly NodeId[];
  readonly configuration: raft.Configuration;
  readonly ref: Ref;
}

interface Decisions {
  readonly servers: readonly NodeId[];
  /** By term. */
  readonly wins: { [term: number]: Decision & { readonly log: raft.StoredLog } };
  /** The last commit of each term. By Log Matching it represents all earlier ones. */
  readonly commits: { [term: number]: Decision & { readonly index: number; readonly entryTerm: number } };
}

type Win = Decisions['wins'][number];
type Commit = Decisions['commits'][number];

const textOf = (decision: Win | Commit): string =>
  'log' in decision
    ? `${decision.node} wins term ${decision.term}`
    : `${decision.node} commits ${decision.index}@${decision.entryTerm}`;

const contradict = (win: Win, other: Win | Commit): boolean =>
  'log' in other
    ? other.term === win.term && other.node !== win.node
    : other.term < win.term && !raft.holds(win.log, other.index, other.entryTerm);

const carried = (it: Win | Commit) => `${textOf(it)} with ${raft.describeVotes(it.carriers, it.configuration)}`;

/** `index` and `term`: those of the entry that is committed, unless both decisions are wins. */
const decidesApart = violationKind(
  ({
    first,
    second,
    winner,
    index,
  }: {
    first: Win | Commit;
    second: Win | Commit;
    winner: NodeId;
    index?: number;
    term?: number;
  }) =>
    `${carried(first)}, and ${carried(second)}: no server is in both.` +
    (index === undefined ? '' : ` The log of ${winner} lacks that entry.`),
);

function apart(first: Win | Commit, second: Win | Commit, servers: readonly NodeId[]): Violation | undefined {
  const [win, other] = 'log' in first ? [first, second] : [second, first];
  if (!('log' in win) || !contradict(win, other) || first.carriers.some((id) => second.carriers.includes(id)))
    return undefined;
  const decisions = [first, second].map((it) => {
    const { voters, next } = it.configuration;
    return { text: textOf(it), carriers: it.carriers, voters: next === null ? [voters] : [voters, next] };
  });
  const subject = { kind: 'status', path: ['log' in second ? 'role' : 'commitIndex'] } as const;
  const entry = 'index' in other && { index: other.index, term: other.entryTerm };
  return new Violation(
    { facts: [first.ref, second.ref], subject, nodes: [first.node, second.node], drawing: { servers, decisions } },
    decidesApart({ first, second, winner: win.node, ...entry }),
  );
}

/** The votes and acknowledgements that a server has received in `term`. */
interface Received {
  readonly term: number;
  readonly votes: { [from: NodeId]: true };
  readonly matches: { [from: NodeId]: number };
}

const nothingReceived = (term: number): Received => ({ term, votes: {}, matches: {} });

export const quorumsOverlap = nodeRule({
  id: 'quorums-overlap',
  class: 'safety',
  isGuarantee: true,
  rule:
    'The quorum that elects a leader overlaps that of any other leader in its term, and that of any earlier commit ' +
    'that the leader lacks.',
  source: 'thesis §4.1',
  cause: [causeOf(decidesApart, disjointQuorums)],
  lecture: 'why-it-is-safe',
  goal: 'two terms have a leader',
  perNode: raft.leadingLog,
  memory: () => nothingReceived(0),
  shared: ({ nodes }): Decisions => ({ servers: nodes, wins: {}, commits: {} }),
  on: {
    deliver({ from, message }, { memory }) {
      if (message.term !== memory.term) return;
      const index = raft.acknowledged(message);
      if (index > (memory.matches[from] ?? 0)) memory.matches[from] = index;
      if (message.type === 'voteReply' && message.granted) memory.votes[from] = true;
    },
    status({ node, ref, before, after }, { log, newer, memory }, { servers, wins, commits }) {
      const index = after.commitIndex;
      const term = raft.termLed({ before, after, message: newer });
      const { votes, matches } = term === memory.term ? memory : nothingReceived(after.term);
      if (after.term !== memory.term) Object.assign(memory, nothingReceived(after.term));
      if (term === undefined) return false;
      const { configuration } = before ?? after;
      const made: (Win | Commit)[] = [];
      const carriers = (has: (id: NodeId) => boolean) => servers.filter((id) => id === node || has(id));
      if (before?.role !== 'leader') {
        const copy = raft.copyOf(log);
        made.push({ node, term, ref, configuration, carriers: carriers((id) => id in votes), log: copy });
      }
      const entryTerm = index > (before?.commitIndex ?? 0) ? raft.termAt(log, index) : undefined;
      if (entryTerm !== undefined) {
        const counted = raft.configurationIndexOf(log) <= index ? after.configuration : configuration;
        const having = carriers((id) => (matches[id] ?? 0) >= index);
        made.push({ node, term, ref, configuration: counted, carriers: having, index, entryTerm });
      }
      for (const decision of made) {
        for (const earlier of [...Object.values(wins), ...Object.values(commits)]) {
          const violation = apart(earlier, decision, servers);
          if (violation !== undefined) return violation;
        }
        if ('log' in decision) wins[term] = decision;
        else commits[term] = decision;
      }
      return Object.keys(wins).length > 1;
    },
  },
});
