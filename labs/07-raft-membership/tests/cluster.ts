/** How `lockstep cluster` runs this lab as real processes. */
import { type Deployment, numbered, type Operator } from '#course';
import { leads, replacement, servers } from '../../05-raft-election/tests/cluster.ts';
import { columns, ranges, replication, store } from '../../06-raft-replication/tests/cluster.ts';
import type { Output, Status } from '../messages.ts';
import { protocol } from './parts.ts';

/** Machines that start outside the cluster, so that there is something to add. */
const SPARE = 2;

const membersOf = ({ configuration: { voters, next, learners } }: Status) => [...voters, ...(next ?? []), ...learners];

const operator: Operator<Status, Output> = {
  commands: {
    add: {
      about: 'add a server as a learner, then promote it',
      steps: (server) => [
        { request: { type: 'addLearner', server }, goal: ({ status }) => membersOf(status).includes(server) },
        { request: { type: 'promote', server }, goal: ({ status }) => status.configuration.voters.includes(server) },
      ],
    },
    remove: {
      about: 'remove a server from the configuration',
      steps: (server) => [
        { request: { type: 'remove', server }, goal: ({ status }) => !membersOf(status).includes(server) },
      ],
    },
    transfer: {
      about: 'transfer leadership to a voter',
      steps: (server) => [{ request: { type: 'transfer', server }, goal: ({ id }) => id === server }],
    },
  },
  reply(output) {
    if (output.type === 'changed') return { id: output.id, refusal: undefined };
    return output.type === 'refused' ? { id: output.id, refusal: output.reason } : undefined;
  },
  invalid: 'invalid',
  choose({ status: { configuration } }, nodes, pick) {
    const { voters } = configuration;
    const others = nodes.filter((id) => !voters.includes(id));
    return pick([
      ['transfer', pick(voters)],
      ...(others.length > 0 ? [['add', pick(others)] as const] : []),
      ...(voters.length > 2 ? [['remove', pick(voters)] as const] : []),
    ]);
  },
};

export const deployments: Deployment<Status>[] = [
  {
    parts: 'ABCDE',
    protocol,
    nodes(count) {
      const configuration = { voters: numbered('s', count), next: null, learners: [] };
      return servers(count + SPARE, { ...replication, checkQuorum: true, configuration });
    },
    spares: SPARE,
    options: ranges,
    leads,
    replacement: {
      ...replacement,
      votersOf: ({ configuration: { voters, next } }) => [...new Set([...voters, ...(next ?? [])])],
    },
    columns(status) {
      const { voters, next, learners } = status.configuration;
      const learning = learners.length === 0 ? '' : ` (${learners.join(' ')})`;
      return { ...columns(status), members: `${voters.join(' ')}${next ? ` + ${next.join(' ')}` : ''}${learning}` };
    },
    store,
    operator,
    example: 'put greeting hello',
  },
];
