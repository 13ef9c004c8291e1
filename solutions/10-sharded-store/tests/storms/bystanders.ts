/** A storm for `shards-independent`. Its fault never stops, so it cannot use the workload of the other storms. */
import type { Draw, MessageFilter, PlannedWorld, Ref, WorkloadReaction, WorkloadRequest } from '#course';
import { Overdue, times, typed, unscored, within } from '#course';
import * as store from '#lab/10-sharded-store';
import type { ClientRequest, Op } from '../../../../labs/10-sharded-store/messages.ts';
import { commonFeatures, groups, HOP } from '../timeline.ts';

const { append, attemptAt, attemptIn, transaction } = store;
const { endsWhen, property, workload } = typed<store.StoreTypes>();

/** This client uses only shards c and d. */
const BYSTANDER = 'c1';
/** This group may once have owned those shards. */
const CUT_OFF = 'g2';

const WARM_UP_COMMITS = 36;
/** The number of the transaction that the bystander must commit despite the fault. */
const JUDGED = 100;
const JUDGED_ID = `t${JUDGED}`;

/** In periods: the warm-up must be over by this time, or the rule does not apply, … */
const IDLE_FROM = 250;
/** … because the store must be idle until the requests that get stuck begin. */
const BUSY_FROM = IDLE_FROM + store.SETTLING;
const JUDGED_AT = BUSY_FROM + 6;
const END = JUDGED_AT + store.DEADLINE + store.ATTEMPTS_MAX * store.BACKOFF;

/** Its state says what the bystander is trying to commit, and since when. */
const bystanderCommits = property<{ readonly request: ClientRequest; readonly since: Ref } | null>({
  ...store.shardsIndependent,
  kind: 'eventually',
  initial: () => null,
  on: {
    request: (state, { request, ref }) => (request.id === JUDGED_ID ? { request, since: ref } : state),
    output: (state, { value }) => (attemptIn(value.id).first === JUDGED_ID && store.isSuccess(value) ? null : state),
  },
  missing(open) {
    if (open === null) return undefined;
    const { request, since } = open;
    // A later attempt has another id.
    const absent = { kind: 'output', pattern: { type: 'committed' } } as const;
    return new Overdue(
      { nodes: [BYSTANDER], must: `commit ${JUDGED_ID}`, absent, since },
      store.neverSucceeds({ client: BYSTANDER, request }),
    );
  },
});

type Request = WorkloadRequest<ClientRequest>;

interface Progress {
  /** The index of the latest request in the warm-up, or its length once it is over. */
  readonly index: number;
  /** The id of the attempt whose answer is awaited. */
  readonly open: string | null;
  readonly isOver: boolean;
}

/** The warm-up's requests run alone, until they succeed. The delays of the others count from `IDLE_FROM`. */
function workloadOf(warmUp: readonly Request[], stuck: readonly Request[], judged: Request, period: number) {
  const ask = (index: number, first: Request | undefined, ...others: Request[]): WorkloadReaction<Progress> => ({
    state: { index, open: first?.request.id ?? null, isOver: false },
    requests: first === undefined ? [] : [first, ...others],
  });
  const askNext = ({ index }: Progress) => ask(index + 1, warmUp[index + 1]);
  const stop = ({ index }: Progress) => ({ state: { index, open: null, isOver: true } });
  return workload<Progress>({
    init: () => ({ ...ask(0, warmUp[0]), wake: [{ key: 'idle', after: IDLE_FROM * period }] }),
    onTime: (state) => (state.index === warmUp.length ? ask(state.index, judged, ...stuck) : stop(state)),
    onLeftOut: (state, { request }) => (request.id === state.open ? askNext(state) : { state }),
    onOutput(state, node, answer) {
      if (answer.id !== state.open) return { state };
      const current = warmUp[state.index] ?? judged;
      if (store.isSuccess(answer)) return current === judged ? stop(state) : askNext(state);
      const { attempt } = attemptIn(answer.id);
      if (attempt === store.ATTEMPTS_MAX) return stop(state);
      const request = attemptAt(current.request, attempt + 1);
      return ask(state.index, { node, request, after: store.BACKOFF * period });
    },
  });
}

/** Shards c and d move to their last owners, clients use all shards, and then the bystander commits its `ops`. */
function warmUpOf(draw: Draw, ops: readonly Op[], period: number): Request[] {
  const commits = times(WARM_UP_COMMITS, (i) => {
    const used = draw.shuffle(['a', 'b', 'c', 'd']).slice(0, draw.integer(2, 3));
    const appends = used.map((shard) => append(`${shard}/${draw.pick(['x', 'y'])}`));
    return { node: draw.pick(['c2', 'c3']), request: transaction(i + 1, appends), optional: true };
  });
  return [
    { node: 'o1', request: store.move(1, 'c', 'g1') },
    { node: 'o1', request: store.move(2, 'd', draw.pick(['g1', 'g3'])) },
    ...commits,
    // A move may be answered before the shard has left, and the bystander must get to see the last owners.
    { node: BYSTANDER, request: transaction(WARM_UP_COMMITS + 1, ops), after: store.SETTLING * period },
  ].map((it) => ({ after: period / 2, ...it }));
}

function worldOf(source: Draw): PlannedWorld {
  const draw = source.sequence('bystanders');
  const period = within(source, store.promises.period, 'period');
  const owners = { a: 'g1', b: CUT_OFF, c: draw.pick(groups), d: draw.pick(groups) };
  const ownOps = draw.pick([['c/x'], ['c/x', 'd/x'], ['d/x', 'c/x']]).map((key) => append(key));
  const judged = { node: BYSTANDER, request: transaction(JUDGED, ownOps), after: (JUDGED_AT - IDLE_FROM) * period };
  const commit = (number: number, name: string) => {
    const ops = draw.shuffle(['a', 'b']).map((shard) => append(`${shard}/${name}`));
    return transaction(number, ops);
  };
  const stuck = [
    { node: 'c2', request: commit(JUDGED - 2, 'x'), delay: 0 },
    { node: 'c3', request: commit(JUDGED - 1, draw.pick(['x', 'y'])), delay: draw.between(0, 0.5) },
    { node: 'o1', request: store.move(3, 'a', draw.pick(['g2', 'g3'])), delay: draw.between(0, 3) },
    { node: 'o2', request: store.move(4, 'b', draw.pick(['g1', 'g3'])), delay: draw.pick([0, 1, 3]) },
  ].map(({ node, request, delay }) => ({ node, request, after: (store.SETTLING + delay) * period, optional: true }));
  const window = [(BUSY_FROM + (draw.integer(1, 5) - 0.5) * HOP) * period, Infinity] as const;
  const filters: MessageFilter[] = [
    { from: CUT_OFF, window, then: { kind: 'drop' } },
    { to: CUT_OFF, window, then: { kind: 'drop' } },
  ];
  const options = store.storeOptions(owners, groups.length, period);
  return {
    plan: {
      nodes: store.storeNodes(options, [BYSTANDER, ...stuck.map(({ node }) => node)], false),
      network: { delay: HOP * period, filters },
      until: END * period,
      endsWhen: endsWhen<Progress>({ holds: (_, { isOver }) => isOver, for: period }),
    },
    workload: workloadOf(warmUpOf(draw, ownOps, period), stuck, judged, period),
  };
}

export const bystanders = store.parts.D.storm({
  id: 'bystanders',
  title: 'g2 is cut off during commits and moves, while a client uses other shards',
  seeds: 16,
  features: [...commonFeatures, 'the most shards'],
  properties: [store.strictlySerializable, bystanderCommits].map(unscored),
  world: worldOf,
});
