/** How a committed entry was lost. */

import type { AtIndex } from '../rules/entries.ts';
import { acknowledged } from '../rules/stored-log.ts';
import { appendsIn, type Run, truncates } from './run.ts';

export function lostEntry(run: Run, { index, term: entryTerm }: AtIndex & { term: number }): string | undefined {
  const { first, handlers, nodes } = run;
  const term = first?.after?.term ?? 0;
  const acknowledging = handlers.filter(({ sends }) =>
    sends.some(({ message }) => message.term === term && acknowledged(message) >= index),
  );
  const isEverywhere = new Set(acknowledging.map(({ node }) => node)).size + 1 >= nodes.length;
  const own = first === undefined ? [] : run.bootUpTo(first).flatMap(appendsIn);
  const isOwnCommitted = own.some((it) => it.term === term && it.index <= (first?.after?.commitIndex ?? 0));
  if (entryTerm < term && !isOwnCommitted && !isEverywhere)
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
