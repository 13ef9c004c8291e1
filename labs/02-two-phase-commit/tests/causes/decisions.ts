/** Findings for the safety rules of parts B and C. */
import { firstOf, mentions, own, showName } from '#course';
import type { Outcome } from '../../messages.ts';
import { recordOf } from '../rules/ledger.ts';
import { type Finder, type Handler, type Run, type Story, storiesOf } from './story.ts';
import { paragraph } from './timers.ts';

const recordsOf = ({ tx }: Story, handlers: readonly Handler[]) =>
  handlers.flatMap(({ n, writes }) => writes.filter(({ op }) => recordOf(op) === tx).map((it) => ({ ...it, n })));

/** Where a node may have forgotten its yes or an outcome between the two handlers, or ''. */
function forgetting(story: Story, earlier: Handler, later: Handler, known: Outcome | 'yes'): string {
  const lapse = story.lapse(earlier, later, known);
  if (lapse === undefined) return '';
  const { node } = lapse;
  if (lapse.event.cause.kind !== 'start') return `The status of ${node} drops ${story.name} in #${lapse.n}.`;
  // A later forced write makes a lazy one durable.
  const since = story.at(node).filter(({ n }) => n > earlier.n && n < lapse.n);
  const isLazy = recordsOf(story, [earlier]).at(-1)?.lazy && since.every(({ writes }) => writes.every((it) => it.lazy));
  return paragraph(
    lapse === later ? `That is when ${node} restarts.` : `In between, ${node} restarts in #${lapse.n}.`,
    isLazy && `The record in #${earlier.n} is lazy.`,
  );
}

/** A participant that voted yes decides without having been told. */
export const decidesAlone: Finder = (story) =>
  firstOf(story.writers, (node) => {
    const handlers = story.isOwn(node) ? story.at(node) : [];
    const yes = handlers.find((it) => story.sends(it, { vote: 'yes' }));
    return firstOf(['abort', 'commit'] as const, (outcome) => {
      const first = handlers.find((it) => story.says(it, outcome) || story.receives(it, { outcome }));
      if (!yes || !first || first.n < yes.n || story.receives(first, { outcome })) return undefined;
      const on = story.receives(first, { outcome: 'uncertain' }) ? ' on an "uncertain"' : first.timer && ' on a timer';
      return paragraph(
        `${node} votes yes in #${yes.n}, and then says "${outcome}"${on ?? ''} in #${first.n}, although no process ` +
          'has told it so.',
        forgetting(story, yes, first, 'yes'),
      );
    });
  });

export const votesAfterRefusing: Finder = (story) =>
  firstOf(story.writers, (node) => {
    const handlers = story.isOwn(node) ? story.at(node) : [];
    const yes = handlers.find((it) => story.sends(it, { vote: 'yes' }));
    const refusal = handlers.find((it) => story.says(it, 'abort'));
    if (!yes || !refusal || refusal.n >= yes.n) return undefined;
    // It only repeats an abort that another process has decided.
    if (handlers.some((it) => it.n <= refusal.n && story.receives(it, { outcome: 'abort' }))) return undefined;
    return paragraph(
      `${node} says "abort" in #${refusal.n}, but votes yes in #${yes.n}.`,
      forgetting(story, refusal, yes, 'abort'),
    );
  });

export const asksReader: Finder = (story) => {
  const readers = Object.keys(story.work).filter((node) => !story.writers.includes(node));
  const asked = readers
    .flatMap((node) => story.at(node))
    .find((it) => story.receives(it, { type: 'inquire' }) && story.says(it, 'abort'));
  return (
    asked &&
    `In #${asked.n}, ${asked.node} answers an inquiry from ${asked.from} with "abort". It only reads, so it need not ` +
      'remember its vote, and must not be asked.'
  );
};

export const forgetsAcknowledged: Finder = (story) =>
  firstOf(story.writers, (node) => {
    const handlers = story.isOwn(node) ? story.at(node) : [];
    const acknowledges = handlers.find((it) => story.sends(it, { type: 'acknowledge' }));
    if (
      acknowledges === undefined ||
      !story.run.handlers.some((it) => it.n < acknowledges.n && story.says(it, 'commit'))
    )
      return undefined;
    const doubt = handlers.find((it) => it.n > acknowledges.n && story.state(it) === 'prepared');
    if (doubt === undefined) return undefined;
    return paragraph(
      `${node} acknowledges the commit in #${acknowledges.n}, which allows the coordinator to forget it, but is ` +
        `in doubt in #${doubt.n}.`,
      forgetting(story, acknowledges, doubt, 'commit'),
    );
  });

