/** Lab 02, the sweep of part A: every pair of requests, crashes, decays and revivals on one page. */
import { type Disturbance, disturbed, inTurn, type SweepStep, sequencesOf, testsOf } from '#course';
import * as lab from '#lab/02-two-phase-commit';

const PAGE = 1;
/** The time from one step to the next, in ms. Several steps fit between two periodic cleanups. */
const GAP = 2;

interface Step extends Omit<SweepStep, 'at'> {
  /** `id` is for its request, if it has one. */
  readonly of: (id: string) => Disturbance<lab.StableRequest>;
}

const asks = (name: string, requestOf: (id: string) => lab.StableRequest): Step => ({
  name,
  of: (id) => (at) => ({ requests: [{ at, node: 'd1', request: requestOf(id) }] }),
});

const put = (data: string) => asks(`put "${data}"`, (id) => lab.put(id, PAGE, data));
const get = asks('get', (id) => lab.get(id, PAGE));
const cleanup = asks('cleanup', lab.cleanup);

const crash = (at: number) => ({ kind: 'crash', node: 'd1', at, restartAfter: GAP / 4 }) as const;

const restart: Step = { name: 'a restart', of: () => (at) => ({ faults: [crash(at)] }) };

/** `u`: the share of the handler's effects that take place. */
const interruptedPut = (when: string, u: number): Step => ({
  name: `a crash ${when} put "b"`,
  of: (id) => (at) => ({ ...put('b').of(id)(at), faults: [{ ...crash(at - 0.01), u, waitMs: GAP / 4 }] }),
});

const copies = [0, 1] as const;

const fault = (kind: 'decay' | 'revive', copy: 0 | 1): Step => ({
  name: `copy ${copy} ${kind}s`,
  of: () => (at) => ({ faults: [{ kind, node: 'd1', at, copy, page: PAGE }] }),
});

const disaster: Step = {
  name: 'a disaster',
  of: () => (at) => ({
    faults: copies.map((copy) => ({ kind: 'decay', node: 'd1', at, copy, page: PAGE, disaster: true })),
  }),
};

const rest: Step = { name: 'T_D passes', of: () => () => ({}), lasts: lab.cleanupEvery };

const steps = [
  put('a'),
  put('null'),
  get,
  cleanup,
  restart,
  interruptedPut('early in', 0.1),
  interruptedPut('in the middle of', 0.4),
  disaster,
  ...copies.flatMap((copy) => [fault('decay', copy), fault('revive', copy)]),
];

export const diskSweep = testsOf('A', lab.stableProtocol).sweep({
  id: 'one-page',
  title: 'every pair of requests and faults on a page that is blank, written or lost',
  properties: lab.stableRules,
  dimensions: {
    'at first': [[], [put('a')], [put('a'), disaster, get]],
    steps: sequencesOf(steps, 2, 2),
  },
  world(it) {
    // The page is read at the end, both before and after a periodic cleanup.
    const all = [...it['at first'], ...it.steps, get, rest, get].map((step, i) => ({
      ...step,
      at: step.of(`r${i + 1}`),
    }));
    const { parts, end: until } = inTurn(all, { from: GAP / 2, gap: GAP });
    const nodes = [lab.storage({ pairs: 2, torn: 0.5, nullWrite: 0.3, badWrites: 2 })];
    return { plan: disturbed({ nodes, network: { delay: 1 }, until }, ...parts) };
  },
});
