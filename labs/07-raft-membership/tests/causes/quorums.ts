/** Why a server counts the wrong servers, stands although it is no voter, or leaves out a member. */
import type { NodeId } from '#course';
import * as raft from '#lab/06-raft-replication';
import { without } from '../rules/requests.ts';
import { aboutCulprit, logOf, type Run, truncationIn, type View } from './run.ts';

export const areQuorum = (servers: readonly NodeId[], configuration: raft.Configuration): boolean =>
  raft.isQuorum(configuration, (id) => servers.includes(id));

const areMajority = (servers: readonly NodeId[], voters: NodeId[]): boolean =>
  areQuorum(servers, { voters, next: null, learners: [] });

/** The wrong counts under which these servers are enough. Each completes "s1 must not …". */
export function miscounts(view: View, { votes: servers, cluster: configuration }: raft.Counted): string[] {
  const { voters, next } = configuration;
  const others = servers.filter((id) => !raft.isVoter(configuration, id));
  const learners = without(others, view.node);
  const isEnough = next === null && 2 * servers.length > voters.length;
  const log = logOf(view);
  const previous = raft.configurationOf(log, raft.configurationIndexOf(log) - 1);
  const earlier = [previous, view.options.configuration].find((it) => areQuorum(servers, it));
  return [
    isEnough && learners.length > 0 && `count the non-voters ${raft.describeServers(learners)}`,
    isEnough && others.includes(view.node) && 'count itself while it is not a voter',
    next !== null && areMajority(servers, voters) && 'count only the old voters',
    next !== null && areMajority(servers, next) && 'count only the new voters',
    next !== null && areMajority(servers, [...new Set([...voters, ...next])]) && 'count both lists as one',
    next === null && earlier && `use the earlier configuration ${raft.describeVoters(earlier)}`,
    next === null && others.length === 0 && 2 * servers.length === voters.length && 'take exactly half as a majority',
    others.includes(view.node) && next === null && voters.length === 1 && 'take itself for the only voter',
  ].filter((it) => typeof it === 'string');
}

export const mustNot = (mistakes: readonly string[]): string => `must not ${mistakes.join(', or ')}`;

export function whyTooFew(view: View, counted: raft.Counted): string | undefined {
  const ways = miscounts(view, counted);
  if (ways.length === 0) return undefined;
  const reason =
    counted.cluster.next !== null
      ? 'A joint configuration needs a majority of the old voters and a majority of the new ones'
      : 'These servers are not a quorum';
  return `${reason}. ${view.node} ${mustNot(ways)}.`;
}

/** For a decision without a quorum. */
export const miscounted = aboutCulprit(({ view }, _, counted: raft.Counted) => whyTooFew(view, counted));

/** For a candidate that has a quorum and does not win. */
export const needsTooMany = aboutCulprit(({ node, after, view }, run) => {
  if (areQuorum([node], after.configuration))
    return `In its latest configuration, ${node}'s own vote is a quorum, so it must win without waiting for a reply.`;
  const { votes } = raft.ignoresQuorum.detailsOf(run.violation) ?? {};
  if (votes === undefined) return undefined;
  const { voters, next, learners } = after.configuration;
  const lacks = (all: NodeId[]) => !areMajority(votes, all);
  const ways = [
    lacks(run.nodes.map((it) => it.node)) && 'require a majority of this.nodes',
    learners.length > 0 && lacks([...voters, ...(next ?? []), ...learners]) && 'require a majority of all members',
    !areQuorum(votes, view.options.configuration) && 'use the configuration in its options',
  ].filter((it) => typeof it === 'string');
  return ways.length === 0 ? undefined : `These votes are a quorum. ${node} ${mustNot(ways)}.`;
});

export const stoodAsOutsider = aboutCulprit(({ node, n, message, earlier }) => {
  if (message?.type === 'timeoutNow') return `${node} obeys the timeoutNow in #${n}. Only a voter may do that.`;
  const demoted = earlier.findLast(({ before }) => before !== null && raft.isVoter(before.configuration, node));
  if (demoted === undefined) return undefined;
  const how = truncationIn(demoted) ? 'its log was truncated in ' : '';
  return `${node} was a voter until ${how}#${demoted.n}, and in #${n} it still acts as one.`;
});

/** For a leader whose heartbeats are overdue. */
export function noTimerFired(run: Run): string | undefined {
  const waited = run.handlersOf(run.wait?.nodes[0]).filter(({ n }) => n > (run.wait?.since ?? 0));
  // The last handler is the one that comes too late.
  const late = waited.at(-1);
  if (late === undefined || waited.slice(0, -1).some(({ timer }) => timer !== undefined)) return undefined;
  const earlier = run.bootUpTo(late).slice(0, -1);
  const last = earlier.at(-1);
  if (last === undefined) return undefined;
  const names = [...raft.timersAfter(earlier).keys()].map((name) => `\`${name}\``);
  const has = names.length === 0 ? 'has no timer set' : `has set only ${names.join(', ')}, and no timer fires in time`;
  return `After #${last.n}, ${late.node} ${has}. Check where the heartbeat timer is set.`;
}
