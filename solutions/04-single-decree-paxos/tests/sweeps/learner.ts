/** Lab 04 C, every short sequence of acceptances that one learner hears of. */
import { disturbed, type NodeId, sequencesOf } from '#course';
import * as paxos from '#lab/04-single-decree-paxos';
import { inTurn, message, restart, silence } from './steps.ts';

const { DELTA } = paxos;

const accepts = (acceptor: NodeId, n: number, value: string) =>
  message(`${acceptor} accepts ${n} (${value})`, acceptor, 'l1', paxos.accepted(n, value));

/** Only a1 accepts y, so a majority that has not seen it can go on to choose x. */
const steps = [
  accepts('a1', 9, 'y'),
  accepts('a1', 10, 'x'),
  accepts('a2', 10, 'x'),
  accepts('a2', 11, 'x'),
  restart('l1'),
  silence(45),
];

export const learnerSweep = paxos.partC.sweep({
  id: 'learner-orders',
  title: 'one learner gets every sequence of three acceptances, restarts and silences, and then one more acceptance',
  properties: [paxos.learnedWasChosen, paxos.learnsWhenTold, paxos.learnedOnce, paxos.learnerAsks, paxos.whoKnowsTells],
  dimensions: { steps: sequencesOf(steps, 3, 3), last: [accepts('a3', 10, 'x'), accepts('a3', 11, 'x')] },
  world({ steps, last }) {
    const { parts, end } = inTurn([...steps, last], { from: DELTA, gap: 2 * DELTA });
    const cast = { scripted: 2, learners: 2, distinguishedLearner: true, alsoScripted: 'acceptors' } as const;
    return { plan: disturbed(paxos.calm(cast, end / DELTA + 25).plan, ...parts) };
  },
});
