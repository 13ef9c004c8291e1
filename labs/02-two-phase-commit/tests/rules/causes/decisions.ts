/** Findings for the safety rules of parts B and C. */
import { own, showName } from '#course';
import { recordOf } from '../ledger.ts';
import { type Finder, firstOf, type Handler, type Run, type Story, storiesOf } from './story.ts';
import { paragraph } from './timers.ts';

const recordsOf = ({ tx }: Story, handlers: readonly Handler[]) =>
  handlers.flatMap(({ n, writes }) => writes.filter(({ op }) => recordOf(op) === tx).map((it) => ({ ...it, n })));

/** What a restart between the two handlers has to do with it, if the first wrote a record. */
function forgetting(story: Story, earlier: Handler, later: Handler): string {
  const restart = story.restart(earlier, later);
  const isLazy = recordsOf(story, [earlier]).at(-1)?.lazy;
  return paragraph(restart, restart !== '' && isLazy && `The record in #${earlier.n} is lazy.`);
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
        story.restart(yes, first),
      );
    });
  });

export const votesAfterRefusing: Finder = (story) =>
  firstOf(story.writers, (node) => {
    const handlers = story.isOwn(node) ? story.at(node) : [];
    const yes = handlers.find((it) => story.sends(it, { vote: 'yes' }));
    const refusal = handlers.find((it) => story.says(it, 'abort'));
    if (!yes || !refusal || refusal.n >= yes.n) return undefined;
    return paragraph(
      `${node} says "abort" in #${refusal.n}, but votes yes in #${yes.n}.`,
      forgetting(story, refusal, yes),
    );
  });

export const asksReader: Finder = (story) => {
  const readers = Object.keys(story.work).filter((node) => !story.writers.includes(node));
  const asked = readers
    .flatMap((node) => story.at(node))
    .find((it) => story.receives(it, { type: 'inquire' }) && story.says(it, 'abort'));
  return (
    asked && `In #${asked.n}, ${asked.from} asks ${asked.node}, which only reads, and so keeps no record of its vote.`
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
        `prepared again in #${doubt.n}.`,
      forgetting(story, acknowledges, doubt),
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
      story.receives(abort, { type: 'inquire' }) && 'While it collects votes, the answer is "uncertain".',
    );
  const waiting = story.writers.find(
    (writer) =>
      !handlers.some((it) => it.n <= abort.n && it.from === writer && story.receives(it, { type: 'acknowledge' })),
  );
  if (waiting === undefined || story.outputs(abort)) return undefined;
  return paragraph(
    `${node} commits in #${commit.n}, but says "abort" in #${abort.n}, with no acknowledgement from ${waiting}.`,
    story.restart(commit, abort),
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
  if (earlier.boot !== again.boot)
    return paragraph(`${node} decides in #${earlier.n}, and again in #${n}.`, forgetting(story, earlier, again));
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
  const no = votes.find((it) => story.receives(it, { vote: 'no' }));
  if (no !== undefined) return `${node} receives a no from ${no.from} in #${no.n}, and yet it commits.`;
  const missing = story.missing(votes);
  if (missing.length === 0) return undefined;
  const all = Object.keys(story.work).length;
  const voters = `${all - missing.length} of the ${all} participants`;
  if (commit.timer !== undefined) return `${node} commits on a timer in #${commit.n}, with the votes of ${voters}.`;
  return votes.length === all
    ? `${node} commits in #${commit.n}, when it has received ${all} votes, but from only ${voters}. Count the voters.`
    : `${node} commits in #${commit.n}, with the votes of ${voters}.`;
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
    .find((it) => it.n > holds.n && it.n < votes.n && isLocked(it.before) && !isLocked(it.after));
  if (release !== undefined) return `The lock disappears from the status of ${node} in #${release.n}.`;
  const onlyReads = ({ work }: Story) => !work[node]?.some((op) => op.account === account && op.type === 'add');
  return (
    paragraph(
      holds.boot !== votes.boot && `${node} restarts between the two votes, and must then lock the account again.`,
      onlyReads(holder) && `${holder.name} only reads the account, but that locks it too.`,
      onlyReads(other) && `${other.name} only reads the account, but a read must respect a lock too.`,
    ) || undefined
  );
}

/** The rule checks every status, so the last handler is the one that went wrong. */
export function wrongBalance({ second: wrong, handlers }: Run): string | undefined {
  if (wrong === undefined) return undefined;
  const { n, node, message, boot, event } = wrong;
  if (event.cause.kind === 'start')
    return boot === 1
      ? `${node} does not start with the balances in \`this.options.accounts\`.`
      : `The balance is wrong as soon as ${node} restarts in #${n}. Compare what it had stored with what it rebuilds.`;
  if (message === undefined) return undefined;
  const name = showName(message.tx);
  if (message.type === 'prepare') return `The balance changes in #${n}, when ${name} is only being prepared.`;
  if (!('outcome' in message) || message.outcome === 'uncertain') return undefined;
  if (message.outcome === 'abort') return `The balance changes in #${n}, when ${node} hears that ${name} is aborted.`;
  const earlier = handlers.find(
    (it) => it.node === node && it.boot === boot && it.n < n && it.outputs.some(({ tx }) => tx === message.tx),
  );
  return earlier === undefined
    ? `The balance is right until ${node} hears of the commit of ${name} in #${n}. Look at how it applies the work.`
    : `${node} decides ${name} in #${earlier.n}, but the balance changes when it is told again in #${n}.`;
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
      op.kind === 'truncate' ? op.from <= index : op.kind === 'discard' && op.before > index;
    const removal = handlers.find((it) => it.n > last.n && it.writes.some(removes));
    if (removal !== undefined) return `${node} appends the record in #${last.n}, but removes it in #${removal.n}.`;
    if (last.lazy) return `The record that ${node} appends in #${last.n} is lazy. It must be forced.`;
    return last.n === n ? `In #${n}, ${node} appends the record too late. It must come first.` : undefined;
  };
