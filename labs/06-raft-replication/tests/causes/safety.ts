/** What a failing run shows about the mistake behind a violation. `stalls.ts` has the same for progress. */
import type { NodeId } from '#course';
import * as raft from '#lab/shared/raft';
import { describeCommand, nameOf, quoted } from '../rules/entries.ts';
import { covers, extend, historyOf, valueIn } from '../rules/history.ts';
import { acknowledged } from '../rules/log-rule.ts';
import {
  appendsIn,
  appliedIn,
  completesQuorum,
  endOf,
  type Id,
  isBoot,
  isOf,
  isRefusal,
  isReply,
  isRequest,
  keyOf,
  logOf,
  numberIn,
  type Ran,
  type Run,
  sentAt,
  snapshotIn,
  triggerOf,
  truncates,
} from './run.ts';

/** A finding about the handler in which the rule is violated. */
const inHandler =
  (find: (handler: Ran, run: Run) => string | undefined) =>
  (run: Run): string | undefined =>
    run.second && find(run.second, run);

// ── Followers ───────────────────────────────────────────────────────────────────────────────────────────────────────

export const conflictKept = inHandler((handler) => {
  const { node, n, message } = handler;
  if (message?.type !== 'appendEntries' || truncates(handler)) return undefined;
  const does = appendsIn(handler).length > 0 ? 'appends without truncating' : 'neither truncates nor appends';
  return (
    `In #${n}, ${node} ${does}. Compare every entry of a request with your own at the same index: skip it if the ` +
    'terms are equal, and otherwise truncate your log there before you append.'
  );
});

export const needlessTruncation = inHandler(({ node, n, message, sends, before }, run) => {
  if (isRequest(message) && message.term < (before?.term ?? 0))
    return `The request in #${n} is from term ${message.term}, which is over, so it must change nothing.`;
  if (message?.type === 'installSnapshot')
    return `In #${n}, ${node} handles a snapshot. If your log has its last entry, keep the entries after that one.`;
  if (message?.type !== 'appendEntries') return undefined;
  if (sends.some((it) => isRefusal(it.message)))
    return `In #${n}, ${node} truncates for a request that it refuses. Entries before prevLogIndex may still match.`;
  const index = numberIn(run, /where it has (\d+)@/);
  const request = `The request in #${n}`;
  const remedy = 'Truncate only at the first index where its entry has a different term from yours.';
  if (index <= message.prevLogIndex) return `${request} starts after index ${message.prevLogIndex}. ${remedy}`;
  if (index > endOf(message))
    return `${request} ends at index ${endOf(message)}, and says nothing about index ${index}. ${remedy}`;
  if (message.entries[index - message.prevLogIndex - 1]?.term !== numberIn(run, /where it has \d+@(\d+)/))
    return undefined;
  return `${request} repeats the entry at index ${index}, which ${node} already has. ${remedy}`;
});

export const followerOvercommits = inHandler((handler, run) => {
  const { node, n, message, after } = handler;
  const led = raft.leadingUpTo(run, handler).findLast(({ before }) => before?.role === 'leader');
  if (!isRequest(message))
    return `${node} raises commitIndex in #${n}, on ${triggerOf(handler)}. Only its leader can raise it.`;
  if (message.type !== 'appendEntries') return undefined;
  const counts = led !== undefined && (after?.commitIndex ?? 0) > message.leaderCommit;
  return (
    `The request in #${n} has leaderCommit ${message.leaderCommit} and ends at index ${endOf(message)}. Commit up to ` +
    `the smaller of the two, and only if you accept it.` +
    (counts ? ` ${node} has led before, and must not go on counting replies as a follower.` : '')
  );
});

