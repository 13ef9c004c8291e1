/** Why the operator's request is not carried out. */
import { type DetailedViolation, firstOf, type NodeId } from '#course';
import * as raft from '#lab/06-raft-replication';
import { describeRequest, isValid, resultOf } from '../rules/requests.ts';
import {
  answersNoRequest,
  changeNotMade,
  doesNotCarryOut,
  doesNotLead,
  retriesInVain,
  starvesOperator,
} from '../rules/waits.ts';
import { ackOf, answerOf, isPast, type Leader, openAt } from './leadership.ts';
import { notRepaired } from './replication.ts';
import { changeIn, type Handler, operatorRequestIn, type Run } from './run.ts';

/** Whether the violation is about this request. */
function isAwaited(violation: DetailedViolation, request: raft.OperatorRequest): boolean {
  const successor = doesNotLead.detailsOf(violation)?.node;
  if (successor !== undefined) return request.type === 'transfer' && request.server === successor;
  const retried = (retriesInVain.detailsOf(violation) ?? changeNotMade.detailsOf(violation))?.change;
  if (retried !== undefined) return request.type !== 'transfer' && isSameChange(request, retried);
  const single = doesNotCarryOut.detailsOf(violation) ?? starvesOperator.detailsOf(violation);
  const requests = single ? [single.request] : answersNoRequest.detailsOf(violation)?.requests;
  if (requests !== undefined) return requests.some(({ id }) => id === request.id);
  // A script waits for an answer, or forbids one.
  return Object(violation.absent?.pattern ?? violation.subject?.value).id === request.id;
}

/** A retry has another id. */
const isSameChange = (one: raft.Change, other: raft.Change): boolean =>
  one.type === other.type && raft.sameServers(serversIn(one), serversIn(other));

export const serversIn = (request: raft.OperatorRequest): readonly NodeId[] =>
  request.type === 'reconfigure' ? request.voters : [request.server];

/** The handler that received the request that the violation is about. */
export function awaitedRequest({ violation, handlers }: Run): Handler | undefined {
  const fitting = handlers.filter((it) => {
    const request = operatorRequestIn(it);
    return request !== undefined && isAwaited(violation, request);
  });
  return fitting.findLast(({ before }) => before?.role === 'leader') ?? fitting.at(-1);
}

export function wrongId({ run, reign, node }: Leader): string | undefined {
  const ids = new Set(run.handlersOf(node).map((it) => operatorRequestIn(it)?.id));
  return firstOf(reign, ({ n, outputs }) =>
    firstOf(outputs, (it) =>
      'id' in it && !ids.has(it.id) ? `In #${n}, ${node} answers id ${it.id}, which it never received.` : undefined,
    ),
  );
}

/** For a request that the leader has not answered, and should have given up on. */
export function neverGivesUp(leader: Leader, asked: Handler): string | undefined {
  const isLong = ({ ms }: { readonly ms: number }) => ms > leader.options.heartbeatInterval;
  const timer = asked.timersSet.find(isLong)?.name;
  if (timer === undefined)
    return `${leader.node} sets no timeout in #${asked.n}, so check what else should end the wait.`;
  const set = `The timer \`${timer}\` from #${asked.n}`;
  for (const handler of leader.reign.filter(({ n }) => n >= asked.n)) {
    if (handler.timer === timer) return undefined;
    const last = handler.event.effects.findLast(
      (it) => (it.kind === 'set-timer' || it.kind === 'cancel-timer') && it.name === timer,
    );
    if (last?.kind === 'cancel-timer') return `${set} is cancelled in #${handler.n}.`;
    if (last !== undefined && handler !== asked) return `${set} is postponed in #${handler.n}.`;
  }
  return undefined;
}

function notHandedOver(leader: Leader, asked: Handler, successor: NodeId): string | undefined {
  const { run, node, log, reign } = leader;
  const answered = answerOf(leader, operatorRequestIn(asked)?.id ?? 0)?.handler.n ?? Infinity;
  const during = reign.filter(({ n }) => n >= asked.n && n < answered);
  if (during.some(({ sends }) => sends.some(({ message }) => message.type === 'timeoutNow'))) {
    const told = run.handlersOf(successor).find(({ n, message }) => n > asked.n && message?.type === 'timeoutNow');
    if (told === undefined) return undefined;
    if (told.after?.term === told.before?.term)
      return `${successor} receives timeoutNow in #${told.n}, and does not stand.`;
    if (told.sends.some(({ message }) => message.type === 'requestVote' && !message.transfer))
      return `${successor} stands in #${told.n}, but without transfer: true.`;
    return undefined;
  }
  const appended = during.find((it) => it !== asked && raft.appendsIn(it).length > 0);
  const level = ackOf(leader, successor, raft.lastIndexOf(log));
  if (level !== undefined && level.n < answered && isPast(leader, level)) {
    const when = level.n < asked.n ? 'before' : 'after';
    return (
      `${successor} acknowledges the whole log in #${level.n}, ${when} the request in #${asked.n}, but ${node} sends ` +
      'no timeoutNow. Check both when the request arrives and on each reply.'
    );
  }
  return (
    notRepaired(leader, successor) ??
    (appended &&
      `${node} still appends in #${appended.n}, after the request in #${asked.n}. It must let ${successor} catch up.`)
  );
}

