/**
 * `#lab/shared/raft`: the messages, rules, worlds and script steps that labs 05 to 07 share. Each lab adds its own
 * rules in its own folder, and checks those of lab 05 with `electionRulesKept`. Most rules judge one handler at a time
 * (see `handler-rule.ts`).
 */
export * from '../../messages.ts';
export * from './all.ts';
export * from './candidates.ts';
export { staleWinner } from './causes/logs.ts';
export { leadingUpTo, occasionOf } from './causes/run.ts';
export { timersAfter } from './causes/timers.ts';
export * from './check-quorum.ts';
export * from './configurations.ts';
export * from './domain.ts';
export * from './figure-2.ts';
export * from './handler-rule.ts';
export * from './leaders.ts';
export * from './liberties.ts';
export * from './pre-vote.ts';
export * from './safety.ts';
export * from './scripts.ts';
export * from './servers.ts';
export * from './stored-log.ts';
export * from './terms.ts';
export * from './timeouts.ts';
export * from './voters.ts';
export * from './worlds.ts';
