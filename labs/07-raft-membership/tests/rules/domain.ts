/** What the handout promises about the worlds of this lab. Storms draw from it. */
import { typed, type WorldPlan } from '#course';
import { ranges as ofReplication } from '#lab/06-raft-replication';
import type { MembershipTypes } from './requests.ts';

const { domain } = typed<MembershipTypes>();

const { servers, ...inherited } = ofReplication;

export const promises = domain({
  servers: { ...servers, what: 'machines', from: 2 },
  voters: {
    what: 'voters at index 0',
    from: 1,
    to: 5,
    seen: ({ nodes }: WorldPlan<MembershipTypes>) =>
      nodes.flatMap(({ options }) => options?.configuration.voters.length ?? []),
  },
  ...inherited,
});
