/**
 * Likely causes for the rules about progress. They follow what a test waited for from the client to the leader, to the
 * followers and back, and describe the first thing that is missing, unless the report's lines show it.
 */

import type * as raft from '#lab/shared/raft';
import { nameOf } from '../rules/entries.ts';
import { awaitedIndexOf, awaitedOperationOf } from '../rules/waits.ts';
import { type Leadership, leadershipOf } from './leadership.ts';
import { entryStuck } from './replication.ts';
import { appendsIn, appliedIn, completesQuorum, type Handler, isOf, isRequest, type Run, sentAt } from './run.ts';

/** The operation that the violation is about. */
export function awaitedIn({ violation, first, handlers }: Run): raft.ClientRequest | undefined {
  const awaited = awaitedOperationOf(violation);
  if (awaited === undefined) return undefined;
  const requests = [first, ...handlers].map((it) => it?.request);
  return requests.find((it) => it?.client === awaited.client && it.seq === (awaited.seq ?? it.seq));
}

/** The index of the last copy of this command in the leader's log. */
function indexOf({ log }: Leadership, request: raft.ClientRequest): number | undefined {
  const offset = log.entries.findLastIndex(({ command }) => isOf(request, command));
  return offset < 0 ? undefined : log.first + offset;
}

function commandStuck(leader: Leadership, arrival: Handler, request: raft.ClientRequest): string | undefined {
  const own = leader.run.bootUpTo(leader.handlers.at(-1) ?? arrival);
  const appends = own.flatMap((it) =>
    appendsIn(it).flatMap(({ index, command }) => (isOf(request, command) ? { n: it.n, index } : [])),
  );
  const index = appends.find(({ n }) => n >= arrival.n)?.index ?? indexOf(leader, request);
  return index === undefined ? undefined : entryStuck(leader, index);
}

/** Mentions an older request of the same client that arrives while this one waits. */
function displacing({ handlers }: Leadership, arrival: Handler, { client, seq, type }: raft.ClientRequest): string {
  const old = handlers.find(
    ({ n, request }) => n > arrival.n && request?.type === type && request.client === client && request.seq < seq,
  );
  if (old === undefined) return '';
  const victim = type === 'read' ? 'the latest one' : 'the latest one, in the session or among the waiting requests';
  return ` An older ${type} from ${nameOf(client)} arrives in #${old.n}, and must not replace ${victim}.`;
}

function commandUnanswered(leader: Leadership, arrival: Handler, request: raft.ClientRequest): string | undefined {
  const { run, node } = leader;
  const applying = run.handlers.filter(
    (it) => it.node === node && appliedIn(it).some(({ command }) => isOf(request, command)),
  );
  const applied = applying.find(({ n }) => n >= arrival.n) ?? applying.at(-1);
  if (applied === undefined) return commandStuck(leader, arrival, request);
  if (!leader.isOld(applied.n > arrival.n ? applied : arrival)) return undefined;
  const isRetry = run.handlers.some(
    (it) => it.n < arrival.n && isOf(request, it.request) && it.before?.role === 'leader',
  );
  const retry = isRetry ? ` The request in #${arrival.n} is a retry, which needs a reply too.` : '';
  const reason = retry + displacing(leader, arrival, request);
  if (reason === '') return undefined;
  const fact =
    applied.n < arrival.n
      ? `${node} has already applied the command in #${applied.n}, but does not send the saved result.`
      : `${node} applies the command in #${applied.n}, but does not reply.`;
  return fact + reason;
}

function readUnanswered(leader: Leadership, arrival: Handler, request: raft.ClientRequest): string | undefined {
  const { run, node, term, handlers } = leader;
  const start = handlers.flatMap(appendsIn).find((it) => it.term === term)?.index;
  if (start === undefined)
    return `${node} has appended nothing in term ${term}. A new leader needs a committed no-op before it can read.`;
  const committed = handlers.find(({ after }) => (after?.commitIndex ?? 0) >= start);
  if (committed === undefined) return entryStuck(leader, start);
  const isFresh = (receipt: Handler) => {
    const asked = run.handlers.findLast(
      ({ node: id, n, message }) => id === receipt.from && n <= sentAt(receipt) && isRequest(message),
    );
    return asked !== undefined && sentAt(asked) >= arrival.n;
  };
  const receipts = leader.receipts(1).filter(({ n }) => n > arrival.n);
  const firsts = run.nodes.flatMap((view) => receipts.find((it) => it.from === view.node && isFresh(it)) ?? []);
  firsts.sort((a, b) => a.n - b.n);
  const confirmed = leader.isAlone ? arrival : completesQuorum(run, node, firsts);
  const ready = confirmed && (confirmed.n > committed.n ? confirmed : committed);
  if (ready === undefined || !leader.isOld(ready)) return undefined;
  return (
    `By #${ready.n}, ${node} has committed an entry from its term, and a majority has confirmed it as leader since ` +
    `the read arrived. It can answer then, without waiting for later requests.${displacing(leader, arrival, request)}`
  );
}

/** Where a run is stuck in which a command was not applied, a follower did not catch up, or a client got no reply. */
export function stall(run: Run): string | undefined {
  if (run.wait === undefined) return undefined;
  const leader = leadershipOf(run);
  if (leader === undefined) return undefined;
  const index = awaitedIndexOf(run.violation) ?? 0;
  if (index > 0) return entryStuck(leader, index);
  const request = awaitedIn(run);
  if (request === undefined) return undefined;
  // A script may ask several servers at once, so the wait may begin just after the leader was asked.
  const arrivals = leader.handlers.filter((it) => isOf(request, it.request));
  const arrival = arrivals.find(({ n }) => n >= (run.wait?.since ?? 0)) ?? arrivals.at(-1);
  if (arrival === undefined) {
    const inherited = indexOf(leader, request);
    return inherited === undefined ? undefined : entryStuck(leader, inherited);
  }
  if (!awaitedOperationOf(run.violation)?.isReply) return commandStuck(leader, arrival, request);
  const isAnswer = (output: raft.ReplicationOutput) => output.type === 'reply' && isOf(request, output);
  if (leader.handlers.some(({ n, outputs }) => n >= arrival.n && outputs.some(isAnswer))) return undefined;
  return (request.type === 'read' ? readUnanswered : commandUnanswered)(leader, arrival, request);
}
