/** How `lockstep cluster` runs this lab as real processes. */
import { allow, type Deployment, type KeyValueStore, type OptionRanges } from '#course';
import { leads, replacement, servers, timingRanges } from '../../05-raft-election/tests/cluster.ts';
import type { Output, Status } from '../messages.ts';
import { protocol } from './parts.ts';
import { linearizableStore } from './rules/linearizable.ts';
import { promises } from './worlds/domain.ts';

export const replication = { maxEntries: 64, compactAfter: 10_000 };

export const ranges: OptionRanges = {
  ...timingRanges,
  maxEntries: allow.between(promises.maxEntries),
  compactAfter: allow.orNull(allow.between({ ...promises.compactAfter, to: 10_000_000 })), // real logs are longer
};

export const store: KeyValueStore<Output> = {
  request(client, seq, input) {
    const { key } = input;
    if (input.kind === 'cas')
      return { type: 'command', client, seq, op: { type: 'cas', key, old: input.from, value: input.to } };
    if ('value' in input) return { type: 'command', client, seq, op: { type: input.kind, key, value: input.value } };
    return { type: 'read', client, seq, key };
  },
  reply(output) {
    if (output.type === 'notLeader') return { client: output.client, seq: output.seq, retryAt: output.leader };
    return output.type === 'reply' ? output : undefined;
  },
  swapped: 'ok',
  unsent: ['applied'],
  rule: linearizableStore('end'),
  stress: { compactAfter: 100 },
};

export const columns = ({ role, term, commitIndex, leader }: Status) => ({ role, term, commit: commitIndex, leader });

export const deployments: Deployment[] = [
  {
    parts: 'CD',
    protocol,
    nodes: (count) => servers(count, replication),
    options: ranges,
    leads,
    replacement,
    columns,
    store,
    example: 'put greeting hello',
  },
];
