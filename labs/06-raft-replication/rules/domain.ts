/** What the handout promises about the worlds of this lab. Storms draw from it. */
import { typed, type WorldPlan } from '#course';
import { promises as ofElections } from '#lab/raft';
import type { ReplicationTypes } from './log-rule.ts';

const { domain } = typed<ReplicationTypes>();

const option = (name: 'maxEntries' | 'compactAfter', to: number) => ({
  what: `\`${name}\``,
  from: 1,
  to,
  seen: ({ nodes }: WorldPlan<ReplicationTypes>) => nodes.flatMap(({ options }) => options?.[name] ?? []),
});

/** Logs grow here. */
const { entries: _, ...kept } = ofElections;

export const promises = {
  ...kept,
  ...domain({ maxEntries: option('maxEntries', 64), compactAfter: option('compactAfter', 30) }),
};
