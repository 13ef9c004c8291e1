/**
 * A sweep in which a message stalls while something else happens. Just before it arrives, s1 is cut off and receives
 * another request, so the old message is all that s1 has to go on.
 */
import { conditions, crashOf, type Disturbed, stalled, type Test, times } from '#course';
import * as raft from '#lab/06-raft-replication';
import { commandFrom, firstCommand, requestKinds, smallCluster } from './small-cluster.ts';

const { cut, silent } = conditions;
const { DELAY, INTERVAL } = raft;

/**
 * All servers have the same timeouts. One that always timed out first could, with a stale log, keep resetting the
 * timers of the others.
 */
const timeouts = { electionTimeoutMin: 200, electionTimeoutMax: 300 };
/** How long an election usually takes at most, in ms. */
const ELECTION = timeouts.electionTimeoutMax + 5 * DELAY;
/** When the first request arrives, in ms. */
const START = ELECTION + INTERVAL;

const FOLLOWERS = ['s2', 's3'];
/** They restart so late that s1 times out before them. */
const yieldToS1 = crashOf(FOLLOWERS, ELECTION - timeouts.electionTimeoutMin);

interface Interlude {
  readonly name: string;
  /** In ms. */
  readonly lasts: number;
  readonly parts: (from: number) => Partial<Disturbed<never>>[];
  /** When it has a command, counted from its start, and for which servers. */
  readonly command?: { readonly after: number; readonly nodes: readonly string[] };
}

const interludes: readonly Interlude[] = [
  { name: 's1 gets another command', lasts: 1.2 * INTERVAL, parts: () => [], command: { after: 1, nodes: ['s1'] } },
  { name: 'both followers restart', lasts: 1.2 * INTERVAL, parts: (from) => [crashOf(FOLLOWERS, 1)(from)] },
  { name: 's1 restarts and wins again', lasts: ELECTION, parts: (from) => [crashOf(['s1'], 1)(from), yieldToS1(from)] },
  {
    name: 'another server takes over and gets a command',
    lasts: ELECTION + raft.MOMENT,
    parts: (from) => [silent('s1').during(from, from + ELECTION + raft.MOMENT)],
    command: { after: ELECTION, nodes: FOLLOWERS },
  },
  {
    name: 'another server takes over and gets a command, and then s1 wins again',
    lasts: 2 * ELECTION + 1.2 * INTERVAL,
    parts: (from) => [silent('s1').during(from, from + ELECTION), yieldToS1(from + ELECTION + 1.2 * INTERVAL)],
    command: { after: ELECTION, nodes: FOLLOWERS },
  },
];

const hops = [
  { name: 'the request to s3', hop: 1, match: { to: 's3' } },
  { name: 'the requests to both followers', hop: 1, match: {} },
  { name: 'the replies of both followers', hop: 2, match: {} },
];

export const stallSweep: Test = raft.partC.sweep({
  id: 'stall-sweep',
  title: 'the messages for one request stall while servers restart or the leader changes',
  properties: raft.stormRules.C,
  dimensions: { request: requestKinds, stalled: hops, meanwhile: interludes, 'next request': requestKinds },
  world({ request, stalled: { hop, match }, meanwhile: { lasts, parts, command }, 'next request': next }) {
    const { from, to, ...stall } = stalled({ start: START, delay: DELAY, hop, match, for: lasts });
    const healAt = to + raft.MOMENT;
    return smallCluster({
      nodes: raft.servers(times(3, () => timeouts)),
      requests: [
        firstCommand(ELECTION),
        { at: START, node: 's1', request: request.requestFrom('ann') },
        ...(command?.nodes.map((node) => ({ at: from + command.after, node, request: commandFrom('bob') })) ?? []),
        { at: to - DELAY, node: 's1', request: next.requestFrom('cy') },
      ],
      parts: [yieldToS1(1), stall, ...parts(from), cut({ from: 's1' }).during(to - DELAY, healAt)],
      healAt,
      retries: true,
    });
  },
});
