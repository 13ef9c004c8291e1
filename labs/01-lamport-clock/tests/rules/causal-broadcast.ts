/**
 * Part C: broadcasts are delivered in causal order. A broadcast depends on what its sender had already sent or
 * *delivered*, not on what it had merely received. It may therefore overtake a broadcast that its sender was still
 * holding back.
 */
import {
  causeOf,
  entry,
  type Facts,
  type Fold,
  type NodeId,
  Overdue,
  own,
  type PropertyContext,
  type Ref,
  type Rule,
  showName,
  typed,
  Violation,
  violationKind,
} from '#course';
import { countsArrivals, earlyDelivery, stuckBroadcast } from '../causes/causal-broadcast.ts';
import { isPlayed, type VectorTypes } from '../protocol.ts';
import { everyEventStamped, oneOutputPerEvent } from './event-outputs.ts';
import { vectorExactness } from './vector-clock.ts';

const { property } = typed<VectorTypes>();

interface Broadcast {
  readonly id: string;
  readonly origin: NodeId;
  /** By process: how many of its broadcasts must be delivered before this one. */
  readonly after: readonly number[];
  /** The processes where it arrived before one it depends on. */
  readonly early: NodeId[];
  readonly ref: Ref;
}

interface Dependencies {
  readonly nodes: readonly NodeId[];
  /** By origin, in order … */
  readonly made: Broadcast[][];
  /** … and by id. */
  readonly named: { [id: string]: Broadcast };
  /** By process: how many broadcasts from each origin it has delivered. */
  readonly delivered: number[][];
  exercised: boolean;
}

const dependencies = ({ nodes }: Pick<PropertyContext, 'nodes'>): Dependencies => ({
  nodes,
  made: nodes.map(() => []),
  named: {},
  delivered: nodes.map(() => nodes.map(() => 0)),
  exercised: false,
});

const deliveredAt = ({ nodes, delivered }: Dependencies, node: NodeId) => delivered[nodes.indexOf(node)] ?? [];

function noteBroadcast(state: Dependencies, { node, request, ref }: Facts<VectorTypes>['request']): Dependencies {
  const { type, id } = request;
  if (type !== 'broadcast') return state;
  const index = state.nodes.indexOf(node);
  const made = state.made[index] ?? [];
  const after = deliveredAt(state, node).with(index, made.length); // what it has sent comes before what it sends next
  made.push(entry(state.named, id, { id, origin: node, after, early: [], ref }));
  return state;
}

/** A broadcast, as an output names it. */
type Named = Pick<Broadcast, 'id' | 'origin'>;
type Delivery = Named & { readonly node: NodeId };

const delivers = ({ node, id, origin }: Delivery) => `${node} delivers ${showName(id)} from ${origin}`;

const deliversUnknown = violationKind((it: Delivery) => `${delivers(it)}, which ${it.origin} never broadcast.`);
const deliversTwice = violationKind((it: Delivery) => `${delivers(it)} a second time.`);
const deliversEarly = violationKind(
  ({ missing, ...it }: Delivery & { missing: Named }) =>
    `${delivers(it)} before ${showName(missing.id)} from ${missing.origin}, which ${it.origin} had ` +
    `${missing.origin === it.origin ? 'sent' : 'delivered'} before it broadcast ${showName(it.id)}.`,
);

export const causalDelivery = property<Dependencies>({
  id: 'causal-delivery',
  class: 'safety',
  isGuarantee: true,
  rule:
    'If a process delivered or sent m before it broadcast m′, no process delivers m′ before m. ' +
    'Nothing is delivered twice.',
  source: 'Birman, Schiper & Stephenson 1991; Schwarz & Mattern 1994',
  cause: [
    causeOf(deliversUnknown, 'The output names the wrong origin or id.'),
    causeOf(deliversTwice, 'Deliver each broadcast in one place only, and stop keeping it when you do.'),
    earlyDelivery,
  ],
  lecture: 'causal-delivery',
  kind: 'always',
  goal: 'a broadcast arrives before one it depends on, and is delivered after it',
  exercised: ({ exercised }) => exercised,
  initial: dependencies,
  on: {
    request: noteBroadcast,
    deliver(state, { node, message }) {
      const broadcast = own(state.named, message.id);
      const here = deliveredAt(state, node);
      if (broadcast?.after.some((count, i) => (here[i] ?? 0) < count)) broadcast.early.push(node);
      return state;
    },
    output(state, { node, value, ref }) {
      if (value.type !== 'deliver') return state;
      const { id, origin } = value;
      const broadcast = own(state.named, id);
      if (broadcast?.origin !== origin) {
        const field = broadcast ? { path: ['origin'], expected: { is: broadcast.origin } } : { path: ['id'] };
        return new Violation(
          { facts: [ref], subject: { kind: 'output', ...field } },
          deliversUnknown({ node, id, origin }),
        );
      }
      const index = state.nodes.indexOf(origin);
      const here = deliveredAt(state, node);
      const earlier = broadcast.after[index] ?? 0;
      if ((here[index] ?? 0) > earlier)
        return new Violation({ facts: [broadcast.ref, ref] }, deliversTwice({ node, id, origin }));
      for (const [i, other] of state.nodes.entries()) {
        const count = here[i] ?? 0;
        const missing = count < (broadcast.after[i] ?? 0) ? state.made[i]?.[count] : undefined;
        if (missing === undefined) continue;
        // The origin may have said too little about what comes first.
        return new Violation(
          { facts: [missing.ref, ref], nodes: [...new Set([node, origin])] },
          deliversEarly({ node, id, origin, missing: { id: missing.id, origin: other } }),
        );
      }
      here[index] = earlier + 1;
      if (broadcast.early.includes(node)) state.exercised = true;
      return state;
    },
  },
});

