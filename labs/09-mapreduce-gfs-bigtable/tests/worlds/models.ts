/**
 * The small worlds that the model checks and the playground's challenges explore. Timers fire at any time in them,
 * so they judge only what must hold under any timing.
 */
import { entry, type Json, type NodeId, type RequestPlan, type Script, script, typed } from '#course';
import type { GfsMessage, Of, TabletMessage } from '../../messages.ts';
import { LEASE } from '../liberties.ts';
import type { GfsTypes, Job, JobTypes, TabletTypes } from '../protocol.ts';
import type { ScriptedStep } from '../services.ts';
import { tabletNodes, tabletOptions } from './bigtable.ts';
import { PERIOD } from './faults.ts';
import { gfsNodes, gfsOptions } from './gfs.ts';
import { application } from './jobs.ts';
import { jobNodes, jobOptions } from './mapreduce.ts';
import { type Operation, requestOf } from './tablet-clients.ts';

const {
  ask,
  assume,
  crashInside,
  delivered,
  end,
  heal,
  hold,
  may,
  never,
  output,
  reboot,
  release,
  restart,
  sends,
  wait,
} = script;

type Counts = { [what: string]: number };

const add = (counts: Counts, key: string, by: number): Counts => {
  const { [key]: before = 0, ...rest } = counts;
  return before + by === 0 ? rest : { ...rest, [key]: before + by };
};

const tinyJob: Job = { kind: 'inverted-index', splits: ['a b'] };
const tinyOptions = jobOptions(tinyJob, 2, { reduces: 1, blockSize: 1, backups: true });

export const twoWorkers = {
  // Only the picture reads `isModel`.
  nodes: jobNodes(tinyJob, tinyOptions).map((it) =>
    it.role === 'fileSystem' ? { ...it, options: { ...Object(it.options), isModel: true } } : it,
  ),
  network: 'fifo',
  workload: application(tinyJob, tinyOptions, () => 1),
  prunes: [
    // One map, one reduce on each worker, and at most two messages in flight besides those of the file system.
    typed<JobTypes>().prune<Counts>({
      initial: () => ({}),
      on: {
        send: (counts, { message }) => ('file' in message ? counts : add(counts, 'in flight', 1)),
        deliver: (counts, { message }) => ('file' in message ? counts : add(counts, 'in flight', -1)),
        output: (counts, { node, value }) =>
          value.type === 'map' ? add(counts, 'maps', 1) : value.type === 'reduce' ? add(counts, node, 1) : counts,
      },
      when: (counts) => Object.entries(counts).some(([what, count]) => count > (what === 'in flight' ? 2 : 1)),
    }),
  ],
} as const;

const to = (node: NodeId, message: GfsMessage) => ({ to: node, message });
const lease = (version: number, secondary: NodeId): GfsMessage =>
  ({ type: 'lease', version, secondaries: [secondary], sentAt: 0 }) as const;
const append = (id: string): GfsMessage => ({ type: 'append', record: { id, data: id } });

/** Once s2 has version 2, it is copied to s3, and both get version 3. */
const copying: ScriptedStep[] = [
  { version: 2, reported: ['s2'], sends: [to('s2', { type: 'clone', version: 2, to: 's3' })] },
  { version: 2, reported: ['s3'], sends: ['s2', 's3'].map((it) => to(it, { type: 'newVersion', version: 3 })) },
];

const withScriptedMaster = (steps: readonly ScriptedStep[], options = gfsOptions(3, 2)) => [
  ...gfsNodes(options, []).filter(({ role }) => role === 'chunkserver'),
  { id: 'm', role: 'scripted', options: { steps: steps.map((it) => ({ ...it })) } },
];

/**
 * A correct master gives up on the primary s1, and replaces it with s3. The messages of each entry may arrive at any
 * time. As in the paper, the new lease has a version of its own, because a student's chunkserver may rely on that.
 */
const replacing: ScriptedStep[] = [
  {
    version: 1,
    reported: ['s1', 's2'],
    sends: [to('s1', lease(1, 's2')), to('s1', append('a')), to('s2', { type: 'newVersion', version: 2 })],
  },
  ...copying,
  { version: 3, reported: ['s2', 's3'], sends: [to('s2', lease(3, 's3')), to('s2', append('b'))] },
];

export const replacedPrimary = {
  nodes: withScriptedMaster(replacing),
  network: 'set',
  prunes: [
    // One heartbeat for each version, and two appends.
    typed<GfsTypes>().prune<Counts>({
      initial: () => ({}),
      on: {
        send(sentAt, { node, message }) {
          if (message.type === 'write' && message.offset > 1) sentAt.over = 1;
          if (message.type !== 'heartbeat') return sentAt;
          if (entry(sentAt, `${node} ${message.version}`, message.sentAt) !== message.sentAt) sentAt.over = 1;
          return sentAt;
        },
      },
      when: ({ over }) => over === 1,
    }),
  ],
} as const;

const MOMENT = PERIOD / 50;

