/** What the monitors of several roles need. */
import type { Handler, Moment, NodeId } from '#course';
import type { Message, MessageOf, Position, ServerStatus } from '../../messages.ts';
import type { ServerTypes } from './protocol.ts';

export const showPosition = ({ replId, offset }: Position): string => `offset ${offset} of ${replId ?? 'no history'}`;
export const isAt = (a: Position, b: Position): boolean => a.replId === b.replId && a.offset === b.offset;
export const valueIn = (data: ServerStatus['data'], key: string): string | null =>
  data.find((it) => it[0] === key)?.[1] ?? null;
export const showRole = (master: NodeId | null): string => (master === null ? 'a master' : `a replica of ${master}`);

export const list = (nodes: Iterable<NodeId>): string => [...nodes].join(', ') || 'none';

/** The first message of this type that the handler sent back. */
export const replyIn = <Type extends Message['type']>(
  { from, sends }: Pick<Handler<ServerTypes>, 'from' | 'sends'>,
  type: Type,
) => sends.find(({ to, message }) => to === from && message.type === type)?.message as MessageOf<Type> | undefined;

/** The votes of all nodes, across their boots. */
export class Votes {
  private readonly given = new Map<string, Moment & { readonly candidate: NodeId }>();
  /** The highest epoch in which each node may have used its vote. A crash can hide that from everybody else. */
  private readonly used = new Map<NodeId, number>();

  /** Returns the vote that this one contradicts. */
  give(voter: NodeId, epoch: number, candidate: NodeId, now: Moment) {
    const first = this.given.get(`${voter} ${epoch}`) ?? { ...now, candidate };
    this.given.set(`${voter} ${epoch}`, first);
    this.use(voter, epoch);
    return first.candidate === candidate ? undefined : first;
  }

  use(voter: NodeId, epoch: number): void {
    if (this.isFree(voter, epoch)) this.used.set(voter, epoch);
  }

  isFree(voter: NodeId, epoch: number): boolean {
    return epoch > (this.used.get(voter) ?? 0);
  }
}