const countsUndelivered = violationKind(
  ({
    node,
    id,
    origin,
    says,
    delivered,
  }: {
    node: NodeId;
    id: string;
    origin: NodeId;
    says: number;
    delivered: number;
  }) =>
    `${node}'s ${showName(id)} says that ${says} of ${origin}'s broadcasts come before it (\`after\`), but ${node} ` +
    `had delivered ${delivered}.`,
);
const neverDelivers = violationKind(
  ({ id, nodes }: { id: string; nodes: readonly NodeId[] }) =>
    `${showName(id)} has still not been delivered at ${nodes.join(', ')} when the run ends.`,
);

const needlessWait: Rule = {
  id: 'no-needless-wait',
  class: 'cost',
  rule:
    'A broadcast is delivered as soon as causal order allows, and its `after` counts no broadcasts from other ' +
    'processes that the sender had not delivered.',
  source: 'Birman, Schiper & Stephenson 1991',
  cause: [
    causeOf(neverDelivers, stuckBroadcast),
    causeOf(
      countsUndelivered,
      '`after` counts broadcasts that have arrived but are still held back, so others must wait for them too.',
      { if: countsArrivals },
    ),
  ],
  lecture: 'causal-delivery',
};

/** Counting too many is safe. Counting too few is not, which `causal-delivery` shows. */
export const noNeedlessWait = property<Dependencies>({
  ...needlessWait,
  kind: 'atMost',
  goal: 'a process broadcasts after delivering another’s broadcast',
  exercised: ({ exercised }) => exercised,
  initial: dependencies,
  on: {
    request: noteBroadcast,
    send(state, { node, message, ref }) {
      const broadcast = own(state.named, message.id);
      if (message.type !== 'broadcast' || broadcast?.origin !== node) return state;
      for (const [i, origin] of state.nodes.entries()) {
        const says = message.after[i] ?? 0;
        const delivered = broadcast.after[i] ?? 0;
        if (origin === node) continue;
        if (delivered > 0) state.exercised = true;
        if (says <= delivered) continue;
        return new Violation(
          {
            facts: [broadcast.ref, ref],
            subject: { kind: 'send', path: ['after', i], expected: { atMost: delivered } },
          },
          countsUndelivered({ node, id: message.id, origin, says, delivered }),
        );
      }
      return state;
    },
    output(state, { node, value }) {
      if (value.type !== 'deliver') return state;
      const here = deliveredAt(state, node);
      const index = state.nodes.indexOf(value.origin);
      if (index >= 0) here[index] = (here[index] ?? 0) + 1;
      return state;
    },
  },
});

/** In ms. A broadcast this close to the end of a run need not be delivered: 20 ms to arrive, and 40 ms for you. */
const LAST_MOMENTS = 60;

interface Owed {
  readonly receivers: readonly NodeId[];
  /** In µs. */
  readonly dueUntil: number;
  /** By broadcast: the processes that have not delivered it. */
  readonly owed: { [id: string]: { readonly nodes: NodeId[]; readonly ref: Ref } };
}

const owedDeliveries: Fold<Owed, VectorTypes> = {
  initial: ({ nodes, options, until }) => ({
    receivers: nodes.filter((node) => !isPlayed(options[node])),
    dueUntil: 1000 * (until - LAST_MOMENTS),
    owed: {},
  }),
  on: {
    request(state, { request: { type, id }, at, ref }) {
      if (type === 'broadcast' && at <= state.dueUntil) entry(state.owed, id, { nodes: [...state.receivers], ref });
      return state;
    },
    output(state, { node, value }) {
      const nodes = (value.type === 'deliver' && own(state.owed, value.id)?.nodes) || [];
      if (nodes.includes(node)) nodes.splice(nodes.indexOf(node), 1);
      return state;
    },
  },
};

function undelivered({ owed }: Owed): Overdue | undefined {
  const [late] = Object.entries(owed)
    .filter(([, { nodes }]) => nodes.length > 0)
    .sort(([, a], [, b]) => a.ref - b.ref);
  if (late === undefined) return undefined;
  const [id, { nodes, ref }] = late;
  const absent = { kind: 'output', pattern: { type: 'deliver', id } } as const;
  return new Overdue({ nodes, must: `deliver ${showName(id)}`, absent, since: ref }, neverDelivers({ id, nodes }));
}

/** For worlds that leave time for a slow process: see `whileDelivering`. */
export const deliveredEverywhere = property<Owed>({
  id: 'delivered-everywhere',
  class: 'liveness',
  rule: 'Every broadcast is delivered at every process, including its sender, even while other messages keep arriving.',
  source: 'Birman, Schiper & Stephenson 1991',
  cause: [stuckBroadcast],
  lecture: 'causal-delivery',
  kind: 'eventually',
  ...owedDeliveries,
  missing: undelivered,
});

/** The other half of `no-needless-wait`, for worlds that end on time and have neither pauses nor slow messages. */
export const deliveredPromptly = property<Owed>({
  ...needlessWait,
  kind: 'atMost',
  goal: 'a broadcast is delivered everywhere',
  exercised: ({ owed }) => Object.values(owed).some(({ nodes }) => nodes.length === 0),
  ...owedDeliveries,
  atEnd: undelivered,
});

export const vectorRules = [
  vectorExactness,
  causalDelivery,
  deliveredEverywhere,
  everyEventStamped,
  noNeedlessWait,
  oneOutputPerEvent,
];
