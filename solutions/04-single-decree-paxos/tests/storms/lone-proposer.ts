/** Lab 04 B, C and D: played acceptors, rivals and learners against one proposer. */

import {
  type Draw,
  type Fault,
  filters,
  type Mixture,
  type NodeId,
  type PlannedWorld,
  type RequestPlan,
  testsOf,
  typed,
  unscored,
} from '#course';
import * as paxos from '#lab/04-single-decree-paxos';
import { cast, companyWith, majorityIn, playedId, valuePool } from './played.ts';
import { type Play, playAcceptors, type Votes } from './played-acceptors.ts';

const { endsWhen } = typed<paxos.PaxosTypes>();

interface Application {
  readonly proposer: NodeId;
  readonly values: readonly string[];
  /** The requests that start an attempt without a value: `lead`, and the queries of scripted learners. */
  readonly prompts: readonly Omit<RequestPlan, 'at'>[];
  /** Whether the last boot is sure to get a value, or unlikely to. */
  readonly endsWithValue: boolean;
}

/** Boot after boot: a few prompts, usually a value, and any further requests. The crash may come in any phase. */
function schedule(draw: Draw, { delta, acceptors }: paxos.Company, application: Application) {
  const { proposer, values, prompts, endsWithValue } = application;
  const count = Math.max(6, draw.integer(100, 150, 'count') / (acceptors.length + 1));
  const pauses = draw.pick(
    [
      [0.3, 1, 3],
      [0.3, 3, 3, 8],
      [1, 3, 3, 8, 40],
      [3, 3, 40],
    ],
    'pauses',
  );
  const furtherMax = draw.pick([0, 0, 1, 3, 3, 20], 'further requests');
  const requests: RequestPlan[] = [];
  const faults: Fault[] = [];
  let at = 0;
  const pause = (...key: [string, number]) =>
    draw.pick(pauses, ...key) * draw.between(0.5, 1.5, 'jitter', ...key) * delta;
  const ask = (isValue: boolean) => {
    const i = requests.length;
    at += pause('pause', i);
    const propose = { node: proposer, request: paxos.propose(draw.pick(values, 'own', i)) };
    requests.push({ at, ...(isValue || prompts.length === 0 ? propose : draw.pick(prompts, 'prompt', i)) });
  };
  for (let boot = 0; ; boot++) {
    const isLast = requests.length >= count;
    if (isLast) at += 3 * delta; // no crash is still waiting for a handler
    for (let i = draw.pick([0, 1, 2, 2, 3, 3], 'prompts', boot); i > 0 && prompts.length > 0; i--) ask(false);
    if (draw.chance('gets a value', boot) < (isLast ? (endsWithValue ? 1 : 0.2) : 0.85)) {
      ask(true);
      for (let i = draw.integer(0, furtherMax, 'further', boot); i > 0; i--) ask(draw.chance('again', boot, i) < 0.4);
    }
    at += draw.chance('crashes soon', boot) < 0.5 ? draw.between(0, 3 * delta, 'soon', boot) : pause('crash', boot);
    if (isLast) return { requests, faults, end: at + 2 * delta };
    const inside = draw.chance('inside', boot) < 0.5 && { u: draw.chance('u', boot), waitMs: 2 * delta };
    faults.push({ kind: 'crash', node: proposer, at, ...inside, restartAfter: delta / 10 });
  }
}

/** What a storm stresses. Each of its runs draws from the lists. */
interface Emphasis {
  readonly votes: readonly Votes[];
  readonly rivalries: readonly number[];
  readonly isAboutLearners?: boolean;
  /**
   * `outage`: hundreds of attempts fail before healing. `load`: the application never rests after healing. `learner`:
   * the solution's learner keeps asking, and the proposer must find out what a rival has had chosen.
   */
  readonly endings: readonly ('plain' | 'outage' | 'load' | 'learner')[];
}

