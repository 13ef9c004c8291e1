/** What the handout promises about this lab's worlds, and what they can switch on. */
import type { Features } from '#course';
import { DRAWS, type RaftTypes, promises as shared } from '#lab/shared/raft';

/** Sizes cost little here: the log does not change, and one server among played peers can start anywhere. */
export const promises = {
  ...shared,
  servers: { ...shared.servers, to: 35 },
  term: { ...shared.term, to: 10 ** 12 },
  entries: { ...shared.entries, to: 2000 },
};

export const features: Features<RaftTypes> = {
  logs: { seen: ({ nodes }) => nodes.some(({ storage }) => (storage?.logs.length ?? 0) > 0) },
  preVote: { seen: ({ nodes }) => nodes.some(({ options }) => options?.preVote) },
  checkQuorum: { seen: ({ nodes }) => nodes.some(({ options }) => options?.checkQuorum) },
  'long outage': {
    seen({ nodes, faults = [] }) {
      const timeout = Math.max(...nodes.map(({ options }) => options?.electionTimeoutMax ?? 0));
      return faults.some((fault) => fault.kind === 'crash' && (fault.restartAfter ?? 0) >= DRAWS * timeout);
    },
  },
};
