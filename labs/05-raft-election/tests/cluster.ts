/** How `lockstep cluster` runs this lab as real processes. */
import { allow, type Deployment, type Json, numbered, type OptionRanges, type Replacement } from '#course';
import type { Options, Status } from '../messages.ts';
import { protocol } from './protocol.ts';
import { promises } from './worlds/domain.ts';

/** A split vote still ends before a client of lab 06's gateway runs out of time. */
const timing: Options = {
  electionTimeoutMin: 200,
  electionTimeoutMax: 400,
  heartbeatInterval: 40,
  preVote: false,
  checkQuorum: false,
};

/** Timeouts may be longer than in the tests, so that an election can be slow enough to watch. */
export const timingRanges: OptionRanges = {
  electionTimeoutMin: allow.between({ ...promises.timeoutMin, to: 30_000 }),
  // All servers have the same options, so only chance can break a tie.
  electionTimeoutMax: allow.where(
    allow.between({ ...promises.timeoutMax, to: 60_000 }),
    'at least 1.5 times electionTimeoutMin',
    (value, { electionTimeoutMin }) => value >= 1.5 * Number(electionTimeoutMin),
  ),
  heartbeatInterval: allow.where(
    allow.between({ ...promises.heartbeat, to: 15_000 }),
    'at most half of electionTimeoutMin',
    (value, { electionTimeoutMin }) => value <= Number(electionTimeoutMin) / 2,
  ),
  preVote: allow.oneOf(true, false),
  checkQuorum: allow.oneOf(true, false),
};

/** s1, s2, …. Later labs add their own options. */
export const servers = (count: number, more: { readonly [option: string]: Json } = {}) =>
  numbered('s', count).map((id) => ({ id, role: 'server', options: { ...timing, ...more } }));

export const leads = ({ role, term }: Status) => (role === 'leader' ? term : undefined);

export const replacement: Replacement<Pick<Status, 'term'>> = { termOf: ({ term }) => term, votersOf: (_, all) => all };

export const deployments: Deployment[] = [
  { parts: 'ABCD', protocol, nodes: servers, options: timingRanges, leads, replacement, example: 'kill leader' },
];