export function missingReply({ first, handlers }: Run): string | undefined {
  if (first === undefined || !isRequest(first.message)) return undefined;
  const { node, n, from } = first;
  const isAnswer = ({ to, message }: Ran['sends'][number]) => to === from && isReply(message);
  const answering = handlers.find((it) => it.node === node && it.n >= n && it.sends.some(isAnswer));
  const reply = answering?.sends.find(isAnswer)?.message;
  if (answering === undefined || !isReply(reply))
    return `${node} sends ${from} no reply in #${n} or later. Even a request that changes nothing needs one.`;
  const says = isRefusal(reply) ? 'is a refusal' : `has matchIndex ${reply.matchIndex}`;
  return `The next reply from ${node} to ${from}, in #${answering.n}, ${says}.`;
}

export const acknowledgedTooSoon = inHandler((handler, run) => {
  const { node, n, event } = handler;
  const index = numberIn(run, /acknowledges index (\d+)/);
  const replyAt = event.effects.findIndex((it) => it.kind === 'send' && Object(it.message).matchIndex === index);
  const stores = event.effects.findLastIndex(
    (it) => it.kind === 'write' && (Object(it.op).index === index || Object(it.op).key === 'snapshot'),
  );
  if (replyAt >= 0 && stores > replyAt) return `In #${n}, ${node} sends the reply before it stores index ${index}.`;
  const own = raft.leadingUpTo(run, handler);
  const written = own.findLast((it) => appendsIn(it).some((entry) => entry.index === index));
  if (written !== undefined && appendsIn(written).some((it) => it.index === index && it.lazy))
    return `${node} writes index ${index} lazily in #${written.n}, and makes no durable write before it replies.`;
  const isInSnapshot = own.some((it) => (snapshotIn(it)?.lastIncludedIndex ?? 0) >= index);
  if (written !== undefined || isInSnapshot || event.cut !== undefined) return undefined;
  return `${node} has not written index ${index} since it booted. Acknowledge only what you have stored.`;
});

export const olderSnapshotInstalled = inHandler((handler, run) => {
  const installs = (it: Ran) =>
    it.message?.type === 'installSnapshot' && it.message.lastIncludedIndex === snapshotIn(it)?.lastIncludedIndex;
  const old = raft.leadingUpTo(run, handler).findLast(installs);
  const index = (old && snapshotIn(old)?.lastIncludedIndex) ?? 0;
  const committed = old?.before?.commitIndex ?? 0;
  if (old === undefined || index >= committed) return undefined;
  return (
    `In #${old.n}, ${old.node} installs a snapshot up to index ${index}, although it has committed index ` +
    `${committed}. Skip a snapshot that ends at or before your commitIndex.`
  );
});

// ── Commits ─────────────────────────────────────────────────────────────────────────────────────────────────────────

/** Whether the middle one of these indices is `index` if they are sorted as strings, in either direction. */
function isMiddleAsStrings(indices: readonly number[], index: number): boolean {
  const sorted = [...indices].sort();
  const middle = [sorted[Math.floor(sorted.length / 2)], sorted[Math.floor((sorted.length - 1) / 2)]];
  return middle.includes(index) && sorted.some((it, i) => it < (sorted[i - 1] ?? 0));
}

