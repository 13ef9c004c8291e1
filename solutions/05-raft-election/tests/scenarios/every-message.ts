/**
 * Delivers every message to one server in every situation, halfway through its timeout. The silence that follows shows
 * what happened to its timers. Storms reach some of these pairs only by luck, and their random timeouts obscure a wrong
 * reset.
 */
import { type NodeId, type Script, script, type Test } from '#course';
import * as raft from '#lab/05-raft-election';

const { crash, may, reboot, wait } = script;
const { appendReply, heartbeat, preVote, preVoteReply, requestVote, says, voteReply } = raft;

/** The heartbeat interval, in ms. */
const INTERVAL = 50;

interface Situation {
  readonly role: raft.Role;
  readonly term: number;
  readonly script: Script;
}

/**
 * How a follower of this term, which has not voted, gets into each situation. p1 is the leader, if another server is.
 */
function situations(term: number, { preVote: asksFirst, log }: raft.Setup): Situation[] {
  const asks = (type: 'requestVote' | 'preVote') => raft.asksForVotes(term + 1, type, INTERVAL);
  const timesOut = [
    may(raft.becomes('s1', asksFirst ? 'preCandidate' : 'candidate'), 300),
    asks(asksFirst ? 'preVote' : 'requestVote'),
  ];
  const stands = asksFirst ? [timesOut, says('p1', preVoteReply(term, term + 1)), asks('requestVote')] : timesOut;
  const leads = [stands, says('p1', voteReply(term + 1))];
  return [
    ...(asksFirst ? [{ role: 'preCandidate', term, script: timesOut } as const] : []),
    { role: 'candidate', term: term + 1, script: stands },
    { role: 'leader', term: term + 1, script: leads },
    { role: 'follower', term, script: [] },
    { role: 'follower', term, script: says('p1', requestVote(term, log)) },
    { role: 'follower', term, script: says('p1', heartbeat(term)) },
    { role: 'follower', term, script: says('p1', heartbeat(term - 5)) },
    { role: 'follower', term: term + 1, script: [stands, says('p1', heartbeat(term + 1))] },
    { role: 'follower', term: term + 2, script: [leads, says('p1', appendReply(term + 2, false))] },
  ];
}

/** What correct servers can send to s1 in that situation. */
function messages(
  { role, term: own }: Situation,
  { preVote: asksFirst, log }: raft.Setup,
): [NodeId, raft.RaftMessage][] {
  const old = own - 5; // s1 was not leader in that term
  const fromP2 = [own, own + 1, old].flatMap((term) => [
    ...(log === undefined ? [[]] : [log, []]).flatMap((theirs) => [
      requestVote(term, theirs),
      ...(asksFirst ? [preVote(term, theirs)] : []),
    ]),
    voteReply(term, false),
    appendReply(term, false),
    ...(asksFirst ? [preVoteReply(term, own + 1, false), preVoteReply(term, own + 1, term <= own)] : []),
  ]);
  if (role === 'candidate' || role === 'leader') fromP2.push(voteReply(own));
  const fromP1 = [requestVote(own, log), requestVote(own + 1, log), heartbeat(old), heartbeat(own + 1)];
  if (role !== 'leader') fromP1.push(heartbeat(own));
  const from =
    (sender: NodeId) =>
    (message: raft.RaftMessage): [NodeId, raft.RaftMessage] => [sender, message];
  return [...fromP2.map(from('p2')), ...fromP1.map(from('p1'))];
}

/** Each case has its own ten terms and its own boot. */
function allCases(setup: raft.Setup) {
  const cases = situations(10, setup).flatMap((situation, s) => messages(situation, setup).map((_, m) => ({ s, m })));
  const scripts = cases.map(({ s, m }, nth) => {
    const term = 10 * (nth + 1);
    const situation = situations(term, setup)[s]!; // both lists have the same length in every term
    const [from, message] = messages(situation, setup)[m]!;
    return [
      says('p1', heartbeat(term)), // the only message whose term every design adopts
      reboot('s1'),
      situation.script,
      wait(100),
      says(from, message),
      says('p2', requestVote(1), 260), // its answer shows what is stored
      says('p2', voteReply(1, false)), // a server without timers has no other handler to judge
    ];
  });
  const world = raft.amongScripted(3, 700 * cases.length, { heartbeatInterval: INTERVAL, ...setup });
  return { world, script: [scripts, crash('s1')] };
}

const title = 'a server in each role receives each message, with an older, equal and newer term';
const withLog = { preVote: true, term: 2, log: [1, 2] };
const preVoteRules = [raft.preVoteAnswered, raft.preVoteFirst, ...raft.earlierParts];

export const everyMessageTests: readonly Test[] = [
  raft.partB.scenario({
    id: 'every-case',
    title,
    ownRule: raft.noLateElection,
    properties: [...raft.voteRules, ...raft.timerRules],
    ...allCases({}),
  }),
  raft.partC.scenario({
    id: 'every-case-logs',
    title: `with a log, ${title}`,
    ownRule: raft.staleLogRefused,
    properties: [...raft.voteRules, ...raft.logRules, ...raft.timerRules],
    ...allCases({ ...withLog, preVote: false }),
  }),
  raft.partD.scenario({
    id: 'every-case-pre-vote',
    title: `with preVote, ${title}`,
    ownRule: raft.preVoteAnswered,
    properties: preVoteRules,
    ...allCases(withLog),
  }),
  raft.partD.scenario({
    id: 'every-case-quorum',
    title: `with both options, ${title}`,
    ownRule: raft.leaderStickiness,
    properties: [raft.leaderStickiness, ...preVoteRules],
    ...allCases({ ...withLog, checkQuorum: true }),
  }),
];
