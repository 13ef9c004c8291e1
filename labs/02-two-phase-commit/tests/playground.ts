/** What `lockstep play 02` offers. */
import {
  type Challenge,
  type NodeId,
  type Playground,
  type PlaygroundWorld,
  type RequestButton,
  typed,
  Violation,
} from '#course';
import * as lab from './rules/index.ts';

const { property } = typed<lab.CommitTypes>();

const pairs = 3;

const disks: PlaygroundWorld = {
  id: 'disks',
  title: 'Two unreliable disks',
  parts: 'A',
  protocol: lab.stableProtocol,
  properties: [lab.stableValue, lab.bothCopiesWritten, lab.oneCopyAtATime, lab.cleanBeforeAnswer, lab.disastersAreLost],
  plan: {
    nodes: [lab.storage({ pairs, softRead: 0.2, nullWrite: 0.2, badWrite: 0.2, softReads: 3, badWrites: 3 }, 80)],
    network: { delay: 1 },
    requests: [{ at: 5, node: 'd1', request: lab.put('r0', 0, 'v0') }],
  },
  buttons: [
    { label: 'put', request: (nth) => lab.put(`r${nth}`, 0, `v${nth}`) },
    { label: 'get', request: (nth) => lab.get(`r${nth}`, 0) },
    { label: 'cleanup', request: (nth) => lab.cleanup(`r${nth}`) },
  ],
  msPerSecond: 10,
};

const accounts = [{ ann: 100 }, { bob: 100 }, { eve: 100 }];
const transfer = (amount: number) => ({ p1: [lab.add('ann', -amount)], p2: [lab.add('bob', amount)] });
const audit = { p1: [lab.read('ann')], p2: [lab.read('bob')], p3: [lab.read('eve')] };
const firstTransfer = { at: 1, node: 'c', request: lab.begin('t1', transfer(10)) };

const begins = (label: string, work: lab.Work): RequestButton => ({
  label,
  nodes: ['c'],
  request: (nth) => lab.begin(`t${nth + 1}`, work),
});

const bank = {
  protocol: lab.commitProtocol,
  plan: { nodes: lab.bankOf(accounts, lab.delay), network: { delay: [6, 9] }, requests: [firstTransfer] },
  buttons: [begins('transfer', transfer(10)), begins('overdraw', transfer(500)), begins('audit', audit)],
  msPerSecond: 7,
} satisfies Partial<PlaygroundWorld>;

const worlds: PlaygroundWorld[] = [
  disks,
  {
    ...bank,
    id: 'bank',
    title: 'A bank',
    parts: 'B',
    properties: [...lab.guarantees, lab.readsAreReported, lab.trueStatus, lab.sameVoteAgain],
    outsideModel: ['crash', 'restart'],
  },
  { ...bank, id: 'crashes', title: 'A bank that crashes', parts: 'C', properties: lab.crashRules },
];

const oneTransfer = {
  protocol: lab.commitProtocol,
  nodes: lab.bankOf(accounts.slice(0, 2), lab.delay),
  network: 'set',
  requests: [firstTransfer],
} satisfies Partial<Challenge>;

interface Blocked {
  isCoordinatorUp: boolean;
  readonly inDoubt: { [node: NodeId]: true };
}

const block: Challenge = {
  ...oneTransfer,
  id: 'block',
  title: 'Block this commit',
  task:
    'Begin the transfer at c, and crash c at the worst moment. Then fire a participant’s timer, so that it asks for ' +
    'help. You win when c is down, both participants are in doubt, and one hears “uncertain” from the other.',
  hint:
    'A participant that has not voted can still abort, and one that knows the decision passes it on. Let both vote ' +
    'yes, and let neither hear the decision.',
  limits: 'one transfer and one crash of c',
  moral:
    'The participants cannot tell whether c recorded a commit before it crashed, so neither outcome is safe. Their ' +
    'accounts stay locked until c returns: two-phase commit is a blocking protocol.',
  crashes: { most: 1, nodes: ['c'], betweenHandlers: true },
  goal: property<Blocked>({
    id: 'never-blocks',
    class: 'safety',
    rule: 'Participants that can reach each other can decide without the coordinator.',
    source: 'Bernstein, Hadzilacos & Goodman 1987, §7.4',
    cause: 'Two-phase commit does not promise this.',
    lecture: 'in-doubt',
    kind: 'always',
    goal: 'a participant is in doubt',
    exercised: ({ inDoubt }) => Object.keys(inDoubt).length > 0,
    initial: () => ({ isCoordinatorUp: true, inDoubt: {} }),
    on: {
      crash: (state) => Object.assign(state, { isCoordinatorUp: false }),
      boot: (state) => Object.assign(state, { isCoordinatorUp: true }),
      status(state, { node, after }) {
        if (after.tx.t1 === 'prepared') state.inDoubt[node] = true;
        else delete state.inDoubt[node];
        return state;
      },
      deliver(state, { node, from, message, sent, ref }) {
        const isUncertain = message.type === 'answer' && message.outcome === 'uncertain';
        if (!isUncertain || state.isCoordinatorUp || !state.inDoubt[node] || !state.inDoubt[from]) return state;
        return new Violation(`${node} and ${from} are both in doubt about t1, and c is down.`, sent, ref);
      },
    },
  }),
};

const giveUp: Challenge = {
  ...oneTransfer,
  id: 'give-up',
  title: 'Give up too soon',
  task:
    'These participants are impatient: one that is still in doubt at its second timeout aborts. Begin the transfer ' +
    'at c, and get one process to commit it while another aborts it.',
  hint: 'Let both participants vote yes. Then keep the decision from p2, and fire its timer twice.',
  limits: 'one transfer and no crashes',
  moral:
    'Voting yes gives up the right to abort. However long a participant has waited, the coordinator may have ' +
    'committed, and then only half of the transfer happens.',
  variant: 'aborts-when-in-doubt-for-long',
  goal: lab.ac1Agreement,
};

export const playground: Playground = {
  worlds,
  challenges: [block, giveUp],
  example: {
    world: 'bank',
    actions: [],
    moments: [
      { at: 11, caption: 'Each writer records its work, locks its account, and votes yes.' },
      { at: 19, caption: 'With both votes in, c records the commit. The participants do not know yet.' },
      { at: 28, caption: 'The decision arrives. They record it, move the money, and unlock.' },
    ],
    alt: 'Ann pays Bob 10. Their participants prepare and lock, the coordinator commits, and then the balances change.',
  },
};
