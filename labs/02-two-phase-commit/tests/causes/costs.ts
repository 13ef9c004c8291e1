/** Findings for the costs of a transaction in a run without faults: the message or write that was not needed. */
import { firstOf, type NodeId } from '#course';
import { recordOf } from '../rules/ledger.ts';
import { type Handler, type Story, timeBetween, withStory } from './run.ts';

const isCommitted = (story: Story): boolean =>
  story.run.handlersOf(story.coordinator).some((it) => story.says(it, 'commit'));

function needlessDecision(story: Story, handler: Handler, to: NodeId): string | undefined {
  const { n, node } = handler;
  const earlier = story.run.handlersOf(node).filter((it) => it.n <= n);
  const has = (pattern: Parameters<Story['receives']>[1]) =>
    earlier.find((it) => it.from === to && story.receives(it, pattern));
  const vote = ['no', 'read-only'].find((it) => has({ vote: it }));
  if (vote !== undefined) return `In #${n}, ${node} sends a decision to ${to}, which has voted ${vote} and needs none.`;
  const acknowledged = has({ type: 'acknowledge' });
  if (acknowledged !== undefined)
    return `In #${n}, ${node} sends a decision to ${to}, although it has its acknowledgement from #${acknowledged.n}.`;
  const previous = earlier.findLast((it) => it.n < n && story.sends(it, { type: 'decision' }, to));
  if (previous === undefined) return undefined;
  const heard = story.run
    .handlersOf(to)
    .findLast((it) => it.n < n && story.receives(it, { type: 'decision', outcome: 'commit' }));
  if (
    heard !== undefined &&
    !story.run.handlersOf(to).some((it) => it.n >= heard.n && story.sends(it, { type: 'acknowledge' }))
  )
    return `${to} does not acknowledge the commit in #${heard.n}, and ${node} sends it again in #${n}.`;
  // After a longer wait, the acknowledgement may really have been lost.
  if (isCommitted(story) && timeBetween(previous, handler) >= 3 * story.delay) return undefined;
  return `${node} sends ${to} the decision in #${previous.n}, and again in #${n}.`;
}

function needlessInquiry(story: Story, handler: Handler): string | undefined {
  const { n, node } = handler;
  const earlier = story.run.handlersOf(node).filter((it) => it.n <= n);
  const yes = earlier.find((it) => story.sends(it, { vote: 'yes' }));
  if (yes === undefined) return `In #${n}, ${node} inquires, although it has not voted yes.`;
  const abort = earlier.find((it) => it.n < yes.n && story.receives(it, { outcome: 'abort' }));
  if (abort !== undefined)
    return `${node} is told to abort in #${abort.n}, but still votes yes in #${yes.n}, and then has to inquire.`;
  if (earlier.some((it) => it.n < n && story.reports(it)))
    return `In #${n}, ${node} inquires, although it has decided.`;
  const waited = timeBetween(yes, handler);
  if (waited < 3 * story.delay)
    return `${node} inquires in #${n}, ${waited} ms after its vote. The decision may take 3Δ = ${3 * story.delay} ms.`;
  const isTold = story.run
    .handlersOf(story.coordinator)
    .some((it) => it.n < n && story.sends(it, { type: 'decision' }, node));
  return isTold ? undefined : `${node} has to inquire in #${n}, because ${story.coordinator} has sent it no decision.`;
}

export const needlessMessage = withStory((story) =>
  firstOf(story.run.handlers, (handler) =>
    firstOf(handler.sends, ({ to, message: { type, tx } }) => {
      if (tx !== story.tx) return undefined;
      const { n, node } = handler;
      if (type === 'decision') return needlessDecision(story, handler, to);
      if (type === 'inquire') return needlessInquiry(story, handler);
      if (type === 'acknowledge' && !isCommitted(story)) return `In #${n}, ${node} acknowledges an abort.`;
      if (type !== 'prepare') return undefined;
      if (story.work[to] === undefined) return `In #${n}, ${node} sends a prepare to ${to}, which has no work.`;
      const first = story.run.handlersOf(node).find((it) => story.sends(it, { type }, to));
      return first === handler ? undefined : `In #${n}, ${node} sends ${to} the prepare again.`;
    }),
  ),
);

/** How many writes the node has to force, and in words. */
function neededBy(story: Story, node: NodeId): readonly [count: number, words: string] {
  const isRecorded = isCommitted(story) && story.writers.length > 0;
  if (node === story.coordinator)
    return isRecorded
      ? [1, 'The coordinator needs to force only its commit record.']
      : [0, 'The coordinator needs to force a record only for a commit that has writers.'];
  if (!story.run.handlersOf(node).some((it) => story.sends(it, { vote: 'yes' })))
    return [0, 'A participant that does not vote yes needs no record.'];
  return isRecorded
    ? [2, 'A writer needs to force only its prepared record and its commit record.']
    : [1, 'After a yes, the record of an abort can be lazy.'];
}

export const needlessForce = withStory((story) => {
  const { run, begin, tx } = story;
  const next = run.handlers.find((it) => it.n > begin.n && it.request?.type === 'begin')?.n ?? Infinity;
  return firstOf([story.coordinator, ...Object.keys(story.work)], (node) => {
    // An inquiry may oblige a participant to force a refusal.
    const first = story.run.handlersOf(node).find((it) => it.message?.tx === tx);
    if (first?.message?.type === 'inquire' && node !== story.coordinator) return undefined;
    const forced = story.run.handlersOf(node).flatMap(({ n, writes }) => {
      const current = n >= begin.n && n < next ? tx : undefined;
      return writes.filter(({ op, lazy }) => !lazy && (recordOf(op) ?? current) === tx).map(() => `#${n}`);
    });
    const [count, words] = neededBy(story, node);
    if (forced.length <= count) return undefined;
    const writes = forced.length === 1 ? 'a write' : `${forced.length} writes,`;
    return `${node} forces ${writes} in ${[...new Set(forced)].join(' and ')}. ${words}`;
  });
});
