/** Why a client receives a wrong, stale or premature reply. */

import { involves, outputs } from '#course';
import * as raft from '#lab/shared/raft';
import { describeCommand, nameOf, quoted } from '../rules/entries.ts';
import { covers, extend, historyOf, keyOf, valueIn } from '../rules/history.ts';
import {
  appendsIn,
  appliedIn,
  type Handler,
  type Id,
  inHandler,
  isOf,
  isRefusal,
  isReply,
  logOf,
  type Run,
  sentAt,
  triggerOf,
} from './run.ts';

type ClientCommand = Extract<raft.Command, { type: 'client' }>;

/** Whether the violation's details name this very operation. */
const isAbout = ({ violation }: Run, operation: Id): boolean => isOf(operation, violation.details);

/** The replies that the violation is about, the latest first, each with the first request for it. */
function answersIn(run: Run) {
  const { handlers, first, second, violation } = run;
  const isNamed = (reply: Id) => ('seq' in violation.details ? isAbout(run, reply) : involves(violation, reply.client));
  const cited = handlers.filter((handler) => handler === first || handler === second);
  return outputs(cited, 'reply')
    .filter(({ value }) => isNamed(value))
    .flatMap(({ by: handler, value: reply }) => {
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
function commandsOn(key: string, { handlers }: Run, last: Handler) {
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
  const own = executed.find(({ command }) => isOf(request, command));
  if (own === undefined) return inherited.trim() || undefined;
  const { n, index, command, old } = own;
  const compared = command.op.type === 'cas' ? `, and its \`old\` is ${quoted(command.op.old)}` : '';
  const unwritten = own === executed[0] && old === '' ? ', as every key does at first' : '';
  return (
    `The command is ${describeCommand(own)}, at index ${index}${compared}. When it is applied, in #${n}, the key ` +
    `should have the value ${quoted(old)}${unwritten}.${inherited}`
  );
}

export const earlyReply = inHandler((handler, run, reply: Id) => {
  const { node, after } = handler;
  const written = run.bootUpTo(handler).findLast((it) => appendsIn(it).some((e) => isOf(reply, e.command)));
  const index = written && appendsIn(written).find(({ command }) => isOf(reply, command))?.index;
  if (written === undefined || index === undefined) return undefined;
  if (index > (after?.commitIndex ?? 0)) return undefined;
  return (
    `${node} appends the command at index ${index} in #${written.n}, but another entry is committed there. ` +
    'Before you reply, check whose command is applied.'
  );
});

export const unconfirmedRead = inHandler((handler, { first }) => {
  const { node, n, from, message, request, after } = handler;
  if (after === null) return undefined;
  if (after.role !== 'leader')
    return (
      `${node} is a ${after.role} when it answers. Only a leader can confirm a read. If the read has an entry of its ` +
      'own, check that the committed entry has the same term, not just the same index.'
    );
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
    const own = run.bootUpTo(handler);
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
