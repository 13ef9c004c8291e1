/** What `lockstep play 09` offers. */
import type { Playground, PlaygroundWorld, RequestButton } from '#course';
import { aboveServices, challenges } from './challenges.ts';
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