export const miscount = inHandler((handler, run) => {
  const { node, n, from, message, after } = handler;
  const { term = 0, commitIndex: index = 0 } = after ?? {};
  if (index > raft.lastIndexOf(logOf(run, node))) return undefined;
  if (isReply(message) && message.term < term)
    return `${node} commits in #${n}, on a reply from term ${message.term}. Ignore replies from earlier terms.`;
  const receipts = raft.leadingUpTo(run, handler).filter((it) => acknowledged(it.message ?? null) > 0);
  const matchOf = (id: NodeId) =>
    receipts.reduce((most, it) => {
      return it.from === id && it.message?.term === term ? Math.max(most, acknowledged(it.message)) : most;
    }, 0);
  const indices = run.nodes.map((it) => (it.node === node ? raft.lastIndexOf(logOf(run, node)) : matchOf(it.node)));
  if (isMiddleAsStrings(indices, index))
    return (
      `The indices to count are ${indices.join(', ')}. If you use a plain sort(), it compares these as ` +
      `strings, and puts ${index} in the middle.`
    );
  const having = receipts.filter((it) => acknowledged(it.message ?? null) >= index);
  const stale = having.filter((it) => it.message?.term !== term && it.from && matchOf(it.from) < index);
  const old = stale.find((it) => it.after?.term === term) ?? stale.at(-1);
  if (old !== undefined && completesQuorum(run, node, having)) {
    const remedy =
      old.after?.term === term
        ? 'Check that you ignore such replies.'
        : 'Check that you reset every matchIndex when you win.';
    const reply = `${old.from}’s reply in #${old.n}`;
    return `It would be a majority with ${reply}, but that is from term ${old.message?.term}. ${remedy}`;
  }
  if (!isReply(message)) return `${node} raises commitIndex in #${n}, on ${triggerOf(handler)}, without a new reply.`;
  if (isRefusal(message)) return `${node} commits in #${n}, on a refusal from ${from}, which acknowledges nothing.`;
  if (message.matchIndex >= index) return undefined;
  return (
    `${node} commits in #${n}, on a reply in which ${from} acknowledges only index ${message.matchIndex}. A follower ` +
    'counts only up to the matchIndex of its replies, however much you have sent it or have in your log.'
  );
});

export const lazyCopy = inHandler((handler, run) => {
  const index = numberIn(run, /commits index (\d+)/);
  const own = raft.leadingUpTo(run, handler);
  const written = own.findLast((it) => appendsIn(it).some((entry) => entry.index === index && entry.lazy));
  if (written === undefined) return undefined;
  const earlier = own.find((it) => it.n < written.n && appendsIn(it).some((entry) => entry.index === index));
  const mark =
    earlier === undefined
      ? 'Flush first, or count yourself only as far as your log is durable.'
      : `It had also written that index in #${earlier.n}. If you remember how far your log is durable, lower that ` +
        'index whenever the log gets shorter.';
  return `${handler.node} writes index ${index} lazily in #${written.n}, and commits before it is durable. ${mark}`;
});

export function lostEntry(run: Run): string | undefined {
  const { first, handlers, nodes } = run;
  const index = numberIn(run, /committed (\d+)@/);
  const term = first?.after?.term ?? 0;
  const acknowledging = handlers.filter(({ sends }) =>
    sends.some(({ message }) => message.term === term && acknowledged(message) >= index),
  );
  const isEverywhere = new Set(acknowledging.map(({ node }) => node)).size + 1 >= nodes.length;
  const own = first === undefined ? [] : raft.leadingUpTo(run, first).flatMap(appendsIn);
  const isOwnCommitted = own.some((it) => it.term === term && it.index <= (first?.after?.commitIndex ?? 0));
  if (numberIn(run, /committed \d+@(\d+)/) < term && !isOwnCommitted && !isEverywhere)
    return (
      `In #${first?.n}, ${first?.node} commits an entry from an earlier term, without one from its own. ` +
      'A majority is not enough for such an entry (Figure 8).'
    );
  for (const { node, n } of acknowledging) {
    const cut = handlers.find((it) => it.node === node && it.n > n && truncates(it, index));
    if (cut !== undefined) return `${node} acknowledges index ${index} in #${n}, and deletes that entry in #${cut.n}.`;
  }
  return undefined;
}

// ── Costs ───────────────────────────────────────────────────────────────────────────────────────────────────────────

