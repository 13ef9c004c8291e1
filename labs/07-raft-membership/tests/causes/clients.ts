/** Why a client is not served while the configuration changes. */

import * as raft from '#lab/06-raft-replication';
import { describeRequest, mayTransferFor } from '../rules/requests.ts';
import { starvesClients } from '../rules/waits.ts';
import { ackOf, answerOf, isPast, type Leader, openAt } from './leadership.ts';
import { neverGivesUp } from './operator.ts';
import { areQuorum } from './quorums.ts';
import { changeIn, type Handler, operatorRequestIn, type Run } from './run.ts';

/** The last handler in which the client that the violation names asked a leader, or else any server. */
export function awaitedClient({ violation, handlers }: Run): Handler | undefined {
  const client = raft.awaitedOperationOf(violation)?.client;
  const type = starvesClients.detailsOf(violation)?.type;
  const fitting = handlers.filter(
    ({ request }) =>
      request !== undefined && 'client' in request && (request.client === client || request.type === type),
  );
  return fitting.findLast(({ before }) => before?.role === 'leader') ?? fitting.at(-1);
}

function commandDropped(leader: Leader, asked: Handler): string | undefined {
  const open = openAt(leader, asked);
  const request = open && operatorRequestIn(open);
  if (open === undefined || request === undefined) return undefined;
  const meanwhile =
    `${leader.node} does not append the command that it receives in #${asked.n}, ` +
    `while ${describeRequest(request)} is open`;
  if (!mayTransferFor(request, leader.node)) return `${meanwhile}. Only a transfer may stop commands.`;
  const timeout = answerOf(leader, request.id) === undefined ? neverGivesUp(leader, open) : undefined;
  return timeout && `${meanwhile}. ${timeout}`;
}

export function notServed(leader: Leader, asked: Handler): string | undefined {
  const { run, node, log, reign, configuration } = leader;
  const { request } = asked;
  if (request === undefined || 'id' in request || !reign.includes(asked)) return undefined;
  const isIt = (it: object | null) =>
    it !== null && 'client' in it && it.client === request.client && 'seq' in it && it.seq === request.seq;
  const later = reign.filter(({ n }) => n >= asked.n);
  if (later.some(({ outputs }) => outputs.some((it) => it.type === 'reply' && isIt(it)))) return undefined;
  const changed = later.find(changeIn);
  if (request.type === 'read') {
    const backers = run.nodes
      .map((it) => it.node)
      .filter((id) => raft.isVoter(configuration, id) && (id === node || ackOf(leader, id, 1, asked.n)));
    if (changed === undefined || !areQuorum(backers, configuration)) return undefined;
    return (
      `The configuration changes in #${changed.n} while the read waits, and a quorum of the latest backs ${node}: ` +
      `${raft.describeVotes(new Set(backers), configuration)}. Keep waiting reads, and check them against that quorum.`
    );
  }
  const applied = later.find(({ outputs }) => outputs.some((it) => it.type === 'applied' && isIt(it.command)));
  if (applied !== undefined) {
    if (!raft.awaitedOperationOf(run.violation)?.isReply || !changed || changed.n > applied.n) return undefined;
    return (
      `${node} applies the command in #${applied.n}, but does not reply. ` +
      `The command waited across the change in #${changed.n}.`
    );
  }
  const isAppended = [...log.entries, ...reign.flatMap(raft.appendsIn)].some(({ command }) => isIt(command));
  return isAppended || !isPast(leader, asked) ? undefined : commandDropped(leader, asked);
}
