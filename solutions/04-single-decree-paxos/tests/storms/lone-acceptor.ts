/** Lab 04 A, played proposers against one acceptor. */

import { type Draw, type Fault, type Mixture, type PlannedWorld, type RequestPlan, repeated } from '#course';
import * as paxos from '#lab/04-single-decree-paxos';
import { ascending, cast, companyWith, playedId, valuePool } from './played.ts';

/**
 * Any sequence of prepares and accepts is legal if each number has one proposer and one value: the other acceptors may
 * have made the majorities, and the network may have lost, delayed or duplicated anything. Most messages have a number
 * next to the highest one so far, since that is where the acceptor's answer changes.
 */
function world(draw: Draw, has: Mixture): PlannedWorld {
  const company = companyWith(draw, has);
  const who = { ...company, proposers: company.proposers.map(playedId), ...(has('learners') ? {} : { learners: [] }) };
  const { delta, proposers } = who;
  const judged = draw.pick(who.acceptors, 'judged');
  const count = draw.chance('long') < 0.12 ? draw.integer(300, 1100, 'count') : draw.integer(90, 130, 'count');
  const numbers = ascending(draw, Math.ceil(count / draw.pick([2, 3], 'messages per number')));
  const values = valuePool(draw);
  const crashRate = draw.pick([0, 0.02, 0.1, 0.3, 0.3], 'crash rate');
  const acceptRate = draw.pick([0.2, 0.5, 0.5, 0.8], 'accept rate');
  const pauses = draw.pick([[0.1], [0.2, 1.5, 1.5], [0.2, 1.5, 7], [1.5, 7]], 'pauses');
  const requests: RequestPlan[] = [];
  const faults: Fault[] = [];
  let at = 0;
  let last = { node: '', message: paxos.prepare(1) };
  for (let i = 0; i < count; i++) {
    const newest = Math.floor((i * numbers.length) / count);
    const back = draw.pick([...repeated(0, { times: 4 }), 1, 1, 2, draw.integer(0, newest, 'very late', i)], 'back', i);
    const index = Math.max(0, newest - back);
    const n = numbers[index] ?? 1;
    const value = draw.pick(values, 'value', index);
    const message = draw.chance('accepts', i) < acceptRate ? paxos.accept(n, value) : paxos.prepare(n);
    if (i === 0 || draw.chance('duplicate', i) > 0.15) last = { node: draw.pick(proposers, 'owner', index), message };
    at += draw.pick(pauses, 'pause', i) * draw.between(1, 1.5, 'jitter', i) * delta;
    requests.push({ at, node: last.node, request: paxos.send(judged, last.message) });
    if (draw.chance('crashes', i) >= crashRate) continue;
    const inside = draw.chance('inside', i) < 0.7 && { u: draw.chance('u', i), waitMs: delta };
    faults.push({ kind: 'crash', node: judged, at, ...inside, restartAfter: delta / 20 });
  }
  return {
    plan: {
      nodes: cast(who, (id) => (id === judged ? 'acceptor' : 'scripted')),
      network: { delay: [delta / 10, delta] },
      faults,
      requests,
      until: at + 10 * delta,
    },
  };
}

export const acceptorRules = [
  paxos.promiseKept,
  paxos.acceptanceReported,
  paxos.survivesCrashes,
  paxos.acceptorAnswers,
  paxos.answersProperly,
  paxos.acceptsUnprepared,
];

export const loneAcceptor = paxos.partA.storm({
  id: 'acceptor-storm',
  title: 'one acceptor receives prepares and accepts in any order, also twice or very late, and crashes',
  properties: acceptorRules,
  seeds: 44,
  features: ['learners', 'distinguished learner', 'many agents'],
  world,
});