export const slowSearch = inHandler((handler, run) => {
  const { node, from } = handler;
  const refusals = raft.leadingUpTo(run, handler).flatMap(({ n, message, sends }) => {
    const reply = sends.find((it) => isRefusal(it.message))?.message;
    const isPair = message?.type === 'appendEntries' && reply?.type === 'appendReply';
    return isPair ? { n, index: message.prevLogIndex, hint: reply.conflictIndex } : [];
  });
  const most = (kind: typeof refusals) => (2 * kind.length > refusals.length ? kind[0] : undefined);
  const bare = most(refusals.filter(({ hint }) => hint === undefined));
  if (bare) return `Most refusals by ${node} have no conflictIndex, starting with #${bare.n}.`;
  const timid = most(refusals.filter(({ index, hint }) => hint === index));
  if (timid) return `Most hints from ${node} go back by only one entry, starting with #${timid.n}.`;
  const unused = most(refusals.filter(({ hint = Infinity }, i) => hint <= (refusals[i + 1]?.index ?? 0)));
  return unused && `In #${unused.n}, ${node} hints at index ${unused.hint}, but ${from} does not go back that far.`;
});

/** "3 on a reply from s2, 1 on a command" */
function byTrigger(sending: readonly Ran[]): string {
  const triggers = sending.map(triggerOf);
  return [...new Set(triggers)].map((it) => `${triggers.filter((other) => other === it).length} on ${it}`).join(', ');
}

const requestsTo = (run: Run, last: Ran, follower: string | undefined) =>
  raft
    .leadingUpTo(run, last)
    .flatMap((handler) =>
      handler.sends.flatMap(({ to, message }) =>
        to === follower && message.type === 'appendEntries' ? { handler, message } : [],
      ),
    );

export const manyRequests = inHandler((handler, run) => {
  const requests = requestsTo(run, handler, /has sent (\S+)/.exec(run.because)?.[1]);
  const empty = requests.filter(({ message }) => message.entries.length === 0).length;
  const triggers = byTrigger(requests.map((it) => it.handler));
  return `Of these requests, ${handler.node} sends ${triggers}. There are no entries in ${empty} of them.`;
});

export const manyCopies = inHandler((handler, run) => {
  const copies = new Map<number, Ran[]>();
  for (const { handler: sender, message } of requestsTo(run, handler, /bytes to (\S+)\./.exec(run.because)?.[1]))
    for (let index = message.prevLogIndex + 1; index <= endOf(message); index++)
      copies.set(index, [...(copies.get(index) ?? []), sender]);
  const [index, senders = []] = [...copies].sort(([, a], [, b]) => b.length - a.length)[0] ?? [];
  if (senders.length < 2) return undefined;
  const isResent = senders.slice(1).some(({ timer }) => timer !== undefined);
  return (
    `${handler.node} sends ${senders.length} copies of index ${index}, starting in #${senders[0]?.n}: ` +
    `${byTrigger(senders)}. ` +
    'Only a heartbeat needs to repeat entries that are in flight.' +
    (isResent ? ' If the heartbeat adds newer ones, each of the two replies can start another batch.' : '')
  );
});

// ── Clients ─────────────────────────────────────────────────────────────────────────────────────────────────────────

type ClientCommand = Extract<raft.Command, { type: 'client' }>;

const isAbout = ({ because }: Run, { client, seq }: Id): boolean =>
  because.includes(`from ${nameOf(client)} (seq ${seq})`);

/** The replies that the violation is about, the latest first, each with the first request for it. */
function answersIn(run: Run) {
  const { handlers, first, second, because } = run;
  const isNamed = (reply: Id) =>
    because.includes(' (seq ')
      ? isAbout(run, reply)
      : [reply.client, nameOf(reply.client)].some((it) => because.includes(it));
  return handlers
    .filter((handler) => handler === first || handler === second)
    .flatMap((handler) => handler.outputs.flatMap((reply) => (reply.type === 'reply' ? { handler, reply } : [])))
    .filter(({ reply }) => isNamed(reply))
    .flatMap(({ handler, reply }) => {
      const arrival = handlers.find(({ request }) => isOf(reply, request));
      return arrival?.request ? { handler, reply, arrival, request: arrival.request } : [];
    })
    .reverse();
}

