/** What the handout promises about the worlds of this lab. Storms draw from it. */
import { typed, type WorldPlan } from '#course';
import { promises as ofElections } from '#lab/shared/raft';
import type { ReplicationTypes } from './log-rule.ts';

const { domain } = typed<ReplicationTypes>();

const option = (name: 'maxEntries' | 'compactAfter', to: number) => ({
  what: `\`${name}\``,
  from: 1,
  to,
  seen: ({ nodes }: WorldPlan<ReplicationTypes>) => nodes.flatMap(({ options }) => options?.[name] ?? []),
});

/** Logs grow in this lab, so lab 05's bound on their length does not apply. */
const { entries: _, ...inherited } = ofElections;

export const promises = {
  ...inherited,
  ...domain({ maxEntries: option('maxEntries', 64), compactAfter: option('compactAfter', 30) }),
};
