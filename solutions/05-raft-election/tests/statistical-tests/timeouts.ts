/** How a follower’s election timeouts are distributed. */
import { statisticalTest, type Test, toMillis, typed } from '#course';
import * as raft from '#lab/05-raft-election';

const { fold } = typed<raft.RaftTypes>();
const { amongScripted, heartbeat, requestVote } = raft;

const stands = (status: raft.ElectionStatus | null): boolean => status?.role === 'candidate';

/** The means are those of a uniform draw. Each tolerance is five standard errors plus the handout's margin. */
const held = (mean: number, tolerance: number) => ({
  rule: raft.electionTimer,
  reference: { mean, tolerance, runs: 200 },
});

/** The timeout of a follower that receives these messages, one every 20 ms. */
const timeoutAfter = (id: string, does: string, messages: readonly raft.RaftMessage[]): Test =>
  statisticalTest({
    id,
    title: `a follower with timeouts of 600 to 1200 ms ${does}, and then hears nothing`,
    part: 'B',
    protocol: raft.protocol,
    runs: 200,
    world() {
      const requests = messages.map((message, i) => ({
        at: 20 * (i + 1) - raft.DELAY,
        node: 'p1',
        request: { to: 's1', message },
      }));
      const endsWhen = typed<raft.RaftTypes>().endsWhen({ holds: (statuses) => statuses.some(stands), for: 0 });
      return { plan: { ...amongScripted(2, 3000, raft.wideRange).plan, requests, endsWhen } };
    },
    fold: fold({
      initial: (): number | undefined => undefined,
      on: { status: (ms, { at, after }) => (stands(after) ? toMillis(at) - 20 * messages.length : ms) },
    }),
    metrics: [
      { of: (ms) => ms, unit: 'ms until it campaigns', held: held(900, 72) },
      { of: (ms) => ms && Math.abs(ms - 900), unit: 'ms away from the middle of the range', held: held(150, 41) },
    ],
  });

export const timeoutTests: readonly Test[] = [
  timeoutAfter('after-a-boot', 'boots', []),
  timeoutAfter('after-a-vote', 'votes', [requestVote(1)]),
  timeoutAfter('after-heartbeats', 'receives six heartbeats', Array(6).fill(heartbeat(1))),
];