interface Applied {
  readonly n: number;
  readonly index: number;
  readonly term: number;
  readonly command: ClientCommand;
  /** The value that its key should have before it. */
  readonly old: string;
  /** The seq in its client's session, if the command must be skipped. */
  readonly after: number | undefined;
  /** Whether it is the same command as its client's previous one in the log. */
  readonly isRepeat: boolean;
}

/** The commands on this key that are applied by this handler, and the snapshot of a played leader before them. */
function commandsOn(key: string, { handlers }: Run, last: Ran) {
  const previous = new Map<string, number>();
  let applied = 0;
  let data: raft.Snapshot['data'] | undefined;
  let history = historyOf();
  let commands: Applied[] = [];
  for (const handler of handlers.filter(({ n, node }) => n <= last.n && raft.isJudged(node))) {
    const { n, from = '', message } = handler;
    if (message?.type === 'installSnapshot' && !raft.isJudged(from) && message.lastIncludedIndex > applied) {
      applied = message.lastIncludedIndex;
      data = message.data;
      history = historyOf(data);
      commands = [];
    }
    for (const { index, term, command } of appliedIn(handler)) {
      if (index <= applied || command.type !== 'client') continue;
      applied = index;
      const { client, seq, op } = command;
      const after = covers(history, command) ? history.clients.get(client)?.seq : undefined;
      const isRepeat = seq === (previous.get(client) ?? after);
      if (op.key === key) commands.push({ n, index, term, command, old: valueIn(history, key), after, isRepeat });
      previous.set(client, seq);
      extend(history, command);
    }
  }
  return { data, commands };
}

/** Finds a command that must be skipped, and whose execution would explain the wrong answer. */
export function executedAgain(run: Run): string | undefined {
  for (const { handler, reply, request } of answersIn(run)) {
    const { data, commands } = commandsOn(keyOf(request), run, handler);
    const resultWith = (extra: readonly Applied[]) => {
      const history = historyOf(data);
      let result: string | undefined;
      for (const { command } of commands.filter((it) => it.after === undefined || extra.includes(it))) {
        history.clients.delete(command.client);
        extend(history, command);
        if (isOf(request, command)) result = history.clients.get(command.client)?.result;
      }
      return request.type === 'read' ? valueIn(history, request.key) : result;
    };
    if (resultWith([]) === reply.result) continue;
    const stale = commands.filter(({ after }) => after !== undefined);
    // One session is lost, or seq is compared only for equality, or there are no sessions.
    const suspects = [...stale.slice(-20).map((it) => [it]), stale.filter(({ isRepeat }) => !isRepeat), stale];
    const [culprit, ...others] = suspects.find((it) => resultWith(it) === reply.result) ?? [];
    if (culprit === undefined) continue;
    const { n, index, command, after } = culprit;
    const entry = `Index ${index}, applied in #${n}, is command ${command.seq} from ${nameOf(command.client)}`;
    if (isOf(request, command))
      return (
        `${entry} again. If ${handler.node} executes it again, that explains the answer. If it skips it, check that ` +
        'the reply has the result from when the command was first applied.'
      );
    const which = others.length > 0 ? 'it and others like it' : 'it';
    const effect = `Executing ${which} would explain the answer ${quoted(reply.result)}.`;
    if (command.seq !== after)
      return (
        `${entry}, after that client’s command ${after}. ${effect} A command whose seq is lower than the ` +
        'session’s must be skipped too, and must leave the session as it is.'
      );
    return (
      `${entry} again. ${effect} Every server must record each command in its client’s session, and compare ` +
      'seq with that session when it applies an entry.'
    );
  }
  return undefined;
}

