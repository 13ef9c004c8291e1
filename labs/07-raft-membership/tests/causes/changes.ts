/** Why a leader appends the wrong configuration, or appends it too early. */

import { listOf } from '#course';
import * as raft from '#lab/06-raft-replication';
import { describeRequest, resultOf, without } from '../rules/requests.ts';
import { whyTooFew } from './quorums.ts';
import { aboutCulprit, changeIn } from './run.ts';

interface Unasked {
  readonly previous: raft.Configuration;
  readonly unanswered: readonly raft.OperatorRequest[];
}

/** What the unanswered requests that the violation lists should have led to. */
export const askedFor = aboutCulprit((culprit, _, { previous, unanswered }: Unasked) => {
  const present = culprit.before?.configuration;
  if (present === undefined || !raft.sameConfiguration(present, previous)) return undefined;
  const sentences = unanswered.flatMap((request) => {
    if (request.type === 'transfer') return [];
    const result = resultOf(request, present);
    const subject = `The request ${describeRequest(request)}`;
    if (result === null) return `${subject} is not valid here.`;
    const leaving = without(present.learners, ...result.learners);
    const stayed = leaving.filter((id) => culprit.after.configuration.learners.includes(id));
    const detail = stayed.length === 0 ? '' : `, so ${listOf(stayed)} must leave the learners`;
    return `${subject} asks for ${raft.describeConfiguration(result)}${detail}.`;
  });
  return sentences.slice(0, 2).join(' ') || undefined;
});

/** Whether a leader that appends a change too early did not wait for the commit, or was wrong about it. */
export const appendedEarly = aboutCulprit((culprit, _, counted: raft.Counted & { uncommitted: number }) => {
  const { node, n, request, before, after, view } = culprit;
  const index = counted.uncommitted;
  // The new entry may be committed in the same handler, and the earlier one with it.
  const commitIndex = (request === undefined ? after : before)?.commitIndex ?? 0;
  if (commitIndex < index)
    return `${node} appends in #${n} with commitIndex ${commitIndex}. It must wait until that has reached ${index}.`;
  if (!(index <= commitIndex && commitIndex < (changeIn(culprit)?.index ?? 0))) return undefined;
  return `${node} takes index ${index} to be committed. ${whyTooFew(view, counted) ?? 'Check how it counts.'}`;
});

export const promotedOnRefusal = aboutCulprit(({ node, n, from, message, before }) =>
  from && message?.type === 'appendReply' && !message.success && before?.configuration.learners.includes(from)
    ? `${node} appends it on a refusal from ${from}, in #${n}. Only a success shows what a learner has.`
    : undefined,
);

export const promotedLate = aboutCulprit(({ node, event, earlier, request, view }) => {
  const asked = earlier.findLast((it) => ['promote', 'reconfigure'].includes(it.request?.type ?? ''));
  if (request !== undefined || asked === undefined) return undefined;
  if (event.at - asked.event.at <= 2000 * view.options.electionTimeoutMax) return undefined;
  return (
    `${node} has waited for the learner since #${asked.n}, for more than 2 × electionTimeoutMax. ` +
    'The last index at that moment is too old a target, so note a new one or give up.'
  );
});
