/** How `lockstep cluster` runs this lab as real processes. */
import { type Deployment, type Json, numbered } from '#course';
import type { Options, Status } from '../messages.ts';
import { protocol } from './rules/protocol.ts';

/** A split vote still ends before a client of lab 06's gateway runs out of time. */
const timing: Options = {
  electionTimeoutMin: 200,
  electionTimeoutMax: 400,
  heartbeatInterval: 40,
  preVote: false,
  checkQuorum: false,
};

/** s1, s2, …. Later labs add their own options. */
export const servers = (count: number, more: { readonly [option: string]: Json } = {}) =>
  numbered('s', count).map((id) => ({ id, role: 'server', options: { ...timing, ...more } }));

export const leads = ({ role, term }: Status) => (role === 'leader' ? term : undefined);

export const deployments: Deployment[] = [{ parts: 'ABCD', protocol, nodes: servers, leads, example: 'kill leader' }];
