/** What `lockstep play 09` offers. */
import { type Challenge, type Playground, type PlaygroundWorld, type RequestButton, typed, Violation } from '#course';
import * as lab from './index.ts';
import type { Operation } from './worlds/tablet-clients.ts';

const { PERIOD, append, get, put, remove, requestOf } = lab;

/** Slower than the lab's healthy network, so that there is time to see a message. */
const delay = [0.2 * PERIOD, 0.25 * PERIOD] as const;
const msPerSecond = PERIOD / 2;

/** The links of parts A, C and D are reliable, and so is the file system. */
const unreliable = ['drop', 'duplicate', 'cut', 'crash gfs'] as const;

const job: lab.Job = { kind: 'word-count', splits: ['to be or', 'not to be', 'that is it'] };
const jobOptions = lab.jobOptions(job, 3, { timeout: 3 * PERIOD, blockSize: 5 });

const tabletButton = (label: string, operation: Operation): RequestButton => ({
  label,
  nodes: ['t1', 't2'],
  // The world's own requests have the first numbers.
  request: (nth) => requestOf(operation, 10 + nth),
});

const aboveServices = {
  rows: [
    ['t1', 't2'],
    ['gfs', 'chubby'],
  ],
};

const tablets = (operations: readonly Operation[]) => ({
  plan: {
    nodes: lab.tabletNodes(lab.tabletOptions(2)),
    // t1 gets the lock first.
    network: { delay, fifo: true, filters: [lab.stall({ from: 't2' }, 0, PERIOD / 2)] },
    requests: operations.map((it, i) => ({ at: (2 + i) * PERIOD, node: 't1', request: requestOf(it, i + 1) })),
  },
  layout: aboveServices,
  outsideModel: [...unreliable, 'crash chubby', 'fire'] as const,
  msPerSecond,
});

const rowButtons = ['a', 'z'].flatMap((row) => [
  tabletButton(`put ${row}`, put(row, 'x')),
  tabletButton(`get ${row}`, get(row)),
]);

const worlds: PlaygroundWorld[] = [
  {
    id: 'word-count',
    title: 'A word count',
    parts: 'A',
    protocol: lab.partA.protocol,
    properties: lab.jobSafety,
    plan: { nodes: lab.jobNodes(job, jobOptions), network: { delay, fifo: true } },
    workload: lab.application(job, jobOptions, (_, { index }) => (2 + index / 2) * PERIOD),
    buttons: [],
    outsideModel: [...unreliable, 'crash co'],
    msPerSecond,
  },
  {
    id: 'chunk',
    title: 'A chunk with two replicas',
    parts: 'B',
    protocol: lab.partB.protocol,
    properties: [lab.appendsReplicated, lab.noStaleReplica, lab.onePrimary],
    plan: {
      nodes: lab.gfsNodes(lab.gfsOptions(3, 2, { period: 2 * PERIOD, timeout: 6 * PERIOD, lease: 12 * PERIOD })),
      network: { delay },
      requests: [{ at: 3 * PERIOD, node: 'c1', request: append('a') }],
    },
    layout: {
      rows: [
        ['c1', 'm'],
        ['s1', 's2', 's3'],
      ],
    },
    outsideModel: ['crash c1', 'fire'],
    buttons: [
      { label: 'append', nodes: ['c1'], request: (nth) => append(`r${nth}`) },
      { label: 'read', nodes: ['c1'], request: (nth) => ({ type: 'read', id: `r${nth}` }) },
    ],
    msPerSecond,
  },
  {
    id: 'tablet',
    title: 'A tablet',
    parts: 'C',
    protocol: lab.partC.protocol,
    properties: [lab.writesLogged, lab.deletionsKept, lab.rowsLinearizable],
    ...tablets([put('a', 'x'), put('z', 'x'), remove('a')]),
    buttons: [...rowButtons, tabletButton('delete a', remove('a')), tabletButton('compact', { type: 'compact' })],
  },
  {
    id: 'split',
    title: 'A tablet that splits',
    parts: 'D',
    protocol: lab.partD.protocol,
    properties: [lab.splitLinearizable],
    ...tablets([put('a', 'x'), put('z', 'x'), { type: 'split', row: 'm' }]),
    buttons: rowButtons,
  },
];

