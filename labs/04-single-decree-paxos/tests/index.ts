/**
 * `#lab/04-single-decree-paxos`: this lab's rules as code, its messages, and the helpers that its tests share. To add a
 * rule, write a property in `rules/` and give it points in `lab.json`.
 */
export * from '../messages.ts';
export * from './protocol.ts';
export * from './rules/acceptor.ts';
export * from './rules/answers.ts';
export * from './rules/attempts.ts';
export * from './rules/choice.ts';
export * from './rules/conventions.ts';
export * from './rules/costs.ts';
export * from './rules/interoperable.ts';
export * from './rules/leading.ts';
export * from './rules/learner.ts';
export * from './rules/progress.ts';
export * from './rules/proposer.ts';
export * from './rules/telling.ts';
export * from './worlds/agents.ts';
export * from './worlds/decision.ts';
export * from './worlds/domain.ts';
export * from './worlds/script-words.ts';
export * from './worlds/storms.ts';
