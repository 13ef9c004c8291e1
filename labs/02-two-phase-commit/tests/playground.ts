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
import * as lab from './index.ts';

const { milestone, property } = typed<lab.CommitTypes>();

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
  stage: { timer: () => 'Time out' },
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
  twist: 'The protocol is correct, but one crash can leave everyone waiting.',
  difficulty: 2,
  objective: 'With c down and both participants in doubt, make one of them hear “uncertain” from the other.',
  task:
    'This two-phase commit is correct. The coordinator c asks the participants p1 and p2 to vote on a bank transfer, ' +
    'and then tells them its decision. A participant that has voted yes is in doubt until it hears the decision. ' +
    'When its timer fires, it asks the others.',
  hints: [
    'A participant that has not voted can still abort, and one that knows the decision passes it on.',
    'Begin the transfer, let both participants vote yes, and crash c. Then fire p1’s timer, and deliver its ' +
      'question to p2 and the answer to p1.',
  ],
  limits: 'one transfer and one crash of c',
  headline: 'The commit is blocked',
  moral:
    'The participants cannot tell whether c recorded a commit before it crashed, so neither outcome is safe. Their ' +
    'accounts stay locked until c returns: two-phase commit is a blocking protocol.',
  fix:
    'Systems such as Spanner replicate the coordinator with a consensus algorithm, so that another machine can take ' +
    'over with its records.',
  whyNoRepair: 'The program is correct. A participant that stopped waiting could decide the wrong way.',
  step: 'C2',
  crashes: { most: 1, among: ['c'] },
  hiddenFields: ['tx', 'work'],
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
        return new Violation(
          { facts: [sent, ref], subject: { kind: 'send', in: sent }, nodes: [node, from] },
          `${node} and ${from} are both in doubt about t1, and c is down.`,
        );
      },
    },
  }),
};

const giveUp: Challenge = {
  ...oneTransfer,
  id: 'give-up',
  title: 'Give up too soon',
  twist: 'A participant that has voted yes gets tired of waiting.',
  difficulty: 2,
  objective: 'Make one node commit the transfer while another aborts it.',
  task:
    'In two-phase commit, the coordinator c asks the participants p1 and p2 to vote on a bank transfer, and commits ' +
    'if both vote yes. These participants are impatient: one that has voted yes aborts if its timer fires twice ' +
    'before it hears the decision.',
  hints: [
    'Does c find out if a participant changes its mind after voting?',
    'Deliver both yes votes to c. Then keep the decision from p2, and fire p2’s timer twice.',
  ],
  limits: 'one transfer and no crashes',
  headline: 'One node commits, and another aborts',
  moral:
    'A participant aborted after it had voted yes, and the coordinator committed on the strength of that vote. So ' +
    'c reported a transfer that will never be completed.',
  fix:
    'Voting yes gives up the right to abort. The participant must keep asking until it learns the decision, however ' +
    'long that takes.',
  nodes: oneTransfer.nodes.map((node) => ({ ...node, options: { ...Object(node.options), work: transfer(10) } })),
  step: 'B8',
  variant: 'aborts-when-in-doubt-for-long',
  repair: {
    runsOn: 'every participant',
    question:
      'A participant that had voted yes stopped waiting, and decided on its own. What should it do when its timer ' +
      'fires again?',
    reference: 'this.askCoordinator();',
    stillWorks: ['p1', 'p2'].map((participant) =>
      milestone({
        what: `${participant} can ask a second time and then commit`,
        facts: [
          { timer: ({ node }) => node === participant },
          { timer: ({ node }) => node === participant },
          { send: ({ node, message }) => node === participant && message.type === 'inquire' },
          { output: ({ node, value }) => node === participant && value.outcome === 'commit' },
        ],
      }),
    ),
  },
  hiddenFields: ['tx', 'work'],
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
