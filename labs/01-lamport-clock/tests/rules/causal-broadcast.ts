/**
 * Part C: broadcasts are delivered in causal order. A broadcast depends on what its sender had already sent or
 * *delivered*, not on what it had merely received. It may therefore overtake a broadcast that its sender was still
 * holding back.
 */
import { eventOf, type NodeId, type Ref, typed, Violation } from '#course';
import type { VectorTypes } from './protocols.ts';

const { property } = typed<VectorTypes>();

interface Broadcast {
  readonly id: string;
  /** By process: how many of its broadcasts must be delivered before this one. */
  readonly after: readonly number[];
  /** The processes where it arrived before one it depends on. */
  readonly early: NodeId[];
  readonly ref: Ref;
}

interface CausalOrder {
  readonly nodes: readonly NodeId[];
  /** By origin, in order. */
  readonly made: Broadcast[][];
  /** By process: how many broadcasts from each origin it has delivered. */
  readonly delivered: number[][];
  waited: boolean;
}

export const causalDelivery = property<CausalOrder>({
  id: 'causal-delivery',
  rule:
    'If a process delivered or sent m before it broadcast m′, no process delivers m′ before m. ' +
    '`after` counts exactly these broadcasts m. Nothing is delivered twice.',
  source: 'Birman, Schiper & Stephenson 1991; Schwarz & Mattern 1994',
  cause:
    'A broadcast is delivered on arrival, or waits only for its sender’s own broadcasts. ' +
    'It must also wait for the other broadcasts that the sender had delivered. ' +
    'Or `after` counts broadcasts that have arrived but are still held back.',
  lecture: 'causal-delivery',
  kind: 'always',
  goal: 'a broadcast arrives before one it depends on, and is delivered after it',
  exercised: ({ waited }) => waited,
  initial: ({ nodes }) => ({
    nodes,
    made: nodes.map(() => []),
    delivered: nodes.map(() => nodes.map(() => 0)),
    waited: false,
  }),
  on: {
    request(state, { node, request, ref }) {
      const { type, id } = request;
      if (type !== 'broadcast') return state;
      const place = state.nodes.indexOf(node);
      const made = state.made[place] ?? [];
      const after = [...(state.delivered[place] ?? [])];
      after[place] = made.length; // what a process has sent comes before what it sends next
      made.push({ id, after, early: [], ref });
      return state;
    },
    send(state, { node, message: it, ref }) {
      const place = state.nodes.indexOf(node);
      const broadcast = it.type === 'broadcast' ? state.made[place]?.find((made) => made.id === it.id) : undefined;
      if (it.type !== 'broadcast' || broadcast === undefined) return state;
      for (const [i, origin] of state.nodes.entries()) {
        const [says, before] = [it.after[i] ?? 0, broadcast.after[i] ?? 0];
        if (says === before) continue;
        const because =
          `${node}'s ${it.id} says that ${says} of ${origin}'s broadcasts come before it (\`after\`), but it ` +
          `should be ${before}.`;
        return new Violation(because, broadcast.ref, ref);
      }
      return state;
    },
    deliver(state, { node, from, message }) {
      const { type, id } = message;
      if (type !== 'broadcast') return state;
      const broadcast = state.made[state.nodes.indexOf(from)]?.find((made) => made.id === id);
      const here = state.delivered[state.nodes.indexOf(node)] ?? [];
      if (broadcast?.after.some((count, i) => (here[i] ?? 0) < count)) broadcast.early.push(node);
      return state;
    },
    output(state, { node, value: output, ref }) {
      if (output.type !== 'deliver') return state;
      const { id, origin } = output;
      const own = state.nodes.indexOf(origin);
      const place = state.made[own]?.findIndex((broadcast) => broadcast.id === id) ?? -1;
      const broadcast = state.made[own]?.[place];
      const delivers = `${node} delivers ${id} from ${origin}`;
      if (broadcast === undefined) return new Violation(`${delivers}, which ${origin} never broadcast.`, ref, ref);
      const here = state.delivered[state.nodes.indexOf(node)] ?? [];
      if ((here[own] ?? 0) > place) return new Violation(`${delivers} a second time.`, broadcast.ref, ref);
      for (const [i, other] of state.nodes.entries()) {
        const count = here[i] ?? 0;
        const missing = count < (broadcast.after[i] ?? 0) ? state.made[i]?.[count] : undefined;
        if (missing === undefined) continue;
        const why = `which ${origin} had ${i === own ? 'sent' : 'delivered'} before it broadcast ${id}`;
        return new Violation(`${delivers} before ${missing.id} from ${other}, ${why}.`, missing.ref, ref);
      }
      here[own] = place + 1;
      if (broadcast.early.includes(node)) state.waited = true;
      return state;
    },
  },
});

interface Owed {
  readonly nodes: readonly NodeId[];
  /** Each broadcast, with the processes that have not delivered it. */
  readonly broadcasts: { readonly id: string; readonly owed: NodeId[] }[];
  /** The broadcast in progress, which its sender must deliver immediately. */
  atOnce: { readonly node: NodeId; readonly id: string; readonly ref: Ref } | null;
}

export const deliveredEverywhere = property<Owed>({
  id: 'delivered-everywhere',
  rule: 'Every broadcast is delivered at every process, and its sender delivers it in the handler that broadcasts it.',
  source: 'Birman, Schiper & Stephenson 1991',
  cause:
    'A broadcast waits for something that never arrives, because local events or receive events are counted as ' +
    'deliveries. Or the waiting broadcasts are not rechecked after a delivery.',
  lecture: 'causal-delivery',
  kind: 'eventually',
  initial: ({ nodes }) => ({ nodes, broadcasts: [], atOnce: null }),
  on: {
    request(state, { node, request, ref }) {
      const { type, id } = request;
      const late = ownMissed(state, ref);
      if (late !== undefined || type !== 'broadcast') return late ?? state;
      state.broadcasts.push({ id, owed: [...state.nodes] });
      state.atOnce = { node, id, ref };
      return state;
    },
    deliver: (state, { ref }) => ownMissed(state, ref) ?? state,
    output(state, { node, value, ref }) {
      const { type, id } = value;
      if (type !== 'deliver') return state;
      if (state.atOnce?.id === id && eventOf(state.atOnce.ref) === eventOf(ref)) state.atOnce = null;
      const owed = state.broadcasts.find((broadcast) => broadcast.id === id)?.owed ?? [];
      if (owed.includes(node)) owed.splice(owed.indexOf(node), 1);
      return state;
    },
  },
  missing({ broadcasts }) {
    const late = broadcasts.find(({ owed }) => owed.length > 0);
    return late && `All messages have arrived, but ${late.id} has still not been delivered at ${late.owed.join(', ')}.`;
  },
});

function ownMissed({ atOnce }: Owed, ref: Ref): Violation | undefined {
  if (atOnce === null) return undefined;
  const because = `${atOnce.node} did not deliver its own broadcast ${atOnce.id} in the handler that sent it.`;
  return new Violation(because, atOnce.ref, ref);
}
