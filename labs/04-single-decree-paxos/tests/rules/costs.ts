/** Part D: what a decision costs when nothing goes wrong. */

import type { Rule } from '#course';
import { notReady, stuckProposer } from '../causes/progress.ts';
import { needlessMessage } from '../causes/proposer.ts';

export const decisionDelays: Rule = {
  id: 'decision-delays',
  class: 'cost',
  rule:
    'A lone proposer’s value is learned four message delays after the request, or five via a distinguished ' +
    'learner. In a duel, fewer than twenty proposals in a row are pre-empted.',
  source: 'Lamport 2001, §2.2 and §2.3',
  cause:
    'There is no time to wait for anything else: all prepares must leave as soon as the request arrives, and all ' +
    'accepts as soon as a promise completes the majority.',
  lecture: 'what-a-decision-costs',
};

export const stableProposer: Rule = {
  id: 'stable-proposer',
  class: 'cost',
  rule:
    'If a proposer was told to lead, its value is learned two message delays after the request, or three via a ' +
    'distinguished learner. Until the request, it does not repeat a successful phase 1 without a reason.',
  source: 'Lamport 2001, §3',
  cause: [needlessMessage, notReady, stuckProposer],
  lecture: 'what-a-decision-costs',
};

/** For a statistical test, which has no run in which to look for the cause. */
export const delaysAfterLead: Rule = {
  ...stableProposer,
  cause:
    'Two delays leave time only for phase 2. So `lead` must run phase 1 and keep the promises, and `propose` ' +
    'must send all the accepts at once.',
};

export const messagesPerDecision: Rule = {
  id: 'messages-per-decision',
  class: 'cost',
  rule:
    'With A acceptors and L learners, a decision takes at most 3A + A(L + 1) messages, of which phase 2 takes ' +
    'A + A(L + 1). Nothing more is sent once everyone knows the value.',
  source: 'Lamport 2001, §2.2 and §2.3',
  cause: [needlessMessage],
  lecture: 'what-a-decision-costs',
};

/** For a statistical test, like `delaysAfterLead`. */
export const messagesInAll: Rule = {
  ...messagesPerDecision,
  cause:
    'The limit allows each acceptor one prepare, one promise and one accept, and one `accepted` to each learner ' +
    'and to the proposer that asked. The count goes on after the decision, when the test sends `propose` and ' +
    '`lead` again.',
};
