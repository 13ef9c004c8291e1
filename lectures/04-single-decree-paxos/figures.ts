/**
 * Runs of lab 04's solution and its known-wrong variants, and of a model of Multi-Paxos. With two proposers, p1 uses
 * even numbers and p2 odd.
 */
import type { Fault, MessageFilter, NodeId, WorldPlan } from '#course';
import { type Figure, figure, filters } from '#figure';
import * as paxos from '#lab/04-single-decree-paxos';
import * as multi from './multi-paxos.ts';
import { realTimeOrder } from './safety.ts';

const { delay, drop, duplicate } = filters;

const proposalText = (proposal: paxos.Proposal | null) =>
  proposal === null ? 'null' : `${proposal.n}:${proposal.value}`;

function label(message: paxos.PaxosMessage | paxos.ProposerRequest): string {
  if (message.type === 'promise') return `promise ${message.n}, ${proposalText(message.accepted)}`;
  if ('n' in message) return `${message.type} ${'value' in message ? proposalText(message) : message.n}`;
  return 'value' in message ? `${message.type} ${message.value}` : message.type;
}

const state: Figure['state'] = ({ node, status }) => {
  if (paxos.isAcceptor(node)) return { promised: status.promised, accepted: proposalText(status.accepted) };
  return paxos.isProposer(node) ? { n: status.n } : {};
};

/** p2 is drawn to the right of the acceptors, so that the two proposers' arrows do not cross. */
const lanes = ['p1', 'a1', 'a2', 'a3', 'p2', 'l1'];
const agents = (cast: paxos.Cast) => paxos.agents(cast).toSorted((a, b) => lanes.indexOf(a.id) - lanes.indexOf(b.id));

/** Only the test's protocol is used, because it lets a variant replace any agent. */
const common = { lab: '04', test: 'all-together', properties: [paxos.oneValueChosen], label, state };

const asked = (at: number, node: NodeId, value: string) => ({ at, node, request: paxos.propose(value) });
const numbered = (n: number) => (message: unknown) => (message as { n?: number }).n === n;
const lost = (type: string | string[], n: number, to: NodeId | NodeId[]) => drop({ type, to, where: numbered(n) });
const slow = (type: string, n: number, from: NodeId, to: NodeId, ms: number) =>
  delay({ type, from, to, where: numbered(n) }, ms);
const crash = (node: NodeId, at: number, restartAfter: number): Fault => ({ kind: 'crash', node, at, restartAfter });
const bothPhases = ['prepare', 'accept'];

/** A message takes 10 ms, unless a filter says otherwise. */
const world = (cast: paxos.Cast, until: number, filters: MessageFilter[], more: Partial<WorldPlan>): WorldPlan => ({
  nodes: agents(cast),
  network: { delay: 10, filters },
  until,
  ...more,
});

export const oneDecision = figure({
  ...common,
  world: world({ proposers: 1, learners: 1 }, 60, [], { requests: [asked(0, 'p1', 'x')] }),
  hide: ['p1 receives accepted'],
  marks: [
    'p1 … sends prepare(n=1)',
    'p1 receives promise … sends accept(n=1, value=x)',
    'a2 receives accept(n=1, value=x) … sends accepted',
    'l1 … outputs learned(value=x)',
  ],
});

export const forgottenPromise = figure({
  ...common,
  variant: 'promise-in-memory',
  breaks: 'one-value-chosen',
  world: world(
    { proposers: 2 },
    80,
    [lost(bothPhases, 2, 'a3'), lost(bothPhases, 3, 'a1'), slow('accept', 2, 'p1', 'a2', 40)],
    {
      requests: [asked(0, 'p1', 'x'), asked(35, 'p2', 'y')],
      faults: [crash('a2', 48, 4)],
    },
  ),
  hide: ['… receives accepted'],
  marks: [
    'a2 … sends promise(n=3, accepted=null)',
    'a2 restarts … promised=0',
    'a2 receives accept(n=2, value=x) … sends accepted',
    'a3 receives accept(n=3, value=y) … sends accepted',
  ],
});

