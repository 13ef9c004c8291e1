/** The rules and tests of this lab. */
import {
  type Draw,
  drawFaults,
  Overdue,
  type Protocol,
  roleOf,
  Type,
  type TypesOf,
  testsOf,
  typed,
  Violation,
} from '#course';
import { Message, type Options } from '../messages.ts';

const protocol = {
  id: 'ring',
  message: Message,
  roles: { election: roleOf('Election', { output: Type.Integer() }) },
} satisfies Protocol;
const { property } = typed<TypesOf<typeof protocol, Options>>();

const greatestWins = property<{ greatest: number; told: string[] }>({
  id: 'greatest-wins',
  class: 'safety',
  isGuarantee: true,
  rule: 'A node outputs only the greatest number, and at most once.',
  source: 'Chang and Roberts 1979',
  cause: 'A number won before it had gone all the way round, or the announcement goes round twice.',
  kind: 'always',
  initial: ({ options }) => ({
    greatest: Math.max(...Object.values(options).map((it) => it.number)),
    told: [],
  }),
  on: {
    output({ greatest, told }, { node, value, ref }) {
      if (value !== greatest)
        return new Violation(
          { facts: [ref], subject: { kind: 'output', expected: { is: greatest } } },
          `${node} outputs ${value}, but the greatest is ${greatest}.`,
        );
      if (told.includes(node)) return new Violation({ facts: [ref] }, `${node} outputs the winner again.`);
      return { greatest, told: [...told, node].sort() };
    },
  },
  goal: 'A node outputs a number.',
  exercised: ({ told }) => told.length > 0,
});

const everybodyLearns = property({
  id: 'everybody-learns',
  class: 'liveness',
  rule: 'Every node eventually outputs the winner.',
  source: 'Chang and Roberts 1979',
  cause: 'Only the winner knows that it has won: it must tell the others.',
  kind: 'eventually',
  initial: ({ nodes }) => nodes,
  on: { output: (waiting, { node }) => waiting.filter((it) => it !== node) },
  missing(nodes) {
    if (nodes.length === 0) return undefined;
    return new Overdue(
      { nodes, must: 'output the winner', absent: { kind: 'output' }, since: 'start' },
      `${nodes[0]} has output nothing.`,
    );
  },
});

const { storm, modelCheck } = testsOf('A', protocol);
const properties = [greatestWins, everybodyLearns];
const ring = (numbers: readonly number[]) =>
  numbers.map((number, index) => ({ id: `p${index + 1}`, role: 'election', options: { number } }));

// The algorithm assumes reliable links and no crashes. A profile can also lose messages, crash nodes and cut links.
const profile = {
  slowMessages: { probability: 0.05, minDelay: 10, maxDelay: 30 },
  pauses: { count: 50, duration: [10, 100] },
} as const;

function world(draw: Draw) {
  const nodes = ring(Array.from({ length: 50 }, (_, index) => draw.integer(1, 99, 'number', index) * 100 + index));
  const { faults, filters } = drawFaults(draw, profile, { nodes: nodes.map(({ id }) => id), before: 200 });
  const network = { delay: [1, 10], fifo: true, filters } as const;
  return { plan: { nodes, faults, network, healAt: 300, until: 3000 } };
}

export const publicTests = [
  modelCheck({ id: 'four-nodes', title: 'every schedule', nodes: ring([2, 4, 1, 3]), network: 'fifo', properties }),
  storm({ id: 'large-rings', title: 'fifty nodes, pauses and slow messages', seeds: 50, world, properties }),
];
