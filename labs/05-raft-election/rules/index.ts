/** `#lab/05-raft-election`: what only this lab has. Most of its rules hold in the later labs too, and live in `labs/raft/rules/`. */
export * from '#lab/raft';
export * from './fixed-logs.ts';
export * from './protocol.ts';
