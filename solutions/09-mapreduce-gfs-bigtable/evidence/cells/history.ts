/** Looks up what a node has sent and received since its last boot. */
import type { Of } from '../../../../labs/09-mapreduce-gfs-bigtable/messages.ts';

/** The messages of one type, the oldest first, each with its `from` or `to`. */
export function ofType<Item extends { readonly message: { readonly type: string } }, Type extends string>(
  items: readonly Item[],
  type: Type,
) {
  return items.filter(({ message }) => message.type === type) as (Omit<Item, 'message'> & {
    readonly message: Of<Item['message'], Type>;
  })[];
}

export const messagesOf = <Message extends { readonly type: string }, Type extends string>(
  items: readonly { readonly message: Message }[],
  type: Type,
) => ofType(items, type).map(({ message }) => message);
