/**
 * A world for storms in which s1 follows many scripted leaders. A real cluster needs several elections to produce one
 * conflict. Here most leaders cause one, with entries from earlier or later terms, and s1 crashes while resolving them.
 */
import type { Draw, Fault, NodeId, PlannedWorld, RequestPlan } from '#course';
import * as raft from '#lab/06-raft-replication';

const LEADERS = 14;
/** The gap between messages and the election timeout of s1, in ms. */
const [GAP, TIMEOUT] = [5, 90];

interface Leader {
  readonly id: NodeId;
  readonly term: number;
  readonly entries: readonly raft.Entry[];
  readonly committed: number;
}

/**
 * Each leader has a prefix of an earlier leader's log, including every committed entry. It adds entries, and may commit
 * one of these.
 */
function succession(draw: Draw): Leader[] {
  const leaders: Leader[] = [];
  let safe: readonly raft.Entry[] = [];
  for (let nth = 1; nth <= LEADERS; nth++) {
    const logs = leaders.map(({ entries }) => entries).filter((log) => log[safe.length - 1] === safe.at(-1));
    const earlier = draw.pick([safe, ...logs], 'follows', nth);
    const kept = earlier.slice(0, Math.max(safe.length, earlier.length - draw.integer(0, 2, 'lacks', nth)));
    const term = 10 * nth; // the terms in between are for s1
    const log = [...kept];
    if (draw.chance('no-op', nth) < 0.4) log.push({ term, command: { type: 'noop' } });
    for (let left = draw.integer(1, 3, 'adds', nth); left > 0; left--) log.push(entryAt(draw, log.length + 1, term));
    if (draw.chance('commits', nth) < 0.35) safe = log.slice(0, draw.integer(kept.length + 1, log.length, 'to', nth));
    leaders.push({ id: `p${1 + (nth % 4)}`, term, entries: log, committed: safe.length });
  }
  return leaders;
}

/** Some commands are duplicated or late, empty their key, or fail. */
function entryAt(draw: Draw, index: number, term: number): raft.Entry {
  const client = draw.pick(['ann', '', '__proto__'], 'client', index, term);
  const seq = Math.max(1, index - draw.pick([0, 0, 0, 1, 2], 'late', index, term));
  const text = (texts: string[], key: string) => draw.pick(texts, key, client, seq);
  const [key, value] = [text(['x', 'x', '__proto__'], 'key'), text(['', 'a'], 'value')];
  const type = draw.pick(['put', 'put', 'append', 'cas'] as const, 'op', client, seq);
  const op = type === 'cas' ? { type, key, old: text(['', 'a'], 'old'), value } : { type, key, value };
  return { term, command: { type: 'client', client, seq, op } };
}

/** With `compactAfter`, the leaders send snapshots too. */
export function scriptedLeaders(draw: Draw, compactAfter: number | null): PlannedWorld {
  const nodes = raft.servers([{ compactAfter, heartbeatInterval: 20, ...raft.timeout(TIMEOUT) }], 4);
  const voters = nodes.map(({ id }) => id);
  const [requests, faults]: [RequestPlan[], Fault[]] = [[], []];
  let at = 0;
  const say = (node: NodeId, message: raft.RaftMessage) => {
    at += GAP;
    requests.push({ at, node, request: { to: 's1', message } });
  };
  /** A guess at the log of s1, so that most requests match it. */
  let held: readonly number[] = [];
  for (const { id, term, entries, committed } of succession(draw)) {
    const log = entries.map((entry) => entry.term);
    // An index within its log.
    const { append, snapshot } = raft.messagesOf(term, log, voters, (index) => entries[index - 1] as raft.Entry);
    say(id, raft.requestVote(term, log.slice(0, log.indexOf(term))));
    let isCutShort = false;
    for (let left = draw.integer(2, 15, 'messages', term); left > 0; left--) {
      const between = (from: number, to: number, key: string) => draw.integer(Math.max(0, from), to, key, term, left);
      const happens = (chance: number, key: string) => draw.chance(key, term, left) < chance;
      const agreed = raft.commonLength(held, log);
      const isSnapshot = compactAfter !== null && committed > 0 && happens(committed > agreed ? 0.5 : 0.1, 'snapshot');
      const prev = isSnapshot ? 0 : Math.min(log.length, between(agreed - 3, agreed + 2, 'prev'));
      const last = isSnapshot
        ? between(Math.min(committed, Math.max(1, agreed - 1)), committed, 'last')
        : between(prev, Math.min(log.length, prev + 4), 'last');
      say(id, isSnapshot ? snapshot(last) : append(prev, last, committed));
      const crashes = happens(isSnapshot ? 0.3 : 0.08, 'crash');
      const u = draw.chance('u', term, left);
      if (crashes) faults.push({ kind: 'crash', node: 's1', at, u, waitMs: GAP, restartAfter: 1 });
      else if (prev <= agreed && last > agreed) held = log.slice(0, last);
      isCutShort = crashes && happens(0.4, 'falls silent');
      if (isCutShort || happens(0.07, 'falls silent')) break;
    }
    // s1 campaigns, which reveals where its log ends and makes its lazy writes durable.
    if (draw.chance('silence', term) < (isCutShort ? 0.7 : 0.25)) at += TIMEOUT + GAP;
    if (draw.chance('reboot', term) < 0.3) faults.push({ kind: 'crash', node: 's1', at: at + 3, restartAfter: 1 });
  }
  const filters = [{ to: 's1', chance: 0.15, then: { kind: 'duplicate', copies: 1, spread: [0, TIMEOUT] } }] as const;
  return { plan: { nodes, requests, faults, network: { delay: 1, filters }, until: at + TIMEOUT } };
}
