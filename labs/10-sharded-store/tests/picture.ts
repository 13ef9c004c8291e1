/** Which group serves which shard, who holds its locks, and what each client is waiting for. */
import {
  type Box,
  type DetailedViolation,
  type DrawPicture,
  firstOf,
  involves,
  type NodeView,
  type PictureRow,
} from '#course';
import { attemptIn, isSuccess, type StoreTypes, shardsIn } from './index.ts';
import { stuckKinds } from './rules/waits.ts';

type View = NodeView<StoreTypes>;

const ANSWERED = '(answered)';

const stuckIn = (violation: DetailedViolation | undefined) => firstOf(stuckKinds, (kind) => kind.detailsOf(violation));

/** The wait that the violation names, or else the first. */
function showWaits({ status }: View, nodes: readonly View[], violation: DetailedViolation | undefined): string {
  const waits = status?.waits ?? [];
  const named = stuckIn(violation)?.obstacles?.waits ?? [];
  const wait = waits.find(({ waiter, on }) => named.some((it) => it.waiter === waiter && it.on === on)) ?? waits[0];
  if (wait === undefined) return '';
  const isAnswered = nodes.some(({ outputs }) =>
    outputs.some(({ value }) => value.id === wait.waiter && value.type !== 'unknown'),
  );
  const more = waits.length > 1 ? `, +${waits.length - 1} more` : '';
  return `${wait.waiter}${isAnswered ? ` ${ANSWERED}` : ''} waits for ${wait.on}${more}`;
}

function groupRow({ node, status }: View, shards: readonly string[], waits: string): PictureRow {
  const boxes = shards.flatMap((shard, column): Box[] => {
    const locks = status?.locks?.filter(({ key }) => key.charAt(0) === shard) ?? [];
    const holders = [...new Set(locks.map(({ holder }) => holder))].join(' ');
    if (!status?.shards.includes(shard))
      return locks.length === 0 ? [] : [{ column, text: `not served, locked by ${holders}` }];
    return [{ column, colour: column, text: locks.length === 0 ? 'served' : `locked by ${holders}` }];
  });
  // Only in part E.
  const role: string | undefined = Object(status).role;
  return { node, summary: role ?? waits, boxes, isHighlighted: role === 'leader' };
}

/** The latest that the violation names, or else the latest of all. */
function shownRequest({ requests }: View, violation: DetailedViolation | undefined) {
  // For a request that is stuck, t7 also stands for t7.2.
  const isStuck = stuckIn(violation) !== undefined;
  const isNamed = (id: string) => involves(violation, id) || (isStuck && involves(violation, attemptIn(id).first));
  return (requests.findLast(({ request }) => isNamed(request.id)) ?? requests.at(-1))?.request;
}

function clientRow(view: View, shards: readonly string[], violation: DetailedViolation | undefined): PictureRow {
  const { node, outputs } = view;
  const request = shownRequest(view, violation);
  if (request === undefined) return { node, summary: '', boxes: [] };
  const answer = outputs.findLast(({ value }) => value.id === request.id)?.value;
  const boxes = shardsIn(request).map((shard): Box => {
    const column = shards.indexOf(shard);
    const look =
      answer === undefined ? { isTentative: true } : ({ colour: isSuccess(answer) ? 'good' : 'bad' } as const);
    if (request.type === 'move') return { column, text: `to ${request.to}`, ...look };
    const writes = request.ops.some(({ type, key }) => type !== 'get' && key.charAt(0) === shard);
    return { column, text: writes ? 'writes' : 'reads', ...look };
  });
  return { node, summary: `${request.id} ${answer?.type ?? 'open'}`, boxes };
}

export const picture: DrawPicture<StoreTypes> = (nodes, violation) => {
  const shards = Object.keys(nodes[0]?.options.owners ?? {});
  const showsEarlier = nodes.some((node) => shownRequest(node, violation) !== node.requests.at(-1)?.request);
  const which = showsEarlier ? 'request in the violation, or else its latest' : 'latest request';
  const rows = nodes.map((node) =>
    node.role === 'client'
      ? clientRow(node, shards, violation)
      : groupRow(node, shards, showWaits(node, nodes, violation)),
  );
  const isAnyOpen = rows.some(({ boxes }) => boxes.some((it) => it.isTentative));
  const late = rows.some(({ summary }) => summary.includes(ANSWERED))
    ? ' A group may still wait after the answer.'
    : '';
  return {
    legend:
      `The shards that each group serves, and those that each client reads, writes or moves in its ${which}` +
      `${isAnyOpen ? ', dashed while it is open' : ''}.${late}`,
    columns: shards.map((shard) => `shard ${shard}`),
    rows,
  };
};
