/** Looks up what a node has sent and received since its last boot. */
import type { Of } from '../../../../labs/09-mapreduce-gfs-bigtable/messages.ts';

type OfType<Item extends { readonly message: unknown }, Type> = Item & { readonly message: Of<Item['message'], Type> };

/** The messages of one type, the oldest first, each with its `from` or `to`. */
export const ofType = <Item extends { readonly message: { readonly type: string } }, Type extends string>(
  items: readonly Item[],
  type: Type,
) => items.filter((it): it is OfType<Item, Type> => it.message.type === type);

export const messagesOf = <Message extends { readonly type: string }, Type extends string>(
  items: readonly { readonly message: Message }[],
  type: Type,
) => ofType(items, type).map(({ message }) => message);
