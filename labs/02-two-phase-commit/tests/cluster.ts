/** How `lockstep cluster` runs this lab as real processes. */
import { allow, type Deployment, numbered } from '#course';
import { commitProtocol, stableProtocol } from './protocol.ts';
import { promises } from './worlds/domain.ts';

export const deployments: Deployment[] = [
  {
    parts: 'BC',
    protocol: commitProtocol,
    nodes(count) {
      const participants = numbered('p', count);
      const options = { coordinator: 'c', participants, accounts: {}, delay: 250 };
      return [
        { id: 'c', role: 'coordinator', options },
        ...participants.map((id) => ({ id, role: 'participant', options: { ...options, accounts: { a: 100 } } })),
      ];
    },
    options: { delay: allow.between({ ...promises.delay, to: 10_000 }) },
    example: 'c begin tx=t1 work={"p1":[{"type":"add","account":"a","amount":-5}]}',
  },
  {
    parts: 'A',
    protocol: stableProtocol,
    nodes: () => [
      { id: 'd', role: 'storage', disk: { pairs: 8 }, options: { softReads: 1, badWrites: 1, cleanupEvery: 1000 } },
    ],
    options: {
      softReads: allow.between(promises.softReads),
      badWrites: allow.between(promises.badWrites),
      cleanupEvery: allow.between({ ...promises.cleanupEvery, to: 60_000 }),
    },
    example: 'd put page=0 data=hello',
  },
];
