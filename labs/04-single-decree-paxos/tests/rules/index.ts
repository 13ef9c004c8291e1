/**
 * `#lab/04-single-decree-paxos`: this lab's rules as code, its messages, and the helpers that its tests share. To add a
 * rule, write a property in one of these files and give it points in `lab.json`.
 */
export * from '../../messages.ts';
export * from './acceptor.ts';
export * from './answers.ts';
export * from './attempts.ts';
export * from './choice.ts';
export * from './costs.ts';
export * from './domain.ts';
export * from './interoperable.ts';
export * from './leading.ts';
export * from './learner.ts';
export * from './progress.ts';
export * from './proposer.ts';
export * from './protocol.ts';
export * from './scripts.ts';
export * from './telling.ts';
export * from './worlds.ts';