export const coordinatorSaysBoth: Finder = (story) => {
  const { coordinator: node } = story;
  const handlers = story.isOwn(node) ? story.at(node) : [];
  const commit = handlers.find((it) => story.says(it, 'commit'));
  const abort = handlers.find((it) => story.says(it, 'abort'));
  if (!commit || !abort) return undefined;
  if (abort === commit) return `In #${abort.n}, ${node} says both "commit" and "abort".`;
  if (abort.n < commit.n)
    return paragraph(
      `${node} says "abort" in #${abort.n}, but goes on to commit in #${commit.n}.`,
      story.receives(abort, { type: 'inquire' }) && 'While it collects votes, it must answer "uncertain".',
    );
  const unheard = story.writers.filter(
    (writer) =>
      !handlers.some((it) => it.n <= abort.n && it.from === writer && story.receives(it, { type: 'acknowledge' })),
  );
  const waiting = unheard.find((writer) => mentions(story.run.because, writer)) ?? unheard[0];
  if (waiting === undefined || story.outputs(abort)) return undefined;
  return paragraph(
    `${node} commits in #${commit.n}, but says "abort" in #${abort.n}, with no acknowledgement from ${waiting}.`,
    forgetting(story, commit, abort, 'commit'),
  );
};

/** The violation's last handler replaces a decision of the same node. */
export const decidesAgain: Finder = (story) => {
  const { second: again } = story.run;
  if (again === undefined || !story.isOwn(again.node)) return undefined;
  const { n, node, message, timer } = again;
  const earlier = story.at(node).find((it) => it.n < n && story.outputs(it));
  if (earlier === undefined) return undefined;
  if (story.receives(again, { type: 'prepare' }) && story.state(again) === 'prepared')
    return `${node} decides in #${earlier.n}, but takes the prepare in #${n} for a new transaction.`;
  const opposite = story.outputs(earlier, 'commit') ? 'abort' : 'commit';
  if (!story.says(again, opposite) && !story.state(again)?.startsWith(opposite)) return undefined;
  const forgets = forgetting(story, earlier, again, opposite === 'abort' ? 'commit' : 'abort');
  if (forgets !== '') return `${node} decides in #${earlier.n}, and differently in #${n}. ${forgets}`;
  const trigger = message?.type ?? (timer === undefined ? 'request' : 'timer');
  return paragraph(
    `${node} decides in #${earlier.n}, but lets the ${trigger} in #${n} change the outcome.`,
    story.receives(again, { outcome: 'abort' }) && 'A coordinator that has forgotten a commit says "abort" about it.',
  );
};

export const commitsTooSoon: Finder = (story) => {
  const { coordinator: node } = story;
  const commit = story.at(node).find((it) => story.says(it, 'commit'));
  if (commit === undefined) return undefined;
  const votes = story.votes(commit.n);
  const [voter] = story.missing(votes.filter((it) => !story.receives(it, { vote: 'no' })));
  if (voter === undefined) return undefined;
  const no = votes.find(({ from }) => from === voter);
  if (no !== undefined) return `${node} receives a no from ${voter} in #${no.n}, and yet it commits.`;
  if (commit.timer !== undefined) return `${node} commits on a timer in #${commit.n}, with no vote from ${voter}.`;
  return paragraph(
    `${node} commits in #${commit.n}, with no vote from ${voter}.`,
    votes.length === Object.keys(story.work).length &&
      `Of its ${votes.length} votes, some are from the same participant. Check whether it counts votes or voters.`,
  );
};

