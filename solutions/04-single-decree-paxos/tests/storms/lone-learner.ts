/** Lab 04 C, played acceptors and proposers against one learner. The other learners hear from no acceptor. */

import { type Draw, type Mixture, type NodeId, type PlannedWorld, type RequestPlan, typed, unscored } from '#course';
import * as paxos from '#lab/04-single-decree-paxos';
import { ascending, attempt, cast, companyWith, majorityIn, playedAcceptors, playedId, valuePool } from './played.ts';

const { workload, endsWhen } = typed<paxos.PaxosTypes>();

/**
 * A history of proposals. Most of those before the chosen one fall a single acceptance short of a majority, and the
 * later ones have any number of acceptances. In some runs the learner misses all the majorities, and has to ask.
 */
function history(draw: Draw, { acceptors: ids, proposers, delta }: paxos.Company, learner: NodeId) {
  const acceptors = playedAcceptors(draw, ids);
  const majority = majorityIn(ids);
  const messages = draw.chance('long') < 0.2 ? draw.integer(600, 1800, 'count') : draw.integer(230, 320, 'count');
  const numbers = ascending(draw, Math.ceil(messages / Math.max(1, majority - 0.7)));
  const chosenAt = Math.floor(draw.pick([0.3, 0.8, 0.95], 'chosen at') * (numbers.length - 1));
  const values = valuePool(draw);
  const isLeftOut = draw.chance('left out') < 0.35;
  const gap = (draw.between(30, 120, 'span') * delta) / numbers.length;
  const spread = draw.pick([0, 0, 1, 5, numbers.length / 2], 'spread') * gap;
  const requests: RequestPlan[] = [];
  let chosen = { value: '', at: 0 };
  for (const [i, n] of numbers.entries()) {
    const few = draw.pick([majority - 1, majority - 1, draw.integer(0, majority - 1, 'few', i)], 'votes', i);
    const isChosen = i === chosenAt || i === numbers.length - 1;
    const votes = isChosen ? majority : i < chosenAt ? few : draw.pick([few, majority, ids.length], 'any', i);
    const wanted = { n, value: draw.pick(values, 'value', i), votes, isDivisive: true };
    const { value = '', voters = [] } = attempt(draw, acceptors, wanted, i) ?? {};
    if (i === chosenAt) chosen = { value, at: i * gap + spread + delta };
    for (const [index, node] of voters.entries()) {
      const to = isLeftOut && index >= majority - 1 ? draw.pick(proposers, 'owner', i) : learner;
      const at = i * gap + draw.between(0, spread, 'sent', i, index);
      requests.push({ at, node, request: paxos.send(to, paxos.accepted(n, value)) });
    }
  }
  return { requests, chosen, span: numbers.length * gap + spread + delta };
}

function world(draw: Draw, has: Mixture): PlannedWorld {
  const company = companyWith(draw, has, draw.chance('small') < 0.2 ? {} : { acceptors: 3, proposers: 2, learners: 2 });
  const who = { ...company, proposers: company.proposers.map(playedId) };
  const { delta, learners, proposers } = who;
  const judged = draw.pick(who.distinguishedLearner ? learners.slice(0, 1) : learners, 'judged');
  const { requests, chosen, span } = history(draw, who, judged);
  const healAt = span + 10 * delta;
  // Only one proposer ever answers a query, and in half of the runs only after healing.
  const survivor = draw.pick(proposers, 'survivor');
  const answersFrom = draw.chance('answers early') < 0.5 ? chosen.at : healAt;
  const answer = (to: NodeId) => paxos.send(to, { type: 'learned', value: chosen.value });
  return {
    plan: {
      nodes: cast(who, (id) => (paxos.isLearner(id) ? 'learner' : id === survivor ? 'relay' : 'scripted')),
      network: { delay: [delta / 10, delta], filters: paxos.lossy(draw, delta, paxos.mixture(draw)) },
      faults: paxos.crashes(draw, [judged, ...learners], draw.pick([0, 0, 2, 4, 12], 'crashes'), { span, delta }),
      requests,
      healAt,
      until: healAt + 4000 * delta,
      endsWhen: endsWhen({ holds: (statuses) => statuses.every((it) => it?.learned !== null), for: 25 * delta }),
    },
    workload: workload<boolean>({
      init: () => ({ state: false, wake: [{ after: answersFrom, key: 'answers' }] }),
      onTime: () => ({ state: true }),
      onOutput: (answers, node, output) =>
        answers && output?.type === 'received' && output.message.type === 'query'
          ? { state: answers, requests: [{ node, after: 0, request: answer(output.from) }] }
          : { state: answers },
    }),
  };
}

export const loneLearner = paxos.partC.storm({
  id: 'votes',
  title: 'a learner hears of many proposals that too few accept, in any order, and of some that are chosen',
  properties: [
    paxos.learnedWasChosen,
    paxos.learnsWhenTold,
    paxos.learnedInTheEnd,
    paxos.learnedOnce,
    paxos.learnerAsks,
    unscored(paxos.whoKnowsTells),
  ],
  seeds: 36,
  features: ['learners', 'distinguished learner', 'many agents'],
  world,
});
