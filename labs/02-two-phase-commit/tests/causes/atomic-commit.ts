/** Findings for a decision that is wrong: AC1 to AC3. */
import { firstOf, involves } from '#course';
import type { Outcome } from '../../messages.ts';
import { recordsOf } from './records.ts';
import { type Handler, type Story, withStory } from './run.ts';
import { paragraph } from './timers.ts';

/** Where a node may have forgotten its yes or an outcome between the two handlers, or ''. */
function forgetting(story: Story, earlier: Handler, later: Handler, known: Outcome | 'yes'): string {
  const lapse = story.lapse(earlier, later, known);
  if (lapse === undefined) return '';
  const { node } = lapse;
  if (!lapse.isBoot) return `The status of ${node} drops ${story.name} in #${lapse.n}.`;
  // A later forced write makes a lazy one durable.
  const since = story.run.handlersOf(node).filter(({ n }) => n > earlier.n && n < lapse.n);
  const isLazy = recordsOf(story, [earlier]).at(-1)?.lazy && since.every(({ writes }) => writes.every((it) => it.lazy));
  return paragraph(
    lapse === later ? `That is when ${node} restarts.` : `In between, ${node} restarts in #${lapse.n}.`,
    isLazy && `The record in #${earlier.n} is lazy.`,
  );
}

/** A participant that voted yes decides without having been told. */
export const decidesAlone = withStory((story) =>
  firstOf(story.writers, (node) => {
    const handlers = story.isOwn(node) ? story.run.handlersOf(node) : [];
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
  }),
);

export const votesAfterRefusing = withStory((story) =>
  firstOf(story.writers, (node) => {
    const handlers = story.isOwn(node) ? story.run.handlersOf(node) : [];
    const yes = handlers.find((it) => story.sends(it, { vote: 'yes' }));
    const refusal = handlers.find((it) => story.says(it, 'abort'));
    if (!yes || !refusal || refusal.n >= yes.n) return undefined;
    // It only repeats an abort that another process has decided.
    if (handlers.some((it) => it.n <= refusal.n && story.receives(it, { outcome: 'abort' }))) return undefined;
    return paragraph(
      `${node} says "abort" in #${refusal.n}, but votes yes in #${yes.n}.`,
      forgetting(story, refusal, yes, 'abort'),
    );
  }),
);

export const asksReader = withStory((story) => {
  const readers = Object.keys(story.work).filter((node) => !story.writers.includes(node));
  const asked = readers
    .flatMap((node) => story.run.handlersOf(node))
    .find((it) => story.receives(it, { type: 'inquire' }) && story.says(it, 'abort'));
  return (
    asked &&
    `In #${asked.n}, ${asked.node} answers an inquiry from ${asked.from} with "abort". It only reads, so it need not ` +
      'remember its vote, and must not be asked.'
  );
});

export const forgetsAcknowledged = withStory((story) =>
  firstOf(story.writers, (node) => {
    const handlers = story.isOwn(node) ? story.run.handlersOf(node) : [];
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
  }),
);

export const coordinatorSaysBoth = withStory((story) => {
  const { coordinator: node } = story;
  const handlers = story.isOwn(node) ? story.run.handlersOf(node) : [];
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
  const waiting = unheard.find((writer) => involves(story.run.violation, writer)) ?? unheard[0];
  if (waiting === undefined || story.reports(abort)) return undefined;
  return paragraph(
    `${node} commits in #${commit.n}, but says "abort" in #${abort.n}, with no acknowledgement from ${waiting}.`,
    forgetting(story, commit, abort, 'commit'),
  );
});

/** The violation's last handler replaces a decision of the same node. */
export const decidesAgain = withStory((story) => {
  const { second: again } = story.run;
  if (again === undefined || !story.isOwn(again.node)) return undefined;
  const { n, node, message, timer } = again;
  const earlier = story.run.handlersOf(node).find((it) => it.n < n && story.reports(it));
  if (earlier === undefined) return undefined;
  if (story.receives(again, { type: 'prepare' }) && story.state(again) === 'prepared')
    return `${node} decides in #${earlier.n}, but takes the prepare in #${n} for a new transaction.`;
  const opposite = story.reports(earlier, 'commit') ? 'abort' : 'commit';
  if (!story.says(again, opposite) && !story.state(again)?.startsWith(opposite)) return undefined;
  const forgets = forgetting(story, earlier, again, opposite === 'abort' ? 'commit' : 'abort');
  if (forgets !== '') return `${node} decides in #${earlier.n}, and differently in #${n}. ${forgets}`;
  const trigger = message?.type ?? (timer === undefined ? 'request' : 'timer');
  return paragraph(
    `${node} decides in #${earlier.n}, but lets the ${trigger} in #${n} change the outcome.`,
    story.receives(again, { outcome: 'abort' }) && 'A coordinator that has forgotten a commit says "abort" about it.',
  );
});

export const commitsTooSoon = withStory((story) => {
  const { coordinator: node } = story;
  const commit = story.run.handlersOf(node).find((it) => story.says(it, 'commit'));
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
});
