/**
 * The hidden tests of lab 04. Students may read their rules in `labs/04-single-decree-paxos/rules/`; here are the
 * schedules. A new rule needs a history that it accepts and one that it rejects, in `rules.txt`.
 */
import type { Test } from '#course';
import { acceptorScenarios } from './acceptor-scenarios.ts';
import { askedScenarios } from './asked-scenarios.ts';
import { explorations } from './explorations.ts';
import { learnerScenarios } from './learner-scenarios.ts';
import { loneStorms } from './lone-storms.ts';
import { progressTests } from './progress.ts';
import { proposerScenarios } from './proposer-scenarios.ts';
import { storms } from './storms.ts';

export const hiddenTests: readonly Test[] = [
  ...acceptorScenarios,
  ...proposerScenarios,
  ...learnerScenarios,
  ...askedScenarios,
  ...progressTests,
  ...explorations,
  ...loneStorms,
  ...storms,
];