const world =
  (emphasis: Emphasis) =>
  (draw: Draw, has: Mixture): PlannedWorld => {
    const company = companyWith(draw, has, draw.chance('small') < 0.15 ? {} : { acceptors: 3, proposers: 2 });
    const proposer = draw.pick(company.proposers, 'judged');
    const proposers = company.proposers.map((it) => (it === proposer ? it : playedId(it)));
    const who = { ...company, proposers, ...(emphasis.isAboutLearners || has('learners') ? {} : { learners: [] }) };
    const { delta, acceptors, learners } = who;
    const drawn = draw.pick(emphasis.endings, 'ending');
    const ending = drawn === 'learner' && (learners.length === 0 || proposers.length === 1) ? 'plain' : drawn;
    const learner = ending === 'learner' ? learners.at(-1) : undefined;
    const askers = learners.filter((it) => it !== learner);
    const values = valuePool(draw);
    const leads = has('lead') ? [paxos.lead] : [];
    const query = paxos.send(proposer, { type: 'query' });
    // Most prompts are queries, because only a query makes a proposer that is `ready` start again.
    const prompts = [
      ...askers.map((node) => ({ node, request: query })),
      ...leads.flatMap((request) =>
        Array.from({ length: Math.ceil(askers.length / 3) || 1 }, () => ({ node: proposer, request })),
      ),
    ];
    const endsWithValue = learner === undefined;
    const { requests, faults, end } = schedule(draw, who, { proposer, values, prompts, endsWithValue });
    const healAt = end + (ending === 'outage' ? draw.integer(paxos.LONG_OUTAGE, 2500, 'outage') * delta : 0);
    const outage = filters.drop({ from: proposer, window: [end, healAt] });
    const repeated = [paxos.propose(draw.pick(values, 'repeated')), ...leads];
    const load = ending === 'load' ? { every: draw.between(0.2, 0.6, 'every') * delta, requests: repeated } : undefined;
    const doomed = draw.shuffle(acceptors, 'doomed').slice(majorityIn(acceptors));
    const nodes = cast(who, (id) =>
      id === proposer ? 'proposer' : id === learner ? 'learner' : paxos.isAcceptor(id) ? 'relay' : 'scripted',
    );
    return {
      plan: {
        nodes,
        network: { delay: [delta / 10, delta], filters: [outage, ...paxos.lossy(draw, delta, paxos.mixture(draw))] },
        faults,
        requests,
        healAt,
        up: nodes.map(({ id }) => id).filter((id) => !doomed.includes(id)),
        // Enough even for a backoff without a cap. A run ends long before, once all is quiet or clearly stuck.
        until: 30 * healAt + 4000 * delta,
        endsWhen: endsWhen<Play>({
          holds: (statuses, play) =>
            play.attempts > 150 ||
            play.requests > 20_000 ||
            (play.isChosen && play.recent === 0 && statuses.every((it) => it?.learned !== null)),
          for: 100 * delta,
        }),
      },
      workload: playAcceptors(draw, {
        who,
        proposer,
        values,
        healAt,
        doomed,
        load,
        votes: learner !== undefined && draw.chance('no votes') < 0.6 ? 'none' : draw.pick(emphasis.votes, 'votes'),
        rivalry: draw.pick(emphasis.rivalries, 'rivalry'),
        rivalFinishes: learner !== undefined,
      }),
    };
  };

const safety = [paxos.p2c, paxos.uniqueNumbers, paxos.onlyProposed, paxos.oneValueChosen];
const features = ['lead', 'learners', 'distinguished learner', 'many agents'];
const withLearner = paxos.only('proposer', 'learner');

export const loneProposer = [
  paxos.proposerIn('B').storm({
    id: 'reports',
    title: 'one proposer; acceptors report its rivals’ proposals, refuse, stay silent or repeat old answers',
    properties: [...safety, paxos.nextAttempt, paxos.chosenInTheEnd],
    seeds: 42,
    features: ['lead', 'long outage', 'many agents'],
    world: world({
      votes: ['none', 'divided', 'divided', 'close'],
      rivalries: [0.3, 0.6, 0.9],
      endings: ['plain', 'plain', 'outage', 'load'],
    }),
  }),

  testsOf('C', withLearner).storm({
    id: 'any-order',
    title: 'one proposer is told to lead, asked by learners, given values and restarted, in any order',
    properties: [
      paxos.learnedWasChosen,
      paxos.learnedInTheEnd,
      paxos.whoKnowsTells,
      ...[...safety, paxos.nextAttempt].map(unscored),
    ],
    seeds: 48,
    features: [...features, 'long outage'],
    world: world({
      isAboutLearners: true,
      votes: ['none', 'none', 'divided', 'close', 'close', 'close'],
      rivalries: [0, 0.3, 0.8],
      endings: ['plain', 'plain', 'learner', 'learner', 'outage'],
    }),
  }),

  testsOf('D', withLearner).storm({
    id: 'leader',
    title: 'one proposer with few rivals, which must neither waste its promises nor go on after the choice',
    properties: [paxos.staysReady, ...[paxos.nothingAfterChoice, paxos.learnedWasChosen, ...safety].map(unscored)],
    seeds: 22,
    features,
    world: world({
      votes: ['none', 'none', 'close'],
      rivalries: [0, 0.1],
      endings: ['plain', 'plain', 'load', 'learner'],
    }),
  }),
];