/** For a valid change for which the leader has appended nothing. */
function notAppended(leader: Leader, asked: Handler, change: raft.Change): string | undefined {
  const { node, log, reign, configuration } = leader;
  const result = resultOf(change, configuration);
  const learners = configuration.learners.filter((id) => result !== null && raft.isVoter(result, id));
  const answered = answerOf(leader, change.id)?.handler;
  const receives = `${node} receives ${describeRequest(change)} in #${asked.n}`;
  if (learners.length === 0)
    return answered === undefined
      ? `${receives}, but neither appends it nor refuses it.`
      : `${receives}, and answers notCaughtUp in #${answered.n}, although no learner is to become a voter.`;
  const [later] = reign.filter(({ n }) => n >= asked.n).flatMap(raft.appendsIn);
  const index = later === undefined ? raft.lastIndexOf(log) : later.index - 1;
  const acks = learners.flatMap((id) => ackOf(leader, id, index, asked.n) ?? []);
  const last = Math.max(...acks.map(({ n }) => n));
  if (acks.length === learners.length && last < (answered?.n ?? Infinity) && acks.every((it) => isPast(leader, it)))
    return (
      `By #${last}, every learner that is to become a voter has acknowledged index ${index}, where the log ended at ` +
      `the request in #${asked.n}. That is enough, but ${node} does not append the change.`
    );
  const stuck = firstOf(learners, (id) => notRepaired(leader, id));
  return stuck ?? (answered === undefined && acks.length === 0 ? neverGivesUp(leader, asked) : undefined);
}

function refusedAsBusy(leader: Leader, asked: Handler, refused: Handler): string | undefined {
  const { node, log, term, configuration } = leader;
  const open = openAt(leader, asked);
  if (open !== undefined) {
    const why = notCarriedOut(leader, open);
    return `${node} is still busy with the request from #${open.n}.${why === undefined ? '' : ` ${why}`}`;
  }
  const commitIndex = refused.before?.commitIndex ?? 0;
  if (configuration.next !== null || !raft.isVoter(configuration, node)) return undefined;
  if (raft.configurationIndexOf(log) > commitIndex) return undefined;
  if (raft.termAt(log, commitIndex) !== term)
    return leader.reign.some((it) => raft.appendsIn(it).length > 0)
      ? undefined
      : `${node} is busy until it commits an entry from its term, but it never appends one.`;
  return (
    `${node} answers busy in #${refused.n}, although no request from its term is open, and it has committed its ` +
    'configuration and an entry from its term. Look at what makes it busy, and where that is cleared.'
  );
}

export function notCarriedOut(leader: Leader, asked: Handler): string | undefined {
  const { run, node, reign } = leader;
  const request = operatorRequestIn(asked);
  const present = asked.before?.configuration;
  if (request === undefined || present === undefined || !reign.includes(asked)) return undefined;
  const answer = answerOf(leader, request.id);
  const reason = answer?.value.type === 'refused' ? answer.value.reason : undefined;
  if (answer !== undefined && reason === 'busy') return refusedAsBusy(leader, asked, answer.handler);
  const isAllowed = isValid(request, present, node);
  const table = `for ${raft.describeConfiguration(present)}. Compare your checks with the table of requests.`;
  if (reason === 'invalid')
    return isAllowed ? `${node} answers invalid, although the request is valid ${table}` : undefined;
  if (answer?.value.type === 'changed') return undefined;
  if (!isAllowed) return `The request in #${asked.n} is not valid ${table} The answer must be \`invalid\`.`;
  if (request.type === 'transfer') {
    if (doesNotLead.detailsOf(run.violation) ?? doesNotCarryOut.detailsOf(run.violation))
      return notHandedOver(leader, asked, request.server);
    return answer === undefined && isPast(leader, asked) ? neverGivesUp(leader, asked) : undefined;
  }
  if (!isPast(leader, asked) || (answer !== undefined && reason !== 'notCaughtUp')) return undefined;
  return reign.some((it) => it.n >= asked.n && changeIn(it)) ? undefined : notAppended(leader, asked, request);
}
