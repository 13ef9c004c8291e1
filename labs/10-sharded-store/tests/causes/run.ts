/**
 * What a failing run shows, for the likely causes. Students design their own messages, so this knows only requests,
 * answers, statuses, and who sent to whom.
 */
import type { FailingRun, NodeId, RanHandler } from '#course';
import type { Answer, ClientRequest, GroupStatus, Op } from '../../messages.ts';
import type { StoreTypes } from '../protocol.ts';
import { shardsIn } from '../worlds/requests.ts';

export type Run = FailingRun<StoreTypes>;
export type Handler = RanHandler<StoreTypes>;

/** Skips a finder in part E, where a server's status may lag behind its group's, and most messages are Raft's. */
export const withGroups =
  <Details>(find: (run: Run, details: Details) => string | undefined) =>
  (run: Run, details: Details) =>
    run.nodes.some(({ role }) => role === 'group') ? find(run, details) : undefined;

/** A request, and what became of it. */
export interface Exchange {
  readonly id: string;
  readonly request: ClientRequest;
  readonly shards: readonly string[];
  readonly asked: Handler;
  readonly answered: Handler | undefined;
  readonly answer: Answer | undefined;
}

export function exchangesIn({ handlers }: Run): Exchange[] {
  const answering = handlers.filter(({ outputs }) => outputs.length > 0);
  return handlers.flatMap((asked) => {
    const { request } = asked;
    if (request === undefined) return [];
    const isOwn = ({ id }: Answer) => id === request.id;
    const answered = answering.find(({ outputs }) => outputs.some(isOwn));
    const answer = answered?.outputs.find(isOwn);
    return { id: request.id, request, shards: shardsIn(request), asked, answered, answer };
  });
}

export const opsOf = ({ request }: Exchange): readonly Op[] => (request.type === 'move' ? [] : request.ops);

export const writes = (it: Exchange, key: string): boolean =>
  opsOf(it).some((op) => op.key === key && op.type !== 'get');

export const exchangeOf = (run: Run, id: string | undefined): Exchange | undefined =>
  exchangesIn(run).find((it) => it.id === id);

export const movesOf = (run: Run, shard: string): Exchange[] =>
  exchangesIn(run).filter(({ request }) => request.type === 'move' && request.shard === shard);

export const isRestart = ({ isBoot, boot }: Handler): boolean => isBoot && boot > 1;

export const isGroup = (run: Run, node: NodeId | undefined): boolean => run.viewOf(node)?.role === 'group';

export const serves = (status: GroupStatus | null, shard: string): boolean => status?.shards.includes(shard) ?? false;

export const ownersOf = ({ nodes }: Run, shard: string): NodeId[] =>
  nodes.filter(({ status }) => serves(status, shard)).map(({ node }) => node);

/** The handlers in which a group began to list the shard, including the first boot of its first owner. */
export const arrivalsOf = ({ handlers }: Run, shard: string): Handler[] =>
  handlers.filter(({ before, after }) => !serves(before, shard) && serves(after, shard));

export const departuresOf = ({ handlers }: Run, shard: string): Handler[] =>
  handlers.filter(({ before, after }) => serves(before, shard) && !serves(after, shard));

/** A lock on the whole shard counts too. */
export const holds = (status: GroupStatus | null, id: string, key: string): boolean =>
  status?.locks?.some((lock) => lock.holder === id && [key, key.charAt(0)].includes(lock.key)) ?? false;

/** "c1 answered t1 with "aborted" in #9, on a message that g1 sent in #8." */
export function howAnswered(run: Run, { id, answered, answer }: Exchange): string | undefined {
  if (answered === undefined) return undefined;
  const source = run.senderOf(answered);
  const what = `${answered.node} answered ${id} with "${answer?.type}" in #${answered.n}`;
  if (source !== undefined) return `${what}, on a message that ${source.node} sent in #${source.n}.`;
  return `${what}, ${answered.timer === undefined ? 'without waiting for any message' : 'when its timer fired'}.`;
}
