/** Runs of lab 05's solution and of its known-wrong variants, among three servers. */
import type { MessageMatch } from '#course';
import { figure, filters, type NodeView, script } from '#figure';
import * as raft from '#lab/05-raft-election';

const { crash, restart, wait } = script;
const { calm, cluster, timeout } = raft;

/** Servers whose timeouts are fixed, so that the scenario decides which server campaigns when. */
const servers = (timeouts: readonly number[], setup: raft.Setup = {}) =>
  cluster(...timeouts.map((ms) => ({ ...timeout(ms), ...setup })));

const roleAndTerm = ({ status: { role, term } }: NodeView) => ({ role, term });
const withVote = ({ status: { role, term, votedFor } }: NodeView) => ({ role, term, votedFor });
const roleOnly = ({ status: { role } }: NodeView) => ({ role });
const withLog = (view: NodeView) => ({ ...roleAndTerm(view), log: view.log('log').map(({ term }) => term) });

/** A message's type, its term, and the answer if it is a reply. */
function label(message: { type: string; term: number; granted?: boolean; success?: boolean }): string {
  const answer = message.granted ?? message.success;
  const typeAndTerm = `${message.type} ${message.term}`;
  if (answer === undefined) return typeAndTerm;
  return `${typeAndTerm} ${answer ? '✓' : '✗'}`;
}

/** Like the label, but a vote request also shows where the candidate's log ends. */
const withLastEntry = (message: { type: string; term: number; lastLogTerm?: number; lastLogIndex?: number }): string =>
  message.type === 'requestVote'
    ? `${label(message)}, lastLogTerm=${message.lastLogTerm}, lastLogIndex=${message.lastLogIndex}`
    : label(message);

/** Later than the end of any run here. */
const late = (match: MessageMatch) => filters.delay(match, 1000);

const lab05 = { lab: '05', test: 'first-election', state: roleAndTerm, label };

export const election = figure({
  ...lab05,
  world: calm(servers([150, 220, 280]), 170),
  state: withVote,
  marks: [
    's1: timer election … role=candidate',
    's2 receives requestVote … votedFor=s1',
    's1 receives voteReply … role=leader',
    's3 receives appendEntries … leader=s1',
  ],
  to: 's2 receives appendEntries',
});

export const pausedLeader = figure({
  ...lab05,
  properties: [raft.stepsDown, raft.staleTermRefused, raft.electionSafety],
  world: calm(servers([150, 200, 400]), 420, {
    faults: [{ kind: 'pause', node: 's1', at: 170, for: 210 }],
    network: { delay: 2, filters: [late({ from: 's2', to: 's1', window: [170, 380] })] },
  }),
  from: 's1 pauses',
  marks: [
    's2 receives voteReply … role=leader … term=2',
    's1: timer heartbeat',
    's2 receives appendEntries … term=1 … success=false',
    's1 receives appendReply … role=follower … term=2',
  ],
});

export const forgottenVote = figure({
  ...lab05,
  variant: 'vote-not-restored',
  world: calm(servers([150, 400, 200]), 210, {
    network: {
      delay: 2,
      filters: [late({ from: 's1', to: 's3' }), late({ from: 's3', to: 's1' })],
    },
  }),
  script: [wait(170), crash('s2'), wait(10), restart('s2')],
  state: withVote,
  breaks: 'election-safety',
  marks: [
    's2 receives requestVote … votedFor=s1',
    's1 receives voteReply … role=leader, term=1',
    's2 restarts … term=1, votedFor=null',
    's2 receives requestVote … votedFor=s3',
    's3 receives voteReply … role=leader, term=1',
  ],
  never: ['… term=2'],
});

export const starvedCandidate = figure({
  ...lab05,
  variant: 'newer-term-resets',
  properties: [raft.refusalKeepsTimer],
  world: calm(
    cluster(
      { ...timeout(150), term: 1, log: [1] },
      { ...timeout(200), term: 1, log: [1, 1] },
      { term: 1, log: [1, 1] },
    ),
    500,
  ),
  script: [crash('s3')],
  starts: true,
  state: withLog,
  label: withLastEntry,
  hide: ['… is lost'],
  breaks: 'refusal-keeps-timer',
  marks: [
    's2 receives requestVote … term=2 … granted=false',
    's2 receives requestVote … term=3 … granted=false',
    's2 receives requestVote … term=4 … granted=false',
  ],
  never: ['s2: timer election', '… role=leader'],
});

export const splitVote = figure({
  ...lab05,
  world: calm(cluster({}, {}, {}), 600, { network: { delay: 10 } }),
  script: [crash('s3')],
  state: withVote,
  hide: ['… is lost'],
  seed: 41,
  marks: [
    's1: timer election … term=1',
    's2: timer election … term=1',
    's2: timer election … term=2',
    's2 receives voteReply … role=leader, term=2',
  ],
  never: ['… role=leader, term=1'],
});

export const staleLog = figure({
  ...lab05,
  properties: [raft.staleLogRefused, raft.freshLogAccepted, raft.leaderUpToDate],
  world: calm(
    cluster(
      { ...timeout(150), term: 2, log: [1, 1, 1] },
      { ...timeout(200), term: 2, log: [1, 2] },
      { ...timeout(280), term: 2, log: [1, 2, 2] },
    ),
    210,
  ),
  starts: true,
  state: withLog,
  label: withLastEntry,
  marks: [
    's2 receives requestVote … term=3 … granted=false',
    's1 receives requestVote … term=4 … granted=true',
    's3 receives requestVote … term=4 … granted=false',
    's2 receives voteReply … role=leader, term=4',
  ],
  never: ['s1 receives voteReply … granted=true'],
});

export const preVoteAlone = figure({
  ...lab05,
  properties: [raft.preVoteFirst, raft.preVoteAnswered, raft.electionSafety],
  world: calm(servers([150, 400, 200], { preVote: true }), 400, {
    faults: [{ kind: 'partition', at: 170, for: 230, sides: [['s1'], ['s3']] }],
  }),
  state: roleOnly,
  from: 'partition',
  marks: [
    's3: timer election … role=preCandidate',
    's2 receives preVote … granted=true',
    's3 receives voteReply … role=leader, term=2',
    's1 receives appendReply … role=follower',
  ],
});

export const deafLeader = figure({
  ...lab05,
  properties: [raft.checkQuorum, raft.leaderStickiness, raft.electionSafety],
  world: calm(
    cluster(...[timeout(150), timeout(160), { electionTimeoutMin: 160 }].map((it) => ({ ...it, checkQuorum: true }))),
    630,
    {
      faults: [{ kind: 'partition', at: 170, for: 530, sides: [['s2', 's3'], ['s1']], oneWay: true }],
    },
  ),
  state: roleOnly,
  from: 'partition',
  hide: ['… timer contact fires'],
  marks: [
    's1: timer quorum … role=follower, term=1, votedFor=s1',
    's1: timer election … term=2',
    's2 receives voteReply … role=leader, term=2',
  ],
  never: ['… receives requestVote … from s1 … currentTerm:2'],
});
