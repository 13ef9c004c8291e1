/** Lab 04 D: how many message delays and messages a decision costs. */

import { type Test, within } from '#course';
import * as paxos from '#lab/04-single-decree-paxos';

const { promises } = paxos;

interface Led {
  /** p1 is told to lead, long before the value arrives. */
  readonly leads?: boolean;
}

const delays = (id: string, title: string, how: Led & { readonly distinguishedLearner?: boolean }) =>
  paxos.cost({
    id,
    title,
    ownRule: how.leads ? paxos.delaysAfterLead : paxos.decisionDelays,
    world: (draw) => paxos.decision(draw, { acceptors: within(draw, promises.acceptors, 'acceptors'), ...how }),
    fold: paxos.delays,
    unit: 'message delays',
    most: (how.leads ? 2 : 4) + (how.distinguishedLearner ? 1 : 0),
  });

const messages = (id: string, title: string, how: Led & { readonly acceptors: number }) =>
  paxos.cost({
    id,
    title,
    ownRule: paxos.messagesInAll,
    world: (draw) => paxos.decision(draw, how),
    fold: how.leads ? paxos.messagesOfPhase2 : paxos.messages,
    unit: 'messages per decision',
    most: (how.leads ? 1 : 3) * how.acceptors + how.acceptors * (2 + 1), // two learners
  });

export const coldDecision = paxos.cost({
  id: 'cold-decision',
  title: 'message delays from the request until all learners know, one proposer',
  ownRule: paxos.decisionDelays,
  world: (draw) => paxos.decision(draw, { acceptors: draw.pick([3, 5], 'acceptors') }),
  fold: paxos.delays,
  unit: 'message delays',
  most: 4,
});

export const statisticalTests: readonly Test[] = [
  delays('cold-through-one-learner', 'message delays until all learners know, via a distinguished learner', {
    distinguishedLearner: true,
  }),
  delays('led-decision', 'message delays until all learners know, after `lead`', { leads: true }),
  delays('led-through-one-learner', 'the same, via a distinguished learner', {
    leads: true,
    distinguishedLearner: true,
  }),
  messages('cold-messages', 'messages per decision, three acceptors and two learners', { acceptors: 3 }),
  messages('led-messages', 'messages of phase 2 after `lead`, five acceptors and two learners', {
    leads: true,
    acceptors: 5,
  }),
];
