/** Why the operator receives a wrong answer. */

import * as raft from '#lab/06-raft-replication';
import { leadsTo } from '../rules/requests.ts';
import { aboutCulprit, changeIn, logOf, operatorRequestIn, truncationIn } from './run.ts';

export const answeredEarly = aboutCulprit((culprit, { first }) => {
  const { node, after, earlier, view } = culprit;
  const since = [...earlier, culprit].filter(({ n }) => n >= (first?.n ?? 0));
  const request = first && operatorRequestIn(first);
  const appended = since.find(
    (it) =>
      request &&
      it.before &&
      it.after &&
      changeIn(it) &&
      leadsTo(request, it.before.configuration, it.after.configuration),
  );
  const index = appended && changeIn(appended)?.index;
  if (index === undefined) return undefined;
  const cut = since.find((it) => (truncationIn(it)?.from ?? Infinity) <= index);
  if (cut !== undefined) return `The change that ${node} appended at index ${index} was deleted in #${cut.n}.`;
  if (after.commitIndex < index) return `Its change is at index ${index}, and its commitIndex is ${after.commitIndex}.`;
  if (raft.configurationOf(logOf(view), after.commitIndex).next === null) return undefined;
  return 'A reconfigure is complete only once the entry after the joint one is committed too.';
});

/** For a refusal that a timer triggers. */
export const refusedByTimer = aboutCulprit(({ n, timer, earlier, outputs }, { first }) => {
  const set = earlier.findLast((it) => it.timersSet.some(({ name }) => name === timer));
  if (set === undefined || first === undefined || !outputs.some(({ type }) => type === 'refused')) return undefined;
  const when = set.n < first.n ? ', before this request arrived' : '';
  return `The refusal comes when the timer \`${timer}\` fires in #${n}. That timer was set in #${set.n}${when}.`;
});
