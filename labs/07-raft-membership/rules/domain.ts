/** What the handout promises about the worlds of this lab. Storms draw from it. */
import { domain, type WorldPlan } from '#course';
import { type MembershipOptions, promises as ofReplication } from '#lab/06-raft-replication';

const { servers, ...kept } = ofReplication;

export const promises = domain({
  servers: { ...servers, what: 'machines', from: 2 },
  voters: {
    what: 'voters at index 0',
    from: 1,
    to: 5,
    seen: ({ nodes }: WorldPlan) =>
      nodes.map(({ options }) => (options as MembershipOptions).configuration.voters.length),
  },
  ...kept,
});
