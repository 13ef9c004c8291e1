/** The rules about what an operator sees of a move: where the shard is served, and who still stores it. */
import {
  causeOf,
  type Json,
  type NodeId,
  Overdue,
  own,
  type Ref,
  sharedOptions,
  typed,
  Violation,
  violationKind,
} from '#course';
import { keptCopy, missingArrival, wrongArrival } from '../causes/moves.ts';
import { ownersOf, type Run, withGroups } from '../causes/run.ts';
import type { StoreTypes } from '../protocol.ts';

const { property } = typed<StoreTypes>();

interface Placement {
  /** Its first owner, and then the destination of each move that has not been refused. */
  readonly path: { readonly group: NodeId; readonly id?: string; readonly ref?: Ref }[];
  /** How far it has got, as an index. A move may be answered before the shard arrives. */
  reached: number;
  servedBy: NodeId[];
  isMoveOpen: boolean;
}

interface Misplaced {
  readonly shard: string;
  /** Where it belongs. */
  readonly owner: NodeId;
}

const servesForeignShard = violationKind(
  ({ node, shard, owner }: Misplaced & { readonly node: NodeId }) =>
    `${node} began to serve shard ${shard}, which belongs at ${owner}.`,
);

const endsMisplaced = violationKind(
  ({ shard, owner, servedBy }: Misplaced & { readonly servedBy: readonly NodeId[] }) =>
    `Shard ${shard} belongs at ${owner}, but is served by ${servedBy.join(' and ') || 'no group'}.`,
);

export const shardsPlaced = property<{ [shard: string]: Placement }>({
  id: 'shards-placed',
  class: 'liveness',
  kind: 'eventually',
  rule: 'A shard goes only where it is asked to, and ends up served by its last destination alone.',
  source: 'Corbett et al. 2012, §2.2',
  lecture: 'moving-a-shard',
  cause: [causeOf(servesForeignShard, withGroups(wrongArrival)), causeOf(endsMisplaced, withGroups(missingArrival))],
  initial(context) {
    const placementAt = (group: NodeId) => ({ path: [{ group }], reached: 0, servedBy: [], isMoveOpen: false });
    const owners = Object.entries(sharedOptions(context).owners);
    return Object.fromEntries(owners.map(([shard, group]) => [shard, placementAt(group)]));
  },
  on: {
    request(shards, { request, ref }) {
      if (request.type !== 'move') return shards;
      const placement = own(shards, request.shard) as Placement; // the tests move only shards that exist
      placement.path.push({ group: request.to, id: request.id, ref });
      placement.isMoveOpen = true;
      return shards;
    },
    output(shards, { value: { type, id } }) {
      const placement = Object.values(shards).find(({ path }) => path.at(-1)?.id === id);
      if (placement === undefined) return shards;
      if (type === 'refused') placement.path.pop();
      placement.reached = Math.min(placement.reached, placement.path.length - 1);
      placement.isMoveOpen = false;
      return shards;
    },
    status(shards, { node, after, ref }) {
      for (const [shard, placement] of Object.entries(shards)) {
        const { path, reached, servedBy } = placement;
        const serves = after?.shards.includes(shard) ?? false;
        if (serves === servedBy.includes(node)) continue;
        placement.servedBy = serves ? [...servedBy, node] : servedBy.filter((other) => other !== node);
        if (!serves) continue;
        placement.reached = path.findIndex(({ group }, index) => index >= reached && group === node);
        if (placement.reached >= 0) continue;
        const { group: owner = '', ref: asked = ref } = path.at(-1) ?? {};
        const subject = {
          kind: 'status',
          path: ['shards', after?.shards.indexOf(shard) ?? 0],
          expected: { isNot: shard },
        } as const;
        return new Violation({ facts: [asked, ref], subject }, servesForeignShard({ node, shard, owner }));
      }
      return shards;
    },
  },
  missing(shards) {
    for (const [shard, { path, servedBy, isMoveOpen }] of Object.entries(shards)) {
      const { group = '', ref } = path.at(-1) ?? {};
      // If a move is still open, `answered` explains that better.
      if (isMoveOpen || (servedBy.length === 1 && servedBy[0] === group)) continue;
      // Once the shard has arrived, it is the others that have to act.
      const awaited = servedBy.includes(group)
        ? { nodes: servedBy.filter((other) => other !== group), must: `stop serving shard ${shard}` }
        : { nodes: [group], must: `be the only owner of shard ${shard}` };
      return new Overdue(
        { ...awaited, absent: { kind: 'status' }, since: ref ?? 'start' },
        endsMisplaced({ shard, owner: group, servedBy }),
      );
    }
    return undefined;
  },
});

/** The start of the values whose copies `dataFreed` looks for. */
export const PAYLOAD = 'payload-';

/** For a run in which these values pass through g2, and nobody touches them there. */
export const dataFreed = property<{ snapshot: Json; since: Ref }>({
  id: 'data-freed',
  class: 'result',
  kind: 'eventually',
  rule: "In the end, a former owner's snapshot no longer contains the data of a shard that has left.",
  source: "the first challenge of MIT's sharding lab",
  lecture: 'moving-a-shard',
  cause: [
    { if: (run: Run) => ownersOf(run, 'a').includes('g2'), text: 'g2 still lists shard a in its status.' },
    withGroups(keptCopy),
  ],
  initial: () => ({ snapshot: null, since: 0 }),
  on: {
    request: (state, { request, ref }) => (request.type === 'move' ? { ...state, since: ref } : state),
    write: (state, { node, op }) => (node === 'g2' && op.kind === 'set' ? { ...state, snapshot: op.value } : state),
  },
  missing({ snapshot, since }) {
    const [value] = JSON.stringify(snapshot).match(`${PAYLOAD}\\d+`) ?? [];
    if (value === undefined) return undefined;
    const because = `At the end, g2's snapshot still contains ${value}, a value of shard a.`;
    return new Overdue(
      { nodes: ['g2'], must: 'free the data', absent: { kind: 'write', pattern: { kind: 'set' } }, since },
      because,
    );
  },
});