const masterSends = (node: NodeId, message: GfsMessage) => ask('m', { type: 'send', ...to(node, message) });
const writeOf = (id: string) => ({ type: 'write', where: (message: Json) => Object(message).record.id === id });
const reportsLastVersion = (node: NodeId) =>
  assume(sends(node, 'm', { type: 'heartbeat', version: 3 }), 20 * PERIOD, `${node} never reported version 3.`);

/**
 * The same replacement on a clock, for the liberty `interrupts-lease`. The write of a arrives during the old lease, and
 * that of b just after it, so a primary that acknowledges late fails without the liberty too. Without drift, the
 * primary has no reason to end its lease early.
 */
export const versionDuringLease = {
  world: {
    plan: {
      nodes: withScriptedMaster(copying, gfsOptions(3, 2, { drift: 0 })),
      network: { delay: 1 },
      until: 80 * PERIOD,
    },
  },
  script: [
    hold({ type: 'write' }),
    wait(MOMENT),
    masterSends('s1', lease(1, 's2')),
    ['a', 'b'].map((id) => [wait(MOMENT), masterSends('s1', append(id))]),
    masterSends('s2', { type: 'newVersion', version: 2 }),
    wait(LEASE / 2),
    release(writeOf('a')),
    wait(LEASE / 2),
    masterSends('s2', { type: 'newVersion', version: 2 }),
    may(delivered({ type: 'copy' }), 3 * PERIOD),
    heal('late'),
    reportsLastVersion('s2'),
    reportsLastVersion('s3'),
    wait(MOMENT),
    masterSends('s2', lease(3, 's3')),
    // A replica is judged when its status appears.
    wait(MOMENT),
    reboot('s3'),
    never(
      output('m', { id: 'b' }),
      PERIOD,
      's1 acknowledged record "b" after its secondary, s2, had reported version 3.',
    ),
    end(),
  ] satisfies Script,
} as const;

/** Once s3 reports that it has the copy, it becomes the secondary of s2. */
const afterCopy: ScriptedStep[] = [
  ...copying.slice(1),
  { version: 3, reported: ['s2', 's3'], sends: [to('s2', lease(3, 's3'))] },
];

/** s3 crashes while it stores a copy. The master waits for the lease to end, so this needs no liberty. */
export const copyCutOff = {
  world: { plan: { nodes: withScriptedMaster(afterCopy), network: { delay: 1 }, until: 80 * PERIOD } },
  script: [
    wait(MOMENT),
    masterSends('s1', lease(1, 's2')),
    wait(MOMENT),
    masterSends('s1', append('a')),
    wait(2 * LEASE),
    masterSends('s2', { type: 'newVersion', version: 2 }),
    may(sends('s2', 'm', { type: 'heartbeat', version: 2 }), 3 * PERIOD),
    hold({ type: 'copy' }),
    [1, 2, 3].map((keep) => [
      masterSends('s2', { type: 'clone', version: 2, to: 's3' }),
      wait(PERIOD),
      crashInside('s3', keep),
      release({ type: 'copy' }),
      wait(MOMENT),
      restart('s3'),
      wait(2 * PERIOD),
    ]),
    // A replica is judged when its status appears.
    reboot('s3'),
    wait(MOMENT),
    end(),
  ] satisfies Script,
} as const;

interface Locks {
  readonly sent: Counts;
  isOver: boolean;
  hasMoved: boolean;
}

/**
 * `acquires`: how often each server may ask for a lock in one boot. t1 never gets one after t2, so t2's reads cannot be
 * stale although no lease ever runs out on these clocks.
 */
const fewGenerations = (acquires: Counts) =>
  typed<TabletTypes>().prune<Locks>({
    initial: () => ({ sent: {}, isOver: false, hasMoved: false }),
    on: {
      send(state, { node, to, message }) {
        const { type } = message as Of<TabletMessage, string>;
        if (type === 'acquire') state.sent[node] = (state.sent[node] ?? 0) + 1;
        state.isOver ||= type === 'keepAlive' || (state.sent[node] ?? 0) > (acquires[node] ?? 0);
        state.isOver ||= type === 'granted' && to === 't1' && state.hasMoved;
        state.hasMoved ||= type === 'granted' && to === 't2';
        return state;
      },
      crash: (state, { node }) => ({ ...state, sent: { ...state.sent, [node]: 0 } }),
      output: (state, { value }) => ({ ...state, isOver: state.isOver || value.type === 'refused' }),
    },
    when: ({ isOver }) => isOver,
  });

export function smallTablet(operations: { readonly [server: NodeId]: readonly Operation[] }, acquires: Counts) {
  const requests = Object.entries(operations)
    .flatMap(([node, list]) => list.map((operation) => ({ node, operation })))
    .map(({ node, operation }, at): RequestPlan => ({ at, node, request: requestOf(operation, at + 1) }));
  const nodes = tabletNodes(tabletOptions(Object.keys(operations).length));
  return { nodes, network: 'fifo', requests, prunes: [fewGenerations(acquires)] } as const;
}
