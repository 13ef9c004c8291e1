/** Lab 02, sweeps of part A: everything that can happen to one page in a few steps. */
import { type Disturbance, disturbed, endsOf, type NodePlan, type PlannedWorld, sequencesOf, testsOf } from '#course';
import * as lab from '#lab/02-two-phase-commit';

const { sweep } = testsOf('A', lab.stableProtocol);

/** The probability of a fault that occurs as often as its bound allows. A plan cannot say 1. */
const ALWAYS = 0.999;
/** The time from one step to the next, in ms. Several steps fit between two periodic cleanups. */
const GAP = 2;

interface Step {
  readonly name: string;
  /** `nth` numbers the steps of a run, so that each request has its own id and each put its own data. */
  readonly on: (page: number, nth: number) => Disturbance<lab.StableRequest>;
  /** Whether more than T_D passes before the next step. */
  readonly isLong?: boolean;
}

const asks = (name: string, requestOf: (id: string, page: number) => lab.StableRequest): Step => ({
  name,
  on: (page, nth) => (at) => ({ requests: [{ at, node: 'd1', request: requestOf(`r${nth}`, page) }] }),
});

const put = asks('put', (id, page) => lab.put(id, page, `data of ${id}`));
const putEmpty = asks('put ""', (id, page) => lab.put(id, page, ''));
const get = asks('get', lab.get);
const cleanup = asks('cleanup', lab.cleanup);

const crash = (at: number) => ({ kind: 'crash', node: 'd1', at, restartAfter: GAP / 4 }) as const;

const restart: Step = { name: 'a restart', on: () => (at) => ({ faults: [crash(at)] }) };

/** `u`: the share of the handler's effects that take place. */
const interruptedPut = (when: string, u: number): Step => ({
  name: `a crash ${when} a put`,
  on: (page, nth) => (at) => ({ ...put.on(page, nth)(at), faults: [{ ...crash(at - 0.01), u, waitMs: GAP / 4 }] }),
});

const copies = [0, 1] as const;

const decay = (copy: 0 | 1): Step => ({
  name: `copy ${copy} decays`,
  on: (page) => (at) => ({ faults: [{ kind: 'decay', node: 'd1', at, copy, page }] }),
});

const revival = (copy: 0 | 1): Step => ({
  name: `copy ${copy} revives`,
  on: (page) => (at) => ({ faults: [{ kind: 'revive', node: 'd1', at, copy, page }] }),
});

const disaster: Step = {
  name: 'a disaster',
  on: (page) => (at) => ({
    faults: copies.map((copy) => ({ kind: 'decay', node: 'd1', at, copy, page, disaster: true })),
  }),
};

const rest: Step = { name: 'T_D passes', on: () => () => ({}), isLong: true };

/** The steps concern the last page. It is read at the end, both before and after a periodic cleanup. */
function stepByStep(disk: NonNullable<NodePlan['disk']>, every: number, steps: readonly Step[]): PlannedWorld {
  let until = GAP / 2;
  const parts = [...steps, get, rest, get].map((step, i) => {
    const at = until;
    until += step.isLong ? every + GAP : GAP;
    return step.on(disk.pairs - 1, i + 1)(at);
  });
  return { plan: disturbed({ nodes: [lab.storage(disk, every)], network: { delay: 1 }, until }, ...parts) };
}

const most = { softReads: lab.promises.softReads.to, badWrites: lab.promises.badWrites.to };

const onePage = sweep({
  id: 'one-page',
  title: 'every sequence of one or two requests and faults on a page that is blank, written or lost',
  properties: lab.stableRules,
  dimensions: {
    'at first': [[], [put], [put, disaster, get]],
    steps: sequencesOf(
      [
        put,
        putEmpty,
        get,
        cleanup,
        restart,
        interruptedPut('early in', 0.1),
        interruptedPut('in the middle of', 0.4),
        disaster,
        rest,
        ...copies.map(decay),
        ...copies.map(revival),
      ],
      1,
      2,
    ),
    'other faults': [
      { name: 'none', disk: {} },
      {
        name: 'soft read errors, and bad and torn writes',
        disk: { ...most, softRead: 0.5, badWrite: 0.5, torn: ALWAYS },
      },
    ],
  },
  world: (it) =>
    stepByStep({ pairs: 2, ...it['other faults'].disk }, lab.cleanupEvery, [...it['at first'], ...it.steps]),
});

const diskLimits = sweep({
  id: 'disk-limits',
  title: 'each option is at an end of its range, and reads and writes fail as often as the options allow',
  properties: lab.stableRules,
  dimensions: {
    pages: endsOf(lab.promises.pairs),
    softReads: endsOf(lab.promises.softReads),
    badWrites: endsOf(lab.promises.badWrites),
    cleanupEvery: endsOf(lab.promises.cleanupEvery),
    'failed writes': ['null', 'bad'],
    fault: copies.map(decay),
  },
  // Soft read errors on every page of a large disk would take too long.
  skips: ({ pages, softReads }) => pages > 1 && softReads > 1,
  world({ pages, softReads, badWrites, cleanupEvery, 'failed writes': failed, fault }) {
    const writes = failed === 'null' ? { nullWrite: ALWAYS } : { badWrite: ALWAYS };
    const disk = { pairs: pages, softReads, badWrites, softRead: ALWAYS, ...writes };
    return stepByStep(disk, cleanupEvery, [put, put, fault, restart, get, fault]);
  },
});

export const stableSweeps = [onePage, diskLimits];
