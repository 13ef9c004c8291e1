/**
 * `#lab/shared/raft`: the messages, rules, worlds and script words that labs 05 to 07 share. Each lab adds its own
 * rules in its own folder, and checks those of lab 05 with `electionRulesKept`. Most rules judge one handler at a time
 * (see `rules/servers.ts`).
 */
export * from '../messages.ts';
export { staleWinner } from './causes/logs.ts';
export { timersAfter } from './causes/timers.ts';
export * from './liberties.ts';
export * from './protocol.ts';
export * from './rules/all.ts';
export * from './rules/candidates.ts';
export * from './rules/check-quorum.ts';
export * from './rules/configurations.ts';
export * from './rules/figure-2.ts';
export * from './rules/handlers.ts';
export * from './rules/leaders.ts';
export * from './rules/pre-vote.ts';
export * from './rules/safety.ts';
export * from './rules/servers.ts';
export * from './rules/stored-log.ts';
export * from './rules/terms.ts';
export * from './rules/timeouts.ts';
export * from './rules/voters.ts';
export * from './worlds/clusters.ts';
export * from './worlds/domain.ts';
export * from './worlds/script-words.ts';
