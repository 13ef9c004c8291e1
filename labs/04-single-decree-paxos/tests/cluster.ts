/** How `lockstep cluster` runs this lab as real processes. */
import { allow, type Deployment, numbered } from '#course';
import { protocol } from './protocol.ts';
import { promises } from './worlds/domain.ts';

export const deployments: Deployment[] = [
  {
    parts: 'ABCD',
    protocol,
    nodes(count) {
      const options = { proposers: ['p1', 'p2'], acceptors: numbered('a', count), learners: ['l1'], delay: 100 };
      const all = (ids: string[], role: string) => ids.map((id) => ({ id, role, options }));
      const { proposers, acceptors, learners } = options;
      return [...all(proposers, 'proposer'), ...all(acceptors, 'acceptor'), ...all(learners, 'learner')];
    },
    options: { delay: allow.between({ ...promises.delta, to: 10_000 }) },
    example: 'p1 propose value=red',
  },
];