export const reusedNumber = figure({
  ...common,
  variant: 'number-in-memory',
  properties: [paxos.uniqueNumbers, paxos.learnedWasChosen],
  breaks: 'learned-was-chosen',
  world: world(
    { proposers: 1, learners: 1 },
    95,
    [
      lost(bothPhases, 1, 'a3'),
      duplicate({ type: 'promise' }, 50),
      drop({ type: 'accept', to: 'a2', window: [0, 40] }),
      drop({ type: 'accept', to: 'a1', window: [40, 95] }),
    ],
    { requests: [asked(0, 'p1', 'x'), asked(55, 'p1', 'y')], faults: [crash('p1', 45, 5)] },
  ),
  hide: ['p1 receives accepted'],
  marks: [
    'a1 receives accept(n=1, value=x) … sends accepted',
    'p1 is asked propose(value=y) … sends prepare(n=1)',
    'p1 receives promise … sends accept(n=1, value=y)',
    'l1 … outputs learned(value=y)',
  ],
});

export const takeOver = figure({
  ...common,
  world: world({ proposers: 2 }, 90, [lost(bothPhases, 2, 'a3'), lost(bothPhases, 3, 'a1')], {
    requests: [asked(0, 'p1', 'x'), asked(45, 'p2', 'y')],
    faults: [{ kind: 'crash', node: 'p1', at: 35 }],
  }),
  marks: [
    'a1 receives accept(n=2, value=x) … sends accepted',
    'p2 is asked propose(value=y)',
    'a2 … sends promise(n=3, accepted={n:2,value:x})',
    'p2 … sends accept(n=3, value=x)',
  ],
  to: 'a3 receives accept(n=3, value=x)',
  never: ['… sends accept(n=3, value=y)', 'p1 receives accepted'],
});

export const stalePromise = figure({
  ...common,
  variant: 'any-promise-counts',
  breaks: 'one-value-chosen',
  world: world(
    { proposers: 2 },
    190,
    [
      lost(bothPhases, 2, 'a3'),
      lost(bothPhases, 3, 'a1'),
      lost(bothPhases, 4, 'a3'),
      lost('prepare', 4, 'a2'),
      slow('promise', 2, 'a2', 'p1', 155),
    ],
    { requests: [asked(0, 'p1', 'x'), asked(25, 'p2', 'y')] },
  ),
  hide: ['… receives accepted'],
  marks: [
    'a2 … sends promise(n=2, accepted=null)',
    'a3 receives accept(n=3, value=y) … sends accepted',
    'p1 receives promise(n=2, accepted=null) from a2 … sends accept(n=4, value=x)',
    'a2 receives accept(n=4, value=x) … sends accepted',
  ],
  to: 'a1 receives accept(n=4, value=x)',
});

export const lastReport = figure({
  ...common,
  variant: 'last-report-wins',
  breaks: 'one-value-chosen',
  world: world(
    { proposers: 2 },
    160,
    [
      lost(bothPhases, 2, 'a3'),
      lost('accept', 2, 'a2'),
      lost(bothPhases, 3, 'a1'),
      lost(bothPhases, 4, 'a3'),
      slow('promise', 4, 'a1', 'p1', 15),
    ],
    { requests: [asked(0, 'p1', 'x'), asked(35, 'p2', 'y')] },
  ),
  hide: ['… receives accepted'],
  marks: [
    'a1 receives accept(n=2, value=x) … sends accepted',
    'a3 receives accept(n=3, value=y) … sends accepted',
    'p1 receives promise(n=4, accepted={n:3,value:y})',
    'p1 receives promise(n=4, accepted={n:2,value:x}) … sends accept(n=4, value=x)',
    'a2 receives accept(n=4, value=x) … sends accepted',
  ],
  to: 'a1 receives accept(n=4, value=x)',
});

export const mixedNumbers = figure({
  ...common,
  variant: 'counts-values',
  properties: [paxos.learnedWasChosen],
  breaks: 'learned-was-chosen',
  world: world(
    { proposers: 2, learners: 1 },
    210,
    [
      lost(bothPhases, 2, 'a3'),
      lost('accept', 2, 'a2'),
      lost(bothPhases, 3, 'a1'),
      lost('accept', 3, 'a2'),
      lost(bothPhases, 4, 'a3'),
      lost('accept', 4, 'a1'),
      lost(bothPhases, 5, 'a2'),
    ],
    { requests: [asked(0, 'p1', 'x'), asked(50, 'p2', 'y')] },
  ),
  marks: [
    'a1 receives accept(n=2, value=x) … sends accepted',
    'a3 receives accept(n=3, value=y) … sends accepted',
    'a2 receives accept(n=4, value=x) … sends accepted',
    'l1 … outputs learned(value=x)',
    'a3 receives accept(n=5, value=y) … sends accepted',
  ],
  from: 'a1 receives accept',
  hide: ['p1 receives accepted', 'p2 receives accepted'],
});