/** What the operation behind a wrong answer had to work on. */
export function operands(run: Run): string | undefined {
  const answer = answersIn(run).find(({ reply }) => isAbout(run, reply));
  if (answer === undefined) return undefined;
  const { handler, request } = answer;
  const key = keyOf(request);
  const executed = commandsOn(key, run, handler).commands.filter(({ after }) => after === undefined);
  const inherited = key in {} ? ` If your store is a plain object, it already has the key ${quoted(key)}.` : '';
  const step = executed.find(({ command }) => isOf(request, command));
  if (step === undefined) {
    const last = executed.slice(-3).map((it) => `${describeCommand(it)} at index ${it.index}`);
    if (last.length === 0) return inherited.trim() || undefined;
    return `Follow the value through the latest commands on this key: ${last.join(', ')}.${inherited}`;
  }
  const { n, index, command, old } = step;
  const compared = command.op.type === 'cas' ? `, and its \`old\` is ${quoted(command.op.old)}` : '';
  const unwritten = step === executed[0] && old === '' ? ', as every key does at first' : '';
  return (
    `The command is ${describeCommand(step)}, at index ${index}${compared}. When it is applied, in #${n}, the key ` +
    `should have the value ${quoted(old)}${unwritten}.${inherited}`
  );
}

export const earlyReply = inHandler((handler, run) => {
  const { node, n, after } = handler;
  const { reply } =
    answersIn(run).find((it) => run.because.includes(`command ${it.reply.seq} from ${nameOf(it.reply.client)},`)) ?? {};
  const written = raft
    .leadingUpTo(run, handler)
    .findLast((it) => reply && appendsIn(it).some((e) => isOf(reply, e.command)));
  const index = written && reply && appendsIn(written).find(({ command }) => isOf(reply, command))?.index;
  if (written === undefined || index === undefined) return undefined;
  const appends = `${node} appends the command at index ${index} in #${written.n}`;
  if (index <= (after?.commitIndex ?? 0))
    return `${appends}, but another entry is committed there. Before you reply, check whose command is applied.`;
  return `${appends}, and replies in #${n}, on ${triggerOf(handler)}, while its commitIndex is ${after?.commitIndex}.`;
});

export const unconfirmedRead = inHandler((handler, { first }) => {
  const { node, n, from, message, request, after } = handler;
  if (after === null) return undefined;
  if (after.role !== 'leader') return `${node} is a ${after.role} when it answers. Only a leader can confirm a read.`;
  if (request !== undefined)
    return `${node} answers in #${n}, on ${triggerOf(handler)}. Send a round of heartbeats, and wait for replies.`;
  if (!isReply(message) || first === undefined) return undefined;
  const answers = `${node} answers in #${n}, on ${triggerOf(handler)}`;
  if (message.term < after.term)
    return `${answers} that belongs to term ${message.term}. Ignore replies from earlier terms.`;
  if (sentAt(handler) > first.n) return undefined;
  if (isRefusal(message))
    return `${answers}. A refusal may echo a round from an earlier term, so count only successes.`;
  return (
    `${answers} for round ${message.round}, which ${from} sent in #${sentAt(handler)}, before the read arrived. ` +
    'Each read needs a round that starts after it arrives, and only replies for that round or a later one count.'
  );
});

export function staleRead(run: Run): string | undefined {
  for (const { handler, arrival, request, reply } of answersIn(run)) {
    const { node, n, after, boot } = handler;
    if (request.type !== 'read' || after === null) continue;
    const { commands } = commandsOn(request.key, run, arrival);
    const missed = commands.findLast((it) => it.after === undefined && it.old === reply.result) ?? commands.at(-1);
    if (missed === undefined) continue;
    const answers = `${node} answers the read in #${n}`;
    const own = raft.leadingUpTo(run, handler);
    if (after.commitIndex >= missed.index) {
      const isApplied = own.some((it) => appliedIn(it).some(({ index }) => index === missed.index));
      if (boot === 1 || isApplied || missed.old !== reply.result || missed.index <= logOf(run, node).snapshotIndex)
        continue;
      return `${answers}, but has not applied index ${missed.index} since it restarted in #${own[0]?.n}.`;
    }
    const behind = `Its commitIndex is ${after.commitIndex}, but index ${missed.index} was applied in #${missed.n}.`;
    if (after.role !== 'leader') return `${answers}, as a ${after.role}. ${behind}`;
    const successor = run.handlers.find((it) => it.after?.role === 'leader' && it.after.term > after.term && it.n < n);
    if (successor !== undefined)
      return `${answers}, although ${successor.node} has won a later term in #${successor.n}. ${behind}`;
    const isOwnCommitted = own.flatMap(appendsIn).some((it) => it.term === after.term && it.index <= after.commitIndex);
    if (!isOwnCommitted) return `${answers}, before it has committed an entry from its own term. ${behind}`;
  }
  return undefined;
}

