/** Messages and instructions for scripts in which the peers of s1 are scripted. */
import { type Instruction, type NodeId, type Script, script, type Watch } from '#course';
import type { RaftMessage, Role } from '../../messages.ts';
import { endOf } from '../protocol.ts';
import { SILENCE } from '../rules/timeouts.ts';
import { DELAY } from './clusters.ts';

const { ask, assume, expect, may, sendsMatching, status, wait } = script;

/** `log`: the terms of the sender's entries. */
export const requestVote = (term: number, log: readonly number[] = []): RaftMessage => ({
  type: 'requestVote',
  term,
  ...endOf(log),
});
export const preVote = (term: number, log: readonly number[] = []): RaftMessage => ({
  type: 'preVote',
  term,
  ...endOf(log),
});
export const voteReply = (term: number, granted = true): RaftMessage => ({ type: 'voteReply', term, granted });
export const preVoteReply = (term: number, asked: number, granted = true): RaftMessage => ({
  type: 'preVoteReply',
  term,
  asked,
  granted,
});
export const heartbeat = (term: number, round = 0): RaftMessage => ({
  type: 'appendEntries',
  term,
  prevLogIndex: 0,
  prevLogTerm: 0,
  entries: [],
  leaderCommit: 0,
  round,
});
export const appendReply = (term: number, success = true): RaftMessage => ({
  type: 'appendReply',
  term,
  success,
  round: 0,
  matchIndex: 0,
});

/** By then, a message that has been sent has arrived, unless the script holds it back. In ms. */
export const ARRIVED = DELAY + 1;

/**
 * A scripted server sends s1 a message, and the script continues after `ms`. By default, that is once s1 has handled
 * it. Before a reply, the server waits for what s1 has just sent, because nobody can answer a request in flight.
 */
export function says(from: NodeId, message: RaftMessage, ms = ARRIVED): Script {
  const sending = ask(from, { to: 's1', message });
  if (!message.type.endsWith('Reply')) return [sending, wait(ms)];
  return [wait(ARRIVED), sending, wait(Math.max(ARRIVED, ms - ARRIVED))];
}

/** The server changes to this role, in this term or in any. */
export const becomes = (node: NodeId, role: Role, term?: number): Watch =>
  status(node, term === undefined ? { role } : { role, term });

/** Waits for s1 to time out. The limit is generous, because a separate rule catches timeouts that are too long. */
export const stands = (term: number, role: Role = 'candidate'): Instruction =>
  assume(becomes('s1', role, term), 450, `s1 heard from no leader, but did not become ${role} in term ${term}.`);

/**
 * Comes before the first reply of an election, because s1 may send its requests up to a heartbeat interval after its
 * status has changed, plus the tolerance of half an interval. By default, `interval` is the longest in such a script.
 */
export function asksForVotes(
  term: number,
  type: 'requestVote' | 'preVote' = 'requestVote',
  interval = 100,
): Instruction {
  const where = (message: unknown) => Object(message).term === term;
  return may(sendsMatching({ from: 's1', type, where }), 1.5 * interval);
}

/** s1, whose timeout is 200 ms, must start an election. `why` starts the sentence that says it did not. */
export const standsAgain = (why: string): Instruction =>
  expect(becomes('s1', 'candidate'), SILENCE * 200, `${why}, but s1 did not start an election.`);

/** s1 times out, and p1 votes for it: a majority of two or three servers. */
export const wins = (term: number): Script => [stands(term), asksForVotes(term), says('p1', voteReply(term))];