export const duel = figure({
  ...common,
  variant: 'no-pause',
  // These proposers follow the paper, which promises no progress while they compete.
  isIncorrect: false,
  properties: [paxos.duelsEnd],
  breaks: 'duels-end',
  world: {
    nodes: agents({ acceptors: 1, proposers: 2 }),
    network: paxos.slowAccepts(paxos.DELTA, 0.1),
    requests: [asked(0, 'p1', 'x'), asked(12, 'p2', 'y')],
    until: 330,
  },
  marks: [
    'a1 receives accept … sends refused(n=2, promised=3)',
    'a1 receives accept … sends refused(n=3, promised=4)',
    'a1 receives accept … sends refused(n=4, promised=7)',
  ],
  never: ['a1 … sends accepted', '… dropped'],
});

const inSlot = ({ n, slot, command }: multi.Proposal) => `${n}:${multi.nameOf(command)} in slot ${slot}`;

function labelWithSlot(it: multi.Message | multi.Request | multi.Output): string {
  if (it.type === 'promise') return [`promise ${it.n}`, ...it.accepted.map(inSlot)].join(', ');
  if (it.type === 'prepare') return `prepare ${it.n}`;
  if (it.type === 'chosen') return `chosen ${multi.nameOf(it.command)} in slot ${it.slot}`;
  if ('slot' in it) return `${it.type} ${inSlot(it)}`;
  return 'value' in it ? `${it.type} ${it.value}` : it.type;
}

const logAndApplied: Figure['state'] = ({ status }) => ({ log: status.log, applied: status.applied });
const logOnly: Figure['state'] = ({ status }) => ({ log: status.log });
const multiPaxos = {
  roles: { server: multi.Server },
  properties: [realTimeOrder],
  label: labelWithSlot,
  state: logAndApplied,
};
const servers = ['s1', 's2', 's3'].map((id) => ({ id, role: 'server' }));
const leads = (at: number, node: NodeId) => ({ at, node, request: { type: 'lead' } });
const writes = (at: number, node: NodeId, value: string) => ({
  at,
  node,
  request: { type: 'write', value, id: value },
});

export const hole = figure({
  ...multiPaxos,
  world: {
    nodes: servers,
    network: {
      delay: 10,
      filters: [drop({ from: 's1', to: 's3' }), drop({ from: 's1', type: 'accept', window: [55, 65] })],
    },
    requests: [leads(0, 's1'), writes(25, 's1', 'x'), writes(60, 's1', 'y'), writes(75, 's1', 'z'), leads(120, 's3')],
    faults: [{ kind: 'crash', node: 's1', at: 110 }],
    until: 180,
  },
  from: 's1 is asked write(id=y',
  hide: ['… is lost', '… receives chosen'],
  marks: [
    's1 is asked write(id=y',
    's1 receives accepted … log="[x _ z]"',
    's2 receives prepare(n=5)',
    's3 receives promise … no-op',
    's3 receives accepted … applied=3',
  ],
  never: ['s1 … applied=2', 's1 … applied=3'],
});

/** s3 replaces s1 and overwrites x, but none of its messages reach s1. Then a client reads at s1. */
const readAtOldLeader = {
  ...multiPaxos,
  state: logOnly,
  world: {
    nodes: servers,
    network: { delay: 10, filters: [drop({ from: 's3', to: 's1' })] },
    requests: [
      leads(0, 's1'),
      writes(25, 's1', 'x'),
      leads(60, 's3'),
      writes(115, 's3', 'y'),
      { at: 150, node: 's1', request: { type: 'read', id: 'r' } },
    ],
    until: 200,
  },
  hide: ['… is lost', '… receives chosen'],
};

export const localRead = figure({
  ...readAtOldLeader,
  roles: { server: multi.LocalReader },
  breaks: 'real-time-order',
  from: 's3 is asked lead',
  marks: [
    's3 receives promise',
    's3 … outputs result(applied=2, id=y',
    's1 is asked read … outputs result(applied=1, id=r, value=x',
  ],
});

export const readInSlot = figure({
  ...readAtOldLeader,
  from: 's3 is asked write',
  marks: [
    's1 is asked read … sends accept(command=read(id=r), n=3, slot=2)',
    '… receives accept(command=read(id=r), n=3, slot=2)',
  ],
  to: '… receives accept(command=read(id=r), n=3, slot=2)',
  thenNever: ['… sends accepted', '… outputs'],
});
