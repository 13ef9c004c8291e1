/** The rules and tests of the ABD register, which the author's guide quotes. */
import {
  type Draw,
  drawFaults,
  type FaultProfile,
  linearizableRegister,
  Overdue,
  type Protocol,
  type Ref,
  type RegisterOperation,
  RegisterReply,
  RegisterRequest,
  registerClients,
  roleOf,
  type TypesOf,
  testsOf,
  times,
  typed,
} from '#course';
import { Message, type Options } from '../messages.ts';

const protocol = {
  id: 'abd',
  message: Message,
  roles: { replica: roleOf('Replica', { request: RegisterRequest, output: RegisterReply }) },
} satisfies Protocol;
const { property } = typed<TypesOf<typeof protocol, Options>>();

const atomic = linearizableRegister({
  id: 'linearizable',
  rule: 'Each operation takes effect at one instant between its request and its reply.',
  source: 'Attiya, Bar-Noy and Dolev 1995',
  cause: 'An operation returned before a majority had stored its version.',
});

const answered = property<{ node: string; id: string; ref: Ref }[]>({
  id: 'answered',
  class: 'liveness',
  rule: 'Every request is answered, unless its node crashes.',
  source: 'Attiya, Bar-Noy and Dolev 1995',
  cause: 'A lost message is never sent again.',
  kind: 'eventually',
  initial: () => [],
  on: {
    request: (open, { node, request, ref }) => [...open, { node, id: request.id, ref }],
    output: (open, { value }) => open.filter(({ id }) => id !== value.id),
    crash: (open, fact) => open.filter(({ node }) => node !== fact.node),
  },
  missing([first]) {
    if (first === undefined) return undefined;
    const { node, id, ref } = first;
    return new Overdue(
      { nodes: [node], must: `answer ${id}`, absent: { kind: 'output', pattern: { id } }, since: ref },
      `${node} never answered ${id}.`,
    );
  },
});

const { storm, modelCheck } = testsOf('A', protocol);
const replicas = (count: number) =>
  times(count, (i) => ({ id: `r${i + 1}`, role: 'replica', options: { resendMs: 50 } }));

const profile: FaultProfile = {
  timeUnit: 150,
  loss: { probability: [0, 0.2] },
  duplication: { probability: 0.2, maxDelay: 0.1 },
  reordering: { probability: 0.3, maxDelay: { oneOf: [0.5, 2] } },
  crashes: { count: 3, duration: [0.1, 1] },
  partitions: { count: 2, duration: [1, 4], oneWay: 0.4 },
};

function world(draw: Draw) {
  const nodes = replicas(draw.integer(3, 5, 'size'));
  const ids = nodes.map(({ id }) => id);
  const operation = (client: number, index: number): RegisterOperation => ({
    type: draw.chance('writes', client, index) < 0.3 ? 'write' : 'read',
    node: draw.pick(ids, 'node', client, index),
    after: draw.between(0, 20, 'pause', client, index),
  });
  const workload = registerClients(times(6, (client) => times(12, (index) => operation(client, index))));
  const { faults, filters } = drawFaults(draw, profile, { nodes: ids, before: 1000 });
  const network = { delay: [1, 10] as const, filters };
  return { plan: { nodes, faults, network, healAt: 1000, until: 4000 }, workload };
}

export const publicTests = [
  modelCheck({
    id: 'one-crash',
    title: 'a write, a read and a crash',
    nodes: replicas(3),
    network: 'set',
    crashes: { most: 1 },
    workload: registerClients([[{ type: 'write', node: 'r1' }], [{ type: 'read', node: 'r2' }]]),
    properties: [atomic],
  }),
  storm({ id: 'faults', title: 'reads and writes under faults', seeds: 200, world, properties: [atomic, answered] }),
];
