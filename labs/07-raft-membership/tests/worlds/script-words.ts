/**
 * Requests, entries and instructions for this lab's scripts. The instructions wait long enough for the slowest design
 * that the handout allows.
 */
import { type Instruction, type NodeId, type RequestPlan, type Script, script, typed, type Watch } from '#course';
import * as raft from '#lab/06-raft-replication';
import type { MembershipTypes } from '../protocol.ts';
import { describeRequest, fulfils } from '../rules/requests.ts';
import { changeNotMade, doesNotLead } from '../rules/waits.ts';
import { configuration, entriesOf } from './clusters.ts';

const { ask, expect, may, never, output, reboot, wait } = script;
const { whereOutput } = typed<MembershipTypes>();

export { carriesChange } from './clusters.ts';

export const addLearner = (id: number, server: NodeId): raft.Change => ({ type: 'addLearner', id, server });
export const promote = (id: number, server: NodeId): raft.Change => ({ type: 'promote', id, server });
export const remove = (id: number, server: NodeId): raft.Change => ({ type: 'remove', id, server });
/** `voters`: "s1 s2" */
export const reconfigure = (id: number, voters: string): raft.Change => ({
  type: 'reconfigure',
  id,
  voters: voters.split(' ').filter(Boolean),
});
export const transfer = (id: number, server: NodeId): raft.OperatorRequest => ({ type: 'transfer', id, server });

/** A configuration entry. The arguments are as for `configuration`. */
export const change = (term: number, voters: string, learners?: string): raft.Entry => ({
  term,
  command: { type: 'configuration', ...configuration(voters, learners) },
});

/** Builds the messages of a leader whose log has these entries. */
export const messagesFor = (term: number, entries: readonly raft.Entry[]) =>
  raft.messagesOf(
    term,
    entries.map((it) => it.term),
    [],
    (index) => entries[index - 1] as raft.Entry, // within the log
  );

/**
 * A scripted leader whose `log` lists entries, or just the terms of commands. It sends s1 the entries after
 * `prevLogIndex`, up to `last`.
 */
export function leaderOf(id: NodeId, term: number, log: readonly (number | raft.Entry)[]) {
  const { append } = messagesFor(term, entriesOf(log));
  return (...piece: Parameters<typeof append>): Script => raft.says(id, append(...piece));
}

/** How long a settled leader may take for a change or transfer, and for a promotion, in ms including the tolerance. */
export const CHANGE = raft.PATIENCE + raft.MOMENT;
export const PROMOTION = 12 * raft.INTERVAL + raft.MOMENT;
/** For `reconfigure`, at a leader whose timeout is 200 ms. */
export const JOINT = PROMOTION + 10 * 200 + CHANGE;

const timeFor = ({ type }: raft.OperatorRequest): number =>
  type === 'reconfigure' ? JOINT : type === 'promote' ? PROMOTION : CHANGE;

/** The server wins and commits an entry from its term. A design without a no-op needs a command to do so. */
export const takesOffice = (node: NodeId, client = 'ann'): Script => [
  raft.leads(node),
  raft.commits(node, raft.put(client, 1, 'a')),
];

/** Waits until every learner that is up has been caught up for two heartbeat intervals. */
export const learnersKeepUp: Instruction = wait(2 * raft.INTERVAL + raft.MOMENT);

export const answers = (node: NodeId, { id }: raft.OperatorRequest): Watch => output(node, { id });

/** Sends the request and continues after a moment, whatever the outcome. */
export const requests = (node: NodeId, request: raft.OperatorRequest, ms = raft.MOMENT): Script => [
  ask(node, request),
  wait(ms),
];

/** Sends the request and continues after the answer, which the rules judge. */
export const orders = (node: NodeId, request: raft.OperatorRequest): Script => [
  ask(node, request),
  may(answers(node, request), timeFor(request)),
];

const expectChanged = (node: NodeId, request: raft.Change, within = timeFor(request)): Instruction =>
  expect(
    output(node, { type: 'changed', id: request.id }),
    within,
    `The request ${describeRequest(request)} should succeed, ` +
      `but ${node} does not answer \`changed\` within ${within} ms, including the tolerance.`,
  );

/** A missing `changed` violates the scenario's own rule. An immediate refusal ends the run at once. */
export const makes = (node: NodeId, request: raft.Change): Script => [
  ask(node, request),
  never(output(node, { type: 'refused', id: request.id }), 0.1, `${node} refuses ${describeRequest(request)}.`),
  expectChanged(node, request),
];

export const expectRefusal = (
  node: NodeId,
  request: raft.OperatorRequest,
  reason: raft.Reason,
  within = CHANGE,
): Instruction =>
  expect(
    output(node, { type: 'refused', id: request.id, reason }),
    within,
    `The request ${describeRequest(request)} should be refused with \`${reason}\`, ` +
      `but ${node} does not give that answer within ${within} ms, including the tolerance.`,
  );

/** A missing reply violates the scenario's own rule. */
export const serves = (node: NodeId, client: string): Script => raft.gets(node, raft.put(client, 1, 'x'));

/** Some server must apply a configuration that matches the change, whichever server is leader by then. */
export function expectConfiguration(request: raft.Change, within: number): Instruction {
  const where = whereOutput(
    (value) => value.type === 'applied' && value.command.type === 'configuration' && fulfils(value.command, request),
  );
  const fields = { type: 'applied', command: { type: 'configuration' } };
  return expect({ kind: 'output', where, fields }, within, changeNotMade({ change: request, within }));
}

export const expectLeader = (node: NodeId, within = CHANGE): Instruction =>
  expect(raft.becomes(node, 'leader'), within, doesNotLead({ node, within, hasTolerance: within === CHANGE }), {
    blames: raft.withItsLeader(node),
  });

/**
 * A leader asked to leave may hand over instead, so from `at` ms the operator repeatedly asks the other servers too.
 */
export const askingOthers = (request: raft.Change, others: string, at: number): RequestPlan[] =>
  [0, 1, 2, 3].flatMap((round) =>
    others.split(' ').map((node, index) => ({
      at: at + round * raft.PATIENCE,
      node,
      request: { ...request, id: 100 + 10 * round + index },
    })),
  );

/** From `from` ms on, each of these servers receives the request at growing intervals. */
export const retrying = (request: raft.MembershipRequest, servers: string, from = 1600): RequestPlan[] =>
  [0, 400, 1200, 3000, 7000, 15_000, 25_000].flatMap((after, round) =>
    servers.split(' ').map((node, index) => ({
      at: from + after,
      node,
      request: 'id' in request ? { ...request, id: 100 + 10 * round + index } : request,
    })),
  );

/** Among the voters s1, s2 and p1: p1 claims this term, and s1 wins the next one, without a restart. */
export const leadsAgain = (term: number): Script => [
  raft.says('p1', raft.heartbeat(term)),
  wait(raft.MOMENT),
  reboot('s2'),
  raft.leads('s1'),
];