export function lockIgnored(run: Run): string | undefined {
  const { first: holds, second: votes } = run;
  const stories = storiesOf(run);
  const [holder, other] = [holds, votes].map((handler) =>
    stories.find((it) => handler !== undefined && it.sends(handler, { type: 'vote' })),
  );
  if (!holds || !votes || !holder || !other) return undefined;
  const { node } = votes;
  const account = other.work[node]?.find((op) => run.because.includes(`touches ${showName(op.account)},`))?.account;
  if (account === undefined) return undefined;
  const isLocked = (status: Handler['after']) => own(status?.locks, account) !== undefined;
  const release = holder
    .at(node)
    .findLast((it) => it.n > holds.n && it.n < votes.n && isLocked(it.before) && !isLocked(it.after));
  if (release !== undefined && !isLocked(votes.before))
    return `The lock disappears from the status of ${node} in #${release.n}.`;
  const onlyReads = ({ work }: Story) => !work[node]?.some((op) => op.account === account && op.type === 'add');
  return (
    paragraph(
      holds.boot !== votes.boot &&
        !isLocked(votes.before) &&
        `${node} restarts between the two votes, and must then lock the account again.`,
      onlyReads(holder) && `${holder.name} only reads the account, but that must lock it too.`,
      onlyReads(other) && `${other.name} only reads the account, but a read must respect a lock too.`,
    ) || undefined
  );
}

/** Looks at the handler whose status first shows the wrong balance. */
export function wrongBalance({ second: wrong, handlers, events, because }: Run): string | undefined {
  if (wrong === undefined) return undefined;
  const { n, node, message, boot, event, before, after } = wrong;
  const earlier = handlers.filter((it) => it.node === node && it.n < n);
  if (event.cause.kind === 'start') {
    if (boot === 1) return `${node} does not start with the balances in \`this.options.accounts\`.`;
    // A restart that another crash interrupts reports no status, so any of them may have gone wrong.
    const reported = earlier.findLast((it) => !it.event.cut)?.n ?? -1;
    const crash = events.find((it) => it.kind === 'crash' && it.node === node && it.n > reported);
    return (
      crash &&
      `The status in #${n} is the first that ${node} reports after its crash in #${crash.n}. From there on, compare ` +
        'what it has in storage with what it rebuilds.'
    );
  }
  if (message === undefined) return undefined;
  const name = showName(message.tx);
  const outcome = 'outcome' in message ? message.outcome : undefined;
  const decided = earlier.find((it) => it.boot === boot && it.outputs.some(({ tx }) => tx === message.tx));
  if (outcome === 'commit' && decided === undefined)
    return `The balance is wrong once ${node} is told to commit ${name} in #${n}. Look at how it applies the work.`;
  const account = Object.keys(after?.balances ?? {}).find((it) => because.includes(`balance of ${showName(it)} is`));
  if (account === undefined || own(before?.balances, account) === own(after?.balances, account)) return undefined;
  if (message.type === 'prepare')
    return `The balance changes in #${n}, on the prepare of ${name}. Only a commit may change it.`;
  if (outcome === 'abort') return `The balance changes in #${n}, when ${node} hears that ${name} is aborted.`;
  if (outcome !== 'commit') return undefined;
  return `${node} decides ${name} in #${decided?.n}, but the balance changes when it is told again in #${n}.`;
}

/** `count`: how many records of the transaction the node needs. */
export const recordNotDurable =
  (count: number): Finder =>
  (story) => {
    const { second: tells } = story.run;
    if (tells === undefined) return undefined;
    const { n, node } = tells;
    const handlers = story.at(node);
    const records = recordsOf(story, handlers);
    const last = records.at(-1);
    if (last?.op.kind !== 'append' || records.length < count)
      return `${node} has appended ${last ? 'only one' : 'no'} record with this \`tx\` to \`this.storage.log('tx')\`.`;
    const { index } = last.op;
    const removes = ({ op }: Handler['writes'][number]) =>
      (op.kind === 'truncate' && op.log === 'tx' && op.from <= index) ||
      (op.kind === 'discard' && op.log === 'tx' && op.before > index);
    const removal = handlers.find((it) => it.n > last.n && it.writes.some(removes));
    if (removal !== undefined) return `${node} appends the record in #${last.n}, but removes it in #${removal.n}.`;
    if (last.lazy) return `The record that ${node} appends in #${last.n} is lazy. It must be forced.`;
    const { effects } = tells.event;
    const said = effects.findIndex(({ kind }) => kind === 'send' || kind === 'output');
    const isLate = effects.slice(said).some((it) => it.kind === 'write' && it.op === last.op);
    return isLate ? `In #${n}, ${node} appends the record too late. It must come first.` : undefined;
  };