/** Linearizability for just the challenge's put and get, so that a win is explained in plain words. */
const putIsSeen = typed<lab.TabletTypes>().property<{ isAcknowledged: boolean; isGetLater: boolean }>({
  id: 'put-is-seen',
  class: 'safety',
  rule: 'A get sees a put that was acknowledged before the get began.',
  source: 'Bigtable §5.2, §5.3',
  cause: 'The new server read the log while the old one could still append to it.',
  lecture: '09b-chubby-and-bigtable/notes.md#bigtable',
  kind: 'always',
  goal: 'a get follows an acknowledged put',
  exercised: ({ isGetLater }) => isGetLater,
  initial: () => ({ isAcknowledged: false, isGetLater: false }),
  on: {
    request: (state, { request }) => (request.type === 'get' ? { ...state, isGetLater: state.isAcknowledged } : state),
    output(state, { node, value: answer, ref }) {
      if (answer.type === 'ok') return { ...state, isAcknowledged: true };
      if (answer.type !== 'row' || answer.cells.length > 0 || !state.isGetLater) return state;
      return new Violation(
        { facts: [ref] },
        `The put was acknowledged, but a later get at ${node} found the row empty.`,
      );
    },
  },
});

const challenges: Challenge[] = [
  {
    id: 'lost-in-takeover',
    title: 'Lose an acknowledged write',
    difficulty: 5,
    objective: 'Get a put acknowledged by t1, and then send t2 a get that misses it.',
    task:
      'The servers t1 and t2 compete for a lock at chubby. The holder serves a table, and appends each put to a log ' +
      'in the file system, gfs. Chubby’s timer takes the lock away. A new holder reads the log, and puts up a fence, ' +
      'after which gfs refuses the old holder’s appends. These servers put up the fence only after reading.',
    hints: [
      't1’s append can still be on its way when t1 loses the lock.',
      'Hold back t2’s request for the lock. Let t1 load the table, send it the put, and hold back its append too. ' +
        'Then fire Chubby’s timer.',
      'Let t2 take the lock. Deliver t1’s append after t2 has read the log, but before its fence. Send the get last.',
    ],
    limits: 'one request for the lock by each server, t1’s first, no keep-alives, and no refused put or get',
    moral:
      't1 had lost its lock, but its append reached the log after t2 had read it, and before the fence. So t1 ' +
      'acknowledged a write that t2 never saw.',
    fix:
      'A successor must put up the fence first, and only then read the log. A late append is then either read or ' +
      'refused.',
    protocol: lab.partC.protocol,
    variant: 'fence-after-reading',
    ...lab.smallTablet({ t1: [put('a', 'x')], t2: [get('a')] }, { t1: 1, t2: 1 }),
    layout: aboveServices,
    goal: putIsSeen,
  },
];

export const playground: Playground = {
  worlds,
  challenges,
  example: {
    world: 'word-count',
    actions: [
      { at: 1.5 * PERIOD, kind: 'pause', node: 'w2' },
      { at: 13.2 * PERIOD, kind: 'resume', node: 'w2' },
    ],
    moments: [
      { at: 1.4 * PERIOD, caption: 'Each worker runs a map task. Then w2 pauses.' },
      { at: 5.5 * PERIOD, caption: 'The coordinator gives up on w2, and another worker repeats its task.' },
      { at: 13 * PERIOD, caption: 'Both reduce tasks commit, and the job is finished.' },
      { at: 13.9 * PERIOD, caption: 'w2 was alive all along. It finishes its task, and nobody needs the result.' },
    ],
    alt:
      'A timeline of three workers. w2 pauses during a map task, which another worker runs again. ' +
      'The job finishes before w2 completes the same task.',
  },
};