// ── Snapshots ───────────────────────────────────────────────────────────────────────────────────────────────────────

/** For lab 05's rules about the last entry, which by part D have held without snapshots. */
export const lastEntryInSnapshot = inHandler(({ node, message, sends }, run) => {
  if (![message, ...sends.map((it) => it.message)].some((it) => it?.type === 'requestVote')) return undefined;
  const log = logOf(run, node);
  const { snapshotIndex, snapshotTerm } = log;
  if (snapshotIndex === 0 || raft.lastIndexOf(log) > snapshotIndex) return undefined;
  const ends = `The log of ${node} ends with its snapshot, at index ${snapshotIndex} with term ${snapshotTerm}.`;
  if (raft.isSuperseded(log))
    return `${ends} It still stores entries that conflict with the snapshot. Remove them, at boot too.`;
  return `${ends} Elections must use that as the last entry, also just after an installation or a boot.`;
});

export const notCompacted = inHandler((handler, run) => {
  const { node } = handler;
  const { first, snapshotIndex } = logOf(run, node);
  if (snapshotIndex >= first)
    return `${node} has a snapshot up to index ${snapshotIndex}, but has not discarded the entries that it covers.`;
  const limit = snapshotIndex + numberIn(run, /compactAfter is (\d+)/);
  const due = raft.leadingUpTo(run, handler).find((it) => appliedIn(it).some(({ index }) => index >= limit));
  if (!due?.before || !due.after) return undefined;
  const { n, before, after } = due;
  return (
    `A snapshot is due at index ${limit}. In #${n}, ${node} is a ${after.role} and its commitIndex goes from ` +
    `${before.commitIndex} to ${after.commitIndex}, but it never stores a snapshot that reaches index ${limit}.`
  );
});

export const flawedSnapshot = inHandler((handler, run) => {
  const { node, n, message, sends } = handler;
  const own = run.handlers.filter((it) => it.node === node && it.n <= n);
  if (run.because.includes('sends a snapshot')) {
    const index = Object(sends.find((it) => it.message.type === 'installSnapshot')?.message).lastIncludedIndex;
    const stored = own.findLast((it) => snapshotIn(it)?.lastIncludedIndex === index);
    return (
      stored &&
      `${node} stored a correct snapshot for this index in #${stored.n}, and now sends something else. If the ` +
        'message is built from your store or sessions, or shares objects with them, note that they go on changing.'
    );
  }
  if (message?.type === 'installSnapshot' && appliedIn(handler).length > 0)
    return `In #${n}, ${node} applies its own entries when a snapshot arrives. They may conflict with the snapshot.`;
  // The rule has accepted every earlier snapshot, so a load before one of its own was correct.
  const previous = own.findLast((it) => it.n < n && snapshotIn(it));
  if (previous === undefined || !run.because.includes('Applying the log')) return undefined;
  const restart = own.findLast((it) => it.n > previous.n && isBoot(it));
  if (restart === undefined && previous.message?.type !== 'installSnapshot') return undefined;
  const load = restart ? `restarted in #${restart.n} with a correct one` : `installed a correct one in #${previous.n}`;
  return (
    `This is the first snapshot that ${node} takes since it ${load}. Loading a snapshot must replace the whole store ` +
    'and all the sessions.'
  );
});
