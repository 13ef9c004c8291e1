/** What the handout promises about the worlds of this lab. Storms draw from it. */
import { domain, type WorldPlan } from '#course';
import { promises as ofElections, type ReplicationOptions } from '#lab/raft';

const option = (name: 'maxEntries' | 'compactAfter', to: number) => ({
  what: `\`${name}\``,
  from: 1,
  to,
  seen: ({ nodes }: WorldPlan) => nodes.flatMap(({ options }) => (options as ReplicationOptions)[name] ?? []),
});

/** Logs grow here. */
const { entries: _, ...kept } = ofElections;

export const promises = domain({
  ...kept,
  maxEntries: option('maxEntries', 64),
  compactAfter: option('compactAfter', 30),
});
